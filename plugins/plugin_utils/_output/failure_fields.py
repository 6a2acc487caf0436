# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts the failures of a run's hosts into summary fields. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.output.tables import format_hosts, group_by_key
from ...module_utils._base.problems import Problem
from .._common import unreadable_variables
from .._common.failures import Failure, merge_failures
from .._common.summary_fields import SummaryFields
from .run_notes import RunNotes


def explain_closed_vault(run: RunNotes, failed: t.Collection[str]) -> RunNotes:
    """Replace each locked-vault failure with a clear message, and add the option that unlocks the vault.

    Any task can need a secret, and Ansible's own message has no fix.
    """
    failures = {
        host: failure._replace(problems=tuple(map(_explain_vault_error, failure.problems)))
        for host, failure in run.failures.items()
    }
    problems = [problem for host in failed for problem in failures.get(host, Failure()).problems]
    lacks_password = any(unreadable_variables.OPEN_THE_VAULT in problem.ways for problem in problems)
    options = run.options
    if lacks_password and unreadable_variables.OPTION not in options:
        options += f" {unreadable_variables.OPTION}"
    return replace(run, failures=failures, options=options)


def is_summarised(run: RunNotes, failed: t.Collection[str]) -> bool:
    """Return whether the run has failed and its tasks have already described every failure in the summary fields."""
    return bool(failed) and run.summarised.issuperset(failed)


def is_refused(run: RunNotes, failed: t.Collection[str]) -> bool:
    """Return whether every failure of the run is a refusal."""
    return all(run.failures.get(host, Failure()).is_refusal for host in failed)


def merge_host_failures(run: RunNotes, failed: t.Collection[str]) -> Failure:
    """Return the reasons why hosts have failed, unless their tasks have already described them.

    A problem lists its hosts if the causes differ, or if it does not say which host could not be queried.
    """
    reported = [host for host in failed if host in run.failures and host not in run.summarised]
    causes = group_by_key((run.failures[host], host) for host in reported)
    failures = []
    for failure, hosts in causes.items():
        is_inaccessible = any(host in run.inaccessible for host in hosts)
        problems = [
            replace(problem, message=f"{format_hosts(hosts)}: {problem.message}", subject=",".join(hosts))
            if not problem.subject and hosts != ["localhost"] and (len(causes) > 1 or is_inaccessible)
            else problem
            for problem in failure.problems
        ]
        failures.append(failure._replace(problems=tuple(problems)))
    return merge_failures(failures)


def build_failure_fields(failure: Failure) -> SummaryFields:
    return SummaryFields(
        result=[failure.introduction], error=failure.problems, warning=failure.notes, next=failure.ways
    )


def _explain_vault_error(problem: Problem) -> Problem:
    """Give a fix to Ansible's own error for a locked vault, and to one that a filter has raised."""
    if problem.code:
        return problem
    if unreadable_variables.has_vault_remedy(problem.message):
        return replace(problem, ways=(unreadable_variables.OPEN_THE_VAULT,))
    if unreadable_variables.is_closed_vault(problem.message):
        return unreadable_variables.build_unreadable_reason("a required variable", problem.message)
    return problem

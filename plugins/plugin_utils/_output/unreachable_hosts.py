# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports the hosts that a run could not query, grouped by cause. Each host is reported only once. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.tables import format_hosts, group_by_key
from ...module_utils._base.problems import Fix, Problem, capitalise
from .._common import awx_launch, host_access
from .._common.summary_fields import BAD, SummaryFields
from .run_notes import RunNotes


def add_unreachable_hosts(
    run: RunNotes, failed: t.Collection[str], fields: SummaryFields, expected: t.Collection[str] = ()
) -> SummaryFields:
    """Add an entry for each cause. It is an error if the result is bad, and otherwise a warning.

    :param expected: hosts that are known to be lost, and are not reported
    """
    reported = _list_reported_hosts(fields)
    problems = _describe_inaccessible_hosts(run, failed, reported | _list_refused_hosts(run, fields))
    problems += _describe_silent_hosts(run, () if _is_offline(run) else failed, {*reported, *expected})
    return fields.extended(SummaryFields(error=problems) if fields.severity == BAD else SummaryFields(warning=problems))


def advise_checking_controller(run: RunNotes, fields: SummaryFields) -> SummaryFields:
    """Put the advice for an offline controller before any other step, such as a failover."""
    if not _is_offline(run):
        return fields
    return fields._replace(next=list(dict.fromkeys([host_access.CHECK_CONTROLLER, *fields.next])))


def _is_offline(run: RunNotes) -> bool:
    return len(run.silent) > 1 and not run.heard and not run.inaccessible


def _list_reported_hosts(fields: SummaryFields) -> set[str]:
    """Return the hosts for which a problem already states why they could not be queried."""
    problems = [entry for entry in (*fields.error, *fields.warning) if isinstance(entry, Problem)]
    stating_cause = [problem for problem in problems if problem.code in ("", host_access.UNREACHABLE)]
    return {host for problem in stating_cause for host in problem.subject.split(",")}


def _list_refused_hosts(run: RunNotes, fields: SummaryFields) -> set[str]:
    """Return the inaccessible hosts whose cause is already quoted in a refusal."""
    problems = [entry for entry in fields.error if isinstance(entry, Problem) and entry.subject in run.inaccessible]
    return {problem.subject for problem in problems if run.inaccessible[problem.subject].message in problem.message}


def _describe_inaccessible_hosts(
    run: RunNotes, failed: t.Collection[str], reported: t.Collection[str]
) -> list[Problem]:
    problems = []
    for access, hosts in group_by_key((access, host) for host, access in sorted(run.inaccessible.items())).items():
        is_key_in_awx = bool(run.template) and access.kind == "host key"
        unreported = hosts if is_key_in_awx else [host for host in hosts if host not in reported]
        fix = list(access.ways)
        if is_key_in_awx:
            fix = awx_launch.build_host_key_fix(hosts)
        elif set(hosts) & set(failed):
            fix.append(host_access.build_login_test(hosts))
        if unreported:
            message = f"Cannot query {format_hosts(unreported)}: {access.message}."
            problems.append(Problem("", message, fix, subject=",".join(unreported)))
    return problems


def _describe_silent_hosts(run: RunNotes, failed: t.Collection[str], omitted: t.Collection[str]) -> list[Problem]:
    causes = group_by_key((why, host) for host, why in sorted(run.silent.items()) if host not in omitted)
    problems = []
    for why, hosts in causes.items():
        lost = [host for host in hosts if host in failed and host not in run.failures]
        fix: Fix = [
            f"start {', '.join(lost)}, or check ansible_host, the network and SSH",
            host_access.build_login_test(lost),
        ]
        message = f"{capitalise(why)}: {format_hosts(hosts)}"
        problems.append(Problem("", message, fix if lost else (), subject=",".join(hosts)))
    return problems

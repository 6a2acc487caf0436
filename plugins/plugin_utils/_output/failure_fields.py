# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts a run's failures into next steps and errors, each with a code and a fix. No side effects."""

from __future__ import annotations

import re
import typing as t
from dataclasses import replace

from ...module_utils._base.output.rerun_offers import Offer
from ...module_utils._base.output.run_notes import FailureReport, RunNotes
from ...module_utils._base.output.summary_fields import SummaryFields
from ...module_utils._base.output.tables import group_by_key
from ...module_utils._base.reasons import Reason, describe_override
from ...module_utils._base.settings import unreadable_variables
from ...module_utils._lifecycle.reason_wording import format_reason
from .ansible_messages import strip_ansible_prefixes
from .offer_commands import add_offer_commands

#: A line break before an error code. Tasks such as ``fail`` can only return their reasons as text.
_BEFORE_A_CODE = re.compile(r"\n(?=[A-Z]+(?:_[A-Z0-9]+)+: )")


def explain_closed_vault(run: RunNotes, failed: t.Collection[str]) -> RunNotes:
    """Replace each locked-vault failure with a clear message, and add the option that unlocks the vault.

    Any task can need a secret, and Ansible's own message has no fix.
    """
    failures = dict(run.failures)
    for host, text in run.failures.items():
        if unreadable_variables.is_closed_vault(text) and not unreadable_variables.has_vault_remedy(text):
            failures[host] = format_reason(unreadable_variables.build_unreadable_reason("a required variable", text))
    lacks_password = any(unreadable_variables.has_vault_remedy(failures.get(host, "")) for host in failed)
    options = run.options
    if lacks_password and unreadable_variables.OPTION not in options:
        options += f" {unreadable_variables.OPTION}"
    return replace(run, failures=failures, options=options)


def is_summarised(run: RunNotes, failed: t.Collection[str]) -> bool:
    """Return whether the run has failed and its tasks have already described every failure in the summary fields."""
    return bool(failed) and all(_find_report(run, _read_message(run, host)).is_summarised for host in failed)


def is_refused(run: RunNotes, failed: t.Collection[str]) -> bool:
    """Return whether every failure of the run is a refusal."""
    return all(_find_report(run, _read_message(run, host)).is_refusal for host in failed)


def list_offers(run: RunNotes, failed: t.Collection[str]) -> list[Offer]:
    """Return the offers (suggested reruns with additional options) for the hosts that have failed.

    A host's final error message may quote earlier failures, so the offers of every quoted failure are included.
    A host is skipped if its tasks have already described the failure in the summary fields.
    """
    offers: list[Offer] = []
    for host in failed:
        message = _read_message(run, host)
        if not _find_report(run, message).is_summarised:
            offers += _list_message_offers(run, message)
    return list(dict.fromkeys(offers))


def build_failure_fields(run: RunNotes, failed: t.Collection[str]) -> SummaryFields:
    """Return the fields that describe why hosts have failed.

    An error lists its hosts if the causes differ, or if it does not say which host could not be queried.
    """
    causes = group_by_key((_read_message(run, host), host) for host in failed if host in run.failures)
    fields = SummaryFields()
    for message, hosts in causes.items():
        cause = _describe_cause(run, message)
        omits_host = any(host in run.inaccessible and host not in message for host in hosts)
        if (len(causes) > 1 or omits_host) and hosts != ["localhost"]:
            cause = cause._replace(error=[f"{', '.join(hosts)}: {error}" for error in cause.error])
        fields = fields.extended(cause)
    reasons: list[Reason] = []
    for message in causes:
        reasons += _find_report(run, message).reasons
    return add_offer_commands(fields, list_offers(run, failed), reasons)


def _read_message(run: RunNotes, host: str) -> str:
    return strip_ansible_prefixes(run.failures.get(host, ""))


def _find_report(run: RunNotes, message: str) -> FailureReport:
    """Return the report for the failure that matches a message, with or without that failure's fix appended."""
    for text, report in run.failure_reports.items():
        if message in (text, f"{text} Fix: {report.remedy}"):
            return report
    return FailureReport()


def _list_message_offers(run: RunNotes, message: str) -> list[Offer]:
    offers: list[Offer] = []
    for text, report in run.failure_reports.items():
        if all(line in message for line in text.split("\n")):
            offers += report.offers
    if unreadable_variables.has_vault_remedy(message):
        offers.append(Offer(unreadable_variables.OPEN_THE_VAULT))
    return offers


def _describe_cause(run: RunNotes, message: str) -> SummaryFields:
    report = _find_report(run, message)
    if report.is_summarised:
        return SummaryFields()
    if not report.reasons:
        return _describe_text(run, message)
    fixes = dict.fromkeys(reason.remedy for reason in report.reasons)
    has_further_fix = report.remedy not in (*fixes, " ".join(fixes))
    return SummaryFields(
        result=[report.introduction],
        error=_format_errors(report.reasons),
        warning=report.notes,
        next=[_shorten_further_fix(report.remedy, " ".join(fixes))] if has_further_fix else [],
    )


def _shorten_further_fix(remedy: str, printed: str) -> str:
    """Return a failure's overall fix. If it begins with the fixes that its errors print, refer to them instead."""
    opening = f"{printed.rstrip('.')}. "
    return f"Apply the fix above. {remedy[len(opening) :]}" if remedy.startswith(opening) else remedy


def _describe_text(run: RunNotes, message: str) -> SummaryFields:
    """Return the fields for a failure that has no structured data. Its message may quote earlier failures that did."""
    # The summary offers the override as a next step. Operators tend to paste the first command that they see.
    for offer in _list_message_offers(run, message):
        message = message.replace(f" {strip_ansible_prefixes(describe_override(offer))}", "")
    notes: set[str] = set()
    for report in run.failure_reports.values():
        if report.reasons:
            notes.update(report.notes)
    lines = message.split("\n")
    errors = "\n".join(line for line in lines if line not in notes)
    return SummaryFields(error=_BEFORE_A_CODE.split(errors), warning=[line for line in lines if line in notes])


def _format_errors(reasons: t.Sequence[Reason]) -> list[str]:
    """Return an entry for each reason. A fix that several reasons share is spelled out once."""
    first_codes: dict[str, str] = {}
    errors = []
    for reason in reasons:
        if reason.remedy and reason.remedy in first_codes:
            errors.append(format_reason(replace(reason, remedy=f"the same as for {first_codes[reason.remedy]}")))
        else:
            errors.append(format_reason(reason, has_remedy=bool(reason.remedy)))
            first_codes[reason.remedy] = reason.code
    return [strip_ansible_prefixes(error) for error in errors]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports the hosts that a run could not query, grouped by cause. Each host is reported only once. No side effects."""

from __future__ import annotations

import re
import typing as t

from ...module_utils._base import host_access
from ...module_utils._base.output import awx_launch
from ...module_utils._base.output.run_notes import RunNotes
from ...module_utils._base.output.summary_fields import BAD, SummaryFields
from ...module_utils._base.output.tables import group_by_key
from .summary_layout import capitalise

_CHECK_CONTROLLER = "Check this controller's network connection, including any VPN."


def build_unreachable_fields(
    run: RunNotes, failed: t.Collection[str], others: SummaryFields, expected: t.Collection[str]
) -> SummaryFields:
    """Return an entry for each cause. It is an error if the result is bad, and otherwise a warning.

    :param others: the rest of the summary, which may already report a host or a fix
    :param expected: hosts that are known to be lost, and are not reported
    """
    said = [entry.lower() for entry in (*others.result, *others.error, *others.warning, *others.next)]
    is_offline = len(run.silent) > 1 and not run.heard and not run.inaccessible
    entries = _describe_inaccessible_hosts(run, failed, said)
    entries += _describe_silent_hosts(run, () if is_offline else failed, said, expected)
    fields = SummaryFields(error=entries) if others.severity == BAD else SummaryFields(warning=entries)
    return fields.extended(_advise_checking_controller(others, said)) if is_offline else fields


def _advise_checking_controller(others: SummaryFields, said: t.Sequence[str]) -> SummaryFields:
    """Return the advice for an offline controller. It must precede any other step, such as a failover."""
    if any(_CHECK_CONTROLLER.lower() in entry for entry in said):
        return SummaryFields()
    if others.next:
        return SummaryFields(
            warning=[f"No hosts are responding, so the steps below may not apply. {_CHECK_CONTROLLER}"]
        )
    return SummaryFields(next=[_CHECK_CONTROLLER])


def _describe_inaccessible_hosts(run: RunNotes, failed: t.Collection[str], said: t.Sequence[str]) -> list[str]:
    entries = []
    for problem, hosts in group_by_key((problem, host) for host, problem in sorted(run.inaccessible.items())).items():
        fix = ""
        if run.template and problem.kind == "host key":
            fix = awx_launch.format_host_key_remedy(hosts)
        elif not any(problem.remedy.lower() in entry for entry in said):
            test = host_access.format_login_test(hosts) if set(hosts) & set(failed) else ""
            fix = f"Fix: {problem.remedy}. {test}"
        unreported = [host for host in hosts if not _is_reported(host, problem.why, said)]
        if unreported:
            entries.append(f"Cannot query {', '.join(unreported)}: {problem.why}. {fix}".strip())
        elif fix:
            entries.append(f"Cannot query {', '.join(hosts)}. {fix}".strip())
    return entries


def _describe_silent_hosts(
    run: RunNotes, failed: t.Collection[str], said: t.Sequence[str], expected: t.Collection[str]
) -> list[str]:
    unreported = []
    for host, why in sorted(run.silent.items()):
        if host not in expected and not _is_reported(host, why, said):
            unreported.append((why, host))
    entries = []
    for why, hosts in group_by_key(unreported).items():
        entry = f"{capitalise(why)}: {', '.join(hosts)}"
        if lost := [host for host in hosts if host in failed and host not in run.failures]:
            entry += f" Fix: {host_access.START}. {host_access.format_login_test(lost)}"
        entries.append(entry)
    return entries


def _is_reported(host: str, why: str, said: t.Sequence[str]) -> bool:
    """Return whether one entry already contains both the host's name and the cause."""
    name = re.compile(rf"(?<![\w.-]){re.escape(host.lower())}(?!\.?[\w-])")
    return any(why.lower() in entry and name.search(entry) for entry in said)

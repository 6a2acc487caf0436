# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the recovery time, the last drill on each DR node, and the records that do not count. No side effects."""

from __future__ import annotations

import posixpath
import re

from ....module_utils._base.output.formatting import format_count, format_duration_range, format_seconds
from ....module_utils._base.output.playbook_commands import build_rehearse_command
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._drills.drill_record import ABORTED, PASSED
from ....module_utils._store.drill_kinds import is_rehearsal
from ..._plan import host_kinds
from ..._plan.next_steps.work import Kind
from ..findings import PROVED, UNKNOWN, Assurance, Evidence, Facts, Finding
from ..readiness_input import ReadinessInput
from ..recovery_time import estimate_recovery_time, list_passed_rehearsals, read_ttl

#: The start time in a generated ID
_ID_TIME = re.compile(r"\d{8}T\d{6}Z")
#: The number of unconfirmed records that a message names
_NAMED = 3


def build_rehearsal_way(known: ReadinessInput) -> Way:
    prepared = known.prepared.host.name if known.prepared else ""
    if node := known.upgraded_first or prepared:
        return Way("run a rehearsal", build_rehearse_command(node))
    return Way("rehearse as soon as a DR node is prepared")


def check_recovery_time(known: ReadinessInput) -> Facts:
    estimate = estimate_recovery_time(known)
    if estimate["low"] is None:
        message = "the recovery time is unknown: no rehearsal has passed yet"
        running = known.find_site_problem(Kind.RUNNING_REHEARSAL)
        rehearse = build_rehearsal_way(known)
        yield Finding(
            "RECOVERY_TIME", Severity.CHORE, message, rehearse, evidence=Evidence(UNKNOWN), resolved_by=running
        )
        return
    takes = f"a recovery takes {format_duration_range(estimate['low'], estimate['high'])}"
    if estimate["met"] is not False:
        yield Assurance("RECOVERY_TIME", takes, Evidence(PROVED))
        return
    fix = "shorten the slowest step (see a rehearsal's timeline), or correct dsm_target_recovery_time"
    if ttl := read_ttl(known.drills):
        fix += f". The service name's TTL adds {format_seconds(ttl)}. Lower it and rehearse again"
    message = f"{takes}, but the target is {format_seconds(estimate['target'])}"
    yield Finding("RECOVERY_TIME", Severity.CHORE, message, fix, evidence=Evidence(PROVED))


def check_last_drills(known: ReadinessInput) -> Facts:
    """Report each DR node whose last drill did not pass."""
    last = {drill.get("node"): drill for drill in sorted(known.drills, key=lambda drill: str(drill.get("began")))}
    for host in (dr_node.host for dr_node in known.active_dr_nodes):
        drill = last.get(host.name)
        # A node that holds a recovery has a finding about that, and must not be used for a rehearsal.
        if not drill or drill.get("result") == PASSED or host.state.get("kind") == host_kinds.RECOVERY:
            continue
        is_open_recovery = not drill.get("ended") and not is_rehearsal(drill)
        running = " It may still be running." if is_open_recovery else ""
        leftover = known.find_site_problem(Kind.LEFTOVER_REHEARSAL, Kind.LEFTOVER_ISOLATION, node=host.name)
        yield Finding(
            "DRILL_FAILED",
            Severity.NO_MARGIN,
            f"the last rehearsal or recovery on {host.name} did not pass: {drill.get('sentence')}{running}",
            Way("run a rehearsal", build_rehearse_command(host.name)),
            subject=host.name,
            evidence=Evidence(PROVED, drill.get("began")),
            # An interrupted rehearsal has no result to add to the fact that it was left behind.
            same_as=leftover if drill.get("result") == ABORTED else None,
            resolved_by=leftover,
        )


def check_rehearsed_settings(known: ReadinessInput) -> Facts:
    """Report the settings that have changed since the last passed rehearsal. Older records have no digests."""
    passed = list_passed_rehearsals(known.drills)
    if not passed:
        return
    last = max(passed, key=lambda drill: str(drill["began"]))
    recorded = last.get("settings") or {}
    current = known.inventory.rehearsed.get(recorded.get("host", ""), {})
    digests = recorded.get("digests", {})
    if changed := [name for name, digest in current.items() if digests.get(name, digest) != digest]:
        message = f"no rehearsal has passed with the current value of {', '.join(changed)}"
        rehearse = build_rehearsal_way(known)
        yield Finding("SETTINGS_CHANGED", Severity.NO_MARGIN, message, rehearse, evidence=Evidence(UNKNOWN))


def check_damaged_records(known: ReadinessInput) -> Facts:
    """Name each damaged record. It may hide a failure, so it is a risk until a later rehearsal has passed."""
    last_passed = max(
        (re.sub("[-:]", "", drill["began"]) for drill in list_passed_rehearsals(known.drills)), default=""
    )
    for path in known.damaged_drills:
        name = posixpath.basename(path)
        began = _ID_TIME.search(name)
        if began and began[0] > last_passed:
            message = f"the result of a rehearsal or recovery is unknown, because its record is damaged: {path}"
            rehearse = build_rehearsal_way(known)
            yield Finding("UNREADABLE", Severity.CHORE, message, rehearse, subject=name, evidence=Evidence(UNKNOWN))
        else:
            message = f"a damaged rehearsal or recovery record is ignored: {path}"
            yield Assurance("UNREADABLE", message, Evidence(UNKNOWN), name)


def check_unconfirmed_records(known: ReadinessInput) -> Facts:
    """Name the newest records that the event log does not confirm. The other checks run without them."""
    if ids := known.unconfirmed_drills:
        named = ", ".join(ids[-_NAMED:]) + (" and earlier ones" if len(ids) > _NAMED else "")
        count = format_count(len(ids), "passed rehearsal")
        message = f"this report ignores {count} that the event log does not confirm: {named}"
        yield Assurance("NOT_RECORDED", message, Evidence(UNKNOWN))


CHECKS = (
    check_recovery_time,
    check_last_drills,
    check_rehearsed_settings,
    check_damaged_records,
    check_unconfirmed_records,
)

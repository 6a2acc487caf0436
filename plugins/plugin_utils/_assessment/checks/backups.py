# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the backup that a recovery would use: its age, its integrity, and the newer backups that it would skip.

No side effects.
"""

from __future__ import annotations

from ....module_utils._base.output.formatting import format_count, format_seconds, format_time
from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ....module_utils._base.problems import Fix, Problem, Way
from ....module_utils._base.severity import Severity
from ....module_utils._store.backups.suspects import END_THE_DOUBT
from ..._plan.facts.missing_backups import find_backup_obstacle
from ..._plan.messages.backup_wording import explain_backup_obstacle
from ..._plan.next_steps.work import Kind
from ..._plan.rules.remedies import BACK_UP
from ..findings import GOOD, UNKNOWN, Assurance, Evidence, Facts, Finding
from ..readiness_input import ReadinessInput

SHIP = Way("ship backups", build_command("ship_backups"))
#: The site's problems that keep new backups from reaching the store
STOPPED_BACKUPS = (Kind.BACKUPS_MISSING, Kind.BACKUPS_DISABLED, Kind.UNFINISHED_FAILOVER, Kind.STORE_UNUSABLE)
#: The site's problems whose steps prepare a DR node
UNPREPARED = (Kind.NO_DR_NODE, Kind.UNFINISHED_PREPARATION)
#: Seconds that a shipment gets to verify a backup that it has stored
_VERIFIED_WITHIN = 15 * 60


def check_clock(known: ReadinessInput) -> Facts:
    """Report a store whose clock is behind, which makes old backups look new."""
    if published := known.future_backup_time:
        message = (
            "the store's clock is behind or was previously ahead, so the data loss is unknown: it is "
            f"{format_time(format_utc_time(known.now))}, but a backup was stored on {format_time(published)}"
        )
    elif known.behind:
        message = f"the store's clock is {format_seconds(known.behind)} behind the controller's"
    else:
        return
    correct = Way("if the store's clock is wrong, correct it (timedatectl set-ntp true)")
    yield Finding("CLOCK_SKEW", Severity.NO_MARGIN, message, [correct, SHIP])


def check_suspects(known: ReadinessInput) -> Facts:
    """Report newer backups that a recovery would skip because they are suspect."""
    dr_node = known.prepared
    if not dr_node:
        return
    suspects = [skipped.backup for skipped in dr_node.skipped if skipped.backup.suspect]
    if not suspects:
        return
    newest = suspects[0]
    count = format_count(len(suspects), "suspect backup")
    message = f"a recovery would skip {count}: {newest.name}, because {newest.suspect}"
    rehearse = build_command("rehearse", dsm_rehearsal_host=dr_node.host.name, dsm_backup_id=newest.name)
    ways: Fix = Way("check the delivery host for an intruder. If the backup is good, rehearse it", rehearse)
    if newest.is_in_doubt:
        ways = END_THE_DOUBT
    evidence = Evidence(since=newest.taken_text or None)
    yield Finding("SUSPECT", Severity.NO_MARGIN, message, ways, subject=newest.name, evidence=evidence)


def check_unusable_backups(known: ReadinessInput) -> Facts:
    """Report a newer backup that a recovery would skip because it is damaged or lost."""
    backup = known.unusable_backup
    if not backup:
        return
    code = "LOST" if backup.lost_file else "DAMAGED"
    why = backup.lost_file or "it has failed verification"
    message = f"a recovery would skip a newer backup that is {code.lower()}: {backup.name}, because {why}"
    ways = [
        SHIP._replace(text="if the delivery host still has the backup, ship it again"),
        BACK_UP._replace(text="otherwise, take a new backup"),
    ]
    yield Finding(code, Severity.NO_MARGIN, message, ways, subject=backup.name)


def check_data_loss(known: ReadinessInput) -> Facts:
    """Compare the data that a recovery would lose with the target."""
    dr_node, backup, lost = known.chosen, known.chosen_backup, known.data_loss
    if not dr_node or not backup or known.future_backup_time:
        return
    if backup.taken is None or lost is None:
        message = f"the backup's age is unknown: {backup.name}"
        yield Finding("DATA_LOSS", Severity.NO_BACKUPS, message, SHIP, subject=backup.name, evidence=Evidence(UNKNOWN))
        return

    target = format_seconds(known.allowed_loss)
    state = known.rate_data_loss(lost)
    newest = f"{backup.name} is the newest backup for {dr_node.host.name}"
    message = f"a recovery would lose {format_seconds(lost)} of data: {newest}"
    evidence = Evidence(since=backup.taken.text)
    if state == GOOD and known.disaster_at is not None:
        yield Assurance("DATA_LOSS", message, evidence, backup.name)
        return
    if state == GOOD:
        until = format_utc_time(backup.taken.earliest + known.allowed_loss)
        renewal = f"a new preparation of {dr_node.host.name}" if dr_node.is_golden_only else "a new backup"
        then = f"without {renewal}, a recovery would lose more than {target} of data"
        yield Assurance("DATA_LOSS", message, evidence._replace(until=until, then=then), backup.name)
        return

    cause = explain_missing_backups(known)
    stopped = known.find_site_problem(*STOPPED_BACKUPS)
    if dr_node.unfit or dr_node.is_golden_only:
        # A new backup helps only if the node can decrypt it.
        cause = Problem("STALE", "", dr_node.preparation)
        stopped = known.find_site_problem(*UNPREPARED)
    # The steps refer to the cause, so exactly one problem has to state it.
    is_cause_stated = stopped or known.late
    message = f"{message} (target: {target}). {'' if is_cause_stated else cause.message}".rstrip(". ")
    yield Finding(
        "DATA_LOSS",
        Severity.NO_BACKUPS,
        message,
        cause.ways,
        subject=backup.name,
        state=state,
        evidence=evidence,
        resolved_by=stopped,
    )


def check_schedule(known: ReadinessInput) -> Facts:
    """Report a scheduled backup that has not arrived."""
    for lateness in known.late:
        cause = explain_missing_backups(known)
        message = f"backups are late: {lateness}. {cause.message}".rstrip(". ")
        yield Finding(
            "LATE", Severity.NO_MARGIN, message, cause.ways, same_as=known.find_site_problem(*STOPPED_BACKUPS)
        )


def explain_missing_backups(known: ReadinessInput) -> Problem:
    """Return the cause that the run has observed. Its message is empty if the run knows too little."""
    if not known.site or not known.members:
        return Problem("LATE", "", SHIP)
    return explain_backup_obstacle(find_backup_obstacle(known.site))


def check_integrity(known: ReadinessInput) -> Facts:
    """Report that the backup to be restored has never been verified, or lacks a required part."""
    name = known.chosen_backup.name if known.chosen_backup else ""
    backup = next((backup for backup in known.backups if backup["id"] == name), None)
    if not backup:
        return
    has_just_arrived = known.now - parse_utc_time(backup["published_at"]) < _VERIFIED_WITHIN
    if not backup.get("verified") and not has_just_arrived:
        message = f"the backup that a recovery would use has never been verified: {name}"
        verify = Way("verify the stored backups", build_command("verify_backups"))
        yield Finding("NOT_VERIFIED", Severity.NO_MARGIN, message, verify, subject=name, evidence=Evidence(UNKNOWN))
    if backup.get("complete") is False and backup.get("verdict") != "failed":
        lacks = "; ".join(str(reason["message"]) for reason in backup.get("reasons") or ()) or name
        escrow = Way("store the missing parts", build_command("escrow_parts"))
        yield Finding("INCOMPLETE", Severity.NO_MARGIN, f"a required part is missing: {lacks}", escrow, subject=name)


CHECKS = (check_clock, check_suspects, check_unusable_backups, check_data_loss, check_schedule, check_integrity)

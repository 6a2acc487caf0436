# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports which backup is restored, why newer backups are skipped, and how much data is lost. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.output.time_spans import format_duration
from ....module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ....module_utils._base.problems import Way
from ..._common.summary_fields import Entry
from ..client_gate import list_newer_backups
from ..facts.backup_choice import (
    SkippedBackup,
    decrypts_no_backup,
    find_golden_only_evidence,
    find_newer_delivery,
    list_skipped_backups,
    should_decrypt,
)
from ..plan_types import BackupChoice, Goal
from ..rules import remedies
from ..rules.loss_wording import describe_unread_places, may_have_diverged
from ..rules.newer_data import find_data_loss
from ..site import Backup, Cluster, Node, Site


def build_loss_record(site: Site, node: Node, chosen: Backup, choice: BackupChoice) -> dict[str, t.Any]:
    """Return the event log's record of the newer backups that a restore skips."""
    lost = [backup for backup in reversed(site.lost_backups) if backup.number > chosen.number]
    newer = [SkippedBackup(backup, "LOST", backup.lost_file) for backup in lost]
    newer += list_skipped_backups(site, node, chosen.number, choice)
    if lost:
        newer.sort(key=lambda other: -other.backup.number)
    return {
        "passed_over": [{"id": other.backup.name, "code": other.code, "why": other.why} for other in newer],
        "lost": _format_time_lost(chosen, newer) if newer else "",
        **({"before": choice.before_time} if choice.before_time else {}),
    }


def format_restore_notes(site: Site, node: Node, number: int | None, choice: BackupChoice) -> t.Iterator[Entry]:
    """Yield notes on the selected backup and on the data that restoring it will lose."""
    chosen = site.find_numbered_backup(number)
    if not chosen:
        return
    yield describe_selection(chosen, node)
    newer = list(list_skipped_backups(site, node, number, choice))
    yield from _explain_untried_backups(newer)
    yield from _describe_maybe_good_backups(newer, choice)
    yield from _describe_maybe_newer_backup(chosen, choice, site)
    yield from describe_newer_data(chosen, node, choice, site)
    if stray := _find_later_foreign_backup(chosen, choice, site):
        yield (
            f"Backup {stray.name} was taken later, but is attributed to a former production cluster. This may be "
            "wrong if both clusters delivered to the same directory. To restore a specific backup, set dsm_backup_id."
        )


def describe_selection(chosen: Backup, node: Node) -> str:
    verb = "Selected" if should_decrypt(chosen, node) else "As a last resort, the run can try"
    return f"{verb} backup {chosen.name or chosen.number}{_format_time_taken(chosen)}."


def describe_newer_data(chosen: Backup, node: Node, choice: BackupChoice, site: Site) -> t.Iterator[str]:
    """Yield notes on the data that the selected backup lacks. The client gate's refusal gives the same facts."""
    newer = list(list_skipped_backups(site, node, chosen.number, choice))
    yield from _explain_skipped_backups(chosen, newer)
    if newer:
        until_the_newest = f"{_format_time_lost(chosen, newer)} up to the newest backup"
        yield f"Everything written after {chosen.name} will be lost: {until_the_newest}, plus any later writes."
    if delivery := find_newer_delivery(chosen, choice, site):
        later = format_time_between(chosen, delivery)
        yield f"A backup on the delivery host is {later} newer than {chosen.name}, but has not been shipped yet."
    if site.unread and not newer and not site.production_with_quorum():
        yield f"{describe_unread_places(site)}."


def _explain_skipped_backups(chosen: Backup, newer: t.Sequence[SkippedBackup]) -> t.Iterator[str]:
    """Yield the reasons for skipping newer backups, with one sentence for each reason."""
    ruled_out = [other for other in newer if not other.is_untried]
    for code in dict.fromkeys(other.code for other in ruled_out):
        alike = [other for other in ruled_out if other.code == code]
        is_of_another = all(other.backup.cluster != chosen.cluster for other in alike)
        which = "Backups from a later production cluster" if is_of_another else "Newer backups"
        yield f"{which} are skipped ({code}): {_name_skipped_backups(alike)}, because {alike[0].why}."


def _explain_untried_backups(newer: t.Sequence[SkippedBackup]) -> t.Iterator[str]:
    if untried := [other for other in newer if other.is_untried]:
        yield (
            f"Newer backups will not be tried ({untried[0].code}): {_name_skipped_backups(untried)}, because "
            f"{untried[0].why}. If the master key was rotated, set dsm_master_key_rotated_at; backups from before the "
            "rotation should decrypt. To try a backup anyway, specify it with dsm_backup_id."
        )


def _describe_maybe_good_backups(newer: t.Sequence[SkippedBackup], choice: BackupChoice) -> t.Iterator[Entry]:
    """Yield notes on backups that are skipped as too late, but may predate the last good time.

    The first backup after that time is always listed, because its snapshot began before its files were written.
    """
    if not choice.before_time:
        return
    if not choice.too_late:
        yield (
            f"The store has no backup from after {choice.before_time}. If the data was damaged earlier, correct "
            "that time."
        )
    last_good = parse_utc_time(choice.before_time)
    too_late = [other.backup for other in reversed(newer) if other.code == "NOT_ASKED" and not other.backup.is_damaged]
    for backup in too_late:
        if backup.taken and backup.taken.may_be_before(last_good):
            between = f"between {backup.taken.text} and {format_utc_time(backup.taken.latest)}"
            yield _offer_backup(backup, f"Backup {backup.name} may be good: it was taken {between}")
        elif backup is too_late[0]:
            yield f"The next backup is {backup.name}{_format_time_taken(backup)}."


def _describe_maybe_newer_backup(chosen: Backup, choice: BackupChoice, site: Site) -> t.Iterator[Entry]:
    """Yield a note if a backup that is ranked as older than the selected one may in fact be newer because of a clock
    error.
    """
    if choice.is_given or not chosen.taken:
        return
    own = [backup for backup in site.backups if backup.cluster == chosen.cluster]
    last_arrival = max(backup.number for backup in own)
    for backup in reversed(own[: own.index(chosen)]):
        has_later_start = backup.taken is not None and backup.taken.earliest > chosen.taken.earliest
        if (has_later_start or backup.number == last_arrival) and not backup.suspect and not backup.is_damaged:
            yield _offer_backup(
                backup,
                f"Backup {backup.name}{_format_time_taken(backup)}, is treated as older, but may be newer if the "
                "delivery host's clock was wrong",
            )
            return


def _offer_backup(backup: Backup, reason: str) -> Way:
    return Way(f"{reason}. To restore it instead", build_rerun(dsm_backup_id=backup.name))


def _name_skipped_backups(skipped: t.Sequence[SkippedBackup]) -> str:
    first, *others = skipped
    name = first.backup.name or "the final backup that this run takes"
    return f"{name} and {len(others)} more" if others else name


def _find_later_foreign_backup(chosen: Backup, choice: BackupChoice, site: Site) -> Backup | None:
    """Return the newest backup that postdates the selected one, but is ignored because another cluster made it."""
    counting = (chosen.cluster, site.production().cluster)
    for backup in reversed(site.backups):
        if backup.number == chosen.number:
            break
        if choice.allows(backup) and not backup.is_last and backup.cluster not in counting:
            return backup
    return None


def describe_restored_backup(goal: Goal, recovery: Cluster, site: Site) -> t.Iterator[Entry]:
    """Yield notes on the backup that an earlier run restored on the host, or a note that it is not in the store."""
    backup = site.find_backup_with(recovery.restored)
    if backup and not goal.start_over and not goal.choice.tried:
        yield describe_existing_restore(goal.host, recovery, site)
        newer = [other for other in list_newer_backups(recovery, site) if other.name and not other.lost_file]
        # A refusal by the client gate already reports this.
        if newer and recovery.backup_was_chosen and not find_data_loss(goal, goal.host, recovery, site):
            later = format_time_between(backup, newer[-1])
            yield f"The store has {newer[-1].name}, which is {later} newer. Clients will not see the writes in between."
    if not backup and site.backups and not decrypts_no_backup(site.nodes[goal.host], site):
        yield remedies.start_over(
            f"The backup restored on {goal.host} is not in this store, so the store may hold a newer backup. To "
            "restore from this store instead"
        )


def describe_existing_restore(host: str, recovery: Cluster, site: Site) -> str:
    """Return the note that identifies the backup from which a host was restored."""
    backup = site.find_origin_backup(recovery)
    chosen = ", which an operator chose" if recovery.backup_was_chosen else ""
    return f"{host} was restored from backup {backup.name}{_format_time_taken(backup)}{chosen}."


def describe_preparation_interval(site: Site, host: str) -> t.Iterator[str]:
    """Yield a note on how often to prepare a host that can decrypt only golden backups."""
    node = site.nodes.get(host)
    failed = find_golden_only_evidence(site, node) if node else None
    if node and failed:
        yield (
            f"{node.name} can only decrypt golden backups, which were taken while it was a member. It could not "
            f"decrypt the master key in {failed.name}. A recovery will lose all data written since the last "
            f"preparation, so prepare the node every {site.prepare_every_days} days. If a master key rotation caused "
            "the failure, you only need to prepare the node once. The next rehearsal of a scheduled backup will "
            "confirm this."
        )


def _format_time_taken(backup: Backup) -> str:
    return f", taken {backup.taken.text}" if backup.taken else ""


def _format_time_lost(chosen: Backup, newer: t.Sequence[SkippedBackup]) -> str:
    """Return the time between the selected backup and the newest skipped backup."""
    return format_time_between(chosen, next((other.backup for other in newer if other.backup.taken), newer[0].backup))


def format_time_between(older: Backup, newer: Backup) -> str:
    """Return the time between two backups, to the minute."""
    if not older.taken or not newer.taken or may_have_diverged(older, newer):
        return "an unknown time"
    # Each time is a range.
    if older.taken.earliest > newer.taken.latest and older.cluster == newer.cluster:
        return "an unknown time, because a clock was wrong"
    if older.taken.is_newer_than(newer.taken):
        return "an unknown time"
    minutes = max(0, int(older.taken.age(newer.taken.earliest))) // 60
    return format_duration(minutes * 60) if minutes else "less than a minute"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Says which backup is restored, why newer ones are not, and how much data is lost. Pure."""

from __future__ import annotations

import typing as t

from ..._base.output.playbook_commands import ATTESTED
from ..._base.output.time_spans import format_duration
from ..._base.parsers.json_documents import format_utc_time, parse_utc_time
from ..client_gate import list_newer_backups
from ..facts.backup_choice import (
    SkippedBackup,
    decrypts_no_backup,
    find_golden_only_evidence,
    find_newer_delivery,
    list_skipped_backups,
    should_decrypt,
)
from ..facts.backup_requests import BackupChoice
from ..facts.newer_data import find_data_loss
from ..plan_types import Goal
from ..site import Backup, Cluster, Node, Site
from .loss_wording import describe_unread_places


def build_loss_record(site: Site, node: Node, chosen: Backup, choice: BackupChoice) -> dict[str, t.Any]:
    """Return what the event log keeps about the backups that a restore passes over."""
    newer = list(list_skipped_backups(site, node, chosen.number, choice))
    return {
        "passed_over": [{"id": other.backup.name, "code": other.code, "why": other.why} for other in newer],
        "lost": _format_time_lost(chosen, newer) if newer else "",
        **({"before": choice.before_time} if choice.before_time else {}),
    }


def format_restore_notes(site: Site, node: Node, number: int | None, choice: BackupChoice) -> t.Iterator[str]:
    """Yield sentences about the backup of a restore, and what it loses."""
    chosen = site.find_numbered_backup(number)
    if not chosen:
        return
    verb = "Selected" if should_decrypt(chosen, node) else "Can only try"
    yield f"{verb} backup {chosen.name or chosen.number}{_format_time_taken(chosen)}."
    newer = list(list_skipped_backups(site, node, number, choice))
    yield from _explain_skipped_backups(chosen, newer)
    yield from _describe_maybe_good_backups(newer, choice)
    yield from _describe_maybe_newer_backup(chosen, choice, site)
    if newer:
        until_the_newest = f"{_format_time_lost(chosen, newer)} up to the newest backup"
        yield f"What was written after {chosen.name} is lost: {until_the_newest}, and all since."
    if delivery := find_newer_delivery(chosen, choice, site):
        later = format_time_between(chosen, delivery)
        yield f"Not shipped yet: a backup waits at the delivery host that is {later} newer than {chosen.name}."
    if site.unread and not newer and not site.production_with_quorum():
        yield f"{describe_unread_places(site)}."
    if stray := _find_later_foreign_backup(chosen, choice, site):
        yield (
            f"Backup {stray.name} was taken later, and counts as one of a former production. If both clusters "
            "delivered to one directory, that may be wrong: dsm_backup_id restores a backup by its ID."
        )


def _explain_skipped_backups(chosen: Backup, newer: t.Sequence[SkippedBackup]) -> t.Iterator[str]:
    """Yield why newer backups are not restored. Those with the same reason share a sentence."""
    ruled_out = [other for other in newer if not other.is_untried]
    for code in dict.fromkeys(other.code for other in ruled_out):
        alike = [other for other in ruled_out if other.code == code]
        is_of_another = all(other.backup.cluster != chosen.cluster for other in alike)
        which = "Backups of a later production" if is_of_another else "Newer backups"
        yield f"{which} are skipped ({code}): {_name_skipped_backups(alike)}, because {alike[0].why}."
    if untried := [other for other in newer if other.is_untried]:
        yield (
            f"Newer backups are not tried ({untried[0].code}): {_name_skipped_backups(untried)}, "
            f"because {untried[0].why}. If the "
            "master key was rotated, set dsm_master_key_rotated_at: those from before should decrypt. To try one "
            "anyway, name it with dsm_backup_id."
        )


def _describe_maybe_good_backups(newer: t.Sequence[SkippedBackup], choice: BackupChoice) -> t.Iterator[str]:
    """Yield the backups that are passed over for the last good time, although they may be from before it.

    The first one after that time is always named, because its snapshot began before its files were written.
    """
    if not choice.before_time:
        return
    if not choice.too_late:
        yield f"No backup in the store is from after {choice.before_time}. Check that time if data was damaged earlier."
    last_good = parse_utc_time(choice.before_time)
    too_late = [other.backup for other in reversed(newer) if other.code == "NOT_ASKED" and not other.backup.is_damaged]
    for backup in too_late:
        take_it = f"To restore it instead, add -e dsm_backup_id={backup.name}"
        if backup.taken and backup.taken.may_be_before(last_good):
            between = f"between {backup.taken.text} and {format_utc_time(backup.taken.latest)}"
            yield f"Backup {backup.name} may be good: it was taken {between}. {take_it}"
        elif backup is too_late[0]:
            yield f"The next backup is {backup.name}{_format_time_taken(backup)}."


def _describe_maybe_newer_backup(chosen: Backup, choice: BackupChoice, site: Site) -> t.Iterator[str]:
    """Yield the backup that counts as older than the newest one, although a wrong clock may be the cause."""
    if choice.is_given or not chosen.taken:
        return
    own = [backup for backup in site.backups if backup.cluster == chosen.cluster]
    last_arrival = max(backup.number for backup in own)
    for backup in reversed(own[: own.index(chosen)]):
        has_later_start = backup.taken is not None and backup.taken.earliest > chosen.taken.earliest
        if (has_later_start or backup.number == last_arrival) and not backup.suspect and not backup.is_damaged:
            yield (
                f"Backup {backup.name}{_format_time_taken(backup)}, counts as older. "
                "If the clock of the delivery host was wrong, "
                f"it may be newer. To restore it instead, add -e dsm_backup_id={backup.name}"
            )
            return


def _name_skipped_backups(skipped: t.Sequence[SkippedBackup]) -> str:
    first, *others = skipped
    name = first.backup.name or "the last one that this run takes"
    return f"{name} and {len(others)} more" if others else name


def _find_later_foreign_backup(chosen: Backup, choice: BackupChoice, site: Site) -> Backup | None:
    """Return the last backup that was taken after the chosen one, and does not count because of its cluster."""
    counting = (chosen.cluster, site.production().cluster)
    for backup in reversed(site.backups):
        if backup.number == chosen.number:
            break
        if choice.allows(backup) and not backup.is_last and backup.cluster not in counting:
            return backup
    return None


def describe_restored_backup(goal: Goal, recovery: Cluster, site: Site) -> t.Iterator[str]:
    """Yield which backup a recovery has that was on the host before this run, or that the store does not know it."""
    backup = site.find_backup_with(recovery.restored)
    if backup and not goal.start_over and not goal.choice.tried:
        chosen = ", which a person chose" if recovery.backup_was_chosen else ""
        yield f"{goal.host} has backup {backup.name}{_format_time_taken(backup)}{chosen}."
        newer = [other for other in list_newer_backups(recovery, site) if other.name]
        # If the gate has a question, that says the same.
        if newer and recovery.backup_was_chosen and not find_data_loss(goal, goal.host, recovery, site):
            later = format_time_between(backup, newer[-1])
            yield f"The store has {newer[-1].name}, which is {later} newer. Clients would lack that."
    if not backup and site.backups and not decrypts_no_backup(site.nodes[goal.host], site):
        yield (
            f"This store does not know the backup that {goal.host} has, so it may have a newer one. To restore that "
            f"instead, add -e dsm_start_over=true {ATTESTED}."
        )


def describe_preparation_interval(site: Site, host: str) -> t.Iterator[str]:
    """Yield how often a host has to be prepared again, if it only opens golden backups."""
    node = site.nodes.get(host)
    failed = find_golden_only_evidence(site, node) if node else None
    if node and failed:
        yield (
            f"{node.name} can only decrypt golden backups, which were taken while it was a member: the master key in "
            f"{failed.name} could not be decrypted. A recovery loses all data written since the last preparation, so "
            f"prepare it every {site.prepare_every_days} days. If that key was rotated, one preparation is enough, and "
            "the next rehearsal of a scheduled backup shows that."
        )


def _format_time_taken(backup: Backup) -> str:
    return f", taken {backup.taken.text}" if backup.taken else ""


def _format_time_lost(chosen: Backup, newer: t.Sequence[SkippedBackup]) -> str:
    """Return the time between a backup and the newest one."""
    return format_time_between(chosen, next((other.backup for other in newer if other.backup.taken), newer[0].backup))


def format_time_between(older: Backup, newer: Backup) -> str:
    """Return the time between two backups, to the minute."""
    if not older.taken or not newer.taken:
        return "an unknown time"
    # Each time is a range, and backups of a later production count as newer whenever they were taken.
    if older.taken.earliest > newer.taken.latest and older.cluster == newer.cluster:
        return "an unknown time, because a clock was wrong"
    if older.taken.is_newer_than(newer.taken):
        return "an unknown time"
    minutes = max(0, int(older.taken.age(newer.taken.earliest))) // 60
    return format_duration(minutes * 60) if minutes else "less than a minute"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Backup selection: which backup is the newest, which a node can decrypt, and which must be kept. No side effects.

A node can decrypt a backup only if the backup contains a copy of the master key that is sealed for that node. Records
show where such copies should exist. They determine the order of attempts, but never forbid an attempt in a disaster.
"""

from __future__ import annotations

import math
import typing as t

from ....module_utils._base.parsers.json_documents import parse_utc_time
from ....module_utils._cluster.parsers import versions
from ....module_utils._store.backups.backup_time import BackupTime
from ....module_utils._store.backups.decryptability import Certainty, DecryptionObstacle
from ....module_utils._store.backups.known_backups import judge_backup, list_sealed_releases, sort_newest_first
from ....module_utils._store.retention.needed_backups import list_needed_backups
from ..plan_types import NEWEST, BackupChoice
from ..site import NO_TARGETS, Backup, Cluster, Node, Site

#: Obstacles that rest on records alone. Records can be wrong, so an operator may still try such a backup.
_BY_RECORDS_ONLY = frozenset({DecryptionObstacle.NO_COPY, DecryptionObstacle.SEALED_FOR_OTHER_RELEASE})


class RestoreObstacle(t.NamedTuple):
    """The reason why a backup is not expected to restore on a node."""

    code: str
    why: str


class SkippedBackup(t.NamedTuple):
    """A newer backup that was skipped, together with the reason."""

    backup: Backup
    code: str
    why: str
    is_untried: bool = False  # it was skipped only because another backup failed


# -- can this node decrypt this backup? --------------------------------------------------------------------------------


def should_decrypt(backup: Backup, node: Node) -> bool:
    """Return whether a backup is expected to decrypt on a node, because no record rules it out."""
    return not judge_backup(backup, node.seal_target).against


def find_restore_obstacle(backup: Backup, node: Node) -> RestoreObstacle | None:
    """Return the reason why a backup is not expected to decrypt on a node, or None if it is."""
    against = judge_backup(backup, node.seal_target).against
    if not against:
        return None
    if DecryptionObstacle.DAMAGED in against:
        return RestoreObstacle("DAMAGED", "it is damaged")
    if DecryptionObstacle.MADE_BY_OTHER_RELEASE in against:
        return RestoreObstacle("VERSION", f"it requires DSM {backup.release}, and {node.name} runs {node.release}")
    if DecryptionObstacle.DID_NOT_OPEN in against:
        return _build_decryption_obstacle(node)
    if DecryptionObstacle.SEALED_FOR_OTHER_RELEASE in against:
        sealed = max(list_sealed_releases(backup.may_open_on, node.machine))
        return RestoreObstacle(
            "VERSION", f"its master key is sealed for DSM {sealed}, and {node.name} now runs {node.release}"
        )
    if backup.key_rotations:
        return RestoreObstacle(
            "KEY_ROTATED", f"the master key was rotated, and there is no record that {node.name} has the new key"
        )
    return RestoreObstacle("NOT_SEALED", f"it contains no copy of the master key for {node.name}")


def _build_decryption_obstacle(node: Node) -> RestoreObstacle:
    return RestoreObstacle("KEY_DID_NOT_OPEN", f"its master key did not decrypt on {node.name}")


def rate_decryption_certainty(backup: Backup, node: Node) -> Certainty:
    """Return how certain it is that a backup decrypts on a node."""
    return judge_backup(backup, node.seal_target).certainty


def is_worth_a_try(backup: Backup, node: Node) -> bool:
    """Return whether a backup is undamaged, matches a node's DSM version, and has not failed to decrypt there."""
    return _BY_RECORDS_ONLY.issuperset(judge_backup(backup, node.seal_target).against)


def surely_decrypts(backup: Backup, node: Node) -> bool:
    """Return whether a backup was taken while the node was a member, or has been decrypted there before."""
    return backup.surely_opens_on(node.seal_target)


def find_golden_backup(backups: t.Iterable[Backup], node: Node, cluster: str) -> Backup | None:
    """Return the newest backup that a cluster took while a node was a member.

    Return None if that backup or a later one has failed to decrypt on the node.
    """
    target = node.seal_target
    trusted = [backup for backup in backups if not backup.suspect]
    for backup in reversed(trusted):
        if target.is_in(backup.failed_on):
            return None
        is_golden = backup.cluster == cluster and target.is_in(backup.sealed_for)
        if is_golden and not backup.is_damaged:
            return backup
    return None


def find_golden_only_evidence(site: Site, node: Node) -> Backup | None:
    """Return the backup whose failure suggests that a node can decrypt only golden backups, or None."""
    target = node.seal_target
    attempted = [backup for backup in site.backups if backup.opened_on or backup.failed_on]
    scheduled = [backup for backup in attempted if not target.is_in(backup.sealed_for)]
    has_decrypted_scheduled_backup = any(target.is_in(backup.opened_on) for backup in scheduled)
    if has_decrypted_scheduled_backup:
        return None
    for backup in reversed(scheduled):
        # A failure proves nothing if the backup has no master key copy for the node, for example after a rotation.
        was_expected_to_decrypt = target.is_in(backup.may_open_on)
        has_failed = was_expected_to_decrypt and target.is_in(backup.failed_on)
        if has_failed and not _may_follow_upgrade(backup, node, site):
            return backup
    return None


def _may_follow_upgrade(backup: Backup, node: Node, site: Site) -> bool:
    """Return whether a backup's DSM version is unknown, and its cluster has since run another version than a node."""
    if backup.release:
        return False
    later = [
        other.release for other in site.backups if other.cluster == backup.cluster and other.number > backup.number
    ]
    running = site.clusters[backup.cluster].release if backup.cluster in site.clusters else ""
    return versions.releases_differ(next(filter(None, later), running), node.release)


# -- which backup is restored? -----------------------------------------------------------------------------------------


def list_backups_newest_first(site: Site) -> list[Backup]:
    """Return the backups of all current and former production clusters, newest first."""
    return sort_newest_first(site.backups, {accepted.cluster: accepted.generation for accepted in site.accepted()})


def choose_best_backup(site: Site, node: Node, choice: BackupChoice = NEWEST, max_tries: int = 0) -> Backup | None:
    """Return the backup to restore on a node: normally the newest one that should decrypt there.

    If a backup has unexpectedly failed to decrypt, it may date from after an upgrade, so the next older backup with the
    node's own DSM version is tried. If that also fails, this DSM may delete the master key copies of nodes that leave.
    No scheduled backup would then decrypt, so backups that are certain to decrypt take priority.

    :param max_tries: the maximum number of restore attempts, or 0 for no limit. The last attempt is reserved for a
        backup that is certain to decrypt.
    """
    if not _has_any_copy(site, node):
        return None
    allowed = _list_allowed_backups(site, choice)
    # A generator, because there can be thousands of backups and the first one is usually chosen.
    candidates = (backup for backup in allowed if _is_candidate(backup, node, choice))
    failed = _list_failures_since_preparation(allowed, node, choice)
    if not failed:
        return next(candidates, None)

    second_tries: set[int] = set()
    is_last_try = 0 < max_tries <= len(choice.tried) + 1
    if len(failed) == 1 and not is_last_try:
        older = allowed[allowed.index(failed[0]) :]
        # A backup of another DSM version is not a candidate, so any known version is the node's own.
        second_tries = {backup.number for backup in older if backup.release}
    return _choose_after_failure(list(candidates), second_tries, node)


def _is_candidate(backup: Backup, node: Node, choice: BackupChoice) -> bool:
    """Return whether this run may try a backup without an override."""
    is_chosen_by_id = bool(choice.content)
    if backup.suspect and not is_chosen_by_id:
        return False
    if backup.number in choice.tried:
        return False
    return should_decrypt(backup, node)


def _choose_after_failure(candidates: t.Sequence[Backup], second_tries: t.Container[int], node: Node) -> Backup | None:
    """Return the newest candidate that qualifies for a second attempt or is certain to decrypt.

    If there is none, return the newest candidate.
    """
    for backup in candidates:
        if backup.number in second_tries or surely_decrypts(backup, node):
            return backup
    return candidates[0] if candidates else None


def _has_any_copy(site: Site, node: Node) -> bool:
    """Return whether any backup may contain a master key copy for a node. This is false for a spare node."""
    distinct = {backup.may_open_on for backup in site.backups}
    return any(list_sealed_releases(targets, node.machine) for targets in distinct)


def _list_allowed_backups(site: Site, choice: BackupChoice) -> list[Backup]:
    """Return the backups that the operator's choice allows, newest first."""
    if not choice.is_given:
        return list_backups_newest_first(site)
    if choice.content:
        # A backup that is chosen by its ID is allowed even if its cluster never became production.
        return [backup for backup in site.backups if choice.allows(backup)]
    return [backup for backup in list_backups_newest_first(site) if choice.allows(backup)]


def _list_failures_since_preparation(newest: t.Sequence[Backup], node: Node, choice: BackupChoice) -> list[Backup]:
    """Return the backups that unexpectedly failed to decrypt on a node, searching back as far as its latest golden
    backup.
    """
    has_any_failure = bool(choice.tried) or any(backup.failed_on for backup in newest)
    if not has_any_failure:
        return []
    target = node.seal_target
    failed = []
    for backup in newest:
        has_failed = target.is_in(backup.failed_on) or backup.number in choice.tried
        if has_failed and _is_failure_unexplained(backup, node):
            failed.append(backup)
        is_golden = target.is_in(backup.sealed_for)
        if is_golden:
            break
    return failed


def _is_failure_unexplained(backup: Backup, node: Node) -> bool:
    """Return whether a failure cannot be explained by damage or by a missing master key copy (after a rotation, for
    example).
    """
    may_have_key_copy = bool(list_sealed_releases(backup.may_open_on, node.machine))
    return may_have_key_copy and not backup.is_damaged


def choose_doubtful_backup(site: Site, node: Node, choice: BackupChoice = NEWEST) -> Backup | None:
    """Return the newest backup that might decrypt if the records are wrong, for an operator who wants to try.

    Backups that failed in an earlier run come next, because the cause may have been an unreachable HSM. Suspect backups
    come last.
    """
    untried = [backup for backup in _list_allowed_backups(site, choice) if backup.number not in choice.tried]
    target = node.seal_target
    untried.sort(key=lambda backup: (bool(backup.suspect), target.is_in(backup.failed_on)))
    for backup in untried:
        without_failures = backup._replace(failed_on=NO_TARGETS)
        if is_worth_a_try(without_failures, node):
            return backup
    return None


def may_try_backup(backup: Backup, node: Node, tried: int, limit: int) -> bool:
    """Return whether a run that has already tried ``tried`` backups may try another one.

    :param limit: the maximum number of restore attempts, or 0 for no limit
    """
    if not limit:
        return True
    if tried < limit:
        return True
    # Even with a limit of 1, a failed attempt may be followed by a backup that is certain to decrypt.
    return tried == 1 and surely_decrypts(backup, node)


def list_skipped_backups(
    site: Site, node: Node, chosen: int | None, choice: BackupChoice = NEWEST
) -> t.Iterator[SkippedBackup]:
    """Yield the backups that are newer than the chosen one, newest first.

    Another DSM version or another host may be able to decrypt them.
    """
    for backup in list_backups_newest_first(site):
        if backup.number == chosen:
            return
        if not choice.allows(backup):
            yield SkippedBackup(backup, "NOT_ASKED", "an older backup was requested")
        elif obstacle := find_restore_obstacle(backup, node):
            yield SkippedBackup(backup, obstacle.code, obstacle.why)
        elif backup.suspect:
            why = f"it is suspect: {backup.suspect}. To restore it anyway, choose it with dsm_backup_id"
            yield SkippedBackup(backup, "SUSPECT", why)
        elif backup.number in choice.tried:
            yield SkippedBackup(backup, *_build_decryption_obstacle(node))
        else:
            why = "another backup failed to decrypt, so one that is certain to decrypt is tried first"
            yield SkippedBackup(backup, "KEY_DID_NOT_OPEN", why, is_untried=True)


# -- does a restored cluster have the right backup? --------------------------------------------------------------------


def is_newer_backup(content: str, than: str, site: Site) -> bool:
    """Return whether the backup with the checksum ``content`` is, or may be, newer than the backup ``than``."""
    if content == than:
        return False
    other_was_pruned = site.store is not None and than in site.store.pruned
    if other_was_pruned:
        return True
    newest_first = [backup.content for backup in list_backups_newest_first(site)]
    if content not in newest_first:
        # A backup that this store does not list may be the newest of all.
        return True
    if than not in newest_first:
        return False
    return newest_first.index(content) < newest_first.index(than)


def has_another_backup(cluster: Cluster, choice: BackupChoice, site: Site) -> bool:
    """Return whether a cluster is known to hold data other than the backup that the operator requested."""
    if backup := site.find_backup_with(cluster.content):
        return not choice.allows(backup)
    if choice.content:
        return cluster.content != choice.content
    # A cluster without a known backup cannot satisfy a requested time.
    return choice.is_given and not cluster.content


def find_newer_delivery(backup: Backup, choice: BackupChoice, site: Site) -> Backup | None:
    """Return the newest unshipped delivery that is newer than a backup and allowed by the operator's choice."""
    if choice.content:
        return None
    last_good = parse_utc_time(choice.before_time) if choice.before_time else math.inf
    newest = None
    newest_time = backup.taken or BackupTime.at(-math.inf)
    for delivery in site.unshipped or ():
        if delivery.suspect or not delivery.taken:
            continue
        is_allowed = delivery.taken.is_before(last_good)
        if is_allowed and delivery.taken.is_newer_than(newest_time):
            newest, newest_time = delivery, delivery.taken
    return newest


def decrypts_no_backup(node: Node, site: Site) -> bool:
    """Return whether the store has backups, but none is expected to decrypt on a node, as is usual for a spare node."""
    return bool(site.backups) and not any(should_decrypt(backup, node) for backup in site.backups)


def can_be_restored_again(recovery: Cluster, node: Node, site: Site) -> bool:
    """Return whether a restored cluster could be rebuilt on a node.

    This requires a verified backup that is at least as new as the restored one, and is certain to decrypt there.
    """
    for backup in list_backups_newest_first(site):
        is_good = bool(backup.verified) and not backup.suspect
        decrypts = surely_decrypts(backup, node) and is_worth_a_try(backup, node)
        if not is_good or not decrypts:
            continue
        is_new_enough = not is_newer_backup(recovery.restored, backup.content, site)
        if is_new_enough:
            return True
    return False


# -- which backups must be kept? ---------------------------------------------------------------------------------------


def list_backups_to_keep(site: Site) -> list[Backup]:
    """Return the backups that must be kept even if they have expired."""
    return [backup for backup, _target in list_needed_backups(list_backups_newest_first(site))]


def predict_stored_backups(
    stored: t.Sequence[Backup], new: t.Iterable[Backup], pruned: t.Container[str] = ()
) -> list[Backup]:
    """Return new backups as the store will record them, omitting any that it already holds or has pruned."""
    known = list(stored)
    for backup in new:
        is_known = bool(backup.content) and any(backup.content == other.content for other in known)
        if is_known or backup.content in pruned:
            continue
        # A sealed copy stays in the database until the master key is rotated, so later backups also contain it.
        earlier = [other.may_open_on for other in known if other.key_rotations == backup.key_rotations]
        number = max((other.number for other in known), default=0) + 1
        known.append(backup._replace(number=number, may_open_on=backup.sealed_for.union(*earlier)))
    return known[len(stored) :]


def find_newest_good_time(site: Site, excluded: t.Container[str] = ()) -> float | None:
    """Return when a store's newest good backup was taken, in seconds, or None if it has none."""
    for backup in list_backups_newest_first(site):
        is_good = not backup.is_damaged and not backup.suspect and backup.name not in excluded
        if is_good and backup.taken:
            return backup.taken.earliest
    return None

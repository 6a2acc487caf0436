# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects the backups that a recovery may need, which must be kept even if they have expired. No side effects."""

from __future__ import annotations

import typing as t

from ..._cluster.recorded_nodes import SealTarget
from ..backups.decryptability import DecryptionObstacle
from ..backups.known_backups import NO_TARGETS, Backup, judge_backup
from .unknown_releases import NOT_SEEN, SeenReleases, select_backups_around_upgrade


def list_needed_backups(
    newest_first: t.Iterable[Backup], seen: SeenReleases = NOT_SEEN
) -> t.Iterator[tuple[Backup, SealTarget | None]]:
    """Yield each backup that must be kept, with the seal target that needs it, or None for the newest backups.

    Each seal target needs the newest backup that may decrypt there, and the newest that is certain to decrypt.
    """
    known = [backup for backup in newest_first if not backup.suspect]
    # The newest backup records which nodes have a master key copy, so it is kept even if it is damaged.
    for backup in known[:1] + _select_dependable(known):
        yield backup, None
    # Each upgrade adds a seal target, so the list that is searched for each target is kept short.
    golden_or_opened = [backup for backup in known if backup.sealed_for or backup.opened_on]
    for target in _list_seal_targets(known):
        with_copy = [backup for backup in known if target in backup.may_open_on]
        # A damaged backup counts here, because it may be the only one.
        may_open = [backup for backup in with_copy if _should_decrypt_if_intact(backup, target)]
        sure = (backup for backup in golden_or_opened if backup.surely_opens_on(target))
        needed = _select_per_master_key(may_open) + _select_dependable(sure)
        if target.release:
            needed += _select_for_known_release(known, may_open, seen)
        for backup in needed:
            yield backup, target


def _list_seal_targets(backups: t.Sequence[Backup]) -> list[SealTarget]:
    """Return every seal target for which one of the backups may contain a master key copy."""
    distinct = {backup.may_open_on for backup in backups} | {backup.sealed_for for backup in backups}
    return sorted(NO_TARGETS.union(*distinct))


def _should_decrypt_if_intact(backup: Backup, target: SealTarget) -> bool:
    """Return whether nothing but damage would prevent a backup from decrypting on a node."""
    obstacles = set(judge_backup(backup, target).against)
    return obstacles <= {DecryptionObstacle.DAMAGED}


def _select_for_known_release(known: list[Backup], may_open: list[Backup], seen: SeenReleases) -> list[Backup]:
    """Return the extra backups to keep for a seal target, in case a backup with an unknown DSM version does not
    decrypt.
    """
    of_its_release = _select_dependable(backup for backup in may_open if backup.release)
    if not of_its_release:
        return []
    return [*of_its_release, *select_backups_around_upgrade(known, may_open, of_its_release[0], seen)]


def _select_per_master_key(newest: t.Sequence[Backup]) -> list[Backup]:
    """Return the newest dependable backup, and the last one before each master key rotation."""
    found = []
    for rotations in dict.fromkeys(backup.key_rotations for backup in newest):
        found += _select_dependable(backup for backup in newest if backup.key_rotations == rotations)
    return found


def _select_dependable(candidates: t.Iterable[Backup]) -> list[Backup]:
    """Return the first verified backup, and the first unverified backup that precedes it.

    Both are needed because the unverified backup may turn out to be damaged. If all candidates are damaged, return the
    first, because it may be repairable.
    """
    first_by_verdict: dict[bool | None, Backup] = {}
    for backup in candidates:
        first_by_verdict.setdefault(backup.verified, backup)
        if backup.verified:
            break
    found = list(first_by_verdict.values())
    undamaged = [backup for backup in found if not backup.is_damaged]
    return undamaged or found

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines a backup as both retention and the planner see it, and judges where it decrypts. No side effects."""

from __future__ import annotations

import functools
import typing as t

from ..._cluster.recorded_nodes import SealTarget
from .backup_time import BackupTime
from .decryptability import DecryptionEvidence, DecryptionVerdict, judge_decryptability

NO_TARGETS: frozenset[SealTarget] = frozenset()


class Backup(t.NamedTuple):
    """A backup, and what is known about the nodes that can decrypt it."""

    number: int  # from its ID; 0 until it is in the store. It identifies the backup but does not indicate its age
    cluster: str  # the cluster whose directory it was delivered to
    release: str = ""
    sealed_for: frozenset[SealTarget] = NO_TARGETS  # the members when it was taken, which can certainly decrypt it
    may_open_on: frozenset[SealTarget] = NO_TARGETS  # the same, plus the targets of earlier backups
    opened_on: frozenset[SealTarget] = NO_TARGETS
    failed_on: frozenset[SealTarget] = NO_TARGETS  # targets that failed to decrypt its master key
    verified: bool | None = None  # False if it is damaged; None if it has not been verified yet
    content: str = ""  # its checksum
    key_rotations: int = 0  # the number of declared master key rotations before it was taken
    size: int = 0  # bytes
    taken: BackupTime | None = None
    is_old: bool = False  # older than the maximum age allowed for the newest backup
    expired: bool = False  # the retention policy does not need it
    name: str = ""  # its ID in the store
    is_last: bool = False  # taken after its cluster was replaced, so it contains all of that cluster's writes
    suspect: str = ""  # why it is restored only if an operator requests it explicitly
    is_in_doubt: bool = False  # it is suspect because another cluster may have made it
    can_be_fetched: bool = True  # false if the delivery is broken or its source has become unreachable
    is_divergent: bool = False  # taken after its cluster was replaced, and not followed by a last backup
    staged_on: str = ""  # the host with a staged copy, if the backup is known only from that host
    given: BackupTime | None = None  # the time of its data, if its cluster never served clients
    lost_file: str = ""  # which file is missing or unusable, if that keeps it out of its store's catalogue
    may_be_rebuilt: bool = False  # that file is its manifest, and the event log has the digest of its data

    @property
    def taken_text(self) -> str:
        """The time for display, or "" if it is unknown."""
        return self.taken.text if self.taken else ""

    @property
    def is_damaged(self) -> bool:
        return self.verified is False

    @property
    def is_unread(self) -> bool:
        return self.verified is None

    def surely_opens_on(self, target: SealTarget) -> bool:
        """Return whether it was taken while the machine was a member, or has been decrypted there before."""
        return target.is_in(self.sealed_for) or target.is_in(self.opened_on)


def sort_newest_first(backups: t.Iterable[Backup], generations: t.Mapping[str, int]) -> list[Backup]:
    """Return the backups of the clusters in ``generations``. Those of a later cluster all count as newer.

    :param backups: oldest first
    """
    known = [backup for backup in backups if backup.cluster in generations]
    if len(generations) > 1:
        known.sort(key=lambda backup: generations[backup.cluster])
    return known[::-1]


def judge_backup(backup: Backup, target: SealTarget) -> DecryptionVerdict:
    """Return whether a machine can decrypt a backup, according to the store's records."""
    targets = backup.sealed_for, backup.may_open_on, backup.opened_on, backup.failed_on
    return _judge_records(target.machine, target.release, backup.release, backup.is_damaged, targets)


@functools.lru_cache(maxsize=1024)
def _judge_records(
    machine: str, node_runs: str, made_by: str, is_damaged: bool, targets: tuple[frozenset[SealTarget], ...]
) -> DecryptionVerdict:
    """Return the verdict for one set of records.

    The result is cached because thousands of backups share the same records, and a plan checks each backup many times.
    """
    sealed_for, may_open_on, opened_on, failed_on = targets
    target = SealTarget(machine, node_runs)
    evidence = DecryptionEvidence(
        made_by=made_by,
        node_runs=node_runs,
        sealed_releases=list_sealed_releases(may_open_on, machine),
        copy_is_certain=target.is_in(sealed_for),
        has_opened=target.is_in(opened_on),
        has_failed=target.is_in(failed_on),
        is_damaged=is_damaged,
    )
    return judge_decryptability(evidence)


def list_sealed_releases(may_open_on: frozenset[SealTarget], machine: str) -> list[str]:
    """Return the DSM versions for which a backup may contain a master key copy for a machine."""
    return [target.release for target in may_open_on if target.machine == machine]

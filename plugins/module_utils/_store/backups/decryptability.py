# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The single place that decides whether a node can decrypt a backup (safety rule "backup fits node"). No side effects.

A node can decrypt the master key only from its own copy. That copy is stored in the database, and is sealed for the
node's machine and one DSM version ("Introduction to Fortanix DSM Backup and Restore", 3.0 step 2).

Callers gather the evidence and word the result. :mod:`node_compatibility` uses the record of a single backup.
``_plan/facts/backup_choice.py`` also considers earlier backups, failed attempts and master key rotations.
"""

from __future__ import annotations

import enum
import typing as t

from ..._cluster.parsers import versions

#: ``proved``: the node has decrypted the backup. ``golden``: the backup was taken while the node was a member.
#: ``presumed``: the node is expected to decrypt it.
Certainty = t.Literal["proved", "golden", "presumed", "impossible"]


class DecryptionObstacle(enum.Enum):
    """A reason why a node cannot decrypt a backup."""

    DAMAGED = "the backup is damaged"
    MADE_BY_OTHER_RELEASE = "the node runs another release than the one that made the backup"
    DID_NOT_OPEN = "the master key did not decrypt on the node"
    NO_COPY = "the backup has no copy of the master key for the machine of the node"
    SEALED_FOR_OTHER_RELEASE = "the node runs another release than its copies of the master key are sealed for"


class DecryptionEvidence(t.NamedTuple):
    """The known facts about one backup and one node. An empty version means unknown and matches any other version."""

    made_by: str  # the DSM version that made the backup
    node_runs: str  # the node's current DSM version
    sealed_releases: t.Sequence[str] = ()  # DSM versions of the node's master key copies that the backup may contain
    copy_is_refuted: bool = False  # the copy's record contradicts the backup or specifies another machine
    copy_is_certain: bool = False  # the node was a member when the backup was taken, and nothing is in doubt
    has_opened: bool = False
    has_failed: bool = False
    is_damaged: bool = False


class DecryptionVerdict(t.NamedTuple):
    """How certain it is that a node can decrypt a backup. If it cannot, ``against`` lists every reason."""

    certainty: Certainty
    against: tuple[DecryptionObstacle, ...] = ()


def judge_decryptability(evidence: DecryptionEvidence) -> DecryptionVerdict:
    """Return whether a node can decrypt a backup. An earlier success overrides doubts, but not obstacles."""
    if against := tuple(_list_obstacles(evidence)):
        return DecryptionVerdict("impossible", against)
    if evidence.has_opened:
        return DecryptionVerdict("proved")
    return DecryptionVerdict("golden" if evidence.copy_is_certain else "presumed")


def _list_obstacles(evidence: DecryptionEvidence) -> t.Iterator[DecryptionObstacle]:
    if evidence.is_damaged:
        yield DecryptionObstacle.DAMAGED
    if versions.releases_differ(evidence.made_by, evidence.node_runs):
        yield DecryptionObstacle.MADE_BY_OTHER_RELEASE
    if evidence.has_failed:
        yield DecryptionObstacle.DID_NOT_OPEN
    sealed = evidence.sealed_releases
    if not sealed or evidence.copy_is_refuted:
        yield DecryptionObstacle.NO_COPY
    if sealed and all(versions.releases_differ(release, evidence.node_runs) for release in sealed):
        yield DecryptionObstacle.SEALED_FOR_OTHER_RELEASE

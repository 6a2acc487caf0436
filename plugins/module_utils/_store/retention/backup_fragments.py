# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds fragments of backups: what a deletion has left of one, or what had arrived of it so far. Pure.

A fragment has some of the files of another backup, with their names and hashes, and no others. Checksum files and
signatures do not count.
"""

from __future__ import annotations

import collections
import typing as t

from ..backups.manifest import Manifest
from ..backups.suspects import COMPARED

#: So many of the newest backups are searched for those that show the usual number of files.
_RECENT = 10 * COMPARED


class WholeBackupIndex:
    """Backups of which others may be fragments. A search only compares those that have the rarest file."""

    def __init__(self, manifests: t.Iterable[Manifest]) -> None:
        self._having: dict[str, list[Manifest]] = collections.defaultdict(list)
        for manifest in manifests:
            self.add(manifest)

    def add(self, manifest: Manifest) -> None:
        if len(manifest.core) > 1:
            for sha256 in {file.sha256 for file in manifest.core}:
                self._having[sha256].append(manifest)

    def find_containing(self, part: Manifest) -> t.Iterator[Manifest]:
        """Yield the backups that have all files of ``part`` and more, the last that was added first."""
        candidates = min((self._having.get(file.sha256, []) for file in part.core), key=len, default=[])
        for whole in reversed(candidates):
            if len(whole.core) > len(part.core) and _list_core_files(part) < _list_core_files(whole):
                yield whole


def find_fragments(manifests: t.Sequence[Manifest]) -> dict[str, str]:
    """Return the ids of the backups that are fragments of others, each with the id of such another one."""
    if len({len(manifest.core) for manifest in manifests}) < 2:
        return {}
    wholes = WholeBackupIndex(manifests)
    return {part.id: whole.id for part in manifests if (whole := next(wholes.find_containing(part), None))}


def list_fuller_backups(oldest_first: t.Sequence[Manifest]) -> list[Manifest]:
    """Return the last backups before the newest if each has more files than it, which may then be incomplete.

    Fragments and other copies of the newest say nothing about the usual number of files.
    """
    if not oldest_first:
        return []
    recent, newest = oldest_first[-_RECENT:], oldest_first[-1]
    fragments = find_fragments(recent)
    before = [one for one in recent if one.id not in fragments and one.content != newest.content][-COMPARED:]
    return before if all(len(one.core) > len(newest.core) for one in before) else []


def _list_core_files(manifest: Manifest) -> set[tuple[str, str]]:
    return {(file.path, file.sha256) for file in manifest.core}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds backup fragments left by a partial deletion or a partial delivery. No side effects.

A fragment contains only a subset of another backup's files, with the same names and hashes. Checksum files and
signatures are ignored.
"""

from __future__ import annotations

import collections
import typing as t

from ..backups.manifest import Manifest
from ..backups.suspects import COMPARED

#: Number of recent backups that are searched to determine the usual number of files
_RECENT = 10 * COMPARED


class WholeBackupIndex:
    """An index of backups that may contain fragments.

    A search considers only the backups that contain the fragment's rarest file.
    """

    def __init__(self, manifests: t.Iterable[Manifest]) -> None:
        self._having: dict[str, list[Manifest]] = collections.defaultdict(list)
        for manifest in manifests:
            self.add(manifest)

    def add(self, manifest: Manifest) -> None:
        if len(manifest.core) > 1:
            for sha256 in {file.sha256 for file in manifest.core}:
                self._having[sha256].append(manifest)

    def find_containing(self, part: Manifest) -> t.Iterator[Manifest]:
        """Yield the backups whose files are a strict superset of the files in ``part``, most recently added first."""
        candidates = min((self._having.get(file.sha256, []) for file in part.core), key=len, default=[])
        for whole in reversed(candidates):
            if len(whole.core) > len(part.core) and _list_core_files(part) < _list_core_files(whole):
                yield whole


def find_fragments(manifests: t.Sequence[Manifest]) -> dict[str, str]:
    """Map the ID of each fragment to the ID of a backup that contains it."""
    if len({len(manifest.core) for manifest in manifests}) < 2:
        return {}
    wholes = WholeBackupIndex(manifests)
    return {part.id: whole.id for part in manifests if (whole := next(wholes.find_containing(part), None))}


def list_fuller_backups(oldest_first: t.Sequence[Manifest]) -> list[Manifest]:
    """Return the backups just before the newest if they all have more files, which suggests that it is incomplete.

    Fragments and copies of the newest backup are ignored, because they do not show the usual number of files.
    """
    if not oldest_first:
        return []
    recent, newest = oldest_first[-_RECENT:], oldest_first[-1]
    fragments = find_fragments(recent)
    before = [one for one in recent if one.id not in fragments and one.content != newest.content][-COMPARED:]
    return before if all(len(one.core) > len(newest.core) for one in before) else []


def _list_core_files(manifest: Manifest) -> set[tuple[str, str]]:
    return {(file.path, file.sha256) for file in manifest.core}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds backup fragments left by a partial deletion or a partial delivery. No side effects.

A fragment contains only a subset of another backup's files, with the same names and hashes. Checksum files and
signatures are ignored.
"""

from __future__ import annotations

import typing as t

from ..backups.manifest import Manifest
from ..backups.suspects import COMPARED

#: Number of recent backups that are searched to determine the usual number of files
_RECENT = 10 * COMPARED
#: Number of a backup's files that are looked up in the other backups. Its newest files are usually the rarest.
_SAMPLE = 16


def is_fragment_of(part: Manifest, whole: Manifest) -> bool:
    """Return whether the files in ``part`` are a strict subset of the files in ``whole``."""
    has_fewer_files = 0 < part.files.core_count < whole.files.core_count
    return has_fewer_files and part.files.map_core_hashes().items() < whole.files.map_core_hashes().items()


def find_fragments(manifests: t.Sequence[Manifest]) -> dict[str, str]:
    """Map the ID of each fragment to the ID of the last backup that contains it.

    An index of all files would not fit into memory. A backup is therefore compared with the backups that contain the
    rarest of a sample of its files.
    """
    most_files = max((manifest.files.core_count for manifest in manifests), default=0)
    parts = [manifest for manifest in manifests if 0 < manifest.files.core_count < most_files]
    samples = {part.id: part.files.list_newest_core_hashes(_SAMPLE) for part in parts}
    having: dict[str, list[Manifest]] = {sha256: [] for sample in samples.values() for sha256 in sample}
    for whole in reversed(manifests) if parts else ():
        for sha256 in having.keys() & whole.files.map_core_hashes().values():
            having[sha256].append(whole)
    fragments = {}
    for part in parts:
        candidates = min((having[sha256] for sha256 in samples[part.id]), key=len)
        if container := next((whole for whole in candidates if is_fragment_of(part, whole)), None):
            fragments[part.id] = container.id
    return fragments


def list_fuller_backups(oldest_first: t.Sequence[Manifest]) -> list[Manifest]:
    """Return the backups just before the newest if they all have more files, which suggests that it is incomplete.

    Fragments and copies of the newest backup are ignored, because they do not show the usual number of files.
    """
    if not oldest_first:
        return []
    recent, newest = oldest_first[-_RECENT:], oldest_first[-1]
    fragments = find_fragments(recent)
    before = [one for one in recent if one.id not in fragments and one.content != newest.content][-COMPARED:]
    return before if all(one.files.core_count > newest.files.core_count for one in before) else []

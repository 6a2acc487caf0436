# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Manifest entry types: stored files and sealed copies of the master key. No side effects.

DSM nodes need these types for a restore, but never parse a manifest.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from typing import Iterable


@dataclass(frozen=True)
class FileEntry:
    """A stored file: its path relative to ``data/``, size in bytes, source mtime (epoch seconds) and hex SHA-256."""

    path: str
    size: int
    mtime: int
    sha256: str


@dataclass(frozen=True)
class SealedKeyCopy:
    """A node whose sealed copy of the master key was in the database.

    ``joined_at`` is in UTC. ``member`` is whether the node was a cluster member at the time of the snapshot.
    """

    node: str
    platform_id: str
    version: str
    joined_at: str | None
    member: bool


def compute_tree_digest(files: Iterable[FileEntry]) -> str:
    """SHA-256 over lines ``<sha256>  <path>\\n`` sorted by path: the output of ``sha256sum`` for the same tree."""
    return hash_file_listing((file.path, file.sha256) for file in files)


def hash_file_listing(files: Iterable[tuple[str, str]]) -> str:
    """Like :func:`compute_tree_digest`, for each file's path and SHA-256."""
    # Text sorts in the same order as its UTF-8 bytes.
    lines = [f"{sha256}  {path}\n" for path, sha256 in sorted(files)]
    return hashlib.sha256("".join(lines).encode()).hexdigest()

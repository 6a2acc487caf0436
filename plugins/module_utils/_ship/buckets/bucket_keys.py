# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds directory listings from a bucket's keys.

A key can be any string. Uploaders may use double or leading slashes, and create empty objects as folder markers.
"""

from __future__ import annotations

import posixpath
import stat
import typing as t

from ..._sftp.sftp import FileAttributes

Entries = t.List[t.Tuple[str, FileAttributes]]

DIRECTORY = FileAttributes(0, stat.S_IFDIR, 0)
#: Key suffixes of the empty objects that mark folders. Hadoop uses the second one.
_FOLDER_ENDINGS = ("/", "_$folder$")


def build_object_attributes(key: str, size: int, mtime: int, etag: str, archived: bool) -> FileAttributes:
    """Return the attributes of a listed object."""
    return FileAttributes(size, stat.S_IFREG, mtime, archived=archived, key=key, etag=etag)


def split_key(key: str) -> list[str]:
    """Split a key into its directory names and file name."""
    return [name for name in key.split("/") if name not in ("", ".")]


def convert_key_to_path(key: str) -> str:
    return "/" + "/".join(split_key(key))


def build_directory_listings(top: str, objects: t.Iterable[FileAttributes]) -> dict[str, Entries]:
    """Return the sorted entries of a directory and all its subdirectories, keyed by path.

    If different objects map to the same path, all of them are listed so that none is hidden.
    """
    found: dict[str, Entries] = {top: []}
    depth = len(split_key(top))
    files = [one for one in objects if len(split_key(one.key)) > depth and not _is_empty_folder(one)]
    for file in files:
        directory = top
        for name in split_key(file.key)[depth:-1]:
            below = posixpath.join(directory, name)
            if below not in found:
                found[below] = []
                found[directory].append((name, DIRECTORY))
            directory = below
    for file in _drop_duplicates(files):
        path = convert_key_to_path(file.key)
        only_marks_a_directory = path in found and (not file.size or file.key.endswith("/"))
        if not only_marks_a_directory:
            directory, name = posixpath.split(path)
            found[directory].append((name, file))
    return {path: sorted(entries) for path, entries in found.items()}


def _is_empty_folder(one: FileAttributes) -> bool:
    return not one.size and one.key.endswith(_FOLDER_ENDINGS)


def _drop_duplicates(files: t.Iterable[FileAttributes]) -> t.Iterable[FileAttributes]:
    """Keep only the first of any objects that have the same path and content."""
    first: dict[tuple[str, int, str], FileAttributes] = {}
    for file in files:
        first.setdefault((convert_key_to_path(file.key), file.size, file.etag or file.key), file)
    return first.values()

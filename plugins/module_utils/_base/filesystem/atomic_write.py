# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writes files atomically. By default, only their owner can access them."""

from __future__ import annotations

import contextlib
import json
import os
import tempfile
from typing import Any, BinaryIO, Iterator

from ..errors import Unreadable


def write_atomic(path: str, data: bytes, mode: int = 0o600, owner: int | None = None) -> None:
    """Replace a file atomically and durably. Without ``owner``, the old file's owner is kept if possible."""
    with open_replacement(path, mode, owner) as handle:
        handle.write(data)


@contextlib.contextmanager
def open_replacement(path: str, mode: int = 0o600, owner: int | None = None) -> Iterator[BinaryIO]:
    """Like :func:`write_atomic`, but yield a file to write to. On an exception, the old file is kept."""
    directory = os.path.dirname(path) or "."
    descriptor, temporary = tempfile.mkstemp(prefix="." + os.path.basename(path) + ".", dir=directory)
    try:
        with os.fdopen(descriptor, "wb") as handle:
            yield handle
            handle.flush()
            os.fchmod(handle.fileno(), mode)
            with contextlib.suppress(FileNotFoundError, PermissionError):
                old = os.stat(path)
                os.fchown(handle.fileno(), old.st_uid, old.st_gid)
            if owner is not None:
                os.fchown(handle.fileno(), owner, -1)
            os.fsync(handle.fileno())
        os.replace(temporary, path)
    except BaseException:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(temporary)
        raise
    sync_directory(directory)


def sync_directory(directory: str) -> None:
    """Make renames and deletions in ``directory`` durable."""
    descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def read_json(path: str) -> dict[str, Any] | None:
    """Read a JSON record, or return ``None`` if it does not exist. Raises :class:`Unreadable` if it is damaged."""
    try:
        with open(path, encoding="utf-8") as handle:
            value = json.load(handle)
    except FileNotFoundError:
        return None
    except (OSError, ValueError) as error:
        raise Unreadable(
            f"Cannot read the record {path}: {error}",
            "RECORD_UNREADABLE",
            "Check the file, which records the unfinished work of an earlier run.",
        ) from error
    if not isinstance(value, dict):
        raise Unreadable(f"The record {path} is not a JSON object.", "RECORD_UNREADABLE", "Check the file.")
    return value


def write_json(path: str, value: dict[str, Any]) -> None:
    """Write a JSON record with mode 0600, creating its directory with mode 0700 if necessary."""
    os.makedirs(os.path.dirname(path), mode=0o700, exist_ok=True)
    write_atomic(path, (json.dumps(value, indent=1, sort_keys=True) + "\n").encode())


def delete_file(path: str) -> None:
    """Remove a file durably, if it exists."""
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)
        sync_directory(os.path.dirname(path))

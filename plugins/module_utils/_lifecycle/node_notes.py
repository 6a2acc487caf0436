# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Writes notes on a node so that a later run can continue without the backup store."""

from __future__ import annotations

import contextlib
import errno
import json
import os
import typing as t

from .._base.errors import DsmError, Refused
from .._base.filesystem import atomic_write

DIRECTORY = "/var/lib/kmsops"
NAMES = (
    "asked-to-redirect",
    "isolated",
    "limits.json",
    "opened.json",
    "requested",
    "requested.json",
    "restore-note.json",
    "staged.json",
)


def update_notes(notes: t.Mapping[str, t.Any], check_mode: bool) -> bool:
    """Write the notes in order, deleting any whose value is None. Return whether anything changed."""
    if unknown := sorted(set(notes) - set(NAMES)):
        raise Refused(f"Unknown note name: {', '.join(unknown)}.", "BAD_ARGUMENTS", f"Use one of {', '.join(NAMES)}.")
    wanted = {os.path.join(DIRECTORY, name): _encode_note(value) for name, value in notes.items()}
    changes = {path: content for path, content in wanted.items() if content != read_file(path)}
    if not check_mode:
        with explain_write_errors():
            for path, content in changes.items():
                write_note(path, content)
    return bool(changes)


def read_file(path: str) -> bytes | None:
    """Return a file's contents, or None if it does not exist."""
    try:
        with open(path, "rb") as file:
            return file.read()
    except FileNotFoundError:
        return None


def write_note(path: str, content: bytes | None) -> None:
    """Atomically write a file that only root can read. If ``content`` is None, delete the file."""
    directory = os.path.dirname(path)
    if content is None:
        atomic_write.delete_file(path)
        return
    os.makedirs(directory, exist_ok=True)
    os.chmod(directory, 0o700)
    atomic_write.write_atomic(path, content)


@contextlib.contextmanager
def explain_write_errors() -> t.Iterator[None]:
    """Report a full or read-only disk as an operational error rather than a bug."""
    try:
        yield
    except PermissionError:
        raise
    except OSError as error:
        message = f"{error.filename or 'A file'} cannot be written on this node: {error.strerror}."
        code = "NODE_FULL" if error.errno in (errno.ENOSPC, errno.EDQUOT) else "NOT_PERMITTED"
        raise DsmError(message, code, "Fix the file system problem, then rerun.") from None


def _encode_note(value: t.Any) -> bytes | None:
    if value is None:
        return None
    return (value if isinstance(value, str) else json.dumps(value, sort_keys=True)).encode()

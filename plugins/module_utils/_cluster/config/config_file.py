# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads and writes the vendor's ``config.yaml`` on a node, and tracks changes that have not been applied yet."""

from __future__ import annotations

import os
import re
import stat
import time

from ..._base.errors import Refused, Unreadable
from ..._base.filesystem import small_files
from ..._base.filesystem.atomic_write import delete_file, read_json, write_atomic, write_json
from ..._base.parsers.json_documents import format_utc_time
from .config_yaml import strip_comment

_JOINED = "joined.json"
#: A zero byte, as in UTF-16, or a byte that is not valid UTF-8
_NOT_UTF8 = re.compile("[\0\udc80-\udcff]")


def decode_config_text(path: str, data: bytes) -> str:
    """Decode a ``config.yaml``. Raises :class:`Unreadable` unless everything but its comments is UTF-8."""
    text = data.decode("utf-8", "surrogateescape")
    for number, line in enumerate(text.lstrip("\ufeff").split("\n"), 1):
        if _NOT_UTF8.search(strip_comment(line)):
            raise Unreadable(
                f"{path} is not UTF-8 text: line {number} is in another encoding, such as UTF-16 or Windows-1252.",
                "CONFIG_UNREADABLE",
                "Open it in an editor and save it as UTF-8, or restore it from escrow.",
            )
    return text


def encode_config_text(text: str) -> bytes:
    """Reverse :func:`decode_config_text`, so that comments keep their bytes."""
    return text.encode("utf-8", "surrogateescape")


def record_join(state_dir: str) -> None:
    """Record that this node is joining a cluster that was not configured from this node's ``config.yaml``."""
    write_json(os.path.join(state_dir, _JOINED), {"at": format_utc_time(time.time())})


class ConfigFile:
    """A configuration file, with symbolic links resolved. ``mode`` is set by :meth:`read`."""

    def __init__(self, path: str, state_dir: str) -> None:
        self.path = os.path.realpath(path)
        self.previous = self.path + ".previous"
        self.mode = 0
        self._note = os.path.join(state_dir, "config_pending.json")
        self._joined = os.path.join(state_dir, _JOINED)

    def read(self) -> str:
        """Return the file's text.

        :raises Refused: the file is missing, or permission is denied
        :raises Unreadable: the file is too large or is not UTF-8 text
        """
        try:
            found = small_files.read_file_beginning(self.path)
        except FileNotFoundError as error:
            raise Refused(
                f"{self.path} does not exist on this host.",
                "CONFIG_MISSING",
                "Correct the path, or copy the cluster's escrowed config.yaml to it. The file cannot be generated "
                "because only the vendor knows its full content.",
            ) from error
        except PermissionError as error:
            raise Refused(
                f"{self.path} cannot be read: permission denied.", "NOT_PERMITTED", "Run with ansible_become: true."
            ) from error
        except OSError as error:
            raise Unreadable(
                f"{self.path} cannot be read as text: {error.strerror}.",
                "CONFIG_UNREADABLE",
                "It must be a UTF-8 text file. Restore it from escrow.",
            ) from error
        if not found.is_whole:
            raise Unreadable(
                f"{self.path} is larger than {small_files.LARGEST >> 20} MiB, which is too large for a config.yaml.",
                "CONFIG_UNREADABLE",
                "Check that dsm_config_path points to the right file. If the file is damaged, restore it from escrow.",
            )
        self.mode = stat.S_IMODE(found.status.st_mode)
        return decode_config_text(self.path, found.data)

    def replace(self, old: str, new: str) -> None:
        """Write ``new`` with mode 0600. If ``old`` differs, it is saved to the ``previous`` file."""
        if new != old:
            write_atomic(self.previous, encode_config_text(old))
        write_atomic(self.path, encode_config_text(new))
        self.mode = 0o600

    def pending_since(self) -> str:
        """Return the time (UTC) of a change that an earlier run did not finish applying, or an empty string."""
        return str((read_json(self._note) or {}).get(self.path, ""))

    def is_inherited(self) -> bool:
        """Return whether this node has joined its cluster since the file was last applied.

        If so, the file may not match the cluster's actual settings.
        """
        return os.path.exists(self._joined)

    def note_pending(self, again: bool) -> None:
        """Mark the file as pending before it is written. If ``again`` is set, refresh an existing mark's time."""
        note = read_json(self._note) or {}
        if again or self.path not in note:
            note[self.path] = format_utc_time(time.time())
            write_json(self._note, note)

    def note_applied(self) -> None:
        """Clear the pending records once the file has been applied."""
        delete_file(self._joined)
        note = read_json(self._note) or {}
        note.pop(self.path, None)
        if note:
            write_json(self._note, note)
        else:
            delete_file(self._note)

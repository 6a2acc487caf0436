# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads an untrusted file up to a size limit, without blocking on a pipe or a device."""

from __future__ import annotations

import errno
import os
import stat
import typing as t

#: Maximum number of bytes to read from a file
LARGEST = 1 << 20


class FileBeginning(t.NamedTuple):
    """The first bytes of a file. ``status`` describes the file that was read, even if it has since been replaced."""

    data: bytes
    is_whole: bool
    status: os.stat_result


def read_file_beginning(path: str) -> FileBeginning:
    """Read up to :data:`LARGEST` bytes. Raises :class:`OSError` on failure, or if the path is not a regular file."""
    # Opening a device can have side effects, so check the type first. Check again in case the file was swapped.
    _require_regular(os.stat(path), path)
    descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_NOCTTY)
    try:
        status = os.fstat(descriptor)
        _require_regular(status, path)
        data = b""
        while len(data) <= LARGEST and (more := os.read(descriptor, LARGEST + 1 - len(data))):
            data += more
    finally:
        os.close(descriptor)
    return FileBeginning(data[:LARGEST], len(data) <= LARGEST, status)


def _require_regular(status: os.stat_result, path: str) -> None:
    if not stat.S_ISREG(status.st_mode):
        raise OSError(errno.EINVAL, "it is not a regular file", path)

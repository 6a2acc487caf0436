# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Keeps the last line about a transfer in a file, which the controller reads while the module runs."""

from __future__ import annotations

import atexit
import contextlib
import functools
import os

#: The environment variable in which the action names that file. Private.
FILE_VARIABLE = "KMSOPS_PROGRESS_FILE"
#: Bytes of a line. Each one is padded to that, so that one write replaces the line before it.
LONGEST = 300


def write_progress_line(line: str) -> None:
    """Replace the line in the file, if there is to be one. No transfer fails because of it."""
    if path := os.environ.get(FILE_VARIABLE):
        with contextlib.suppress(OSError):
            os.pwrite(_create_file(path), line.encode("utf-8", "replace")[-LONGEST:].ljust(LONGEST), 0)


@functools.lru_cache(maxsize=None)
def _create_file(path: str) -> int:
    """Return the descriptor of a new file that lasts as long as this process. The controller reads it without sudo."""
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    atexit.register(_remove, path)
    os.fchmod(descriptor, 0o644)
    return descriptor


def _remove(path: str) -> None:
    with contextlib.suppress(OSError):
        os.unlink(path)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Writes a transfer's latest progress line to a file that the controller reads while the module is running."""

from __future__ import annotations

import atexit
import contextlib
import functools
import os

#: The private environment variable in which the action plugin passes the progress file's path
FILE_VARIABLE = "KMSOPS_PROGRESS_FILE"
#: Line length in bytes. Each line is padded to this length, so that one write replaces the previous line.
LONGEST = 300


def write_progress_line(line: str) -> None:
    """Replace the line in the progress file, if one is configured. A write failure never fails the transfer."""
    if path := os.environ.get(FILE_VARIABLE):
        with contextlib.suppress(OSError):
            os.pwrite(_create_file(path), line.encode("utf-8", "replace")[-LONGEST:].ljust(LONGEST), 0)


@functools.lru_cache(maxsize=None)
def _create_file(path: str) -> int:
    """Create a file that is deleted when this process exits and is readable without sudo. Return its descriptor."""
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    atexit.register(_remove, path)
    os.fchmod(descriptor, 0o644)
    return descriptor


def _remove(path: str) -> None:
    with contextlib.suppress(OSError):
        os.unlink(path)

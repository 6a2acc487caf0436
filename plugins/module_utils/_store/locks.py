# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Store locks. They use ``flock``, so they are released when the process exits and need no disk space."""

from __future__ import annotations

import contextlib
import errno
import fcntl
import os
import socket
import time
import typing as t

from .._base.errors import Refused
from .._base.filesystem.disk import UNSUPPORTED, build_file_system_error, read_bytes
from .._base.parsers.json_documents import parse_json_object, parse_utc_time
from .._base.process.supervisor import read_boot_id, read_process_start_time

#: Attempts, 50 ms apart, before a lock counts as busy: a run in check mode or a pin holds it for a moment.
_ATTEMPTS = 5


@contextlib.contextmanager
def hold_file_lock(path: str, operation: int, flags: int = os.O_RDONLY, busy: Refused | None = None) -> t.Iterator[int]:
    """Open and lock a file or directory. Wait for other holders, or raise ``busy`` if it is given.

    On NFS, an exclusive file lock requires ``flags`` that allow writing. Raises STORE_FILE_SYSTEM if the file system
    does not support locks.
    """
    attempts = 0
    while busy is None or attempts < _ATTEMPTS:
        descriptor = os.open(path, flags, 0o600)
        try:
            try:
                fcntl.flock(descriptor, operation | (fcntl.LOCK_NB if busy else 0))
                # The previous holder may have replaced or deleted the file.
                held = os.path.samestat(os.fstat(descriptor), os.stat(path))
            except (BlockingIOError, FileNotFoundError):
                held = False
            except OSError as error:
                if error.errno in (*UNSUPPORTED, errno.EBADF):
                    raise build_file_system_error(path, "lock it", error) from None
                raise
            if held:
                yield descriptor
                return
        finally:
            os.close(descriptor)
        attempts += 1
        time.sleep(0.05)
    raise busy


@contextlib.contextmanager
def ignore_unsupported_locks() -> t.Iterator[None]:
    """Continue unlocked if the file system does not support locks, so that a recovery can still read the store."""
    try:
        yield
    except Refused as error:
        if error.code != "STORE_FILE_SYSTEM":
            raise


def refuse_older_release(directory: str, code: str) -> None:
    """Refuse if a run of release 0.2 or older holds its lock file.

    A timer may still use that release after an upgrade.
    """
    path = os.path.join(directory, "lock")
    try:
        lease = parse_json_object(read_bytes(path), path)
        if lease["host"] == socket.gethostname():
            held = (lease["boot_id"], lease["started"]) == (read_boot_id(), read_process_start_time(lease["pid"]))
        else:
            held = parse_utc_time(lease["expires"]) > time.time()
        who = f"run {lease['run_id'] or '?'}, process {lease['pid']} on {lease['host']}"
    except FileNotFoundError:
        return
    except (ValueError, KeyError, TypeError):
        held = True
        who = "its lock file is damaged"
    if held:
        remedy = f"Wait for it to finish. If you are sure that it is no longer running, delete {path}."
        raise Refused(f"An older release of this collection is modifying the backup store ({who}).", code, remedy)

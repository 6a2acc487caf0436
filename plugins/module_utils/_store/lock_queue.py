# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Serialises jobs that add or delete backups, as specified by the private ``if_locked`` option."""

from __future__ import annotations

import contextlib
import fcntl
import os
import time
import typing as t

from .._base.errors import Refused
from .identity_file import read_identity
from .locks import hold_file_lock
from .progress import write_progress_line
from .store import ClusterStore

IfLocked = t.Literal["refuse", "look", "wait", "queue"]

WAIT_MINUTES = 60
_POLL_SECONDS = 2


@contextlib.contextmanager
def lock_in_turn(store: ClusterStore, job: str, if_locked: IfLocked, write: bool) -> t.Iterator[None]:
    """Lock a store as :meth:`ClusterStore.locked` does, waiting if requested. Raises :class:`Refused` (LOCKED)."""
    with contextlib.ExitStack() as held:
        only_looks = if_locked == "look" and not write
        busy = None if only_looks else _try_lock(store, write, held)
        if busy and if_locked not in ("wait", "queue"):
            raise busy
        if busy:
            needs_place = if_locked == "queue" and write
            with _hold_place(store, job, busy) if needs_place else contextlib.nullcontext():
                _wait_for_lock(store, write, held)
            # The other run may have added a generation.
            store.identity = read_identity(store.root, store.identity.cluster_id) or store.identity
        if write:
            store.repair_identity()
        yield


def _try_lock(store: ClusterStore, write: bool, held: contextlib.ExitStack) -> Refused | None:
    """Add the lock to ``held``, or return the LOCKED refusal if another run holds it."""
    try:
        held.enter_context(store.locked(write))
    except Refused as error:
        # A first shipment that stores nothing removes the directory, so waiting would not help.
        if error.code != "LOCKED" or not os.path.isdir(store.path):
            raise
        return error
    return None


def _wait_for_lock(store: ClusterStore, write: bool, held: contextlib.ExitStack) -> None:
    write_progress_line(f"waiting for another run to unlock the store (up to {WAIT_MINUTES} min)")
    deadline = time.monotonic() + WAIT_MINUTES * 60
    while busy := _try_lock(store, write, held):
        if time.monotonic() >= deadline:
            raise Refused(f"{busy.message} This run gave up after waiting {WAIT_MINUTES} minutes.", "LOCKED", busy.ways)
        time.sleep(_POLL_SECONDS)
    write_progress_line("")


@contextlib.contextmanager
def _hold_place(store: ClusterStore, job: str, busy: Refused) -> t.Iterator[None]:
    """Allow only one waiting run per job, so that scheduled runs do not pile up behind a hung run."""
    path = os.path.join(store.path, f"waiting.{job}")
    taken = Refused(f"{busy.message} An earlier run of this job is already waiting for the lock.", "LOCKED", busy.ways)
    with contextlib.ExitStack() as place:
        # A full disk may have no space for the queue file, and that is when pruning is needed most.
        with contextlib.suppress(OSError):
            place.enter_context(hold_file_lock(path, fcntl.LOCK_EX, os.O_RDWR | os.O_CREAT, taken))
        try:
            yield
        finally:
            with contextlib.suppress(OSError):
                os.unlink(path)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Fetches and checks the other store's event log during replication, and maintains its local copy, ``other.jsonl``.

The log may be of any size.
"""

from __future__ import annotations

import contextlib
import io
import os
import tempfile
import typing as t

from .._base.filesystem import disk
from .._base.parsers.json_documents import InvalidDocumentError
from .._base.problems import Problem
from .._store.ledger.checked_chain import CheckedChain
from .._store.ledger.events import Event, parse_event_lines
from .._store.ledger.log_lines import begins_with, open_log, read_lines, read_pieces
from .._store.replica_rules import repairs_explain_loss
from .remote_store import RemoteDirectory

#: The fetched log is kept in memory up to this many bytes.
_IN_MEMORY = 32 << 20


@contextlib.contextmanager
def fetch_other_log(other: RemoteDirectory, directory: str | None) -> t.Iterator[t.BinaryIO]:
    """Fetch the log into an anonymous temporary file, in ``directory`` if one is given."""

    def take(pieces: t.Iterator[bytes]) -> None:
        file.seek(0)
        file.truncate()
        for piece in pieces:
            try:
                file.write(piece)
                file.flush()
            except OSError as error:
                place = os.path.join(directory or tempfile.gettempdir(), "other.jsonl")
                raise disk.explain_write_error(place, error) from None

    file = tempfile.SpooledTemporaryFile(_IN_MEMORY, dir=directory)  # noqa: SIM115
    try:
        other.stream("ledger.jsonl", take)
        yield t.cast(t.BinaryIO, file)
    finally:
        # On a full disk, this would fail again and hide the original error.
        with contextlib.suppress(OSError):
            file.close()


def check_other_event_log(seen: t.BinaryIO, theirs: t.BinaryIO) -> tuple[CheckedChain, list[Problem]]:
    """Return the other store's event log and any reasons to distrust it.

    The log is distrusted if it is damaged or lacks events that it had at the last check (``seen``).
    """
    chain = CheckedChain(lambda: contextlib.nullcontext(theirs))
    chain.read_on(theirs)
    if chain.problems:
        message = f"the other store's event log is damaged after {chain.count} events"
        return chain, [Problem("OTHER_LEDGER_BROKEN", message)]
    if not begins_with(theirs, seen) and not repairs_explain_loss(_stream_until_damage(seen), chain.stream_events()):
        count = sum(1 for _line in read_lines(seen))
        message = f"the other store's event log no longer contains all {count} events that it had at the last check"
        return chain, [Problem("OTHER_LEDGER_ROLLED_BACK", message)]
    return chain, []


def keep_other_log(theirs: t.BinaryIO, size: int, path: str) -> None:
    """Save the first ``size`` bytes of the fetched log for the next replication to compare against."""
    with open_log(path) as seen:
        was_repaired = not begins_with(theirs, seen)
        has_grown = size > seen.seek(0, io.SEEK_END)
    if was_repaired:
        # Keep the previous copy, which contains the events that the other store lost.
        disk.copy_within_store(path, disk.build_side_copy_path(path, "before-repair"))
    if was_repaired or has_grown:
        with disk.replace_in_store(path) as copy:
            copy.writelines(read_pieces(theirs, size))


def _stream_until_damage(file: t.BinaryIO) -> t.Iterator[Event]:
    with contextlib.suppress(InvalidDocumentError):
        yield from parse_event_lines(read_lines(file))

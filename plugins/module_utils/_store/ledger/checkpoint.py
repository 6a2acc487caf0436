# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads and writes ``ledger.checkpoint``, a saved :class:`CheckedChain` from which event log reading resumes.

The checkpoint is only a cache: if it is unusable, the log is read instead. It is a ZIP file because that format has a
checksum for each part and lets a run read only the parts it needs.
"""

from __future__ import annotations

import contextlib
import functools
import json
import os
import typing as t
import zipfile

from ..._base.filesystem.atomic_write import open_replacement
from ..._base.filesystem.disk import read_free_space
from .checked_chain import CheckedChain, OpenLog, build_changed_error
from .events import Event
from .log_summary import LogSummary
from .past_backups import PAGES, PastBackups

#: Increment this whenever the same events would produce a different summary.
VERSION = 6
_CHAIN = "chain.json"


def read_checkpoint(path: str, open_log: OpenLog) -> CheckedChain | None:
    """Return the saved chain, or None if it is missing, damaged or from another version. It may not match the log."""
    if not os.path.isfile(path):
        return None
    # A damaged ZIP file raises errors of a dozen types.
    with contextlib.suppress(Exception):
        # Keep the file open to read its pages later, because another run may replace it.
        archive = zipfile.ZipFile(path)
        saved = json.loads(archive.read(_CHAIN))
        if saved["version"] == VERSION:
            chain = CheckedChain(open_log)
            chain.head = Event(*saved["head"])
            chain.size = int(saved["size"])
            chain.checksum = int(saved["checksum"])
            pages = _SavedPages(archive, open_log, chain.size, chain.head)
            chain.summary = LogSummary.load(saved["summary"], PastBackups(pages.load_page))
            return chain
    return None


def write_checkpoint(path: str, chain: CheckedChain, log_path: str) -> None:
    """Save a chain if possible. If the disk is nearly full, leave the remaining space for the log."""
    if (read_free_space(os.path.dirname(path)) or 0) < chain.size:
        return
    with contextlib.suppress(Exception), contextlib.ExitStack() as opened:
        file = opened.enter_context(open_replacement(path, owner=os.stat(log_path).st_uid))
        archive = opened.enter_context(zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED, compresslevel=1))
        for name, content in _list_parts(chain):
            archive.writestr(name, content)


def have_same_checkpoint(one: CheckedChain, other: CheckedChain) -> bool:
    return all(mine == theirs for mine, theirs in zip(_list_parts(one), _list_parts(other)))


def _list_parts(chain: CheckedChain) -> t.Iterator[tuple[str, bytes]]:
    covered = {"head": chain.head, "size": chain.size, "checksum": chain.checksum}
    yield _CHAIN, json.dumps({"version": VERSION, **covered, "summary": chain.summary.dump()}).encode("ascii")
    for number in range(PAGES):
        yield f"past/{number}", chain.summary.state.past.read_page(number)


class _SavedPages:
    """The pages of past backups in a checkpoint that covers ``size`` bytes, up to the event ``head``."""

    def __init__(self, archive: zipfile.ZipFile, open_log: OpenLog, size: int, head: Event) -> None:
        self._archive = archive
        self._open_log = open_log
        self._size = size
        self._head = head

    def load_page(self, number: int) -> bytes:
        with contextlib.suppress(Exception):
            return self._archive.read(f"past/{number}")
        return self._past_from_log.read_page(number)

    @functools.cached_property
    def _past_from_log(self) -> PastBackups:
        chain = CheckedChain(self._open_log)
        with self._open_log() as file:
            chain.read_on(file, self._size)
        if chain.head != self._head:
            raise build_changed_error()
        return chain.summary.state.past

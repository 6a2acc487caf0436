# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Remembers every backup that a store has ever held, so that an old backup is not mistaken for new. No side effects.

This part of the state grows with every backup. It is kept as text and split into pages by lookup key, so a query loads
one page and parses only the matching rows.
"""

from __future__ import annotations

import json
import posixpath
import typing as t
import zlib

from ..._base.parsers.json_documents import encode_canonical_json
from ..._cluster.log_records import PruneRecord
from ..backups.manifest import BACKUP_ID
from .events import Event

PAGES = 2048
_Key = t.Tuple[object, ...]
#: What is remembered about a backup under its source path: its extent, and the facts that date it
_PLACE_FACTS = ("oldest_mtime", "bytes", "taken", "clock_skew", "snapshot_started", "snapshot_source")


class PastBackups:
    """Append-only rows of the form ``[key, value]``, one per line. The last row for a key takes precedence.

    :param load_page: returns a page's initial rows
    """

    def __init__(self, load_page: t.Callable[[int], bytes] | None = None) -> None:
        self._load_page = load_page
        self._pages: dict[int, bytearray] = {}

    def note_shipped(self, event: Event) -> None:
        name = event.subject
        data = event.data
        if BACKUP_ID.match(name):
            self._add(("arrival", str(data.get("digest"))), [int(name[:8]), event.time])
        # A second store may fetch a backup again that it pruned because it was damaged.
        if self.find_pruned(name):
            self._add(("pruned", name), {})
        source = data.get("source")
        if not isinstance(source, dict):
            return
        facts = {fact: data[fact] for fact in _PLACE_FACTS if data.get(fact) is not None}
        self._add(("place", source.get("host"), source.get("path")), [name, facts])
        if not data.get("suspect"):
            self._add(("size", posixpath.basename(str(source.get("path"))), data.get("bytes", 0)), True)

    def note_pruned(self, name: str, record: t.Mapping[str, t.Any]) -> None:
        was_good = record.get("verdict") != "failed"
        digest = str(record.get("digest") or "")
        self._add(("pruned", name), record)
        self._add(("content", digest), name if was_good else "")
        if was_good:
            self._add(("delivery", record.get("key")), digest)

    def find_first_arrival(self, digest: str) -> tuple[int, str] | None:
        """Return the sequence number and time of the first backup with this content."""
        return min(((number, time) for number, time in self._list_values(("arrival", digest))), default=None)

    def find_pruned(self, name: str) -> PruneRecord:
        """Return a backup's deletion record. It is empty if the backup was never deleted or has been stored again."""
        records: list[PruneRecord] = self._list_values(("pruned", name))
        return records[-1] if records else {}

    def find_pruned_content(self, digest: str) -> str:
        """Return the most recently pruned backup with this content if it was good when pruned, or an empty string."""
        names: list[str] = self._list_values(("content", digest))
        return names[-1] if names else ""

    def find_pruned_delivery(self, key: str) -> str | None:
        """Return the digest of a delivery whose backup was good when pruned, or an empty string if unknown."""
        digests: list[str] = self._list_values(("delivery", key))
        return digests[-1] if digests else None

    def list_shipped_from(self, host: str, path: str) -> dict[str, t.Mapping[str, t.Any]]:
        """Return the size and times of each backup shipped from this path, keyed by backup ID, oldest first."""
        return dict(self._list_values(("place", host, path)))

    def has_name_and_size(self, file_name: str, size: int) -> bool:
        """Return whether any non-suspect backup had this source file name and size."""
        return bool(self._list_values(("size", file_name, size)))

    def list_pruned(self) -> dict[str, PruneRecord]:
        """Return the records of all deletions, oldest first. This reads every page."""
        lines = (line for number in range(PAGES) for line in self.read_page(number).splitlines())
        rows = (json.loads(line) for line in lines if line.startswith(b'[["pruned",'))
        latest = {name: record for (_table, name), record in rows}
        pruned = [(name, record) for name, record in latest.items() if record]
        return dict(sorted(pruned, key=lambda item: item[1]["sequence"]))

    def read_page(self, number: int) -> bytes:
        """Return the text of a page, without keeping it in memory."""
        if number in self._pages:
            return bytes(self._pages[number])
        return self._load_page(number) if self._load_page else b""

    def _add(self, key: _Key, value: object) -> None:
        page, beginning = self._open_page(key)
        page.extend(beginning + encode_canonical_json(value) + b"]")

    def _list_values(self, key: _Key) -> list[t.Any]:
        page, beginning = self._open_page(key)
        return [json.loads(rest.partition(b"\n")[0][:-1]) for rest in page.split(beginning)[1:]]

    def _open_page(self, key: _Key) -> tuple[bytearray, bytes]:
        """Return the page for a key, and the prefix of that key's rows."""
        beginning = b"\n[%s," % encode_canonical_json(key)
        number = zlib.crc32(beginning) % PAGES
        if number not in self._pages:
            self._pages[number] = bytearray(self.read_page(number))
        return self._pages[number], beginning

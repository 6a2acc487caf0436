# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database in memory with the methods of ``standin.db.Store``, for tests that need no Cassandra."""

from __future__ import annotations

import contextlib
import copy
from collections.abc import Iterator

from standin import db


class MemoryStore:
    """Rows in a dictionary. If ``quorum`` is False, writes fail as in a Cassandra cluster without a majority."""

    def __init__(self) -> None:
        self._rows: dict[tuple[str, str, str], bytes] = {}
        self.sealed: list[db.SealedCopy] = []
        self.quorum = True
        self.all = True
        self.here = 0

    @property
    def rows(self) -> dict[tuple[str, str, str], bytes]:
        """A copy of all rows. The API writes its audit log from a thread of its own, at any moment."""
        return self._rows.copy()

    def __deepcopy__(self, _seen: object) -> MemoryStore:
        twin = copy.copy(self)
        twin._rows, twin.sealed = self.rows, self.sealed_copies()
        return twin

    def _write(self) -> None:
        if not self.quorum and not self.here:
            raise db.StoreUnavailable("Unavailable at quorum")

    @contextlib.contextmanager
    def writing_here(self) -> Iterator[None]:
        self.here += 1
        try:
            yield
        finally:
            self.here -= 1

    def get(self, table: str, owner: str, row_id: str) -> bytes | None:
        return self._rows.get((table, owner, row_id))

    def scan(self, table: str, owner: str) -> list[tuple[str, bytes]]:
        return sorted((key[2], value) for key, value in self.rows.items() if key[:2] == (table, owner))

    def put(self, table: str, owner: str, row_id: str, value: bytes, ttl_s: int = 0) -> None:
        self._write()
        self._rows[table, owner, row_id] = value

    def put_new(self, table: str, owner: str, row_id: str, value: bytes) -> bool:
        self._write()
        return self._rows.setdefault((table, owner, row_id), value) is value

    def delete(self, table: str, owner: str, row_id: str) -> None:
        self._write()
        self._rows.pop((table, owner, row_id), None)

    def put_sealed_copy(self, node: str, generation: int, blob: bytes) -> None:
        self._write()
        self.sealed.append(db.SealedCopy(node, blob))

    def sealed_copies(self) -> list[db.SealedCopy]:
        return list(self.sealed)

    def probe(self, consistency: str) -> None:
        if (consistency == "all" and not self.all) or (consistency in ("quorum", "all") and not self.quorum):
            raise db.StoreUnavailable(f"Unavailable at {consistency}")

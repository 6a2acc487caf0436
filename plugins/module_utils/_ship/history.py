# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What a store knows about deliveries, by their keys."""

from __future__ import annotations

import json
from pathlib import Path

from .._base.disk import write_atomically
from .._store import ledger
from .._store.manifest import Manifest
from .._store.store import ClusterStore
from .intake import read_note


class History:
    """The backups that came before this run."""

    def __init__(self, store: ClusterStore) -> None:
        self._store, self._entries, log = store, store.entries(), store.ledger.chain().events
        self.manifests = [entry.manifest for entry in self._entries if entry.manifest]
        usable = [entry.manifest for entry in self._entries if entry.manifest and entry.usable]
        pruned = [event.data for event in log if event.kind == "pruned"]
        verdicts = {one.get("digest"): one.get("verdict") for one in pruned}
        #: digests of backups whose last copy was good when retention deleted it
        self.deleted = {one for one in verdicts if verdicts[one] != "failed"} - {one.digest for one in self.manifests}
        #: digests of deliveries that the store already had under another name or time. If lost, they are fetched again.
        self._file = Path(store.path, "repeated.json")
        noted = read_note(self._file).get("deliveries")
        self._repeated = {key: str(one) for key, one in noted.items()} if isinstance(noted, dict) else {}
        had = {str(one.get("key")): one.get("digest") for one in pruned if one.get("verdict") != "failed"}
        had, copies = {**self._repeated, **had}, {one.digest: one for one in usable}
        #: deliveries of which the store has a copy that is not known to be damaged
        self.stored = {key: copies[digest] for key, digest in had.items() if digest in copies}
        self.stored.update((one.source["key"], one) for one in usable)
        #: deliveries that are never shipped (again): deleted by retention, or skipped for a newer one
        self.gone = {key for key, digest in had.items() if not digest or digest in self.deleted}
        self.gone = (self.gone | ledger.passed_over(log, {*self.stored, *had})) - set(self.stored)
        #: deliveries that an earlier run has found complete
        self.complete = {*self.stored, *self.gone, *(one.source["key"] for one in self.manifests)}

    def same(self, content: str) -> Manifest | None:
        """The backup with this content, if its last verification succeeded and none of its files is missing."""
        same = (entry for entry in self._entries if entry.manifest and entry.manifest.content == content)
        return next((one.manifest for one in same if one.verdict == "ok" and not self._store.lacking(one)), None)

    def remember(self, key: str, digest: str) -> None:
        """Remember that a delivery is the backup with this digest."""
        self._repeated[key] = digest
        write_atomically(str(self._file), json.dumps({"deliveries": self._repeated}).encode("ascii"))

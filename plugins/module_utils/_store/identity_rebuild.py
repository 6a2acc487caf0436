# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rebuilds the contents of ``store.json`` from a cluster's event log and manifests. No side effects.

Nothing is guessed. A later generation that has never stored a backup is left out, and is added again from the event log
when it stores one. If a higher number is in use, an unknown generation holds its place.
"""

from __future__ import annotations

import typing as t

from .._base.parsers.json_documents import SHA256, format_utc_time
from .backups.manifest import Manifest
from .ledger.events import Event, adds_generation, sanitize_event
from .store_identity import UNKNOWN, Generation, StoreIdentity, describe_origin


class RebuiltIdentity(StoreIdentity):
    """An identity that has not been saved as ``store.json`` yet."""


def rebuild_identity(
    cluster_id: str, events: t.Iterable[Event], manifests: t.Sequence[Manifest], trusts_manifests: bool
) -> RebuiltIdentity:
    """Return the generations for which there is evidence, which may be none.

    A manifest may have been copied from a store that records another recovery. It therefore counts only if it is from
    the first generation, if the event log records its cluster, or with ``trusts_manifests``.
    """
    evidence = _Evidence(cluster_id)
    for event in filter(None, map(sanitize_event, events)):
        evidence.note_event(event)
    for manifest in manifests:
        if trusts_manifests or evidence.confirms(manifest.fingerprint):
            evidence.note_manifest(manifest)
    numbers = range(1, max(evidence.fingerprints, default=0) + 1)
    return RebuiltIdentity(cluster_id, tuple(map(evidence.build_generation, numbers)))


class _Evidence:
    """The facts about a cluster's generations. The first statement of each fact counts."""

    def __init__(self, cluster_id: str) -> None:
        self.fingerprints: dict[int, str] = {}
        self._cluster_id = cluster_id
        self._origins: dict[str, dict[str, str]] = {}
        self._members: dict[str, tuple[str, ...]] = {}

    def confirms(self, fingerprint: str) -> bool:
        return self._is_first(fingerprint) or fingerprint in self._origins

    def note_event(self, event: Event) -> None:
        fingerprint = str(event.data.get("fingerprint"))
        if not SHA256.match(fingerprint):
            return
        if self._is_first(fingerprint):
            self._note_generation(1, fingerprint, event.run_id, event.time)
        elif adds_generation(event):
            self._origins.setdefault(fingerprint, describe_origin(event))
        elif event.kind == "shipped" and isinstance(event.data.get("generation"), int):
            self._note_generation(event.data["generation"], fingerprint, event.run_id, event.time)
        if event.kind == "observed_members":
            self._note_members(fingerprint, event.data["members"])

    def note_manifest(self, manifest: Manifest) -> None:
        self._note_generation(manifest.generation, manifest.fingerprint, manifest.run_id, manifest.published_at)
        self._note_members(manifest.fingerprint, manifest.members)

    def build_generation(self, number: int) -> Generation:
        fingerprint = self.fingerprints.get(number)
        if fingerprint is None:
            placeholder = f"{self._cluster_id}{number:048x}"
            return Generation(number, placeholder, "", (), "", format_utc_time(0), UNKNOWN)
        return Generation(number, fingerprint, "", self._members.get(fingerprint, ()), **self._origins[fingerprint])

    def _is_first(self, fingerprint: str) -> bool:
        return fingerprint.startswith(self._cluster_id)

    def _note_generation(self, number: int, fingerprint: str, run_id: str, time: str) -> None:
        is_new = number not in self.fingerprints and fingerprint not in self.fingerprints.values()
        is_plausible = number == 1 if self._is_first(fingerprint) else number > 1
        if is_new and is_plausible:
            self.fingerprints[number] = fingerprint
            because = "first" if number == 1 else "restored unknown"
            self._origins.setdefault(fingerprint, {"run_id": run_id, "added_at": time, "because": because})

    def _note_members(self, fingerprint: str, members: t.Sequence[t.Mapping[str, t.Any]]) -> None:
        if members:
            self._members.setdefault(fingerprint, tuple(member["name"] for member in members))

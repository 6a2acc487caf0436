# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Records which cluster a store directory belongs to (``store.json``), and generates backup IDs. No side effects."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import Any, Iterable, Mapping, Sequence

from .._base.parsers.json_documents import format_utc_time
from .._base.problems import Problem
from .backups.manifest import BACKUP_ID, Manifest
from .document_formats import HASH, TIME, DocumentFormat, require_conditions
from .ledger.events import Event

#: The origin of a generation of which only the number could be rebuilt
UNKNOWN = "unknown"
_ORIGIN = {"run_id": str, "added_at": TIME, "because": str}
_GENERATION = {"generation": int, "fingerprint": HASH, "uid": str, "members": [str], **_ORIGIN}
_DOCUMENT = DocumentFormat("kmsops.fortanix_dsm/store", {"cluster_id": str, "generations": [_GENERATION]})


@dataclass(frozen=True)
class Generation:
    """One generation of a cluster. A restored cluster has a new Kubernetes CA, and therefore a new fingerprint."""

    generation: int
    fingerprint: str
    uid: str
    members: tuple[str, ...]
    run_id: str
    added_at: str
    because: str

    @property
    def is_unknown(self) -> bool:
        """Whether the fingerprint is only a placeholder. Replication appends the other store's name to the origin."""
        return self.because.split()[:1] == [UNKNOWN]


@dataclass(frozen=True)
class StoreIdentity:
    """The contents of ``store.json``. A cluster's ID is a prefix of its first fingerprint."""

    cluster_id: str
    generations: tuple[Generation, ...]

    def generation_of(self, fingerprint: str) -> Generation | None:
        """Return the generation with this fingerprint, or None if the fingerprint belongs to another cluster."""
        return next((generation for generation in self.generations if generation.fingerprint == fingerprint), None)

    def has_made(self, manifest: Manifest) -> bool:
        """Return whether a backup is from one of these generations."""
        generation = self.generation_of(manifest.fingerprint)
        return generation is not None and generation.generation == manifest.generation

    def with_generation(self, fingerprint: str, **facts: Any) -> StoreIdentity:
        """Return the identity with a generation added, unless it is already known."""
        if self.generation_of(fingerprint):
            return self
        added = Generation(generation=len(self.generations) + 1, fingerprint=fingerprint, **facts)
        return StoreIdentity(self.cluster_id, (*self.generations, added))


def describe_origin(event: Event) -> dict[str, str]:
    """Return the origin fields of the generation that an event adds."""
    data = event.data
    because = f"restored {data['backup']}" if "backup" in data else f"declared by {data.get('by')}"
    return {"run_id": event.run_id, "added_at": event.time, "because": because}


def dump_identity(identity: StoreIdentity) -> bytes:
    return _DOCUMENT.dump(asdict(identity))


def parse_identity(data: bytes, directory: str) -> StoreIdentity:
    """Parse the ``store.json`` in the named cluster directory. Raises :class:`InvalidDocumentError`."""
    value, _checksum = _DOCUMENT.parse(data, "store.json", cluster_id=directory)
    stored: list[dict[str, Any]] = [{**one, "members": tuple(one["members"])} for one in value["generations"]]
    found = tuple(Generation(**fields) for fields in stored)
    numbers = list(range(1, len({generation.fingerprint for generation in found}) + 1))
    require_conditions(
        "store.json",
        (found, "EMPTY", "it does not list any generations"),
        (
            [generation.generation for generation in found] == numbers,
            "INCONSISTENT",
            "a generation is missing or listed twice",
        ),
        (
            not found or found[0].fingerprint[:16] == directory,
            "INCONSISTENT",
            "its ID does not match its first fingerprint",
        ),
    )
    return StoreIdentity(directory, found)


def build_next_id(seen: Iterable[str], newest_mtime: int) -> str:
    """Return the next backup ID: the highest number seen plus one, followed by the delivery time for information."""
    numbers = [int(match.group(1)) for match in map(BACKUP_ID.match, seen) if match]
    return f"{max(numbers, default=0) + 1:08d}-{format_id_time(newest_mtime)}"


def format_id_time(seconds: int) -> str:
    """Format a time like ``20261122T005300Z``, limited to the years 1970 to 9999."""
    return format_utc_time(max(seconds, 0)).replace("-", "").replace(":", "")


def check_store_owner(
    identities: Mapping[str, StoreIdentity], fingerprint: str, *, may_create: bool
) -> Sequence[Problem]:
    """Check whether a store containing ``identities`` may accept backups from the cluster with ``fingerprint``."""
    if any(identity.generation_of(fingerprint) for identity in identities.values()) or may_create or not identities:
        return ()
    known = ", ".join(
        f"{name} (now {identity.generations[-1].fingerprint[:16]})" for name, identity in identities.items()
    )
    message = f"this store belongs to {known}; the requested cluster has the fingerprint {fingerprint[:16]}..."
    return [Problem("ANOTHER_CLUSTER", message)]

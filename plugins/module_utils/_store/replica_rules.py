# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides which cluster and events a second store replicates from the first, and when to refuse. No side effects.

Each store has its own event log. Cluster events are replicated even if the other store received them by replication, so
a store that has lost its event log can recover its history.
"""

from __future__ import annotations

from typing import Any, Iterable, Mapping

from .._base.errors import Refused
from .._base.parsers.json_documents import hash_json
from .ledger.events import (
    COPIED_FROM,
    ORIGIN,
    READ_FROM,
    REPAIRED,
    Event,
    is_recovery,
    sanitize_event,
)
from .store_identity import StoreIdentity, check_store_owner

#: Kinds of events about copies, which are not replicated.
OF_COPIES = frozenset(("shipped", "verified", "pruned", "no_room"))
_REMEDY = (
    "Check the 'other' and 'store' options. Give each cluster its own dsm_store_path. If a store already contains "
    "several clusters, set dsm_cluster_id (in a module, cluster_id)."
)
Clusters = Mapping[str, StoreIdentity]


def choose_cluster_to_replicate(mine: Clusters, theirs: Clusters, options: Mapping[str, Any]) -> StoreIdentity:
    """Return the cluster in the other store that the ``backup_replicate`` options select."""
    name = options["cluster_id"]
    fingerprint = options["fingerprint"]
    meant = [identity for identity in theirs.values() if identity.cluster_id in mine] or list(theirs.values())
    if name or fingerprint:
        meant = [
            identity
            for identity in theirs.values()
            if identity.cluster_id == name or identity.generation_of(fingerprint)
        ]
    if len(meant) != 1:
        raise Refused(
            f"The other store contains {', '.join(theirs)}; specify which cluster to use.", "UNKNOWN_CLUSTER", _REMEDY
        )
    if meant[0].cluster_id not in mine:
        for problem in check_store_owner(mine, meant[0].generations[-1].fingerprint, may_create=options["new_cluster"]):
            raise Refused(f"The other store cannot be replicated: {problem.message}.", problem.code, _REMEDY)
        if options["state"] == "repaired":
            raise Refused(f"This store has no backups of {meant[0].cluster_id} to repair.", "UNKNOWN_CLUSTER", _REMEDY)
    return meant[0]


def merge_identities(
    mine: StoreIdentity | None, theirs: StoreIdentity, *, site: str, now: str, run_id: str
) -> StoreIdentity:
    """Return this store's identity, plus the generations that only the other store has."""
    identity = mine if mine is not None else StoreIdentity(theirs.cluster_id, ())
    for known, other in zip(identity.generations, theirs.generations):
        if known.fingerprint != other.fingerprint and not (known.is_unknown or other.is_unknown):
            what = (
                f"Generation {known.generation} is {known.fingerprint[:16]} in this store but "
                f"{other.fingerprint[:16]} in the other store"
            )
            raise Refused(
                f"{what}: the stores record two different recoveries of the same cluster.", "ANOTHER_CLUSTER", _REMEDY
            )
    for other in theirs.generations[len(identity.generations) :]:
        identity = identity.with_generation(
            other.fingerprint,
            uid=other.uid,
            members=other.members,
            run_id=run_id,
            added_at=now,
            because=f"{other.because} (replicated from {site})",
        )
    return identity


def select_events_to_replicate(mine: Iterable[Event], theirs: Iterable[Event]) -> list[tuple[str, str, dict[str, Any]]]:
    """Return the kind, subject and data of each cluster event that is not yet recorded in this store.

    Each event is tagged with its origin. An event that originated here is replicated back only if this log has lost it.
    """
    known: set[str] = set()
    contents = set()
    recoveries = set()
    repaired = False
    for event in filter(_matters_to_replication, mine):
        known.update((event.hash, _read_origin(event)["hash"]))
        repaired = repaired or _says_repaired(event)
        if well_formed := sanitize_event(event):
            contents.add(_hash_content(well_formed))
        if is_recovery(event):
            recoveries.add(str(event.data.get("fingerprint")))
    unknown = [event for event in filter(_matters_to_replication, theirs) if _read_origin(event)["hash"] not in known]
    repaired = repaired or any(map(_says_repaired, unknown))
    served = recoveries if repaired else set()
    taken = []
    for event in filter(None, map(sanitize_event, unknown)):
        origin = _read_origin(event)
        if event.kind in OF_COPIES or origin["hash"] in known or (repaired and _hash_content(event) in contents):
            continue
        # A repair of the other log replaced a lost event. This store may have a more complete record of that event.
        is_replacement = event.data["fingerprint"] in served if is_recovery(event) else READ_FROM in event.data
        if is_replacement:
            continue
        known.add(origin["hash"])
        taken.append((event.kind, event.subject, {**event.data, ORIGIN: origin}))
    return taken


def _matters_to_replication(event: Event) -> bool:
    return event.kind not in OF_COPIES or _says_repaired(event)


def _says_repaired(event: Event) -> bool:
    return event.kind == "verified" and event.subject == REPAIRED


def _hash_content(event: Event) -> int:
    """Return a hash of an event's content and of when it was first recorded.

    Unlike the event's own hash and number, this hash survives an event log repair. It is an integer, which uses half as
    much memory as a string.
    """
    data = {name: value for name, value in event.data.items() if name not in (ORIGIN, COPIED_FROM)}
    origin = _read_origin(event)
    return int(hash_json([event.kind, event.subject, data, origin.get("time"), origin.get("run_id")]), 16)


def repairs_explain_loss(seen: Iterable[Event], now: Iterable[Event]) -> bool:
    """Return whether the repairs recorded since the last check account for all events missing from the log."""
    is_missing = dict.fromkeys(map(_hash_content, seen), True)
    lost = []
    for event in now:
        content = _hash_content(event)
        if content in is_missing:
            is_missing[content] = False
        elif _says_repaired(event):
            lost.append(event.data.get("lost"))
    return bool(lost) and sum(is_missing.values()) <= sum(count for count in lost if isinstance(count, int))


def _read_origin(event: Event) -> dict[str, Any]:
    """Return where an event was first recorded. Its hash there identifies it in every store."""
    carried = event.data.get(ORIGIN)
    if isinstance(carried, dict) and isinstance(carried.get("hash"), str):
        return carried
    return {"sequence": event.sequence, "hash": event.hash, "time": event.time, "run_id": event.run_id}


def format_replication_report(result: Mapping[str, Any]) -> list[str]:
    """Format a replication result: each backup and bundle, each site's freshness, and any notes.

    :param result: the result of the ``backup_replicate`` module
    """
    lines = []
    for backup in result["backups"]:
        reasons = "".join(f"; {reason['message']}" for reason in backup["reasons"])
        state = "verified and stored" if backup["published"] else "not stored"
        lines.append(f"{backup['action']} {backup['id']}, {backup['bytes']} bytes, {state}{reasons}")
    lines += [f"bundle {part}" for part in result["parts"]]
    lines.append(f"{result['kept']} backups were already present")
    for site in result["sites"]:
        missing = f", {site['missing']} missing" if site["missing"] else ""
        lines.append(
            f"{site['site']}{' (here)' if site['here'] else ''}: {site['verified']} of {site['copies']} copies "
            f"verified, newest verified: {site['newest_verified'] or 'none'}{missing}"
        )
    return [*lines, *result["notes"]]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Which cluster and which events a second store takes from the first one, and when it does not trust that. Pure.

Each store has its own event log. Events about the cluster are replicated, even those that the other store replicated
itself: a store that lost its event log gets its history back.
"""

from __future__ import annotations

from typing import Any, Iterable, Mapping, Sequence

from .._base.documents import Problem, digest
from .._base.errors import Refused
from .catalogue import StoreIdentity, store_problems
from .events import COPIED_FROM, ORIGIN, READ_FROM, REPAIRED, Chain, Event, is_recovery, read, understood

#: Kinds of events about copies, which are not replicated.
OF_COPIES = frozenset(("shipped", "verified", "pruned", "no_room"))
_REMEDY = "Check other and store, and set cluster_id. To keep a second cluster here, set new_cluster: true once."
Clusters = Mapping[str, StoreIdentity]


def choose(mine: Clusters, theirs: Clusters, options: Mapping[str, Any]) -> StoreIdentity:
    """The cluster of the other store that the options of ``backup_replicate`` mean."""
    name, fingerprint = options["cluster_id"], options["fingerprint"]
    meant = [one for one in theirs.values() if one.cluster_id in mine] or list(theirs.values())
    if name or fingerprint:
        meant = [one for one in theirs.values() if one.cluster_id == name or one.generation_of(fingerprint)]
    if len(meant) != 1:
        raise Refused(f"The other store holds {', '.join(theirs)}; specify which to use.", "UNKNOWN_CLUSTER", _REMEDY)
    if meant[0].cluster_id not in mine:
        for problem in store_problems(mine, meant[0].generations[-1].fingerprint, may_create=options["new_cluster"]):
            raise Refused(f"The other store cannot be replicated: {problem.message}.", problem.code, _REMEDY)
        if options["state"] == "repaired":
            raise Refused(f"This store has no backups of {meant[0].cluster_id} to repair.", "UNKNOWN_CLUSTER", _REMEDY)
    return meant[0]


def merged(mine: StoreIdentity | None, theirs: StoreIdentity, *, site: str, now: str, run_id: str) -> StoreIdentity:
    """This store's identity, plus the generations that only the other store has."""
    identity = mine if mine is not None else StoreIdentity(theirs.cluster_id, ())
    for known, other in zip(identity.generations, theirs.generations):
        if known.fingerprint != other.fingerprint:
            what = f"Generation {known.generation} is {known.fingerprint[:16]} here and {other.fingerprint[:16]} there"
            raise Refused(f"{what}: two recoveries of the same cluster.", "ANOTHER_CLUSTER", _REMEDY)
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


def follow(seen: bytes, theirs: bytes) -> tuple[Chain, list[Problem]]:
    """The other store's event log, and why it is not trusted: it is damaged, or lacks events that it had at the last
    check (``seen``)."""
    chain = read(theirs)
    if chain.problems:
        message = f"the event log of the other store is damaged after {len(chain.events)} events"
        return chain, [Problem("OTHER_LEDGER_BROKEN", message)]
    if not theirs.startswith(seen) and not _repaired(read(seen).events, chain.events):
        message = (
            f"the event log of the other store does not have all {seen.count(10)} events that it had at the last check"
        )
        return chain, [Problem("OTHER_LEDGER_ROLLED_BACK", message)]
    return chain, []


def taken_over(mine: Iterable[Event], theirs: Iterable[Event]) -> list[tuple[str, str, dict[str, Any]]]:
    """Kind, subject and data of the events to replicate: those about the cluster that are not recorded here yet.

    Each gets its origin. An event that was first recorded here is replicated back only if this event log lost it.
    """
    mine, theirs = list(mine), list(theirs)
    known = {name for event in mine for name in (event.hash, _origin(event)["hash"])}
    repaired = any(map(_says_repaired, (*mine, *theirs)))
    if repaired:
        known.update(map(_told, filter(None, map(understood, mine))))
    served = {event.data.get("fingerprint") for event in mine if repaired and is_recovery(event)}
    taken = []
    for event in filter(None, map(understood, theirs)):
        origin = _origin(event)
        if event.kind in OF_COPIES or origin["hash"] in known or (repaired and _told(event) in known):
            continue
        # A repair of the other event log replaced a lost event, of which this store may know more.
        if event.data["fingerprint"] in served if is_recovery(event) else READ_FROM in event.data:
            continue
        known.add(origin["hash"])
        taken.append((event.kind, event.subject, {**event.data, ORIGIN: origin}))
    return taken


def _says_repaired(event: Event) -> bool:
    return event.kind == "verified" and event.subject == REPAIRED


def _told(event: Event) -> str:
    """A hash of an event's content and first recording. A repair of the event log changes the event's own hash and
    number, but not this one."""
    data = {name: value for name, value in event.data.items() if name not in (ORIGIN, COPIED_FROM)}
    origin = _origin(event)
    return digest([event.kind, event.subject, data, origin.get("time"), origin.get("run_id")])


def _repaired(seen: Sequence[Event], now: Sequence[Event]) -> bool:
    """Whether the repairs that an event log records since the last check explain all events that it lost."""
    before, after = set(map(_told, seen)), set(map(_told, now))
    lost = [event.data.get("lost") for event in now if _says_repaired(event) and _told(event) not in before]
    return bool(lost) and len(before - after) <= sum(one for one in lost if isinstance(one, int))


def _origin(event: Event) -> dict[str, Any]:
    """Where an event was first recorded. Its hash there identifies it in every store."""
    carried = event.data.get(ORIGIN)
    if isinstance(carried, dict) and isinstance(carried.get("hash"), str):
        return carried
    return {"sequence": event.sequence, "hash": event.hash, "time": event.time, "run_id": event.run_id}


def report(result: Mapping[str, Any]) -> list[str]:
    """The result of a run as text: each backup and bundle, then how new each site is, then the notes.

    :param result: result of module ``backup_replicate``
    """
    lines = []
    for one in result["backups"]:
        reasons = "".join(f"; {reason['message']}" for reason in one["reasons"])
        state = "verified and published" if one["published"] else "not published"
        lines.append(f"{one['action']} {one['id']}, {one['bytes']} bytes, {state}{reasons}")
    lines += [f"bundle {part}" for part in result["parts"]]
    lines.append(f"{result['kept']} backups were already intact here")
    for site in result["sites"]:
        missing = f", {site['missing']} missing" if site["missing"] else ""
        lines.append(
            f"{site['site']}{' (here)' if site['here'] else ''}: {site['verified']} of {site['copies']} copies "
            f"verified, the newest of them {site['newest_verified'] or 'none'}{missing}"
        )
    return [*lines, *result["notes"]]

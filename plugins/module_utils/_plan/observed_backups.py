# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Turns the catalogue of the store, and deliveries that the store lacks, into backups of a :class:`Site`. Pure."""

from __future__ import annotations

import datetime
import posixpath
import typing as t

from .._base.documents import utc_text
from .._base.reasons import Reason, passed_on
from .._cluster.event_log import EventLog
from .identities import Identities, Result
from .requests import taken_at, time_in_id, utc
from .site import LAST, NO_SEATS, Backup, Seat

Seats = t.FrozenSet[Seat]
VERDICTS = {"ok": True, "failed": False}


class Times(t.NamedTuple):
    """Times in UTC, and seconds."""

    rotated_at: str = ""  # when production got its present master key, "" if never
    now: str = ""
    max_age: float = 259200.0  # that people allow for the newest backup


NO_TIMES = Times()


def stored(catalogue: t.Iterable[Result], log: EventLog, known: Identities, times: Times) -> tuple[Backup, ...]:
    """Return the published backups, oldest first.

    :param catalogue: ``backups`` as ``backup_info`` returns them
    """
    published = _distinct(catalogue)
    owners, rotated, now = _owners(published), utc(times.rotated_at), utc(times.now)
    gone = log.left_before(f"{rotated:%Y-%m-%dT%H:%M:%SZ}") if rotated else []
    found: list[Backup] = []
    # Sealed copies stay in the database until the master key is rotated, so later backups have them, too.
    copies: dict[int, Seats] = {}
    before = None
    for one in published:
        taken, release = taken_at(one), str(one.get("version") or "")
        era = era_of(owners[one["id"]], taken, log, rotated)
        facts = (
            era,
            release,
            one.get("members"),
            one.get("sealed_for"),
            [each["kind"] for each in one.get("pairs") or ()],
        )
        # Thousands of backups in a row have the same seats.
        if facts != before:
            before, sealed = facts, _sealed(one, known, ("golden", "proved"))
            later = _sealed(one, known, ("presumed",), gone if era else ())
        copies[era] = copies.get(era, NO_SEATS) | sealed | later
        found.append(
            Backup(
                int(one["sequence"]),
                owners[one["id"]],
                release,
                sealed,
                copies[era],
                _tried(one, log.folded.get("proved") or (), known),
                _tried(one, log.folded.get("unopened") or (), known),
                VERDICTS.get(one["verdict"]),
                str(one["digest"]),
                era,
                int(one["bytes"]),
                name=str(one["id"]),
                last=(one.get("pin") or {}).get("why") == LAST,
                taken=f"{taken:%Y-%m-%dT%H:%M:%SZ}" if taken else "",
                old=bool(taken and now and (now - taken).total_seconds() > times.max_age),
                delivered=_delivered(one),
                suspect=_suspect(one),
            )
        )
    return tuple(found)


def waiting(result: Result, log: EventLog, known: Identities) -> tuple[Backup, ...] | None:
    """Return deliveries that the store lacks, or None if no delivery host responds.

    They are sealed for the members that a run recorded when it started a backup, if they arrived after that.

    :param result: of ``backup_ship`` in check mode, which also fails if there is no delivery yet
    """
    found = result.get("details") or result
    if not found.get("at_sources"):
        # The host has responded if the store doubts whose backups it has.
        return () if result.get("error_code") == "SHARED_DIRECTORY" else None
    started = log.folded.get("started") or {}
    since, members = utc(str(started.get("snapshot_started") or "")), known.names(started.get("members") or ())
    seats = frozenset(known.seat(name) for name in members)
    return tuple(
        Backup(
            0,
            str(one["fingerprint"]),
            sealed=seats if since and since.timestamp() <= min(file["mtime"] for file in one["files"]) else NO_SEATS,
            size=int(one["bytes"]),
            delivered=_delivered(one),
            suspect=_suspect(one),
        )
        for one in found.get("backups") or ()
        if not one["already"]
    )


def undelivered(result: Result) -> tuple[Reason, ...]:
    """Return why the store cannot read the host that gets the backups. One without a finished backup is no problem."""
    told = passed_on(result, "the store says", "STORE_NOT_READY", "run ship_backups") if result.get("failed") else []
    return tuple(one for one in told if one.code not in ("SOURCE_EMPTY", "GROWING", "SHARED_DIRECTORY", "SUSPECT"))


def era_of(cluster: str, moment: datetime.datetime | None, log: EventLog, rotated: datetime.datetime | None) -> int:
    """Return 1 if a cluster had the rotated master key at a moment, else 0.

    A cluster that became production after the rotation has the master key of the backup that it was restored from.
    """
    if rotated is None or moment is None or moment < rotated:
        return 0
    record = log.generation(cluster)
    accepted, source = utc(str(record.get("accepted_at") or "")), str(record.get("backup") or "")
    if not source or accepted is None or accepted < rotated:
        return 1
    shipped: Result = (log.folded.get("backups") or {}).get(source) or {}
    made = utc(str(shipped.get("snapshot_started") or "")) or time_in_id(source)
    return int(made is None or made >= rotated)


def _distinct(catalogue: t.Iterable[Result]) -> list[Result]:
    """Return the published backups in the order of their arrival, each with the ``ids`` of all its copies.

    A backup that was fetched again keeps the place and the facts of its first copy. Its best copy is used.
    """
    copies: dict[str, list[Result]] = {}
    for one in sorted((one for one in catalogue if one["published"]), key=lambda one: int(one["sequence"])):
        copies.setdefault(str(one["digest"]), []).append(one)
    found: list[Result] = []
    for equal in copies.values():
        used = max(reversed(equal), key=lambda one: (one["verdict"] != "failed", one["verdict"] == "ok"))
        pin = next((one["pin"] for one in equal if one.get("pin")), None)
        first = {**equal[0], **(equal[0].get("first_published") or {})}
        found.append({**first, "id": used["id"], "verdict": used["verdict"], "pin": pin, "ids": _ids(equal)})
    return sorted(found, key=lambda one: int(one["sequence"]))


def _ids(backups: t.Iterable[Result]) -> list[str]:
    return [str(one["id"]) for one in backups]


def _suspect(backup: Result) -> str:
    return ", and ".join(why["message"] for why in backup.get("suspect") or ())


def _delivered(backup: Result) -> str:
    """Return when the last file of a backup was written, by the clock of the delivery host."""
    times = [one["mtime"] for one in backup.get("files") or ()]
    return utc_text(max(times)) if times else ""


def _owners(published: t.Iterable[Result]) -> dict[str, str]:
    """Return the cluster that made each backup.

    The store records who was production when a backup was shipped. Until a new production delivers to a place of its
    own, whatever comes from the place of the former production is that cluster's.
    """
    places: dict[tuple[str, str], str] = {}
    settled: dict[str, int] = {}
    found = []
    for one in published:
        source, cluster, number = one.get("source") or {}, str(one["fingerprint"]), int(one["sequence"])
        place = (str(source.get("host") or ""), posixpath.dirname(str(source.get("path") or "")))
        if places.setdefault(place, cluster) == cluster:
            settled.setdefault(cluster, number)
        found.append((str(one["id"]), cluster, number, places[place]))
    return {name: first if number < settled.get(cluster, 0) else cluster for name, cluster, number, first in found}


def _sealed(one: Result, known: Identities, kinds: t.Container[str], without: t.Iterable[str] = ()) -> Seats:
    """Return the seats whose copies of the master key are in a backup for sure, or may be, depending on ``kinds``.

    Members that joined without this collection have no record of their machine, so their present one counts.
    """
    release = str(one.get("version") or "")
    records = {str(each["node"]): each for each in one.get("sealed_for") or ()}
    noted = {str(pair["node"]) for pair in one.get("pairs") or () if _kind(pair, release) in kinds} - set(without)
    seats = {
        known.seat(name, str(each.get("platform_id") or ""), str(each.get("version") or release))
        for name, each in records.items()
        if name in noted
    }
    if "golden" in kinds:
        members = known.names(one.get("members") or ()) - known.names({"name": name} for name in records)
        seats |= {known.member_seat(name, release) for name in members}
    return frozenset(seats)


def _kind(pair: Result, release: str) -> str:
    """Return how sure it is that a node opens a backup. A member has the release of its cluster."""
    doubts = {one["code"] for one in pair.get("reasons") or ()}
    return "golden" if pair["kind"] == "presumed" and release and doubts == {"VERSION_UNKNOWN"} else str(pair["kind"])


def _tried(one: Result, records: t.Iterable[Result], known: Identities) -> Seats:
    """Return the seats that the event log names for a backup, where it opened or where it did not."""
    release = str(one.get("version") or "")
    return frozenset(
        known.seat(str(each["node"]), str(each.get("platform_id") or ""), str(each.get("version") or release))
        for each in records
        if each["backup"] in one["ids"]
    )

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Turns what modules reported in this run into a :class:`Site`. Pure.

Hosts speak for themselves and for their cluster. The event log of the store tells what they do not know, such as the
members of a cluster that is silent. Little is concluded: what no answer shows stays unknown.
"""

from __future__ import annotations

import typing as t

from .._base.names import spellings
from .._base.reasons import Reason, passed_on
from .._cluster.event_log import EventLog
from .._lifecycle.responses import is_healthy_member, moving
from . import observed_appliance
from .copies import Copies, Keyspace
from .identities import Host, Identities, Result
from .observed_backups import NO_TIMES, Times, era_of, stored, undelivered, waiting
from .observed_service import READS, ServiceName
from .requests import contents, utc
from .site import (
    NEVER,
    NO_MAJORITY,
    NONE,
    RECOVERY,
    REHEARSAL,
    SERVING,
    STARTING,
    UNKNOWN,
    Accepted,
    Backup,
    Cluster,
    Node,
    Site,
    Store,
)

#: Results by module, and by the host that reported them.
Told = t.Mapping[str, t.Mapping[str, Result]]
#: Stands for the backup of a recovery if nothing that responds names it
UNKNOWN_BACKUP = "(unknown)"


def observed(
    hosts: t.Iterable[Host],
    told: Told,
    store: str = "",
    unset: t.Iterable[str] = (),
    times: Times = NO_TIMES,
    production: t.Iterable[Result] = (),
) -> Site:
    """Return the observation.

    :param hosts: the hosts that were asked what they are
    :param told: results of ``cluster_info``, ``health_info``, ``ledger``, ``backup_info``, ``canary``, and of
        ``backup_ship`` and ``cluster_join`` in check mode
    :param store: the host of the store
    :param unset: variables without a value
    :param production: endpoints that people list as nodes of production, each with its ``name`` or ``address``
    """
    observer = _Observer(tuple(hosts), told, store)
    listed = frozenset(observer.known.name(str(one.get("name") or one["address"])) for one in production)
    return observer.site(frozenset(unset), times)._replace(listed=listed)


def remembered(folded: Result, backups: t.Iterable[Result], times: Times = NO_TIMES) -> Site:
    """Return what the store knows while no host is asked.

    :param folded: the state of its event log
    :param backups: as ``backup_info`` returns them
    """
    told: dict[str, dict[str, Result]] = {"cluster_info": {}, "backup_ship": {}, "health_info": {}}
    told.update(ledger={"": {"folded": folded}}, backup_info={"": {"backups": list(backups)}})
    return observed((), told, times=times)


class _Observer:
    def __init__(self, hosts: tuple[Host, ...], told: Told, store: str) -> None:
        self.hosts = hosts
        self.infos = {one.name: told["cluster_info"][one.name] for one in hosts if one.name in told["cluster_info"]}
        self.joins, self.restores = told.get("cluster_join", {}), told.get("restore", {})
        self.ledger = told["ledger"].get(store)
        self.log = EventLog((self.ledger or {}).get("folded"))
        self.known = Identities(hosts, self.infos, self.log)
        generations = self.log.folded.get("generations") or ()
        self.order = {str(one["fingerprint"]): int(one["generation"]) for one in generations if one["accepted"]}
        self.catalogue = told["backup_info"].get(store, {}).get("backups") or ()
        self.unread = bool(self.log.folded.get("backups")) and store not in told["backup_info"]
        self.deliveries = told["backup_ship"].get(store, {})
        self.endpoints = [one for said in told["health_info"].values() for one in said["endpoints"]]
        self.canaries = told.get("canary", {})
        self.copies = told.get("cluster_copies", {}).get("", {}).get("copies") or {}
        self.contents = contents(self.catalogue)

    def site(self, unset: frozenset[str], times: Times) -> Site:
        backups = stored(self.catalogue, self.log, self.known, times)
        disks = {name: self._disk(name, info) for name, info in self.infos.items()}
        clusters = {
            name: self._cluster(name, {host: self.infos[host] for host in disks if disks[host] == name}, backups, times)
            for name in sorted({*disks.values()} - {""})
        }
        ledger = self.ledger or {}
        site = Site(
            {one.name: self._node(one, disks[one.name]) for one in self.hosts if one.name in disks},
            clusters,
            Store(backups, self._accepted(clusters), problem=ledger.get("unwritable", ""), unread=self.unread)
            if ledger
            else None,
            # Nothing was ever shipped to a new store, which therefore cannot be compared with the deliveries.
            waiting=waiting(self.deliveries, self.log, self.known) if self.log.production else (),
            silent=frozenset(one.name for one in self.hosts if one.name not in disks),
            undelivered=undelivered(self.deliveries),
            canary_since=self._canary_since(),
            days=max(1, round(times.max_age / 86400)),
            unset=unset
            | {f"config.yaml on {name}" for name, info in self.infos.items() if info.get("schedule", 1) is None},
        )
        site = site._replace(unproved=self._unproved(site))
        return ServiceName(self.endpoints, self.canaries, self.known).added_to(site, self._redirected(disks))

    def _redirected(self, disks: t.Mapping[str, str]) -> frozenset[str]:
        """Return the clusters whose nodes have noted that clients were redirected to them."""
        markers = {host: info.get("marker") or {} for host, info in self.infos.items()}
        opened = {disks[host] for host, marker in markers.items() if marker.get("opened")}
        unfinished = {disks[host] for host, marker in markers.items() if marker.get("redirecting")}
        return frozenset(opened - unfinished)

    # -- nodes --------------------------------------------------------------------------------------------------------
    def _disk(self, host: str, info: Result) -> str:
        """Return the cluster whose state is on a host. Data of an unknown one does not make an empty host."""
        unknown = "" if info["membership"] == "none" else f"unknown, on {host}"
        return str(info.get("fingerprint") or unknown)

    def _node(self, host: Host, disk: str) -> Node:
        info, name = self.infos[host.name], self.known.of_host(host.name)
        seat = self.known.seat(name)
        secrets = [one for one in self.restores.get(host.name, {}).get("reasons") or () if "SECRETS" in one["code"]]
        return Node(
            name,
            seat.machine,
            seat.release,
            disk,
            # A port that is closed to the store is no isolation, so only the note on the host counts.
            isolated=bool(info.get("isolated")),
            datacenter=host.datacenter,
            free=info.get("free"),
            mistaken=host.mistaken,
            # What the module that joins a node found when it only checked.
            unready=tuple(Reason(**one) for one in self.joins.get(host.name, {}).get("reasons") or ()),
            unrestorable=tuple(Reason(**one) for one in secrets),
            misdirected=host.misdirected,
            config_path=host.config_path,
            requested=str(info.get("requested") or ""),
            listed_as=self.known.confused.get(host.name, ""),
            uncreatable=observed_appliance.uncreatable(host, self.infos, self.endpoints, self.known),
            state_files=tuple(info.get("state_files") or ()),
        )

    # -- clusters -----------------------------------------------------------------------------------------------------
    def _cluster(self, name: str, infos: t.Mapping[str, Result], backups: tuple[Backup, ...], times: Times) -> Cluster:
        """Describe a cluster as its living members do."""
        members = {host: info for host, info in infos.items() if info["membership"] == "member"}
        # Only a majority can tell who belongs to the cluster.
        view = next((info["cluster"] for info in members.values() if is_healthy_member(info)), None)
        nodes = {self.known.name(str(one["name"])): one for one in (view or {}).get("nodes") or ()}
        responding = frozenset(map(self.known.of_host, infos))
        # Without one, each host with its data may have the last copy, even if its control plane does not respond.
        here = responding - self._removed(name, infos)
        views = (info.get("cluster") or {} for info in members.values())
        listed = self.known.names(node for one in ([view] if view else views) for node in one.get("nodes") or ())
        expected = NONE if view else listed or self._expected(name)
        distrusted = next(filter(None, map(_distrusted, members.values())), "")
        state, why = (SERVING, "") if view else _state(here, expected, distrusted)
        marker: Result = next((info["marker"] for info in infos.values() if _has_marker(info, name)), {})
        restorer: Result = next((info for info in infos.values() if _has_journal(info, name)), {})
        journal: Result = restorer.get("restore") or {}
        restored = self.log.restored(name) or (journal["candidate"] if journal.get("state") == "restored" else "")
        # Only the node on which a recovery was created knows whether it is still empty.
        if not restored and not journal and _have_all_joined(infos.values(), name):
            restored = UNKNOWN_BACKUP
        unfinished = bool(journal) and not restored
        failed = unfinished and _has_failed(restorer)
        half_created = bool(marker) and marker.get("fingerprint") is None and not view and not journal and not restored
        # A node that was a guest of production is a member of the cluster that was created on it.
        guests = NONE if marker and name not in self.order else self._guests(name)
        has_record = bool(self.log.restored(name)) and name == self.log.newest
        can_be_recorded = has_record and not (self.ledger or {}).get("unwritable")
        return Cluster(
            name,
            frozenset(nodes) if view else here,
            frozenset(node for node, one in nodes.items() if one["up"]) if view else here,
            state,
            reads=view is not None or any(one["name"] in members and one["state"] in READS for one in self.endpoints),
            release=self._release(responding & nodes.keys() or responding),
            era=self._era(name, times),
            generation=self._generation(name, infos.values(), marker),
            # A node without a mark may have joined before there were any.
            guests=frozenset(
                node for node, one in nodes.items() if (node in guests if one.get("guest") is None else one["guest"])
            )
            if view
            else here & guests,
            purpose=self._purpose(name, marker),
            restored=self._content(restored),
            begun=self._content(journal["candidate"]) if unfinished and not failed else "",
            spoiled=failed or half_created,
            replaces=self._replaced(marker) or int(journal.get("replaces") or 0),
            proved=self.log.is_proved(name) or bool(journal.get("proved")),
            delivers=_delivers(infos.values(), bool(marker), any(one.cluster == name for one in backups)),
            datacenters=frozenset(str(one.get("datacenter") or "") for one in nodes.values()),
            distrusted=distrusted,
            unconfigured=_unconfigured(infos.values()),
            moving=frozenset(map(self.known.name, moving(view or {}))),
            unrecorded=frozenset(nodes) - self._recorded(name) if can_be_recorded else NONE,
            copies=self._copies() if self.copies.get("cluster") == name else None,
            why=why,
            missing=expected - responding,
            listed=listed,
            chosen=bool(journal.get("chosen")),
            old=_is_old(marker, times),
            misfits=observed_appliance.misfits(members.values()),
        )

    def _release(self, nodes: t.Iterable[str]) -> str:
        return next((seat.release for seat in map(self.known.seat, sorted(nodes)) if seat.release), "")

    def _removed(self, cluster: str, infos: t.Mapping[str, Result]) -> frozenset[str]:
        """Return the nodes that were removed from production, as both they and the event log say."""
        left = (self.known.of_host(host) for host, info in infos.items() if info["membership"] == "leftover")
        is_production = cluster == self.log.production
        return frozenset(node for node in left if is_production and self.log.has_left(spellings([node])))

    def _expected(self, cluster: str) -> frozenset[str]:
        """Return the members of a cluster whose control plane is silent, if the event log has them."""
        return self._recorded(cluster) if cluster in (self.log.production, self.log.newest) else NONE

    def _era(self, cluster: str, times: Times) -> int:
        """Return 1 if production has the master key of the rotation that people have noted."""
        rotated = utc(times.rotated_at)
        return era_of(cluster, rotated, self.log, rotated) if cluster == self.log.production else 0

    def _content(self, backup: str) -> str:
        """Return the content of a backup. If this store does not have it, its ID stands for it."""
        return self.contents.get(backup, backup)

    def _copies(self) -> Copies | None:
        """Return where the data is, if the database has told all of that."""
        places, keyspaces = self.copies["datacenters"], self.copies["keyspaces"]
        if not places or not keyspaces or any(None in one.values() for one in keyspaces.values()):
            return None
        return Copies(
            {self.known.name(node): place for node, place in places.items() if place},
            tuple(
                Keyspace(name, one["replication"], frozenset(map(self.known.name, one["holders"])))
                for name, one in keyspaces.items()
            ),
        )

    def _recorded(self, cluster: str) -> frozenset[str]:
        return self.known.names(self.log.members(cluster if cluster == self.log.newest else None))

    def _generation(self, name: str, infos: t.Iterable[Result], marker: Result) -> int:
        """Return the number that a cluster got when it became production, or 0.

        If nothing has the number, it is at least the second one if clients were redirected to it.
        """
        marked = max((int(info.get("generation") or 0) for info in infos), default=0)
        return marked or self.order.get(name, 2 if marker.get("opened") and not self.ledger else 0)

    def _replaced(self, marker: Result) -> int:
        """Return the generation of the production for which a cluster was created, or 0."""
        name = marker.get("production_fingerprint") or ""
        infos = [info for info in self.infos.values() if name and info.get("fingerprint") == name]
        return self._generation(name, infos, {})

    def _purpose(self, name: str, marker: Result) -> str:
        # A recovery that was cancelled is worth no more than a rehearsal.
        drill = marker["purpose"] == "drill" if marker.get("purpose") else self.log.is_drill(name)
        drill = drill if drill is None else drill or self.log.is_called_off(name)
        return "" if drill is None else REHEARSAL if drill else RECOVERY

    def _canary_since(self) -> str:
        """Return since when backups have the canary. Check mode reports the number that the next value would get."""
        tried = next((one for one in self.canaries.values() if one["checked"]), {})
        return NEVER if tried.get("sequence") == 1 else str(tried.get("created_at") or "")

    def _unproved(self, site: Site) -> tuple[Reason, ...]:
        """Return why the canary could not be written or proved, in production or in a recovery."""
        remedy = "check dsm_api_key, dsm_api_ca and dsm_api_host"
        # A former production, or the cluster of somebody else, has other API keys.
        others = [one for one in site.clusters.values() if one.name != site.production().cluster and not one.recovers]
        found: list[Reason] = []
        for place, one in self.canaries.items():
            if any(self.known.name(place) in other.members for other in others):
                continue
            if one.get("failed") and (one["checked"] or one["wrote"]):
                found += passed_on(one, "it cannot be written", "CANARY_NOT_WRITTEN", remedy)
            elif one.get("failed") and self.known.knows(place):
                found += passed_on(one, "it cannot be checked", "CANARY_NOT_PROVED", remedy)
        return tuple(found)

    # -- production ---------------------------------------------------------------------------------------------------
    def _guests(self, cluster: str) -> frozenset[str]:
        """Return the nodes that joined a cluster only to be prepared. Earlier joins were to another one."""
        generation = self.log.generation(cluster)
        is_successor = generation.get("backup") or generation.get("since", 0) == generation.get("sequence")
        since = generation["sequence"] if is_successor else 0
        guests = [str(one) for one in self.log.folded.get("guests") or ()]
        return frozenset(self.known.name(one) for one in guests if self.log.joined(one).get("sequence", since) >= since)

    def _accepted(self, clusters: t.Mapping[str, Cluster]) -> tuple[Accepted, ...]:
        """Return the clusters that became production, as the store knows them."""
        found = []
        for name, number in self.order.items():
            last = self.log.generation(name).get("members") or ()
            members = self.known.names(self.log.members() if name == self.log.production else last)
            marked = clusters[name].generation if name in clusters else number
            labelled = clusters[name].guests if name in clusters else NONE
            found.append(Accepted(marked, name, members - self._guests(name) - labelled))
        return tuple(sorted(found))


def _state(responding: frozenset[str], expected: frozenset[str], distrusted: str) -> tuple[str, str]:
    """Return the state of a cluster of which no member reports a quorum, and what was seen."""
    if distrusted:
        return UNKNOWN, f"its API certificate is not trusted: {distrusted}"
    if not expected:
        return UNKNOWN, "its control plane does not respond"
    if 2 * len(responding & expected) > len(expected):
        return STARTING, "its hosts respond, and DSM reports no quorum there"
    return NO_MAJORITY, f"only {len(responding & expected)} of its {len(expected)} members respond"


def _is_old(marker: Result, times: Times) -> bool:
    """Whether a cluster was created more than a day ago."""
    created, now = utc(str(marker.get("created_at") or "")), utc(times.now)
    return created is not None and now is not None and (now - created).days >= 1


def _has_journal(info: Result, cluster: str) -> bool:
    """Whether a restore into a cluster was begun on this node."""
    return bool((info.get("restore") or {}).get("fingerprint") == cluster)


def _has_failed(info: Result) -> bool:
    """Whether the restore on a node is known to have failed. A service that came up later has opened the master key."""
    journal, plain = info["restore"], ((info.get("cluster") or {}).get("health") or {}).get("plain") or {}
    refuses = bool(plain) and plain.get("status") != 204 and plain.get("failure") != "tls"
    return journal["state"] == "failed" or (journal.get("key_opens") is False and refuses)


def _has_marker(info: Result, cluster: str) -> bool:
    """Whether this collection created a cluster, or added this node to it."""
    marker = info.get("marker") or {"fingerprint": ""}
    return marker.get("fingerprint") in (None, cluster)


def _have_all_joined(infos: t.Iterable[Result], cluster: str) -> bool:
    """Whether these nodes have joined a cluster that this collection created on another one."""
    markers = [info["marker"] for info in infos if _has_marker(info, cluster)]
    return bool(markers) and all(one.get("created_on") not in (None, one.get("host")) for one in markers)


def _distrusted(info: Result) -> str:
    """Return why the certificate of a member cannot be verified."""
    quorum = ((info.get("cluster") or {}).get("health") or {}).get("quorum") or {}
    return str(quorum.get("why") or "unknown") if quorum.get("failure") == "tls" else ""


def _unconfigured(infos: t.Iterable[Result]) -> str:
    schedules = [info["schedule"] for info in infos if info.get("schedule")]
    if not schedules or any(one["configured"] and one["applied"] for one in schedules):
        return ""
    return "BACKUP_NOT_APPLIED" if any(one["configured"] for one in schedules) else "BACKUP_NOT_CONFIGURED"


def _delivers(infos: t.Iterable[Result], created: bool, delivered: bool) -> bool:
    """Whether a cluster makes backups.

    A cluster that was created for a recovery has the configuration of production, so a backup has to prove it. But the
    lost production may have delivered one more, which counts as that of the recovery.
    """
    schedules = [info["schedule"] for info in infos if info.get("schedule")]
    configured = any(one["configured"] and one["applied"] for one in schedules)
    return delivered and configured if created else configured if schedules else delivered

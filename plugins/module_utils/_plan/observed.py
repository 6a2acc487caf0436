# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Turns what modules reported in this run into a :class:`Site`. Pure.

Hosts speak for themselves and for their cluster. The event log of the store tells what they do not know, such as the
members of a cluster that is silent.
"""

from __future__ import annotations

import typing as t

from .._base.names import spellings
from .._base.reasons import Reason, passed_on
from .._cluster.event_log import EventLog
from .._lifecycle.responses import is_healthy_member, moving
from .copies import Copies, Keyspace
from .identities import Host, Identities, Result
from .observed_backups import NO_TIMES, Times, stored, undelivered, waiting
from .requests import utc
from .site import NEVER, RECOVERY, REHEARSAL, Accepted, Backup, Cluster, Node, Site, Store

#: Results by module, and by the host that reported them.
Told = t.Mapping[str, t.Mapping[str, Result]]
#: States of an endpoint that answers read requests.
_READS = frozenset(("full", "degraded", "read_only"))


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
        self.endpoints = [(asker, one) for asker, said in told["health_info"].items() for one in said["endpoints"]]
        self.canaries = told.get("canary", {})
        self.copies = told.get("cluster_copies", {}).get("", {}).get("copies") or {}
        self.by_store = {one["name"]: one for asker, one in self.endpoints if asker == store and not one["service"]}

    def site(self, unset: frozenset[str], times: Times) -> Site:
        backups = stored(self.catalogue, self.log, self.known, times)
        disks = {name: self._disk(name, info) for name, info in self.infos.items()}
        clusters = {
            name: self._cluster(name, {host: self.infos[host] for host in disks if disks[host] == name}, backups, times)
            for name in sorted({*disks.values()} - {""})
        }
        ledger = self.ledger or {}
        site = Site(
            {one.name: self._node(one, disks[one.name], clusters) for one in self.hosts if one.name in disks},
            clusters,
            Store(backups, self._accepted(clusters), problem=ledger.get("unwritable", ""), unread=self.unread)
            if ledger
            else None,
            # Nothing was ever shipped to a new store, which therefore cannot be compared with the deliveries.
            waiting=waiting(self.deliveries, self.log, self.known) if self.log.production else (),
            silent=frozenset(one.name for one in self.hosts if one.name not in disks),
            undelivered=undelivered(self.deliveries),
            unproved=self._unproved(),
            canary_since=self._canary_since(),
            days=max(1, round(times.max_age / 86400)),
            unset=unset
            | {f"config.yaml on {name}" for name, info in self.infos.items() if info.get("schedule", 1) is None},
        )
        return self._reached(site)

    # -- nodes --------------------------------------------------------------------------------------------------------
    def _disk(self, host: str, info: Result) -> str:
        """Return the cluster whose state is on a host. Data of an unknown one does not make an empty host."""
        unknown = "" if info["membership"] == "none" else f"unknown, on {host}"
        return str(info.get("fingerprint") or unknown)

    def _node(self, host: Host, disk: str, clusters: t.Mapping[str, Cluster]) -> Node:
        info, name = self.infos[host.name], self.known.name(host.node, host.name)
        seat = self.known.seat(name)
        isolated = self._is_isolated(host.name, info, clusters.get(disk))
        # What the module that joins a node found when it only checked.
        unready = tuple(Reason(**one) for one in self.joins.get(host.name, {}).get("reasons") or ())
        secrets = [one for one in self.restores.get(host.name, {}).get("reasons") or () if "SECRETS" in one["code"]]
        found = (host.mistaken, unready, tuple(Reason(**one) for one in secrets), host.misdirected)
        told = (host.datacenter, info.get("free"), *found)
        return Node(name, seat.machine, seat.release, disk, isolated, *told)

    def _is_isolated(self, host: str, info: Result, cluster: Cluster | None) -> bool:
        """Whether a playbook has noted that on the host, or the store cannot connect to a host that is up.

        A cluster that this collection did not create is never isolated, but often behind a load balancer. If the store
        is silent, the marker tells, because clusters are only created in isolation.
        """
        marker = info.get("marker") or {}
        if info.get("isolated"):
            return True
        # Nodes that joined an accepted recovery may be at a site that the store never reaches.
        if cluster and (not cluster.purpose or (cluster.generation and marker.get("created_on"))):
            return False
        if host not in self.by_store:
            return bool(marker) and not marker["opened"]
        # Nothing but a firewall rejects connections to a host where DSM runs.
        serves = info["membership"] == "member" and cluster is not None and cluster.reads
        return all(
            not one["connected"] and (serves or one["failure"] != "refused")
            for one in self.by_store[host]["answers"].values()
        )

    # -- clusters -----------------------------------------------------------------------------------------------------
    def _cluster(self, name: str, infos: t.Mapping[str, Result], backups: tuple[Backup, ...], times: Times) -> Cluster:
        """Describe a cluster as its living members do."""
        members = {host: info for host, info in infos.items() if info["membership"] == "member"}
        # Only a majority can tell who belongs to the cluster.
        view = next((info["cluster"] for info in members.values() if is_healthy_member(info)), None)
        # Without one, each host with its data may have the last copy, even if its control plane does not respond.
        here = frozenset(map(self.known.name, infos))
        nodes = {self.known.name(str(one["name"])): one for one in (view or {}).get("nodes") or ()}
        marker: Result = next((info["marker"] for info in infos.values() if _has_marker(info, name)), {})
        guests = self._guests(name)
        begun, spoiled = _unfinished(name, infos.values(), backups)
        return Cluster(
            name,
            frozenset(nodes) if view else here,
            frozenset(node for node, one in nodes.items() if one["up"]) if view else here,
            works=view is not None,
            reads=view is not None
            or any(one["name"] in members and one["state"] in _READS for _asker, one in self.endpoints),
            release=next((seat.release for seat in map(self.known.seat, sorted(here)) if seat.release), ""),
            era=int(name == self.log.production and utc(times.rotated_at) is not None),
            generation=self._generation(name, infos.values(), marker),
            # A node without a mark may have joined before there were any.
            guests=frozenset(
                node for node, one in nodes.items() if (node in guests if one.get("guest") is None else one["guest"])
            )
            if view
            else frozenset(node for node in here if node in guests or self.log.has_left(spellings([node]))),
            purpose=self._purpose(name, marker),
            restored=self._restored(name, infos.values(), backups),
            begun=begun,
            spoiled=spoiled,
            replaces=self.order.get(marker.get("production_fingerprint") or "", 0),
            proved=self.log.is_proved(name),
            delivers=_delivers(infos.values(), bool(marker), any(one.cluster == name for one in backups)),
            datacenters=frozenset(str(one.get("datacenter") or "") for one in nodes.values()),
            distrusted=next(filter(None, map(_distrusted, members.values())), ""),
            unconfigured=_unconfigured(infos.values()),
            moving=frozenset(map(self.known.name, moving(view or {}))),
            unrecorded=frozenset(nodes) - self._recorded(name) if self.log.restored(name) else frozenset(),
            copies=self._copies() if self.copies.get("cluster") == name else None,
        )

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
        marked = max(int(info.get("generation") or 0) for info in infos)
        return marked or self.order.get(name, 2 if marker.get("opened") and not self.ledger else 0)

    def _purpose(self, name: str, marker: Result) -> str:
        # A recovery that was cancelled is worth no more than a rehearsal.
        drill = marker["purpose"] == "drill" if marker.get("purpose") else self.log.is_drill(name)
        drill = drill if drill is None else drill or self.log.is_called_off(name)
        return "" if drill is None else REHEARSAL if drill else RECOVERY

    def _restored(self, name: str, infos: t.Iterable[Result], backups: t.Iterable[Backup]) -> str:
        """Return the content of the backup in a cluster. If this store does not have it, its ID stands for it."""
        journals = [info["restore"] for info in infos if info.get("restore")]
        done = [one["candidate"] for one in journals if (one["fingerprint"], one["state"]) == (name, "restored")]
        backup = self.log.restored(name) or str(next(iter(done), None) or "")
        return next((one.content for one in backups if one.name == backup), backup)

    def _canary_since(self) -> str:
        """Return since when backups have the canary. Check mode reports the number that the next value would get."""
        tried = next((one for one in self.canaries.values() if one["checked"]), {})
        return NEVER if tried.get("sequence") == 1 else str(tried.get("created_at") or "")

    def _unproved(self) -> tuple[Reason, ...]:
        """Return why the canary cannot be written."""
        remedy = "check dsm_api_key, dsm_api_ca and dsm_api_host"
        failed = [one for one in self.canaries.values() if (one["checked"] or one["wrote"]) and one.get("failed")]
        return tuple(
            reason for one in failed for reason in passed_on(one, "it cannot be written", "CANARY_NOT_WRITTEN", remedy)
        )

    # -- production ---------------------------------------------------------------------------------------------------
    def _guests(self, cluster: str) -> frozenset[str]:
        """Return the nodes that joined a cluster only to be prepared. Earlier joins were to another one."""
        generation = self.log.generation(cluster)
        since = generation["sequence"] if generation.get("backup") else 0
        guests = [str(one) for one in self.log.folded.get("guests") or ()]
        return frozenset(self.known.name(one) for one in guests if self.log.joined(one).get("sequence", since) >= since)

    def _accepted(self, clusters: t.Mapping[str, Cluster]) -> tuple[Accepted, ...]:
        """Return the clusters that became production, as the store knows them."""
        found = []
        for name, number in self.order.items():
            last = self.log.generation(name).get("members") or ()
            members = self.known.names(self.log.members() if name == self.log.production else last)
            marked = clusters[name].generation if name in clusters else number
            found.append(Accepted(marked, name, members - self._guests(name)))
        return tuple(sorted(found))

    def _reached(self, site: Site) -> Site:
        """Add which nodes respond, and which ones clients use.

        Nobody can tell which cluster is behind a load balancer, so it counts as leading to production.
        """
        responding = {
            (one["service"], str(one["address"] if one["service"] else one["name"]))
            for _asker, one in self.endpoints
            if any(answer["connected"] for answer in one["answers"].values())
        }
        heard = {self.known.name(text) for service, text in responding if not service or self.known.knows(text)}
        named = {str(one["address"]) for _asker, one in self.endpoints if one["service"]}
        production = site.production().members
        services = named | {str(one["name"]) for _asker, one in self.endpoints if one["service"]}
        found, elsewhere = self._led(services)
        led = next((one.up for one in site.clusters.values() if found & one.up), found)
        if any(service and not self.known.knows(text) for service, text in responding):
            heard |= production
        service = frozenset(self.known.name(text) for text in named if self.known.knows(text))
        if elsewhere:
            # Behind a load balancer, only the canary shows that another cluster responds.
            heard |= production
        # A recovery is used once clients were led there. Its nodes note that.
        opened = any((info.get("marker") or {}).get("opened") for info in self.infos.values())
        here = site.clusters.get(site.production().cluster)
        if self._tried(services) or (here and here.purpose and not opened):
            production = frozenset()
        # The address may belong to a node. Otherwise a load balancer chooses one.
        direct = bool(service) and (not led or service <= led)
        used = service if direct else led or production
        return site._replace(heard=frozenset(heard), service=used, balanced=not direct)

    def _tried(self, services: t.Collection[str]) -> bool:
        """Whether the run has written a value on a host, and looked for it as clients do."""
        return any(place in services for place in self.canaries) and any(one["wrote"] for one in self.canaries.values())

    def _led(self, services: t.Collection[str]) -> tuple[frozenset[str], bool]:
        """Return the node whose new canary value clients read, and whether they read another cluster's.

        Production and a cluster that was restored from its backup have the same keys. Only a new value tells which
        one responds.
        """
        read = next((one for place, one in self.canaries.items() if place in services and one.get("writing")), {})
        written = {place: one["writings"] for place, one in self.canaries.items() if one["writings"]}
        if not read or not written:
            return frozenset(), False
        same = frozenset(self.known.name(place) for place, values in written.items() if read["writing"] in values)
        return same, not same


def _unfinished(name: str, infos: t.Iterable[Result], backups: t.Iterable[Backup]) -> tuple[int, bool]:
    """Return the backup whose restore into a cluster can go on, or 0, and whether one failed there.

    A service that came up later has opened the master key after all.
    """
    for info in infos:
        journal, plain = info.get("restore") or {}, ((info.get("cluster") or {}).get("health") or {}).get("plain") or {}
        if journal.get("fingerprint") != name or journal["state"] == "restored":
            continue
        refuses = bool(plain) and plain.get("status") != 204 and plain.get("failure") != "tls"
        number = next((one.number for one in backups if one.name == journal["candidate"]), 0)
        spoiled = journal["state"] == "failed" or (journal.get("key_opens") is False and refuses) or not number
        return (0, True) if spoiled else (number, False)
    return 0, False


def _has_marker(info: Result, cluster: str) -> bool:
    """Whether this collection created a cluster, or added this node to it."""
    marker = info.get("marker") or {"fingerprint": ""}
    return marker.get("fingerprint") in (None, cluster)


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

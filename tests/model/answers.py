# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the modules report about a world. The product's own ``observed`` makes a ``Site`` of that, as in a real run.

Results only have the values that the planner reads. One that it begins to read has to be added here.
"""

from __future__ import annotations

import json
from functools import cache, lru_cache
from typing import Any, NamedTuple

from model.world import (
    ADDRESS,
    ADMITTED,
    BALANCER,
    NEIGHBOUR,
    NO_BALANCER,
    PLACE,
    PRODUCTION,
    RECOVERY_ADDRESS,
    REDIRECTING,
    SELF_SIGNED,
    VIRTUAL_ADDRESS,
    WALLED,
    Backup,
    Host,
    Store,
    Table,
    World,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import health
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import names
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.node_compatibility import (
    list_node_pairs,
    read_recorded_sealing_facts,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.stored_backups import TimeSettings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe import node_identities
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.observed_cluster import (
    NO_RUN,
    RunIdentity,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.observed_site import build_observed_site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Site

Result = dict[str, Any]
SERVICE, BALANCER_ADDRESS = "dsm.example.com", "198.51.100.1"
#: When the nodes that no run has joined became members
FOUNDED = "2020-01-01T00:00:00Z"
#: What comes back from a health check: a status, or the kind of failure
Reply = int | str
Replies = tuple[Reply, Reply, Reply]
TIMEOUT, REFUSED, UNTRUSTED, UNAVAILABLE = (("timeout",) * 3, ("refused",) * 3, ("tls",) * 3, (503,) * 3)

# An observation would spend most of its time parsing the same few addresses. The function is pure.
names.parse_address = lru_cache(maxsize=4096)(names.parse_address)


class Tried(NamedTuple):
    """What a run has found out by trying, and remembers until its end."""

    canaries: Table[Table[Any]] = Table()  # the last result for each address
    copies: bool = False  # the database was asked since the last change of a cluster
    copies_of: str = ""  # the cluster whose database that was, by default production
    this_run: RunIdentity = NO_RUN
    isolations: tuple[str, ...] = ()  # hosts that have tried to reach production
    disaster_at: str = ""  # as the command has it


class Observation(NamedTuple):
    """``reports``: results by module and host."""

    hosts: tuple[node_identities.InventoryHost, ...]
    reports: dict[str, Result]
    site: Site


def observe(world: World, store: str = "store") -> Site:
    """Return what a run concludes before it tries anything."""
    return observation(world, store, Tried()).site


@lru_cache(maxsize=4096)
def observation(world: World, store: str, tried: Tried) -> Observation:
    """Ask all hosts of the inventory, their APIs, the service name and the store."""
    listed = sorted(world.inventory)
    hosts = tuple(
        node_identities.InventoryHost(name, "", ADDRESS[world.inventory[name]], PLACE[world.inventory[name]])
        for name in listed
    )
    if world.derives_config:
        hosts = tuple(host._replace(service_address=VIRTUAL_ADDRESS) for host in hosts)
    responding = [name for name in listed if reaches(world, "controller", world.inventory[name])]
    there = world.stores[store]
    askers = {"localhost": "controller", **({store: "store"} if there.up else {})}
    was_shipped_to = there.log.state.accepted_fingerprint or there.backups
    reports: dict[str, Result] = {
        "cluster_info": {name: cluster_info(world, world.inventory[name]) for name in responding},
        "silent": {name: {} for name in listed if name not in responding},
        "health_info": {name: health_info(world, asker) for name, asker in askers.items()},
        "ledger": {store: ledger(there)} if there.up else {},
        "backup_info": {store: backup_info(there)} if there.up and ledger(there)["known"] else {},
        "backup_ship": {store: backup_ship(world, there)} if there.up and was_shipped_to else {},
        "isolation_probe": {name: _probe_production(world, name) for name in tried.isolations},
        "canary": tried.canaries,
        "cluster_copies": {},
        # In check mode, these two find nothing: ports, space and secrets are not part of the model.
        "cluster_join": {name: {} for name in listed},
        "restore": {name: {} for name in listed},
    }
    times = TimeSettings(
        world.rotated_at, world.time, target_data_loss=world.target_data_loss, disaster_at=tried.disaster_at
    )
    if tried.copies:
        production = observation(world, store, tried._replace(copies=False)).site.production().cluster
        reports["cluster_copies"] = {"": cluster_copies(world, tried.copies_of or production)}
    site = build_observed_site(hosts, reports, store, world.unset, times, (), tried.this_run)
    return Observation(hosts, reports, site._replace(isolation_admits_store=ADMITTED in world.traits))


def reaches(world: World, asker: str, name: str) -> bool:
    """Whether the controller or the store gets through to a host."""
    return world.hosts[name].up and not (asker in world.cut and name in PRODUCTION)


# -- nodes ------------------------------------------------------------------------------------------------------------


def cluster_info(world: World, name: str) -> Result:
    """What a host says about itself and its cluster."""
    host, membership = world.hosts[name], _membership(world, name)
    cluster = described(world, name) if membership == "member" else None
    here = world.clusters.get(host.cluster)
    # A new cluster has the config.yaml of production until it is accepted.
    configured = not here or here.delivers or bool(here.purpose and not here.generation)
    lacks_config = f"config.yaml on {name}" in world.unset
    has_one_for_a_recovery = bool(host.recovery_config) and membership == "none"
    schedule = {"configured": configured, "applied": True, "inherited": host.inherited}
    return {
        "host": {"name": name, "serial": host.machine, "addresses": [ADDRESS[name]]},
        "membership": membership,
        "fingerprint": host.cluster or None,
        "cluster": cluster,
        "marker": _marker(host),
        "restore": _restore(host),
        "join_failure": "the sealed key could not be stored" if host.join_failed else None,
        "isolated": host.noted_isolated,
        "limits": host.limits,
        "staged": host.staged,
        # The settings of the model fit its appliances.
        "misfits": [],
        "create_config": _create_config(world, host, lacks_config),
        "release": host.release if world.tells or (cluster and cluster["version"]) else None,
        "generation": cluster and cluster["generation"],
        "schedule": None if lacks_config and not has_one_for_a_recovery else schedule,
    }


def _create_config(world: World, host: Host, lacks_config: bool) -> Result:
    if not world.derives_config:
        return {"path": "config.yaml", "is_own": False, "readable": not lacks_config, "addresses": []}
    edition, address = host.recovery_config or (0, "")
    return {
        "path": "recovery-config.yaml",
        "is_own": True,
        "readable": bool(address),
        "addresses": [address] if address else [],
        "recovery_address": RECOVERY_ADDRESS,
        "of_recovery": _outline(edition, address) if address else [],
        "of_node": [] if lacks_config else _outline(world.config_edition if host.cluster else 1, VIRTUAL_ADDRESS),
    }


def _outline(edition: int, address: str) -> list[Result]:
    return [{"key": "global", "digest": str(edition), "addresses": [address]}]


def _marker(host: Host) -> Result | None:
    if host.marker is None:
        return None
    opened = bool(host.marker.get("opened") or host.opened)
    return {**host.marker, "opened": opened, "redirecting": host.opened == REDIRECTING}


def _restore(host: Host) -> Result | None:
    is_noted = host.journal is not None and host.note.get("fingerprint") == host.journal["fingerprint"]
    return host.journal and host.journal | (host.note if is_noted else {})


def _membership(world: World, name: str) -> str:
    cluster = world.hosts[name].cluster
    if not cluster:
        return "none"
    if name not in world.clusters[cluster].members:
        return "leftover"
    return "member" if world.has_majority(cluster) else "unknown"


def described(world: World, name: str) -> Result:
    """The cluster of a member, as Kubernetes, the database and its own API describe it."""
    host = world.hosts[name]
    one, running, replies = world.clusters[host.cluster], world.running(host.cluster), _replies(world, name)
    nodes = [
        {
            "name": member,
            "addresses": [ADDRESS[member]],
            "created": world.hosts[member].joined_at or FOUNDED,
            "up": member in running,
            "ring": None if not running else "UN" if member in running else "DN",
            "guest": True if member in one.guests else False if member in one.labels else None,
            "pods": [
                {"app": "cassandra", "ready": member in running},
                {"app": "sdkms", "ready": member in running and world.has_ready_pod(member)},
            ],
        }
        for member in sorted(one.members)
    ]
    return {
        "fingerprint": host.cluster,
        "version": host.release if replies[0] == 204 else None,
        "generation": max((one.labels[member] for member in one.members if member in one.labels), default=None),
        "nodes": nodes,
        "ring_known": bool(running),
        "state": "full" if running == one.members else "degraded" if 2 * len(running) > len(nodes) else "down",
        "health": _checked(replies)["answers"],
    }


def cluster_copies(world: World, cluster: str) -> Result:
    """Which nodes have copies of the data."""
    if not world.works(cluster):
        return {"failed": True}
    one = world.clusters[cluster]
    keyspace = {"replication": dict(one.named), "holders": sorted(one.members - one.empty)}
    places = {name: PLACE[name] for name in one.members}
    return {"copies": {"cluster": cluster, "datacenters": places, "keyspaces": {"keys": keyspace}}}


# -- the API ----------------------------------------------------------------------------------------------------------


def health_info(world: World, asker: str) -> Result:
    """The health checks of each host of the inventory, and of each address of the service name."""
    endpoints = [
        {"name": name, "address": ADDRESS[host], "service": False, **_checked(_heard(world, asker, host))}
        for name, host in world.inventory.items()
    ]
    if BALANCER in world.traits:
        behind = _replies(world, world.serving()) if world.serving() else UNAVAILABLE
        is_cut_off = NO_BALANCER in world.failing or (asker == "store" and WALLED in world.traits)
        service = {BALANCER_ADDRESS: TIMEOUT if is_cut_off else behind}
    else:
        service = {ADDRESS[host]: _heard(world, asker, host) for host in sorted(world.service)}
    for address, replies in service.items():
        endpoints.append({"name": SERVICE, "address": address, "service": True, **_checked(replies)})
    return {"endpoints": endpoints}


def _probe_production(world: World, name: str) -> Result:
    """What a node of a recovery hears from the hosts of other clusters."""
    node = world.hosts[world.inventory.get(name, name)]
    others = [host.name for host in world.hosts.values() if host.cluster not in ("", node.cluster)]
    heard = {other: TIMEOUT if node.isolated else _heard(world, "node", other) for other in others}
    return {"endpoints": [{"address": ADDRESS[other], **_checked(replies)} for other, replies in heard.items()]}


def _heard(world: World, asker: str, name: str) -> Replies:
    """The isolation of a host has an exception for the controller, and for the host that sends requests to DSM."""
    is_isolated = world.hosts[name].isolated and world.traits.isdisjoint({NEIGHBOUR, ADMITTED})
    blocked = asker == "store" and (WALLED in world.traits or is_isolated)
    return _replies(world, name) if reaches(world, asker, name) and not blocked else TIMEOUT


def _replies(world: World, name: str) -> Replies:
    """Replies of a host that is up to the three health checks: plain, quorum and all."""
    cluster = world.hosts[name].cluster
    if not cluster:
        return REFUSED
    one = world.clusters[cluster]
    if SELF_SIGNED in world.traits and one.purpose and not one.restored and not one.spoiled:
        return UNTRUSTED
    if not world.answers(name):
        return UNAVAILABLE
    return 204, 204, 204 if world.running(cluster) == one.members else 503


@cache
def _checked(replies: Replies) -> Result:
    answers = {
        check: health.HealthAnswer(one)
        if isinstance(one, int)
        else health.HealthAnswer(None, one, connected=one == "tls")
        for check, one in zip(health.QUESTIONS, replies, strict=False)
    }
    verdict = health.classify_endpoint(answers)
    reports = {check: one.as_dict() for check, one in answers.items()}
    return {"state": verdict.state, "reason": verdict.reason, "answers": reports}


def canary(world: World, address: str) -> Result:
    """What module ``canary`` finds at an address. A value names the cluster that it was written to."""
    if address != SERVICE:
        hosts = [name for name in ADDRESS if ADDRESS[name] == address and reaches(world, "controller", name)]
    elif BALANCER in world.traits:
        hosts = [world.serving()] if world.serving() and NO_BALANCER not in world.failing else []
    else:
        hosts = [name for name in sorted(world.service) if reaches(world, "controller", name)]
    host = next((name for name in hosts if _replies(world, name)[0] == 204), "")
    if not host:
        return {"failed": True, "error_code": "API_UNREACHABLE", "msg": "DSM does not respond"}
    cluster = world.hosts[host].cluster
    if world.clusters[cluster].api_key != world.api_key:
        return {"failed": True, "error_code": "API_LOGIN", "msg": "DSM refuses the API key"}
    return {"writing": f"value of {cluster}", "sequence": 2}


# -- the store --------------------------------------------------------------------------------------------------------


def ledger(store: Store) -> Result:
    """The state of the event log. A store without events does not know the cluster yet."""
    known = bool(store.log.chain) or store.log_is_damaged
    problem = "its disk is full" if store.full else "it is read-only" if store.read_only else ""
    return {
        "cluster_id": "site" if known else None,
        "known": known,
        "head": store.log.head and store.log.head.as_dict(),
        "folded": {**store.log.folded, "pruned": {}},
        "unwritable": problem,
        "problems": ["a line is damaged"] if store.log_is_damaged else [],
    }


@lru_cache(maxsize=1024)
def backup_info(store: Store) -> Result:
    """The catalogue."""
    opened = store.log.state.opened
    return {
        "backups": [_entry(one, frozenset(pair for pair in opened if pair[0] == one.name)) for one in store.backups]
    }


@lru_cache(maxsize=1024)
def _entry(backup: Backup, opened: frozenset[tuple[str, str]]) -> Result:
    manifest = json.loads(backup.manifest)
    copy = read_recorded_sealing_facts(backup.name, {**manifest, "oldest_mtime": backup.taken})
    return {
        **manifest,
        "published": True,
        "verdict": backup.verdict,
        "verified": backup.verdict == "ok",
        "pairs": [one.as_dict() for one in list_node_pairs(copy, opened)],
        "pin": {"why": backup.pinned} if backup.pinned else None,
    }


def backup_ship(world: World, store: Store) -> Result:
    """The deliveries, in check mode. It does not read them, so that one that comes again looks new."""
    if not world.landing_up:
        return {"failed": True, "error_code": "SOURCE_UNREACHABLE", "msg": "the delivery host does not respond"}
    backups = [
        {"fingerprint": one.cluster, "files": [{"mtime": one.taken}], "bytes": 1, "already": False}
        for one in world.landing
    ]
    return {"at_sources": [{"backups": {}}], "backups": backups}

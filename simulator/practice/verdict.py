# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assesses a site by its state alone, regardless of which commands produced that state."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import NamedTuple

from playbook_site import DR_NODE, NODES, SPARE_NODES, STORE, STORE_HOST, Cluster

from .practice_site import PracticeSite


class Finding(NamedTuple):
    """A goal and whether it is met."""

    is_met: bool
    goal: str


class LostKey(NamedTuple):
    """A key that is unavailable to clients. ``source`` could have supplied it, and is empty if nothing could."""

    name: str
    source: str


class Verdict(NamedTuple):
    findings: list[Finding]
    lost_keys: list[LostKey]

    @property
    def is_solved(self) -> bool:
        return all(finding.is_met for finding in self.findings)


Goal = Callable[[PracticeSite], Finding]


def judge(site: PracticeSite, goals: Sequence[Goal]) -> Verdict:
    """Assess a site against the standard goals and the given goals."""
    lost_keys = _list_lost_keys(site)
    is_served = bool(site.served_by())
    findings = [
        Finding(is_served, "Clients are served."),
        Finding(is_served and not any(key.source for key in lost_keys), "Every recoverable key is available."),
        _has_one_cluster(site),
        *(goal(site) for goal in goals),
    ]
    return Verdict(findings, lost_keys)


# -- keys -------------------------------------------------------------------------------------------------------------


def find_sources(site: PracticeSite, can_wait: bool = False) -> dict[str, frozenset[str]]:
    """Return the backups and clusters from which clients could be served, each with its keys.

    :param can_wait: whether hosts count that are off, but not destroyed
    """
    hosts = site.world.hosts.values()
    usable = {host.name: host for host in hosts if host.alive or (can_wait and host.name not in site.story.destroyed)}
    machines = {host.machine for host in usable.values()}
    sources = {}
    for backup in site.list_backups():
        if backup.host in usable and machines.intersection(backup.sealed_for):
            sources[f"{backup.name} on {backup.host}"] = backup.keys
    for fingerprint, cluster in site.world.clusters.items():
        nodes = [name for name in cluster.nodes if name in usable and usable[name].cluster == fingerprint]
        if cluster.opens and len(nodes) * 2 > len(cluster.nodes):
            sources[f"the cluster on {', '.join(nodes)}"] = frozenset(cluster.keys)
    return sources


def _find_serving(site: PracticeSite) -> Cluster:
    """Return the cluster that serves clients, or one without nodes."""
    return site.world.clusters.get(site.served_by(), Cluster(""))


def _list_lost_keys(site: PracticeSite) -> list[LostKey]:
    """Return the keys that the serving cluster lacks.

    Clusters cannot be merged, so a source counts only if it also holds the deleted keys.
    """
    if not site.served_by():
        return []
    story = site.story
    sources = [*story.sources.items(), *find_sources(site).items()]
    usable = [(name, keys - story.given_up) for name, keys in sources if keys >= story.deleted]
    missing = [key for key in story.keys if key not in _find_serving(site).keys]
    return [LostKey(key, next((name for name, keys in usable if key in keys), "")) for key in missing]


# -- goals ------------------------------------------------------------------------------------------------------------


def _has_one_cluster(site: PracticeSite) -> Finding:
    world = site.world
    others = [cluster for cluster in world.clusters if world.works(cluster) and cluster != site.served_by()]
    is_exposed = any(not host.isolated for cluster in others for host in world.members(cluster))
    return Finding(not is_exposed, "Clients cannot reach any other running cluster.")


def has_three_nodes(site: PracticeSite) -> Finding:
    cluster = _find_serving(site)
    running = [name for name in cluster.nodes if site.world.runs(name, cluster)]
    return Finding(len(running) == len(cluster.nodes) >= 3, "The serving cluster has three nodes, all operational.")


def is_at_home(site: PracticeSite) -> Finding:
    return Finding(set(_find_serving(site).nodes) == set(NODES), f"The serving cluster runs on {', '.join(NODES)}.")


def delivers_backups(site: PracticeSite) -> Finding:
    scp = _find_serving(site).backup.get("scp") or {}
    host = site.world.host_at(scp.get("server_ip", ""))
    is_accepted = host is not None and host.alive and scp.get("password") == host.scp_password
    return Finding(is_accepted, "The serving cluster has a working backup destination.")


def has_ready_dr_node(site: PracticeSite) -> Finding:
    node, cluster = site.world.hosts[DR_NODE], _find_serving(site)
    is_free = node.alive and not node.cluster and not node.isolated and node.free_bytes != 0
    has_release = all(site.world.hosts[name].release == node.release for name in cluster.nodes)
    is_ready = is_free and has_release and node.machine in cluster.sealed_for
    return Finding(is_ready, f"{DR_NODE} is empty and could restore the serving cluster's backups.")


def has_spare_nodes(site: PracticeSite) -> Finding:
    spares = [site.world.hosts[name] for name in SPARE_NODES]
    releases = {host.release for host in (*spares, *site.world.members(site.served_by()))}
    are_ready = len(releases) == 1 and all(host.alive and not host.cluster for host in spares)
    return Finding(are_ready, "The spare nodes are running and empty, and have the serving cluster's DSM version.")


def has_stored_all_keys(site: PracticeSite) -> Finding:
    keys = site.story.keys.keys() & _find_serving(site).keys.keys()
    is_stored = any(backup.is_in_store and backup.keys >= keys for backup in site.list_backups())
    is_readable = site.world.hosts[STORE_HOST].alive
    return Finding(is_stored and is_readable, "The store holds a backup with all client keys.")


def has_stored_former_keys(site: PracticeSite) -> Finding:
    is_stored = any(backup.is_in_store and backup.keys >= site.story.given_up for backup in site.list_backups())
    return Finding(
        is_stored, "The store holds a backup with the keys that existed only in the former production cluster."
    )


def has_recovery_account(site: PracticeSite) -> Finding:
    store = site.world.hosts[STORE_HOST]
    return Finding(bool(store.homes and store.scp_password), f"A restored cluster has an account on {STORE_HOST}.")


def has_rehearsed(site: PracticeSite) -> Finding:
    has_log = any(site.file(STORE_HOST, STORE).glob("*/ledger.jsonl"))
    return Finding(has_log and bool(site.events("proved")), "A backup was restored and passed the key check.")


def has_rehearsed_release(site: PracticeSite) -> Finding:
    kinds = [kind for kind, subject in site.events("joined", "proved") if subject == DR_NODE]
    is_rehearsed = has_ready_dr_node(site).is_met and kinds[-1:] == ["proved"]
    return Finding(is_rehearsed, f"{DR_NODE} has restored a backup of the serving cluster's DSM version.")

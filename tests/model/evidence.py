# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run could know. The judge may excuse a finding only if two different truths give the same evidence.

These functions read the raw reports and events. They never use the product's conclusions, which may be the fault.
"""

from __future__ import annotations

from model.answers import SERVICE, Tried, canary, observation
from model.world import BALANCER, World


def is_led_unseen(world: World, store: str, production: str, reads_canary: bool) -> bool:
    """Return whether clients have left production, although the evidence fits a site where they have not.

    :param reads_canary: the goal writes a canary value, and reads it through the service name
    """
    if production not in world.clusters:
        return False
    # A load balancer may use only members that are down.
    is_cut_off_by_balancer = BALANCER in world.traits and not world.used()
    if world.service <= world.clusters[production].members and not is_cut_off_by_balancer:
        return False
    if BALANCER not in world.traits:
        # The other site has a load balancer at these addresses.
        is_disproved = reads_canary and not canary(world, SERVICE).get("failed")
        return leads_to_unknown_nodes(world, store) and not is_disproved
    other = world._replace(service=world.clusters[production].members)
    if reads_canary and canary(world, SERVICE) != canary(other, SERVICE):
        return False
    return observation(world, store, Tried()).reports == observation(other, store, Tried()).reports


def is_only_target_unseen(world: World, store: str, node: str) -> bool:
    """Return whether a load balancer uses only this node, although the evidence fits one that uses all members."""
    if BALANCER not in world.traits or world.service != {node} or not world.used():
        return False
    other = world._replace(service=world.clusters[world.used()].members)
    has_same_canary = canary(world, SERVICE) == canary(other, SERVICE)
    return has_same_canary and observation(world, store, Tried()).reports == observation(other, store, Tried()).reports


def leads_to_unknown_nodes(world: World, store: str) -> bool:
    """Return whether the service name points only to nodes that neither a report nor the event log mentions."""
    known = {*world.inventory.values(), *list_recorded_nodes(world, store)}
    for report in observation(world, store, Tried()).reports["cluster_info"].values():
        known.update(node["name"] for node in (report["cluster"] or {}).get("nodes", ()))
    return bool(world.service) and world.service.isdisjoint(known)


def list_recorded_nodes(world: World, store: str) -> frozenset[str]:
    """Return the nodes whose address is in a store's event log, if the store responds."""
    found: set[str] = set()
    for event in world.stores[store].log.chain if world.stores[store].up else ():
        found.update(member["name"] for member in event.data.get("members") or () if member.get("addresses"))
        if event.data.get("addresses"):
            found.add(event.subject)
    return frozenset(found)


def list_recorded_machines(world: World, store: str) -> frozenset[str]:
    """Return the machines that an event records as cluster members."""
    found: set[str] = set()
    for event in world.stores[store].log.chain:
        found.update(event.data.get("machines", {}).values())
        if event.kind in ("joined", "expanded", "removed") and event.data.get("platform_id"):
            found.add(event.data["platform_id"])
    return frozenset(found)

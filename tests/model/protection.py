# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares what people are told about the surroundings of production with the truth."""

from __future__ import annotations

from collections.abc import Iterator

from model.answers import Tried, observation
from model.harm import Finding
from model.world import PLACE, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.checks import follow_ups, stores
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.findings import Assurance
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_input import ReadinessInput
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.readiness_facts import InventoryFacts
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.production_surroundings import (
    ProductionSurroundings,
)


def unprotected(world: World) -> Iterator[Finding]:
    """DSM delivers where people have told it to, and the list after a move calls nothing done that is not."""
    used = world.used()
    if not used:
        return
    cluster = world.clusters[used]
    if cluster.configured_for not in ("", cluster.destination):
        yield Finding("green", f"backups are configured for {cluster.configured_for}, and go elsewhere")
    hosts, reports, site = observation(world, "store", Tried())
    is_known = site.store is not None and site.production().cluster == used and site.clusters.get(used)
    if (
        not is_known
        or not site.clusters[used].has_quorum
        or world.living(used) - {one.name for one in site.nodes.values()}
    ):
        return
    folded = reports["ledger"]["store"]["folded"]
    around = ProductionSurroundings(site, hosts, reports["cluster_info"], EventLog(folded))
    inventory = InventoryFacts(stores={"store": world.store_site})
    known = ReadinessInput(folded=folded, site=site, members=around.list_members(), inventory=inventory)
    left = {one.code for one in stores.check_store_location(known)}
    beside_store = {name for name in world.living(used) - cluster.guests if PLACE[name] == world.store_site}
    if beside_store and "SAME_DATACENTER" not in left:
        yield Finding("green", "the store is where production is, and nobody is told")
    is_in_a_file = any(world.hosts[name].destination == cluster.destination for name in cluster.members)
    is_done = known.changed_at and any(isinstance(one, Assurance) for one in follow_ups.check_destination(known))
    if is_done and not (cluster.delivers and is_in_a_file):
        yield Finding("green", "the destination of the backups counts as set, and DSM uses another one")

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``replace_node`` removes a broken node from the cluster, and lets a new one join."""

from __future__ import annotations

import pytest
from guide_site import GuideSite
from playbook_site import Site


@pytest.fixture
def broken(site: Site) -> Site:
    """dc2-n1 is broken for good, and the inventory has spare2 in its place."""
    site.create_store_directories()
    site.world.hosts["dc2-n1"].alive = False
    site.groups["dsm_nodes"].append("spare2")
    site.groups["dsm_spare_nodes"].remove("spare2")
    site.variables["dsm_version_argv"] = ["dsm-release"]
    return site


def test_the_broken_node_stays_until_the_new_one_may_join(broken: Site) -> None:
    """The inventory has the serial number of the broken node for the new one, which runs another release."""
    broken.hostvars["spare2"] = {"dsm_serial": "SN-dc2-n1"}
    broken.upgrade("5.5.1", "spare2")
    played = broken.play("replace_node", dsm_broken_node="dc2-n1", dsm_new_node="spare2")
    assert played.code != 0, played.output
    assert "SERIAL_MISMATCH" in played.codes, played.output
    assert "VERSION: spare2 runs DSM 5.5.1" in played.field("Error"), played.summary
    assert played.ran("cluster_remove", "cluster_join") == []


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_host_that_replaced_a_node_is_no_longer_being_prepared(site: Site) -> None:
    """The preparation of dr2 is cut off, and dr2 replaces a broken node. Then a schedule continues the preparation."""
    before = {group: list(hosts) for group, hosts in site.groups.items()} | {"dsm_dr_nodes": ["dr1", "dr2"]}
    site.variables["dsm_version_argv"] = ["dsm-release"]
    site.groups = before
    site.kill_before("backup_run", "dc1-n1")
    assert site.play("prepare_dr_node", dsm_confirm="dr2").code != 0

    site.world.hosts["dc2-n1"].alive = False
    site.groups = before | {"dsm_nodes": [*before["dsm_nodes"], "dr2"], "dsm_dr_nodes": ["dr1"]}
    played = site.play("replace_node", dsm_broken_node="dc2-n1", dsm_new_node="dr2")
    assert played.code == 0, played.output
    assert site.events("removed", "expanded") == [("removed", "dc2-n1"), ("expanded", "dr2")]
    assert site.world.clusters[site.production].marks["dr2"] == {"kmsops-generation": "1"}

    site.groups = before
    played = site.play("prepare_dr_node", dsm_confirm="dr2")
    assert played.code != 0 and "NODE_IN_PRODUCTION" in played.codes, played.output
    assert site.cluster_on("dr2") == site.production


def test_new_hardware_takes_the_place_of_the_old_under_its_name(site: GuideSite) -> None:
    """The inventory still has the serial number of the old machine, as discover wrote it."""
    site.create_store_directories()
    site.variables["dsm_version_argv"] = ["dsm-release"]
    site.exchange("dc2-n1")
    refused = site.play("replace_node", dsm_broken_node="dc2-n1")
    assert refused.code != 0 and refused.codes == {"SERIAL_MISMATCH"}, refused.output
    assert refused.ran("cluster_remove") == []

    site.enter_serial("dc2-n1")
    played = site.play("replace_node", dsm_broken_node="dc2-n1")
    assert played.code == 0 and site.cluster_on("dc2-n1") == site.production, played.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_nodes_that_burnt_together_are_replaced_one_after_the_other(broken: Site) -> None:
    """Five nodes, and both of one data centre are lost. The other three have the quorum."""
    for name in ("dr1", "dr2"):
        broken.world.join(broken.world.hosts[name], broken.production, broken.file(name, "/"))
    broken.groups.update(dsm_nodes=[*broken.groups["dsm_nodes"], "dr1", "dr2", "spare1"])
    broken.groups.update(dsm_dr_nodes=[], dsm_spare_nodes=[])
    broken.world.hosts["dr2"].alive = False
    both = {"dsm_broken_node": "dc2-n1", "dsm_new_node": "spare2"}
    refused = broken.play("replace_node", **both)
    assert refused.code != 0 and "-e dsm_also_dead=dr2" in refused.output, refused.output

    played = broken.play("replace_node", **both, dsm_also_dead="dr2")
    assert played.code == 0, played.output
    assert "keep the old machine off the network until you have wiped it" in played.field("Warning"), played.output
    played = broken.play("replace_node", dsm_broken_node="dr2", dsm_new_node="spare1")
    assert played.code == 0, played.output
    assert set(broken.world.clusters[broken.production].nodes) == {"dc1-n1", "dc3-n1", "dr1", "spare1", "spare2"}


def test_a_run_that_was_interrupted_after_the_removal_is_finished_by_the_next(broken: Site) -> None:
    broken.kill_before("join_token", "dc1-n1")
    broken.play("replace_node", dsm_broken_node="dc2-n1", dsm_new_node="spare2")
    assert set(broken.world.clusters[broken.production].nodes) == {"dc1-n1", "dc3-n1"}

    played = broken.paste(broken.play("cluster_status").command_with("replace_node"))
    assert played.code == 0, played.output
    assert set(broken.world.clusters[broken.production].nodes) == {"dc1-n1", "dc3-n1", "spare2"}

    again = broken.play("replace_node", dsm_broken_node="dc2-n1", dsm_new_node="spare2")
    assert (again.code, again.ran("cluster_join", "cluster_remove")) == (0, []), again.output


@pytest.mark.core
def test_no_node_is_replaced_while_quorum_is_lost(broken: Site) -> None:
    broken.world.hosts["dc1-n1"].alive = False
    played = broken.play("replace_node", dsm_broken_node="dc2-n1", dsm_new_node="spare2")
    assert played.code != 0 and "QUORUM_LOST" in played.codes, played.output
    for phrase in ("etcd", "more than half of its members", "fail over (docs/disaster-runbook.md)", "call the vendor"):
        assert phrase in played.field("Next"), played.summary
    assert played.ran("cluster_remove", "cluster_join") == []


def test_a_dr_node_that_was_taken_into_production_is_not_wiped(prepared: Site) -> None:
    """The controller that prepares DR nodes still has the old inventory."""
    before = {group: list(hosts) for group, hosts in prepared.groups.items()}
    prepared.world.hosts["dc2-n1"].alive = False
    prepared.variables["dsm_version_argv"] = ["dsm-release"]
    prepared.groups.update(dsm_nodes=["dc1-n1", "dc2-n1", "dc3-n1", "dr1"], dsm_dr_nodes=["dr2"])
    replaced = prepared.play("replace_node", dsm_broken_node="dc2-n1", dsm_new_node="dr1")
    assert replaced.code == 0 and prepared.cluster_on("dr1") == prepared.production, replaced.output
    prepared.groups = before
    played = prepared.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code != 0 and "NODE_IN_PRODUCTION" in played.codes, played.output
    assert prepared.cluster_on("dr1") == prepared.production
    # Now all other nodes burn. dr1 has newer data than any backup, although the event log once had it set aside.
    prepared.deliver_scheduled("monday")
    shipped = prepared.play("ship_backups")
    assert shipped.code == 0, shipped.output
    prepared.lose_production()
    refused = prepared.play("fail_over", dsm_confirm="dr1")
    assert "STRANDED_MEMBER" in refused.codes and refused.ran("cluster_reset") == [], refused.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_replacement_at_home_does_not_send_clients_to_the_dr_site(site: Site) -> None:
    site.create_store_directories()
    site.groups["dsm_nodes"].append("spare2")
    site.groups["dsm_spare_nodes"].remove("spare2")
    site.variables["dsm_version_argv"] = ["dsm-release"]
    site.variables["dsm_open_service_steps"] = [{"name": "to the DR site", "argv": ["send-away"]}]
    both = {"dsm_broken_node": "dc1-n1", "dsm_new_node": "spare2"}
    refused = site.play("replace_node", **both)
    assert refused.codes == {"REDIRECTS_AWAY"} and refused.ran("cluster_join") == [], refused.output
    home = [{"name": "home", "argv": ["lead", "spare2"]}]
    played = site.play("replace_node", **both, dsm_home_service_steps=home)
    assert played.code == 0 and played.ran("lead") and not played.ran("send-away"), played.output

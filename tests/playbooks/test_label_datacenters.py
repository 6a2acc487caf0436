# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``label_datacenters`` sets the labels from the inventory, and moves databases if a label changes."""

from __future__ import annotations

import pytest
from playbook_site import Site

STEP = {"name": "move the database", "argv": ["move-database", "{node}", "{datacenter}"]}


def labelled(site: Site, **datacenters: str) -> None:
    """Set these data centres in the inventory, and ``dc1`` for all other nodes."""
    for name in site.groups["dsm_nodes"]:
        site.hostvars[name] = {"dsm_datacenter": datacenters.get(name.replace("-", "_"), "dc1")}


def test_nodes_are_labelled_and_one_database_is_moved_while_the_cluster_is_whole(site: Site) -> None:
    labelled(site, dc2_n1="madrid")
    site.variables["dsm_relabel_steps"] = [STEP]
    planned = site.play("label_datacenters", "--check")
    assert planned.code == 0 and "changed=2" in planned.output, planned.output
    assert planned.ran("datacenter_label", "move-database") == []
    played = site.play("label_datacenters")
    cluster = site.world.clusters[site.production]
    assert played.code == 0, played.output
    assert cluster.labels == {"dc1-n1": "dc1", "dc2-n1": "madrid", "dc3-n1": "dc1"}
    steps = [name for name, _host in played.ran("datacenter_label", "cluster_wait_for", "move-database")]
    whole = ["cluster_wait_for"] * 2
    assert steps == ["datacenter_label", *whole, "datacenter_label", "move-database", *whole]

    again = site.play("label_datacenters")
    assert (again.code, again.ran("move-database")) == (0, []), again.output


def test_wrong_use_labels_are_refused_all_at_once_and_before_anything_changes(site: Site) -> None:
    labelled(site, dc2_n1="Madrid", dc3_n1="madrid")
    site.world.clusters[site.production].nodes.pop("dc1-n1")
    played = site.play("label_datacenters")
    assert played.code != 0 and {"NODE_NAME_UNKNOWN", "NAME_SPELLING"} <= played.codes, played.output
    assert site.world.clusters[site.production].labels == {}


@pytest.mark.parametrize("label", [None, "dc1"])
def test_a_label_without_the_move_is_refused_or_the_database_does_not_start_again(
    site: Site, label: str | None
) -> None:
    """The first label of a node with data also requires that its database is moved."""
    labelled(site, dc2_n1="madrid")
    before = {} if label is None else dict.fromkeys(site.groups["dsm_nodes"], label)
    site.world.clusters[site.production].labels = before
    refused = site.play("label_datacenters")
    assert refused.code != 0 and "RELABEL_STEPS_MISSING" in refused.codes, refused.output
    assert "data-center-labeling" in refused.output and "ignore_dc" in refused.output
    assert site.world.clusters[site.production].labels == before

    accepted = site.play("label_datacenters", dsm_accept=["RELABEL_STEPS_MISSING"])
    assert accepted.code == 0 and "before any of these nodes restarts" in accepted.output, accepted.output
    site.bring_production_back()
    assert [name for name in site.groups["dsm_nodes"] if not site.world.hosts[name].database] == ["dc2-n1"]
    status = site.play("cluster_status")
    assert "kubectl label node dc2-n1 datacenter=dc1 --overwrite" in status.summary


def test_a_move_that_was_cut_off_goes_on_although_the_database_does_not_start(site: Site) -> None:
    labelled(site, dc1_n1="paris", dc2_n1="madrid", dc3_n1="oslo")
    site.variables["dsm_relabel_steps"] = [STEP]
    site.kill_before("move-database", "dc1-n1")
    assert site.play("label_datacenters").code != 0
    site.bring_production_back()
    assert sum(site.world.hosts[name].database for name in site.groups["dsm_nodes"]) == 2

    played = site.play("label_datacenters")
    assert played.code == 0, played.output
    site.bring_production_back()
    assert all(site.world.hosts[name].database for name in site.groups["dsm_nodes"])
    assert site.world.clusters[site.production].datacenters == {"dc1-n1": "paris", "dc2-n1": "madrid", "dc3-n1": "oslo"}


def test_a_node_that_the_inventory_does_not_have_gets_no_label(site: Site) -> None:
    site.groups["dsm_nodes"] = ["dc1-n1", "dc2-n1"]
    labelled(site)
    assert "PARTIAL_LABELS" in site.play("label_datacenters").codes
    played = site.play("label_datacenters", dsm_accept=["PARTIAL_LABELS"])
    assert played.code == 0, played.output
    assert "in the inventory): dc3-n1" in played.summary
    assert site.world.clusters[site.production].labels == {"dc1-n1": "dc1", "dc2-n1": "dc1"}


def test_no_command_runs_after_one_has_failed(site: Site) -> None:
    labelled(site, dc2_n1="madrid")
    site.variables["dsm_relabel_steps"] = [{"name": "drain the node", "argv": ["complain", "{node}"]}, STEP]
    played = site.play("label_datacenters")
    assert "COMMAND_FAILED" in played.codes and "drain the node" in played.output, played.output
    assert not played.ran("move-database")

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``recover_nodes`` waits until nodes are back, names the missing ones, and removes none."""

from __future__ import annotations

from playbook_site import Site


def test_a_node_that_does_not_come_back_is_named_and_not_removed(site: Site) -> None:
    site.world.hosts["dc2-n1"].alive = False
    played = site.play("recover_nodes")
    assert played.code != 0 and "NODES_MISSING" in played.field("Result"), played.output
    assert played.field("Error").count("dc2-n1") == 1, played.summary
    assert {call.module for call in played.calls} == {"ledger", "cluster_info", "health_info", "cluster_wait_for"}
    assert len(site.world.clusters[site.production].nodes) == 3

    site.world.hosts["dc2-n1"].alive = True
    back = site.play("recover_nodes")
    assert back.code == 0 and "All 3 nodes have rejoined." in back.field("Result"), back.output

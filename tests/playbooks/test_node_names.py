# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hostnames with capitals, which Kubernetes lists in lower case."""

from __future__ import annotations

import pytest
from guide_site import GuideSite


def give_all_hostnames_capitals(site: GuideSite) -> None:
    for host in site.world.hosts.values():
        host.has_capitals = host.has_dsm


def test_a_dr_node_with_capitals_leaves_production_and_restores_its_backup(site: GuideSite) -> None:
    give_all_hostnames_capitals(site)
    site.hostvars["dr1"] = {"dsm_node_name": "DR1"}
    played = site.play("prepare_dr_node", dsm_confirm="DR1")
    assert played.code == 0, played.output
    assert site.cluster_on("dr1") == ""
    assert site.events("joined") == [("joined", "dr1")]

    site.hostvars["dr1"] = {}
    site.lose_production()
    played = site.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert site.world.works(site.cluster_on("dr1"))


@pytest.mark.slow(reason="a whole life cycle; CI prepares and restores a node with capitals")
def test_the_inventory_may_have_the_capitals_too(site: GuideSite) -> None:
    give_all_hostnames_capitals(site)
    for group in ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes"):
        site.hostvars.update(
            {name.upper(): {"dsm_address": site.world.hosts[name].address} for name in site.groups[group]}
        )
        site.groups[group] = [name.upper() for name in site.groups[group]]
    for playbook, variables in (
        ("prepare_dr_node", {"dsm_confirm": "DR1"}),
        ("rehearse", {"dsm_rehearsal_host": "dr1"}),
    ):
        played = site.play(playbook, **variables)
        assert played.code == 0, played.output
    assert site.cluster_on("dr1") == ""

    site.world.hosts["dc3-n1"].alive = False
    site.groups["dsm_spare_nodes"].remove("SPARE1")
    site.groups["dsm_nodes"].append("SPARE1")
    site.variables["dsm_version_argv"] = ["dsm-release"]
    played = site.play("replace_node", dsm_broken_node="DC3-N1", dsm_new_node="SPARE1")
    assert played.code == 0, played.output
    assert set(site.world.clusters[site.production].nodes) == {"dc1-n1", "dc2-n1", "spare1"}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``prepare_dr_node``: a node joins production, a backup is sealed for it, and it is set aside."""

from __future__ import annotations

import pytest
from guide_site import GuideSite
from playbook_site import NODES, Played, Site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time

CHANGES = ("cluster_join", "backup_run", "cluster_remove", "cluster_reset")


@pytest.mark.core
def test_a_node_joins_is_backed_up_for_and_leaves(preparation: tuple[Site, Played]) -> None:
    site, played = preparation
    assert played.code == 0, played.output
    assert list(dict.fromkeys(played.ran(*CHANGES))) == list(
        zip(CHANGES, ("dr1", "dc1-n1", "dc1-n1", "dr1"), strict=False)
    )
    assert site.cluster_on("dr1") == "" and site.cluster_on("dc1-n1") == site.production
    kinds = ("joined", "removed", "set_aside")
    # The first event marks the start of the preparation.
    assert site.events(*kinds) == [(kind, "dr1") for kind in ("set_aside", *kinds)]
    assert site.world.clusters[site.production].marks == {name: {"kmsops-generation": "1"} for name in NODES}


@pytest.mark.core
def test_a_prepared_node_is_left_alone_and_too_few_of_them_are_told(prepared: Site) -> None:
    prepared.groups["dsm_spare_nodes"] = ["spare1"]
    played = prepared.play("prepare_dr_node", dsm_confirm="dr1")
    assert (played.code, played.ran(*CHANGES)) == (0, []), played.output
    assert "dsm_spare_nodes" in played.output


def test_a_preparation_that_was_cut_off_goes_on_where_it_stopped(site: Site) -> None:
    """A rehearsal in between is refused, because it would isolate a member of production."""
    site.kill_before("backup_run", "dc1-n1")
    assert site.play("prepare_dr_node", dsm_confirm="dr1").code != 0
    assert site.cluster_on("dr1") == site.production
    assert site.world.clusters[site.production].marks["dr1"] == {"kmsops-guest": "true"}

    refused = site.play("rehearse", dsm_rehearsal_host="dr1")
    assert refused.code != 0 and "NODE_IN_PRODUCTION" in refused.codes, refused.output
    assert refused.ran("isolate", "cluster_reset") == []

    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert [module for module, _host in played.ran(*CHANGES)] == ["backup_run", "cluster_remove", "cluster_reset"]


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_join_whose_controller_was_lost_is_finished(site: Site) -> None:
    """The node gets its label, and the event log its join."""
    production = site.world.clusters[site.production]
    production.labels = dict.fromkeys(site.groups["dsm_nodes"], "dc1")
    site.hostvars["dr1"] = {"dsm_datacenter": "oor"}
    site.kill_before("datacenter_label", "dc1-n1")
    assert site.play("prepare_dr_node", dsm_confirm="dr1").code != 0
    assert site.cluster_on("dr1") == site.production and site.events("joined") == []

    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert played.ran("datacenter_label") and site.events("joined") == [("joined", "dr1")]
    assert site.cluster_on("dr1") == ""


def test_a_certificate_that_cannot_be_verified_is_no_disaster(site: Site) -> None:
    site.variables.update(dsm_node_api_ca="", dsm_api_ca="")
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code != 0 and "API_CERTIFICATE" in played.codes, played.output
    assert "dsm_node_api_ca" in played.output and "fail_over" not in played.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
@pytest.mark.parametrize("labelled", [0, 3])
def test_a_dr_node_gets_a_label_only_where_production_has_labels(site: Site, labelled: int) -> None:
    site.world.clusters[site.production].labels = dict.fromkeys(site.groups["dsm_nodes"][:labelled], "dc1")
    site.hostvars["dr1"] = {"dsm_datacenter": "oor"}
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert (played.code, site.cluster_on("dr1")) == (0, ""), played.output
    assert site.world.clusters[site.production].labels.get("dr1") == ("oor" if labelled == 3 else None)


def test_a_label_that_cannot_be_given_is_refused_before_the_join(site: Site) -> None:
    site.world.clusters[site.production].labels = dict.fromkeys(site.groups["dsm_nodes"], "dc1")
    site.hostvars["dr1"] = {"dsm_datacenter": "DC1"}
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code != 0 and "NAME_SPELLING" in played.codes, played.output
    assert played.ran(*CHANGES) == [] and site.cluster_on("dr1") == ""


def test_no_node_joins_a_production_that_would_depend_on_it(site: Site) -> None:
    site.world.hosts["dc3-n1"].alive = False
    for options in ("--check",), ():
        played = site.play("prepare_dr_node", *options, dsm_confirm="dr1", dsm_also_dead="dc3-n1")
        assert played.code != 0, played.output
        assert "OTHER_NODE_DOWN" in played.field("Error")
        assert played.command_with("replace_node -e dsm_broken_node=dc3-n1")
        assert played.ran("cluster_join") == []


def test_a_larger_production_may_have_lost_a_node_for_good(site: Site) -> None:
    for name in ("spare1", "spare2"):
        site.world.join(site.world.hosts[name], site.production, site.file(name, "/"))
        site.groups["dsm_nodes"].append(name)
    site.groups["dsm_spare_nodes"] = []
    site.world.hosts["dc3-n1"].alive = False
    played = site.play("prepare_dr_node", dsm_confirm="dr1", dsm_also_dead="dc3-n1")
    assert played.code == 0, played.output
    # The first event marks the start of the preparation.
    assert site.events("set_aside") == [("set_aside", "dr1")] * 2


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_production_node_that_is_lost_meanwhile_is_replaced_first(site: Site) -> None:
    site.kill_before("backup_run", "dc1-n1")
    site.play("prepare_dr_node", dsm_confirm="dr1")
    site.world.hosts["dc3-n1"].alive = False
    refused = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert refused.code != 0 and "dc3-n1" in refused.output, refused.output

    site.groups.update(dsm_nodes=[*site.groups["dsm_nodes"], "spare2"], dsm_spare_nodes=["spare1"])
    site.variables["dsm_version_argv"] = ["dsm-release"]
    replaced = site.play("replace_node", dsm_broken_node="dc3-n1", dsm_new_node="spare2")
    assert replaced.code == 0, replaced.output
    site.groups["dsm_nodes"].remove("dc3-n1")
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    # The first event marks the start of the preparation.
    assert site.events("set_aside") == [("set_aside", "dr1")] * 2


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_removed_node_that_has_to_join_again_is_wiped_first(site: Site) -> None:
    """The preparation was interrupted before the wipe, and all nodes have been upgraded since."""
    site.kill_before("cluster_reset", "dr1")
    site.play("prepare_dr_node", dsm_confirm="dr1")
    site.upgrade("5.5.1", *NODES, "dr1")
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert [module for module, _host in played.ran(*CHANGES)][:2] == ["cluster_reset", "cluster_join"]
    assert site.events("set_aside")[-1:] == [("set_aside", "dr1")] and site.cluster_on("dr1") == ""


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_after_an_upgrade_a_node_that_cannot_tell_its_release_is_prepared_again(prepared: Site) -> None:
    """Without dsm_version_argv, the event log only has the release of the last join."""
    prepared.upgrade("5.5.1", *NODES, "dr1")
    played = prepared.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0 and joined_and_left(played) == ["join dr1", "remove dr1"], played.output
    prepared.deliver_scheduled("after the upgrade")
    assert prepared.play("ship_backups").code == 0
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert "after the upgrade" in prepared.world.clusters[prepared.cluster_on("dr1")].keys


def joined_and_left(played: Played) -> list[str]:
    """Return which nodes joined production and were removed from it, in this order."""
    calls = [call for call in played.calls if call.module in ("cluster_join", "cluster_remove") and not call.check]
    found = [f"{call.module[8:]} {call.args.get('node', call.host)}" for call in calls]
    return list(dict.fromkeys(found))


@pytest.mark.slow(reason="several preparations")
def test_after_a_rotation_of_the_master_key_all_nodes_are_prepared_again_one_at_a_time(prepared: Site) -> None:
    """The other nodes stay ready while one of them joins production. After a failure, the next ones are not changed."""
    prepared.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    prepared.hostvars = {name: {"dsm_confirm": name} for name in ("dr1", "dr2")}
    played = prepared.play("prepare_dr_node")
    assert played.code == 0 and joined_and_left(played) == ["join dr2", "remove dr2"], played.output
    prepared.wait(60)
    rotated = {"dsm_master_key_rotated_at": format_utc_time(prepared.world.now())}
    prepared.wait(60)
    # The module runs in check mode first.
    for _run in range(2):
        prepared.fail("cluster_join", "dr1", "OUT_OF_ORDER")
    played = prepared.play("prepare_dr_node", **rotated)
    assert played.code != 0 and joined_and_left(played) == ["join dr1"], played.output
    played = prepared.play("prepare_dr_node", **rotated)
    assert played.code == 0 and joined_and_left(played) == [
        "join dr1",
        "remove dr1",
        "join dr2",
        "remove dr2",
    ], played.output
    assert joined_and_left(prepared.play("prepare_dr_node", **rotated)) == []


def test_a_manually_removed_member_must_join_again_only_if_its_hardware_is_new(prepared: GuideSite) -> None:
    production = prepared.world.clusters[prepared.production]
    del production.nodes["dc3-n1"]
    prepared.exchange("dc3-n1")
    prepared.world.join(prepared.world.hosts["spare1"], prepared.production, prepared.file("spare1", "/"))
    prepared.groups.update(
        dsm_nodes=["dc1-n1", "dc2-n1", "spare1"], dsm_dr_nodes=["dc3-n1"], dsm_spare_nodes=["spare2"]
    )
    played = prepared.play("list_backups")
    assert "dc3-n1 (golden)" in played.output, played.output

    prepared.enter_serial("dc3-n1")
    played = prepared.play("list_backups")
    assert played.code == 0 and "dc3-n1 (" not in played.output, played.output
    played = prepared.play("prepare_dr_node", dsm_confirm="dc3-n1")
    assert played.code == 0, played.output
    assert prepared.world.hosts["dc3-n1"].machine in prepared.world.clusters[prepared.production].sealed_for

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``expand_cluster``: other nodes out of region join the restored cluster."""

from __future__ import annotations

import pytest
from playbook_site import NODES, Site


@pytest.mark.core
def test_spare_nodes_join_until_the_recovery_has_three(recovered: Site) -> None:
    played = recovered.play("expand_cluster")
    assert played.code == 0, played.output
    assert {recovered.cluster_on(name) for name in ("spare1", "spare2")} == {recovered.cluster_on("dr1")}
    assert recovered.events("expanded") == [("expanded", "spare1"), ("expanded", "spare2")]
    steps = played.field("Next")
    assert steps.index("powered off") < steps.index("dsm_open_service=true")

    again = recovered.play("expand_cluster")
    assert (again.code, again.ran("cluster_join")) == (0, []), again.output
    assert len(recovered.events("expanded")) == 2


def test_nodes_that_join_a_serving_recovery_are_not_isolated_although_nobody_has_accepted_it(recovered: Site) -> None:
    opened = recovered.play("fail_over", dsm_confirm="dr1", dsm_open_service=True)
    assert opened.code == 0, opened.output
    played = recovered.play("expand_cluster")
    assert (played.code, played.ran("isolate")) == (0, []), played.output
    assert recovered.cluster_on("spare2") == recovered.served_by()


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_member_that_stays_isolated_fails_the_run_and_the_next_one_connects_it(expanded: Site) -> None:
    expanded.isolate_by_commands()
    expanded.world.hosts["spare1"].alive = False
    opened = expanded.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada")
    assert expanded.served_by() == expanded.cluster_on("dr1"), opened.output
    expanded.world.hosts["spare1"].alive = True
    expanded.fail("unisolate", "localhost", "FIREWALL_REFUSES")
    failed = expanded.play("expand_cluster")
    assert failed.code != 0 and "COMMAND_FAILED" in failed.codes, failed.output
    played = expanded.play("expand_cluster")
    assert (played.code, expanded.world.hosts["spare1"].isolated) == (0, False), played.output


def test_nobody_is_told_to_switch_off_a_production_that_is_back(recovered: Site) -> None:
    for name in NODES:
        recovered.world.hosts[name].alive = True
    played = recovered.play("expand_cluster")
    assert played.code == 0 and "TWO CLUSTERS RUN" in played.summary, played.output
    assert "cluster_status" in played.summary and "dsm_open_service" not in played.summary


@pytest.mark.slow(reason="it guards no data, and CI plays the usual expansion")
def test_the_next_command_does_not_name_a_dr_node_that_is_down(expanded: Site) -> None:
    expanded.groups["dsm_spare_nodes"] = ["spare1", "spare2", "dr2"]
    expanded.world.hosts["dr1"].alive = False
    played = expanded.play("expand_cluster")
    assert played.code == 0 and played.ran("cluster_join"), played.output
    assert "dsm_confirm=dr2" in played.summary and "dsm_confirm=dr1" not in played.summary


@pytest.mark.slow(reason="it guards no data, and CI plays the usual expansion")
def test_another_dr_node_joins_where_spares_are_too_few(recovered: Site) -> None:
    recovered.groups.update(dsm_dr_nodes=["dr1", "dr2"], dsm_spare_nodes=["spare1"])
    idle = recovered.play("expand_cluster", "--limit=dr1")
    assert idle.code != 0 and "TOO_FEW_NODES" in idle.codes, idle.output
    played = recovered.play("expand_cluster")
    assert played.code == 0, played.output
    assert {recovered.cluster_on(name) for name in ("spare1", "dr2")} == {recovered.cluster_on("dr1")}


def test_spare_nodes_join_the_recovery_and_no_old_drill(cut_off: Site) -> None:
    drill = cut_off.cluster_on("dr1")
    cut_off.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    cut_off.lose_production()
    restored = cut_off.play("fail_over", "--limit", "dr2", dsm_confirm="dr2", dsm_accept=["NO_BACKUP"])
    recovery = cut_off.cluster_on("dr2")
    assert restored.code == 0 and recovery not in ("", drill), restored.output

    played = cut_off.play("expand_cluster")
    assert {cut_off.cluster_on(name) for name in ("spare1", "spare2")} == {recovery}, played.output
    assert drill and cut_off.cluster_on("dr1") == drill


@pytest.mark.slow(reason="it guards no data, and CI plays the usual expansion")
def test_a_node_that_cannot_join_does_not_keep_the_others_from_it(recovered: Site) -> None:
    recovered.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    recovered.world.hosts["spare1"].alive = False
    played = recovered.play("expand_cluster")
    assert played.code == 0, played.output
    assert {recovered.cluster_on(name) for name in ("spare2", "dr2")} == {recovered.cluster_on("dr1")}


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_lost_node_of_the_recovery_does_not_count(recovered: Site) -> None:
    assert recovered.play("expand_cluster").code == 0
    recovered.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    recovered.variables["dsm_version_argv"] = ["dsm-release"]
    recovered.world.hosts["spare1"].alive = False
    recovered.upgrade("5.5.1", "dr2")
    refused = recovered.play("expand_cluster")
    assert refused.code != 0, refused.output
    assert "has 2 of 3 nodes" in refused.summary
    assert "VERSION: dr2 runs DSM 5.5.1" in refused.summary
    assert refused.ran("cluster_join") == []

    recovered.upgrade("5.4.2031", "dr2")
    played = recovered.play("expand_cluster")
    assert played.code == 0 and recovered.cluster_on("dr2") == recovered.cluster_on("dr1"), played.output


def test_the_recovery_that_was_accepted_grows(prepared: Site) -> None:
    """The recovery on dr1 was given up, and the one on dr2 was accepted."""
    prepared.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    prepared.lose_production()
    for name in ("dr1", "dr2"):
        played = prepared.play("fail_over", dsm_confirm=name, dsm_dr_host=name, dsm_accept=["NO_BACKUP"])
        assert played.code == 0, played.output
    played = prepared.play("fail_over", dsm_confirm="dr2", dsm_dr_host="dr2", dsm_open_service=True)
    assert played.code == 0, played.output

    played = prepared.play("expand_cluster")
    assert played.code == 0, played.output
    assert {prepared.cluster_on(name) for name in ("spare1", "spare2")} == {prepared.cluster_on("dr2")}
    assert prepared.cluster_on("dr1") != prepared.cluster_on("dr2")


def test_a_spare_node_that_had_joined_production_is_passed_over(recovered: Site) -> None:
    """The spare node replaced a broken node of production, and holds data that is in no backup."""
    recovered.world.join(recovered.world.hosts["spare1"], recovered.production, recovered.file("spare1", "/"))
    recovered.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    played = recovered.play("expand_cluster")
    assert played.code == 0, played.output
    assert recovered.cluster_on("spare1") == recovered.production
    assert {recovered.cluster_on(name) for name in ("spare2", "dr2")} == {recovered.cluster_on("dr1")}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""With the inventory of the old production after an accepted recovery, playbooks must not change the wrong cluster."""

from __future__ import annotations

import json
import shutil

import pytest
from guide_site import RECOVERED
from playbook_site import NODES, ROOT, STORE, Played, Site


def test_the_replaced_nodes_must_stay_off(replacement: tuple[Site, Played]) -> None:
    site, played = replacement
    assert played.code == 0, played.output
    assert site.world.clusters[site.cluster_on("dr1")].marks == {"dr1": {"kmsops-generation": "2"}}
    assert "Keep dc1-n1, dc2-n1, dc3-n1 powered off." in played.field("Warning")


@pytest.mark.parametrize(
    ("playbook", "variables"),
    [
        ("prepare_dr_node", {"dsm_confirm": "dr2"}),
        ("prune_backups", {"dsm_max_copies": 1, "dsm_keep": 1}),
        ("rehearse", {"dsm_confirm": "dr2"}),
        ("configure_backup", {}),
        ("replace_node", {"dsm_broken_node": "dc1-n1"}),
        ("clean_sources", {}),
    ],
)
def test_what_changes_production_is_refused(replaced: Site, playbook: str, variables: dict[str, object]) -> None:
    replaced.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    replaced.bring_production_back()
    played = replaced.play(playbook, **variables)
    assert (played.code, played.codes) == (2, {"INVENTORY_OUTDATED"}), played.output
    assert {call.module for call in played.calls} == {"ledger"}


def test_the_status_is_that_of_the_accepted_cluster(replaced: Site) -> None:
    played = replaced.play("cluster_status")
    assert played.field("Result").startswith("OPERATIONAL.") and "dr1" in played.field("Clients"), played.summary
    assert "Do not start dc1-n1" in played.field("Warning") and "expand_cluster" in played.field("Next")


def test_a_replaced_production_that_runs_again_is_reported_although_the_inventory_omits_it(replaced: Site) -> None:
    replaced.groups.update(dsm_nodes=["dr1"], dsm_dr_nodes=[])
    replaced.bring_production_back()
    played = replaced.play("cluster_status")
    assert "dr1" in played.field("Clients") and played.field("Error").startswith("TWO CLUSTERS RUN"), played.summary
    assert "save_former_production" in played.field("Next")


def test_the_watcher_gets_the_nodes_of_the_replaced_production(replaced: Site) -> None:
    """The site has no systemd, so the installation ends there."""
    replaced.groups.update(dsm_nodes=["dr1"], dsm_dr_nodes=[])
    replaced.variables["dsm_api_ca"] = None
    replaced.file("store1", "/etc/systemd/system").mkdir(parents=True)
    replaced.fail("systemd_service", "store1", "NO_SYSTEMD")
    played = replaced.play("quorum_watch")
    assert played.codes == {"NO_SYSTEMD"}, played.output
    config = json.loads(replaced.file("store1", "/opt/kmsops/quorum-watch/config.json").read_text())
    assert [one["name"] for one in config["endpoints"]] == ["dr1"]
    assert {one["name"]: one["address"] for one in config["replaced"]} == NODES


def test_a_second_recovery_does_not_take_clients_from_the_first(replaced: Site) -> None:
    replaced.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    played = replaced.play("fail_over", dsm_confirm="dr2", dsm_open_service=True, dsm_accepted_by="Ada")
    assert played.code == 2 and "PRODUCTION_RESTORED" in played.codes
    assert replaced.world.service == replaced.cluster_on("dr1")


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_an_old_copy_of_the_store_does_not_take_clients_from_the_first(
    replaced: Site, preparation: tuple[Site, Played]
) -> None:
    """It has no record of the first recovery, so the DR nodes are asked. One that is switched off is no obstacle."""
    replaced.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    replaced.variables.update(dsm_api_key=None, dsm_store_path=str(replaced.file("store1", "/srv/old-store")))
    shutil.copytree(preparation[0].file("store1", STORE), replaced.variables["dsm_store_path"])
    # The first backup of the recovery was lost with the store.
    for delivery in replaced.file("store1", RECOVERED).iterdir():
        delivery.unlink()
    opening = {"dsm_confirm": "dr2", "dsm_open_service": True, "dsm_accept": ["NO_BACKUP", "CANARY_NOT_PROVED"]}
    refused = replaced.play("fail_over", **opening)
    assert refused.code == 2 and "PRODUCTION_ELSEWHERE" in refused.codes, refused.output
    assert replaced.world.service == replaced.cluster_on("dr1")
    replaced.world.hosts["dr1"].alive = False
    played = replaced.play("fail_over", **opening)
    assert played.code == 0 and replaced.world.service == replaced.cluster_on("dr2"), played.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_second_disaster_is_survived_with_the_old_inventory(replaced: Site) -> None:
    """Backups of the accepted cluster are shipped, and the newest of them is restored."""
    replaced.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    replaced.bring_production_back()
    second = replaced.world.clusters[replaced.cluster_on("dr1")]
    second.sealed_for.append("dr2")
    second.keys["written since"] = {"kid": "written since"}
    shipped = replaced.play("ship_backups", dsm_backup_now=True)
    assert shipped.code == 0 and shipped.ran("backup_run") == [("backup_run", "dr1")], shipped.output
    replaced.lose_production()
    replaced.world.hosts["dr1"].alive = False
    played = replaced.play("fail_over", dsm_confirm="dr2", dsm_accept=["NO_BACKUP"])
    assert played.code == 0, played.output
    assert "written since" in replaced.world.clusters[replaced.cluster_on("dr2")].keys


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_node_that_has_left_production_is_used_when_production_is_lost_again(replaced: Site) -> None:
    """Repaired machines at home took over from dr1 by hand, and home is lost again."""
    production = replaced.world.clusters[replaced.cluster_on("dr1")]
    for name in NODES:
        replaced.exchange(name)
        replaced.world.join(replaced.world.hosts[name], replaced.world.service, replaced.file(name, "/"))
    del production.nodes["dr1"]
    replaced.lose_production()
    # A node that has left looks like one that has just restarted.
    refused = replaced.play("fail_over", dsm_confirm="dr1")
    assert refused.code != 0 and refused.codes == {"NOT_SERVING"} and not refused.ran("cluster_reset"), refused.output

    unnamed = replaced.paste(refused.command_with("dsm_start_over"))
    played = replaced.paste(unnamed.command_with("WAS_OPENED"))
    assert played.code == 0 and replaced.cluster_on("dr1"), played.output


@pytest.mark.core
def test_no_host_is_wiped_that_clients_are_using(replaced: Site) -> None:
    """Clients were led back to the old production by hand. The event log does not know it."""
    replaced.bring_production_back()
    replaced.world.service = replaced.production
    replaced.groups.update(dsm_nodes=["dr1"], dsm_dr_nodes=["dc1-n1"])
    played = replaced.play("prepare_dr_node", dsm_confirm="dc1-n1", dsm_attested_by="Ada")
    assert played.code != 0 and "SERVICE_LEADS_HERE" in played.codes, played.output
    assert played.ran("cluster_reset") == []


def test_tags_that_leave_nothing_to_do_are_refused(site: Site) -> None:
    """Also through the wrapper with which AWX starts a playbook."""
    played = site.play(str(ROOT / "awx/project/verify_backups.yml"), "--tags", "restore")
    assert (played.code, played.codes, played.calls) == (2, {"TAGS_LEAVE_NOTHING"}, [])


def test_a_limit_that_leaves_nothing_to_do_is_refused(site: Site) -> None:
    site.hostvars = {name: {"dsm_datacenter": name[:3]} for name in site.groups["dsm_nodes"]}
    played = site.play("label_datacenters", "--limit", "dc2-n1")
    assert (played.code, played.codes) == (2, {"HOST_NOT_IN_LIMIT"}), played.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_hosts_of_the_old_production_become_dr_nodes_when_a_person_decides_it(replaced: Site) -> None:
    assert replaced.play("expand_cluster").code == 0
    assert replaced.play("discover").code == 0
    replaced.groups["dsm_dr_nodes"] = ["dc1-n1"]
    replaced.world.hosts["dc1-n1"].alive = True
    refused = replaced.play("prepare_dr_node", dsm_confirm="dc1-n1")
    assert refused.code != 0 and "RETIRED_MEMBER" in refused.codes and refused.ran("cluster_reset") == []
    decided = {"dsm_confirm": "dc1-n1", "dsm_attested_by": "Ada"}
    # One node alone cannot take a last backup of the former production.
    refused = replaced.play("prepare_dr_node", **decided)
    assert refused.code != 0 and "WRITES_MISSING" in refused.codes and refused.ran("cluster_reset") == []
    played = replaced.play("prepare_dr_node", **decided, dsm_accept="WRITES_MISSING")
    assert played.code == 0, played.output
    assert played.ran("cluster_reset")[0] == ("cluster_reset", "dc1-n1") and replaced.cluster_on("dc1-n1") == ""
    assert replaced.events("joined", "set_aside")[-1] == ("set_aside", "dc1-n1")


def test_check_setup_names_the_outdated_inventory(replaced: Site) -> None:
    played = replaced.play("check_setup")
    assert played.code != 0 and "INVENTORY_OUTDATED" in played.codes, played.output


def test_a_person_corrects_which_cluster_is_production(replaced: Site) -> None:
    """Clients were redirected to the old site on purpose, so that its inventory is correct again."""
    replaced.bring_production_back()
    assert "INVENTORY_OUTDATED" in replaced.play("label_datacenters", dsm_datacenter="dc1").codes
    refused = replaced.play("declare_production", dsm_attested_by="Ada")
    assert refused.code != 0 and "CLIENTS_ELSEWHERE" in refused.codes, refused.output
    replaced.world.service = replaced.production
    replaced.world.hosts["dr1"].alive = replaced.world.hosts["dc1-n1"].alive = False
    declared = replaced.play("declare_production", dsm_attested_by="Ada")
    assert declared.code == 0 and "dc2-n1, dc3-n1" in declared.field("Result"), declared.output
    marks = replaced.world.clusters[replaced.production].marks
    assert marks == {name: {"kmsops-generation": "3"} for name in NODES}
    assert "INVENTORY_OUTDATED" not in replaced.play("label_datacenters", dsm_datacenter="dc1").codes


def test_a_node_that_was_production_for_a_day_becomes_a_dr_node_again(replaced: Site) -> None:
    replaced.bring_production_back()
    replaced.world.service, replaced.world.hosts["dr1"].alive = replaced.production, False
    declared = replaced.play("declare_production", dsm_attested_by="Ada")
    assert declared.code == 0, declared.output
    replaced.world.hosts["dr1"].alive = True
    played = replaced.play("prepare_dr_node", dsm_confirm="dr1", dsm_attested_by="Ada")
    assert played.code == 0 and replaced.cluster_on("dr1") == "", played.output
    assert played.ran("backup_run")[0] == ("backup_run", "dr1") and "NO LAST BACKUP" not in played.output
    assert replaced.events("joined", "set_aside")[-1] == ("set_aside", "dr1")


def test_what_the_redirection_needs_is_missed_before_the_disaster(prepared: Site) -> None:
    prepared.variables["dsm_recovery_sources"] = None
    played = prepared.play("report_readiness")
    assert "dsm_recovery_sources" in played.output.partition("\nSUMMARY ")[2], played.output

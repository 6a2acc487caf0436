# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``cluster_status`` shows what works in production, and the state of the nodes out of region."""

from __future__ import annotations

import pytest
from playbook_site import NODES, Site


def test_every_node_out_of_region_is_told_and_none_is_touched(cut_off: Site) -> None:
    played = cut_off.play("cluster_status")
    assert played.code == 0, played.output
    reading = {"cluster_info", "ledger", "backup_info", "health_info", "report_readiness", "slurp"}
    assert {call.module for call in played.calls if not call.check} <= reading
    told = played.output.split("Show what the node is used for")[1]
    assert all(f"\n{name}: " in told for name in ("dr1", "spare1", "spare2"))
    assert "drill" in told and "At risk: " in told.split("Show the verdict")[1]


def test_what_works_in_production_is_told_while_most_nodes_are_down(site: Site) -> None:
    site.groups.update(dsm_dr_nodes=[], dsm_spare_nodes=[])
    production = site.world.clusters[site.production]
    production.labels = production.datacenters = {"dc1-n1": "paris", "dc2-n1": "paris", "dc3-n1": "madrid"}
    for name in ("dc1-n1", "dc2-n1"):
        site.world.hosts[name].alive = False
    played = site.play("cluster_status")
    assert played.code == 0, played.output
    assert "Read-only mode: only reads work, in madrid. Nothing can be written." in played.output
    assert "dc1-n1, dc2-n1: no response to" in played.output
    assert "Cause: 2 of 3 nodes are down. Writes need 2." in played.output
    asked = {call.host for call in played.calls if call.module == "health_info"}
    assert asked == {"localhost", "dc3-n1", "store1"}


@pytest.mark.parametrize("labels", [{}, dict.fromkeys(NODES, "madrid")])
def test_the_node_that_responds_is_not_down_and_missing_or_late_labels_are_named(
    site: Site, labels: dict[str, str]
) -> None:
    site.groups.update(dsm_dr_nodes=[], dsm_spare_nodes=[])
    site.variables["dsm_api_key"] = None
    site.world.clusters[site.production].labels = {**labels, **({"dc3-n1": "oslo"} if labels else {})}
    for name in ("dc1-n1", "dc2-n1"):
        site.world.hosts[name].alive = False
    played = site.play("cluster_status")
    assert "Nothing can be written. Whether reads work is unknown." in played.output, played.output
    assert "Cause: 2 of 3 nodes are down. Writes need 2." in played.output
    assert "likely" not in played.output and "label_datacenters" in played.summary


@pytest.mark.core
def test_the_status_is_shown_when_nothing_responds_but_the_dr_node(prepared: Site) -> None:
    prepared.lose_production()
    prepared.world.hosts["store1"].alive = False
    played = prepared.play("cluster_status")
    assert "The store does not respond" in played.output, played.output
    assert "3 of 3 nodes are down" in played.output and "dr1: unknown" not in played.output, played.output
    assert "your own connection" not in played.output, played.output


def test_without_the_store_the_nodes_tell_that_the_inventory_is_outdated(replaced: Site) -> None:
    replaced.world.hosts["store1"].alive = False
    told = replaced.play("cluster_status").summary
    assert told.startswith("Clients reach dr1"), told
    assert "Reads and writes work" in told and "Production is dr1" in told, told
    assert "Start these nodes" not in told and "Do not start its nodes" in told


def test_what_the_service_name_leads_to_is_not_switched_off(replaced: Site) -> None:
    replaced.bring_production_back()
    replaced.world.service = replaced.production
    told = replaced.play("cluster_status").summary
    assert told.startswith("Clients reach dc1-n1, which was replaced as production"), told
    assert "TWO CLUSTERS RUN" in told and "poweroff" not in told and "serves clients" not in told, told
    assert "abort_recovery -e dsm_confirm=dr1" in told and "dsm_confirm=dr1 -e dsm_open_service=true" in told


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_spare_that_missed_the_opening_is_connected_by_the_printed_command(expanded: Site) -> None:
    opening = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}
    expanded.world.hosts["spare2"].alive = False
    assert expanded.play("fail_over", **opening).code == 0
    expanded.world.hosts["spare2"].alive = True
    told = expanded.play("cluster_status").summary
    assert "lift the isolation of spare2" in told and "fail_over -e dsm_confirm=dr1 -e dsm_open_service=true" in told
    assert expanded.play("fail_over", **opening).code == 0 and not expanded.world.hosts["spare2"].isolated


def test_the_status_is_shown_even_if_no_plan_can_be_made(prepared: Site) -> None:
    played = prepared.play("cluster_status", dsm_backup_id="00000099-20260101T000000Z")
    assert played.code != 0 and "Reads and writes work" in played.summary, played.output


def test_production_works_while_only_the_controller_is_cut_off(prepared: Site) -> None:
    prepared.world.cut_off = True
    told = prepared.play("cluster_status").summary
    assert "Production works: all 3 nodes respond to store1. Only this controller" in told, told
    assert "Next: Check your own connection" in told, told
    assert not any(wrong in told for wrong in ("are down", "does not respond", "fail_over", "Start ")), told


def test_the_own_connection_comes_first_if_no_host_responds(prepared: Site) -> None:
    for host in prepared.world.hosts.values():
        host.alive = host.name == "localhost"
    told = prepared.play("cluster_status").summary
    assert "Next: Check your own connection" in told, told


def test_a_crashed_database_is_named(site: Site) -> None:
    site.world.hosts["dc1-n1"].database = False
    told = site.play("cluster_status").summary
    assert "dc1-n1 is up, but its database is down" in told and "kubectl logs" in told and "Start " not in told, told

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``cluster_status`` shows what works in production, and the state of the nodes out of region."""

from __future__ import annotations

import math

import pytest
from playbook_site import Played, Site

ROWS, COLUMNS = 30, 80
#: Runs of the simulated site write to no terminal, so this callback tells them its width.
TERMINAL = f"""
from ansible.plugins.callback import CallbackBase
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import stdout_owner
stdout_owner.read_wrap_width = lambda: {COLUMNS}
class CallbackModule(CallbackBase):
    CALLBACK_VERSION, CALLBACK_TYPE, CALLBACK_NAME = 2.0, "aggregate", "terminal"
"""
CHECK_CONNECTION = "Check this controller's network connection"
NO_RESPONSE = "no response when queried from here"


def play_on_one_screen(site: Site) -> Played:
    """Play the status with the callback that ``discover`` sets up. All that it prints has to fit on a small screen."""
    (site.top / "callbacks").mkdir()
    (site.top / "callbacks/terminal.py").write_text(TERMINAL)
    settings = "[defaults]\ncallback_plugins = callbacks\nstdout_callback = kmsops.fortanix_dsm.steps\n"
    (site.top / "ansible.cfg").write_text(settings)
    played = site.play("cluster_status")
    print(played.output)
    lines = played.output.splitlines()
    assert played.code == 0
    assert all(len(line) <= COLUMNS for line in lines if "ansible-playbook" not in line)
    assert sum(math.ceil(len(line) / COLUMNS) or 1 for line in lines) <= ROWS
    return played


def test_every_node_out_of_region_is_told_and_none_is_touched(cut_off: Site) -> None:
    played = cut_off.play("cluster_status", "-v")
    assert played.code == 0, played.output
    reading = {"cluster_info", "ledger", "backup_info", "health_info", "host_survey", "report_readiness"}
    assert {call.module for call in played.calls if not call.check} <= reading
    first = played.output.index("\nThe service name and all 3 nodes: reads and writes work.\n")
    assert first < played.output.index("Read the event log of the store")
    assert played.field("Next").count("Let the rehearsal on dr1 finish") == 1
    assert "abort_recovery" not in played.summary
    assert "spare1, spare2: empty." in played.field("Note") and "AT RISK" in played.field("Backups")
    assert "\nOn dr1:\n" in played.output and played.output.count("\nIf production were lost now, dr1 ") == 1


def test_what_works_in_production_is_told_while_most_nodes_are_down(prepared: Site) -> None:
    site = prepared
    production = site.world.clusters[site.production]
    production.labels = production.datacenters = {"dc1-n1": "paris", "dc2-n1": "paris", "dc3-n1": "madrid"}
    for name in ("dc1-n1", "dc2-n1"):
        site.world.hosts[name].alive = False
    played = play_on_one_screen(site)
    reading, unreachable = played.output.partition("\nSUMMARY ")[0].splitlines()
    assert reading == "The service name and 1 of 3 nodes: only reads work."
    assert unreachable.startswith(f"2 of 3 nodes: {NO_RESPONSE}")
    assert "No failover to dr1 has been detected." in played.field("Clients")
    assert played.field("Result").startswith("READ-ONLY.") and "dc3-n1" in played.field("Result")
    assert "2 of 3 production nodes are down" in played.field("Error")
    # Each call waits for the silent nodes. The controller needs none.
    assert sorted(host for _module, host in played.ran("health_info")) == ["dc3-n1", "store1"]
    assert [call for call in played.ran("cluster_info", "host_survey") if "store1" in call] == [
        ("host_survey", "store1")
    ]


def test_the_node_that_responds_is_not_down_and_its_labels_are_unknown(prepared: Site) -> None:
    site = prepared
    site.variables["dsm_api_key"] = None
    for name in ("dc1-n1", "dc2-n1"):
        site.world.hosts[name].alive = False
    played = play_on_one_screen(site)
    assert "failover to dr1 would be refused: without dsm_api_key" in played.field("Warning")
    assert "Whether reads work is unknown." in played.field("Result"), played.output
    assert "2 of 3 production nodes are down" in played.field("Error")
    assert "likely" not in played.output and "kubectl" not in played.output


@pytest.mark.core
def test_the_status_is_shown_when_nothing_responds_but_the_dr_node(prepared: Site) -> None:
    prepared.lose_production()
    prepared.world.hosts["store1"].alive = False
    played = play_on_one_screen(prepared)
    assert played.output.startswith(f"The service name and all 3 nodes: {NO_RESPONSE}")
    assert "Cannot query store1" in played.field("Backups") and "3 of 3 production nodes" in played.field("Error")
    assert "recover_nodes" in played.field("Next") and "network connection, including" not in played.field("Next")


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_spare_that_missed_the_opening_is_connected_by_the_printed_command(expanded: Site) -> None:
    opening = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}
    expanded.world.hosts["spare2"].alive = False
    assert expanded.play("fail_over", **opening).code == 0
    expanded.world.hosts["spare2"].alive = True
    told = expanded.play("cluster_status").summary
    assert "spare2" in told and "fail_over -e dsm_confirm=dr1 -e dsm_open_service=true" in told
    assert expanded.play("fail_over", **opening).code == 0 and not expanded.world.hosts["spare2"].isolated


def test_the_status_is_shown_even_if_no_plan_can_be_made(prepared: Site) -> None:
    played = prepared.play("cluster_status", dsm_backup_id="00000099-20260101T000000Z")
    assert played.code != 0 and "Reads and writes work" in played.summary, played.output


def test_production_works_while_only_the_controller_is_cut_off(prepared: Site) -> None:
    prepared.world.cut_off = True
    played = prepared.play("cluster_status")
    assert "Only this controller" in played.field("Result"), played.summary
    assert played.field("Next").startswith(CHECK_CONNECTION) and "fail_over" not in played.summary, played.summary


def test_the_own_connection_comes_first_if_no_host_responds(prepared: Site) -> None:
    for host in prepared.world.hosts.values():
        host.alive = host.name == "localhost"
    played = play_on_one_screen(prepared)
    assert played.field("Result").startswith("UNKNOWN.") and "DO NOT start" in played.field("Warning")
    assert played.field("Next").startswith(f"1. {CHECK_CONNECTION}"), played.summary


def test_a_crashed_database_is_named(site: Site) -> None:
    site.world.hosts["dc1-n1"].database = False
    played = play_on_one_screen(site)
    assert "dc1-n1 is up, but its database is down" in played.field("Warning")
    assert "kubectl logs" in played.field("Next")
    assert "start " not in played.summary.lower()
    assert "several are running" not in played.summary

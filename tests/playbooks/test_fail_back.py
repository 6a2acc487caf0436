# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``fail_back`` and ``move_production`` take a living production to another site."""

from __future__ import annotations

import json

import pytest
from guide_site import GuideSite
from playbook_site import NODES, Site

OUT = ["dr1", "spare1", "spare2"]
WHOLE = {"dsm_open_service": True, "dsm_accepted_by": "Ada"}
HOME = {"dsm_confirm": "dr1", "dsm_attested_by": "Ada"}
RELEASES = {"dsm_version_argv": ["dsm-release"]}
AWAY = {"dsm_move_to": "dsm_dr_nodes:dsm_spare_nodes", "dsm_confirm": ",".join(NODES), **RELEASES}
STEPS = [{"name": "set the copies", "argv": ["set-copies", "{datacenter}", "{copies}", "{node}"]}]
CHANGES = ("cluster_join", "cluster_remove", "cluster_reset", "backup_run", "lead")


def members(site: Site) -> list[str]:
    """The nodes of the cluster that clients use. They reach the first one."""
    return list(site.world.clusters[site.world.service].nodes)


@pytest.mark.core
def test_the_way_home_keeps_what_both_productions_had(replaced: Site) -> None:
    replaced.bring_production_back()
    replaced.world.clusters[replaced.production].keys["after the backup"] = {"kid": "after the backup"}
    replaced.groups.update(dsm_nodes=["dr1"], dsm_dr_nodes=[], dsm_home_nodes=list(NODES))
    assert replaced.write("out of region")
    watcher = replaced.file("store1", "/opt/kmsops/quorum-watch/config.json")
    watcher.parent.mkdir(parents=True, exist_ok=True)
    watcher.write_text(json.dumps({"endpoints": [{"name": "dr1"}], "notify_argv": ["notify", "canary-token"]}))
    played = replaced.play("fail_back", **HOME, **WHOLE)
    assert played.code == 0 and "dsm_dr_nodes: dr1" in played.output, played.output
    assert members(replaced) == list(NODES) and replaced.world.hosts["dr1"].cluster == ""
    assert replaced.events("expanded", "removed", "set_aside")[-2:] == [("removed", "dr1"), ("set_aside", "dr1")]
    assert "out of region" in replaced.world.clusters[replaced.world.service].keys
    (pinned,) = [call.args["id"] for call in played.calls if call.module == "backup_pin"]
    (last,) = replaced.file("store1", "/srv/dsm-store").glob(f"*/backups/{pinned}/data/*")
    assert "after the backup" in last.read_text()
    peers = {call.host: call.args["peer"] for call in played.calls if call.module == "cluster_join" and not call.check}
    assert peers == {"dc1-n1": "203.0.113.11", "dc2-n1": NODES["dc1-n1"], "dc3-n1": NODES["dc1-n1"]}
    watched = json.loads(watcher.read_text())
    assert ([one["name"] for one in watched["endpoints"]], watched["replaced"]) == (list(NODES), [])
    assert watched["notify_argv"][1] == "canary-token" and "canary-token" not in played.output
    assert played.summary_lines[-1].endswith(".discover")
    assert "configure_backup" in replaced.play("report_readiness", "-v").summary


def test_a_join_that_fails_late_stops_the_move_until_the_node_has_joined_again(prepared: Site) -> None:
    error = prepared.world.appliance.late_join_error = "could not store the sealed key"
    failed = prepared.play("move_production", **AWAY)
    assert failed.codes == {"JOIN_HALF_DONE"} and error in failed.summary, failed.output
    assert members(prepared) == [*NODES, "dr1"]
    prepared.world.appliance.late_join_error = ""
    rerun = prepared.play("move_production", **AWAY)
    assert (rerun.codes, rerun.ran(*CHANGES)) == ({"JOIN_HALF_DONE"}, []) and error in rerun.summary, rerun.output
    played = prepared.paste(failed.command_with("JOIN_HALF_DONE"))
    assert played.code == 0 and members(prepared) == [*NODES, "dr1", "spare1"], played.output
    assert prepared.world.appliance.without_backend == ()


def test_a_pod_that_is_not_ready_keeps_clients_at_the_old_site_until_it_is_overridden(prepared: Site) -> None:
    prepared.world.appliance.without_backend = ("spare2",)
    refused = prepared.play("move_production", **AWAY, dsm_open_service=True, dsm_start_timeout="10s")
    assert (refused.codes, refused.ran("lead", "cluster_remove")) == ({"NOT_SERVING"}, []), refused.output
    played = prepared.paste(refused.command_with("NOT_SERVING"))
    assert played.code == 0 and members(prepared) == ["dr1", "dc1-n1", "dc2-n1", "spare1", "spare2"], played.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_run_that_fails_while_both_sites_are_equal_says_so_first(prepared: Site) -> None:
    prepared.fail("lead", "localhost", "DNS_REFUSED")
    played = prepared.play("move_production", **AWAY, dsm_open_service=True)
    assert played.code != 0, played.output
    assert played.field("Error").startswith("BOTH SITES ARE EQUAL"), played.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_failback_that_is_killed_at_the_redirection_goes_on_behind_a_load_balancer(replaced: Site) -> None:
    replaced.world.balancer = True
    replaced.bring_production_back()
    replaced.groups.update(dsm_nodes=["dr1"], dsm_dr_nodes=[], dsm_home_nodes=list(NODES))
    replaced.kill_before("lead", "localhost")
    assert replaced.play("fail_back", **HOME, **WHOLE).code != 0 and not replaced.world.scripted
    played = replaced.play("fail_back", **HOME, **WHOLE)
    assert played.code == 0 and members(replaced) == list(NODES), played.output


@pytest.mark.slow(reason="a move of three nodes in several runs")
def test_a_planned_move_has_three_stages_and_is_continued_after_a_crash(prepared: Site) -> None:
    checked = prepared.play("move_production", "--check", dsm_move_to=AWAY["dsm_move_to"], **RELEASES)
    assert checked.code == 0 and "later: wipe dc1-n1" in checked.output and not checked.ran(*CHANGES), checked.output
    played = prepared.play("move_production", **AWAY)
    assert played.code == 0 and members(prepared) == [*NODES, "dr1", "spare1"], played.output
    assert prepared.play("move_production", **AWAY).ran(*CHANGES) == []

    played = prepared.play("move_production", **AWAY, dsm_open_service=True)
    assert played.code == 0 and members(prepared) == ["dr1", "dc1-n1", "dc2-n1", "spare1", "spare2"], played.output
    assert played.ran("backup_run") == []

    prepared.kill_before("cluster_reset", "dc2-n1")
    assert prepared.play("move_production", **AWAY, **WHOLE).code != 0
    played = prepared.play("move_production", **AWAY, **WHOLE)
    assert played.code == 0 and members(prepared) == OUT, played.output
    assert [prepared.world.hosts[name].cluster for name in NODES] == ["", "", ""]
    assert "Nothing to do" in prepared.play("move_production", **AWAY, **WHOLE).output

    prepared.groups.update(dsm_nodes=OUT, dsm_dr_nodes=list(NODES), dsm_spare_nodes=[])
    assert prepared.play("prepare_dr_node", dsm_confirm="dc3-n1").ran(*CHANGES) == []
    assert "cannot decrypt backups" not in prepared.play("report_readiness").output
    played = prepared.play("rehearse", dsm_rehearsal_host="dc3-n1")
    assert played.code == 0, played.output


@pytest.mark.slow(reason="the whole way home once more")
def test_the_copies_follow_if_dsm_does_not_adapt_them(replaced: GuideSite) -> None:
    """Home has new machines, clients use a virtual address, and no node leaves while its copy counts."""
    for name in NODES:
        replaced.exchange(name)
        replaced.hostvars[name] = {"dsm_datacenter": "home"}
        replaced.enter_serial(name)
    cluster = replaced.world.clusters[replaced.world.service]
    cluster.copies, cluster.labels = {"dc1": 1}, {"dr1": "dc1"}
    replaced.variables.update(RELEASES)
    replaced.let_delivery_host_survive()
    replaced.world.decommissions = replaced.world.virtual_address = True
    stopped = replaced.play("fail_back", **HOME, **WHOLE, dsm_replication_steps=[])
    assert stopped.codes == {"NOT_ALL_DATA", "TEMPLATE_MISSING"}, stopped.output
    assert "Cassandra replication" in stopped.output
    assert members(replaced)[0] == "dr1" and replaced.write("meanwhile")
    played = replaced.play("fail_back", **HOME, **WHOLE, dsm_replication_steps=STEPS)
    assert played.code == 0 and members(replaced) == list(NODES), played.output
    assert replaced.world.clusters[replaced.world.service].copies == {"dc1": 0, "home": 3}


@pytest.mark.parametrize(
    ("code", "change"),
    [
        ("CLIENTS_ELSEWHERE", lambda site: vars(site.world).update(service=site.production, virtual_address=True)),
        ("STORE_UNREADABLE WRITES_MISSING", lambda site: vars(site.world.hosts["store1"]).update(alive=False)),
        ("NODE_UNREADABLE", lambda site: vars(site.world.hosts["dc1-n1"]).update(alive=False)),
        ("NAME_TAKEN", lambda site: site.hostvars.update({"dc3-n1": {"dsm_node_name": "dr1"}})),
        (
            "COMMAND_NAMES_OTHER_HOST",
            lambda site: site.variables.update(dsm_home_service_steps=[{"name": "lead", "argv": ["lead", "dr1"]}]),
        ),
    ],
)
def test_nothing_changes_if_the_move_could_not_end(replaced: Site, code, change) -> None:
    replaced.bring_production_back()
    replaced.groups.update(dsm_nodes=["dr1"], dsm_dr_nodes=[], dsm_home_nodes=list(NODES))
    change(replaced)
    played = replaced.play("fail_back", **HOME)
    assert (played.code, played.codes, played.ran(*CHANGES)) == (2, set(code.split()), []), played.output


def test_a_limit_and_a_mistyped_group_are_refused_before_any_host_is_asked(site: Site) -> None:
    played = site.play("move_production", "--limit", "dr1", dsm_move_to="dsm_dr_nodes:dsm_spares")
    assert (played.code, played.codes, played.calls) == (2, {"HOST_UNKNOWN", "HOST_NOT_IN_LIMIT"}, []), played.output

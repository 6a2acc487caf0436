# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``cluster_status`` and the readiness report are told about a site, and what people are advised to do."""

from __future__ import annotations

import itertools
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import parse_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.reasons import Reason
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.facts.host_states import build_host_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.facts.site_overview import build_site_overview
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.site import (
    NO_MAJORITY,
    RECOVERY,
    Backup,
    Cluster,
    InventoryHost,
    Move,
    Node,
    ProductionGeneration,
    RunningRehearsal,
    SealTarget,
    Site,
    Store,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.advice import (
    StandbyHosts,
    add_next_step,
    build_status_advice,
    format_site_standing,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.production_hosts import DISCOVER
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.standby_report import format_standby_report

HOME, STANDBY = ("a1", "a2", "a3"), ("dr1", "dr2", "spare")
ADDRESSES = {name: f"192.0.2.{number}" for number, name in enumerate((*HOME, *STANDBY), 1)}
BALANCER = "192.0.2.60"
SEATS = frozenset(SealTarget(name, "5.4") for name in ("dr1", "dr2"))
BACKUP = Backup(1, "old", "5.4", SEATS, SEATS, verified=True, content="b1", name="b1")


def cluster(name: str, *members: str, **more: Any) -> Cluster:
    return Cluster(name, frozenset(members), frozenset(members), release="5.4", **more)


OLD = cluster("old", *HOME, generation=1, makes_backups=True)
WAITING = cluster("new", "dr1", purpose=RECOVERY, restored="b1", replaces=1, keys_proved=True)
NEW = WAITING._replace(generation=2, makes_backups=True)
GROWN = NEW._replace(members=frozenset(STANDBY), up=frozenset(STANDBY))
ABANDONED = cluster("other", "dr2", purpose=RECOVERY, restored="b1", replaces=1, keys_proved=True)
OPEN = "fail_over -e dsm_confirm=dr1 -e dsm_open_service=true"
ABORT = "abort_recovery -e dsm_confirm=dr1"


def site(*living: Cluster, service: str = "a1", recorded: tuple[Cluster, ...] | None = None) -> Site:
    """A site with these clusters. Hosts at home only respond if they have one.

    :param service: the node that the service name leads to, "" for a load balancer
    :param recorded: the productions in the event log; by default the first one and those that live
    """
    held = {name: one.name for one in living for name in one.members}
    nodes = {name: Node(name, name, "5.4", held.get(name, "")) for name in ADDRESSES if name in (*held, *STANDBY)}
    accepted = {
        ProductionGeneration(one.generation, one.name, one.members)
        for one in recorded or (OLD, *living)
        if one.generation
    }
    store = Store((BACKUP,), tuple(sorted(accepted)))
    found = Site(nodes, {one.name: one for one in living}, store, api_responds=frozenset(held))
    led = frozenset({service}) if service else found.production().members
    return found._replace(service=led, is_balanced=not service, service_is_assumed=not service)


def changed(seen: Site, name: str, **changes: Any) -> Site:
    return seen._replace(nodes={**seen.nodes, name: seen.nodes[name]._replace(**changes)})


def advised(seen: Site, listed: tuple[str, ...] = HOME, address: str = "", **compared: Any) -> dict[str, Any]:
    """The advice for an inventory with the ``listed`` production. ``text`` has all of it."""
    address = address or (BALANCER if seen.is_balanced else ADDRESSES[min(seen.service)])
    endpoints = [{"service": False, "name": name, "address": one} for name, one in ADDRESSES.items()]
    endpoints.append({"service": True, "address": address})
    told = {"cluster_info": {}, "health_info": {"localhost": {"endpoints": endpoints}}}
    seen = seen._replace(silent=seen.silent | (set(listed) - set(seen.nodes)))
    hosts = [InventoryHost(name, address=one) for name, one in ADDRESSES.items() if name in (*seen.nodes, *seen.silent)]
    overview = build_site_overview(seen, hosts, told, log=EventLog(None), listed=listed)
    recorded = {"hosts": list(listed), "compared": [], **compared}
    recorded.setdefault("compared_briefly", recorded["compared"])
    found = build_status_advice(recorded, overview.as_result(), ["dr1", "dr2"], ["spare"])
    standing = format_site_standing({"state": overview.as_result(), "standing": [""]}, ["dr1", "dr2"])
    return {**found, "failover": standing[0], "text": " ".join([*found["told"], found["urgent"]]).strip()}


def described(seen: Site, host: str = "dr1") -> dict[str, Any]:
    return build_host_state(
        Goal("status", host), seen, {"cluster_info": {name: {} for name in seen.nodes}, "silent": {}}
    )


def codes(reasons: list[dict[str, Any]]) -> list[str]:
    return [one["code"] for one in reasons]


# -- which cluster the status is about ---------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "seen", [site(OLD), site(OLD, service=""), site(GROWN, service="dr1"), site(GROWN, service="")]
)
def test_nothing_is_advised_while_clients_use_the_only_cluster(seen: Site) -> None:
    assert advised(seen, tuple(seen.production().members))["text"] == ""


@pytest.mark.parametrize("listed", [HOME, (*HOME, "dr1")], ids=["outdated", "half changed"])
@pytest.mark.parametrize("store", [None, site(OLD).store], ids=["silent", "old copy"])
def test_living_nodes_know_production_better_than_the_inventory(store: Store | None, listed: tuple[str, ...]) -> None:
    found = advised(site(NEW, service="dr1")._replace(store=store), listed)
    assert found["hosts"] == ["dr1"] and "a1, a2, a3 is the former production. Do not start" in found["text"]


def test_the_first_production_does_not_count_only_because_the_present_one_is_silent() -> None:
    seen = site(OLD, service="dr1")._replace(store=None)
    found = advised(seen._replace(nodes={name: seen.nodes[name] for name in HOME}), ("dr1",))
    assert found["hosts"] == ["dr1"] and "former production" not in found["text"]


def test_people_are_warned_if_nothing_tells_which_cluster_is_production() -> None:
    assert "after a failover, start none of its nodes" in advised(site()._replace(store=None))["urgent"]


def test_without_an_observation_the_event_log_counts() -> None:
    found = build_status_advice({"hosts": ["dr1"], "compared": ["outdated"]}, {}, [])
    assert (found["hosts"], found["told"]) == (["dr1"], ["outdated"])


@pytest.mark.parametrize("listed", [("a1",), HOME, (*HOME, "spare")])
def test_the_members_are_those_of_the_cluster_whatever_the_inventory_lists(listed: tuple[str, ...]) -> None:
    for state in (OLD.state, NO_MAJORITY):
        assert advised(site(OLD._replace(state=state)), listed)["hosts"] == list(HOME)


def test_the_inventory_stands_in_for_silent_hosts_that_nothing_else_knows() -> None:
    alone = cluster("old", "a1", generation=1, state=NO_MAJORITY)
    assert advised(site(alone)._replace(store=None), (*HOME, "spare"))["hosts"] == list(HOME)


def test_listed_hosts_that_are_no_members_are_named_and_not_started() -> None:
    two = cluster("old", "a1", "a2", generation=1)
    found = advised(site(two, recorded=(two,)), (*HOME, "spare"))
    assert found["hosts"] == ["a1", "a2"] and found["urgent"].endswith("replace_node -e dsm_broken_node=spare")
    assert [note.split()[0] for note in found["notes"]] == ["spare", "a3"]


@pytest.mark.parametrize("listed", [HOME, (*HOME, "spare")])
@pytest.mark.parametrize(("host", "command"), [("spare", "dsm_broken_node=spare"), ("dr1", "prepare_dr_node")])
def test_a_removed_node_that_runs_is_named(listed: tuple[str, ...], host: str, command: str) -> None:
    found = advised(changed(site(OLD), host, cluster="old"), listed)
    assert found["hosts"] == list(HOME) and command in found["urgent"]


def test_a_dead_spare_leads_to_another_one() -> None:
    seen = site(NEW, service="dr1")
    seen = seen._replace(nodes={"dr1": seen.nodes["dr1"]}, silent=frozenset({"spare"}))
    assert "Start spare, or put another empty node into dsm_spare_nodes" in advised(seen)["urgent"]


# -- a second cluster --------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("service", ["a1", "dr1", "dr2", ""])
def test_what_the_service_name_leads_to_or_may_lead_to_is_never_switched_off(service: str) -> None:
    def conditions(one: Cluster) -> list[tuple[Cluster, ...]]:
        return [(), (one,), (one._replace(state=NO_MAJORITY),)]

    for old, new, other in itertools.product(
        conditions(OLD), conditions(NEW) + conditions(WAITING), [(), (ABANDONED,)]
    ):
        seen = site(*old, *new, *other, service=service)
        text = advised(seen)["text"]
        used = next((one.members for one in (OLD, NEW, ABANDONED) if service in one.members), ADDRESSES)
        assert [name for name in used if f"poweroff  # {name}" in text] == [], seen
        if seen.production().generation == 2:
            assert "fail_over -e dsm_confirm=dr2" not in text, seen


@pytest.mark.parametrize("service", ["a1", "dr1", ""])
@pytest.mark.parametrize("new", [NEW, NEW._replace(state=NO_MAJORITY), WAITING], ids=["accepted", "down", "waiting"])
def test_switching_off_a_cluster_that_works_comes_after_another_command(new: Cluster, service: str) -> None:
    before, switch_off, after = advised(site(OLD, new, service=service))["text"].lower().partition("switch off ")
    if switch_off:
        assert "ansible-playbook" in before and "abort_recovery" not in after


def test_a_replaced_production_that_clients_have_left_is_switched_off() -> None:
    found = advised(site(OLD, NEW, service="dr1"))
    assert found["told"][0].startswith("TWO CLUSTERS RUN") and "ssh 192.0.2.1 sudo poweroff  # a1" in found["told"]
    assert ABORT not in found["text"] and not found["alone"]


def test_after_a_redirection_that_failed_there_are_two_ways() -> None:
    found = advised(site(OLD, NEW), compared=["Change the inventory."])
    assert "the service name points to a1 (192.0.2.1)" in found["text"] and found["alone"]
    assert ABORT in found["text"] and OPEN in found["text"] and "Change the inventory" not in found["text"]


def test_a_production_that_the_inventory_has_is_not_wiped_to_go_back() -> None:
    text = advised(site(OLD, NEW), ("dr1",))["text"]
    assert "declare_production" in text and ABORT not in text


def test_clients_that_come_home_before_the_failback_are_sent_back_first() -> None:
    before_the_command = advised(site(OLD, NEW), ("dr1",))["text"].partition("ansible-playbook")[0]
    way_back, _only, loss = before_the_command.partition("Only to give up")
    assert "Point the service name to dr1" in way_back and "all that clients wrote to dr1" in loss


@pytest.mark.parametrize("production", [OLD, NEW], ids=["the first production", "after a failover"])
def test_a_service_name_that_points_to_an_empty_host_is_corrected_first(production: Cluster) -> None:
    urgent = advised(site(production, service="spare"))["urgent"]
    assert f"point the service name to {min(production.members)}" in urgent and "It points to spare" in urgent
    assert "fail_over" not in urgent


def test_a_failover_that_has_begun_is_not_hidden_by_an_early_change_of_dns() -> None:
    found = advised(changed(site(service="dr1"), "dr1", isolated=True))
    assert found["urgent"].startswith("A failover to dr1 has begun") and OPEN in found["urgent"]


@pytest.mark.parametrize("new", [NEW, WAITING], ids=["accepted", "not accepted"])
def test_behind_a_load_balancer_it_does_not_guess(new: Cluster) -> None:
    text = advised(site(OLD, new, service=""), compared=["Change the inventory."])["text"]
    assert "Change the inventory" not in text
    assert "cannot tell which cluster clients use" in text and ABORT in text and OPEN in text


@pytest.mark.parametrize(("service", "switched_off"), [("dr1", True), ("", False)])
def test_a_host_that_only_the_event_log_knows_counts_by_its_address(service: str, switched_off: bool) -> None:
    running = frozenset({"dr1", "a1"})
    seen = site(NEW, service=service)._replace(api_responds=running, api_writes=running)
    text = advised(seen, ("dr1",), ADDRESSES[service or "a1"])["text"]
    assert text.startswith("TWO CLUSTERS RUN") and "cannot tell" not in text and ("poweroff" in text) == switched_off


def test_production_is_not_started_while_clients_use_a_recovery_without_a_name() -> None:
    found = advised(site(WAITING, service="dr1"))
    assert found["alone"] and "Accept it" in found["urgent"] and OPEN in found["urgent"]


@pytest.mark.parametrize("service", ["dr1", "dr2"])
def test_an_abandoned_recovery_is_only_to_be_wiped(service: str) -> None:
    seen, wipe = site(NEW, ABANDONED, service=service), "abort_recovery -e dsm_confirm=dr2"
    text, found = advised(seen)["text"], described(seen, "dr2")
    assert wipe in text and "fail_over" not in text and "declare_production" not in text
    assert "abandoned" in found["why"] and wipe in found["wipe"] and "fail_over" not in " ".join(found["lines"])
    assert "create a cluster on dr2" in " ".join(found["lost"]["lines"])


# -- a failover that is not finished -----------------------------------------------------------------------------------


def test_a_recovery_without_data_is_called_off_if_production_works() -> None:
    empty = cluster("other", "dr2", purpose=RECOVERY)
    assert "abort_recovery -e dsm_confirm=dr2" in advised(site(GROWN, empty, service="dr1"))["urgent"]


def test_a_production_that_only_the_store_reaches_works() -> None:
    text = advised(site(WAITING)._replace(api_writes=frozenset(HOME)))["text"]
    assert text.index(ABORT) < text.index(OPEN) and "stays down" not in text


def test_of_two_recoveries_only_one_goes_on() -> None:
    found = advised(site(WAITING, ABANDONED._replace(state=NO_MAJORITY), service=""))
    assert OPEN in found["urgent"] and found["text"].count("ansible-playbook") == 1
    assert "dr2 has a second recovery" in found["text"]


def test_the_backup_that_was_asked_for_stays_in_the_command() -> None:
    seen = changed(site(), "dr1", isolated=True, requested_backup="before:2026-11-22T12:00:00Z")
    assert "dsm_confirm=dr1 -e dsm_backup_id=before:2026-11-22T12:00:00Z" in advised(seen)["urgent"]


def test_a_recovered_production_grows_only_if_a_host_waits_for_that() -> None:
    seen = site(NEW, service="dr1")
    assert advised(seen)["urgent"].endswith("expand_cluster")
    assert advised(seen._replace(nodes={"dr1": seen.nodes["dr1"]}))["urgent"] == ""


@pytest.mark.parametrize(("listed", "finish"), [(HOME, OPEN), (("dr1", "spare"), "declare_production")])
def test_a_spare_that_is_still_isolated_is_named_with_a_command(listed: tuple[str, ...], finish: str) -> None:
    both = frozenset({"dr1", "spare"})
    seen = changed(site(NEW._replace(members=both, up=both), service="dr1"), "spare", isolated=True)
    urgent = advised(seen, listed)["urgent"]
    assert "lift the isolation of spare" in urgent and finish in urgent
    assert "still isolated" in described(seen, "spare")["why"]


@pytest.mark.parametrize(
    ("seen", "step"),
    [(site(NEW), "redirect clients"), (site(NEW._replace(makes_backups=False), service="dr1"), "backups")],
)
def test_other_steps_that_are_left_are_named_too(seen: Site, step: str) -> None:
    urgent = advised(seen)["urgent"]
    assert step in urgent and OPEN in urgent


@pytest.mark.parametrize("service", ["dr1", "a1", ""])
def test_only_what_the_service_name_leads_to_serves_clients(service: str) -> None:
    assert ("serves clients" in described(site(NEW, service=service))["why"]) == (service == "dr1")


# -- if production were lost now ---------------------------------------------------------------------------------------


@pytest.mark.parametrize("service", ["a1", ""])
def test_nothing_speaks_against_a_prepared_node_while_a_backup_waits_for_its_shipment(service: str) -> None:
    waiting = (Backup(0, "old", taken=BackupTime.at(parse_utc_time("2026-12-22T01:13:00Z"))),)
    found = described(site(OLD, service=service)._replace(unshipped=waiting))["lost"]
    assert (found["reasons"], found["joins"]) == ([], {})


def test_what_a_node_or_the_canary_has_against_it_is_a_reason() -> None:
    wrong = (Reason("WRONG", "it is wrong"),)
    assert codes(
        described(changed(site(OLD), "dr1", inventory=InventoryHost("dr1", identity_problems=wrong)))["lost"]["reasons"]
    ) == ["WRONG"]
    (reason,) = described(site(OLD)._replace(canary_problems=wrong))["lost"]["reasons"]
    assert (reason["code"], reason["remedy"]) == ("CANARY_NOT_PROVED", "Check dsm_api_key now.")


def test_a_spare_with_another_release_could_not_join() -> None:
    joins = described(changed(site(OLD), "spare", release="5.6"))["lost"]["joins"]
    assert {name: codes(reasons) for name, reasons in joins.items()} == {"spare": ["VERSION"]}


@pytest.mark.parametrize(("guests", "refused"), [({"dr1"}, []), (set(), ["NODE_IN_USE"])])
def test_a_member_is_lost_with_production_and_a_guest_is_not(guests: set[str], refused: list[str]) -> None:
    grown = cluster("old", *HOME, "dr1", generation=1, guests=frozenset(guests))
    assert codes(described(site(grown, recorded=(OLD,)))["lost"]["reasons"]) == refused


def test_a_failover_is_only_denied_if_nothing_points_to_one() -> None:
    assert advised(site())["failover"] == "No failover is seen to have begun."
    lost_again = site(recorded=(OLD, NEW))
    for seen in (changed(site(), "dr1", isolated=True), site(WAITING), site(NEW, service="dr1"), lost_again):
        assert advised(seen)["failover"] == ""


def test_warnings_about_a_dr_node_need_no_v() -> None:
    state = {**described(site(OLD)), "warnings": ["dr1 can only decrypt golden backups."]}
    report = format_standby_report({"dr1": {"state": state}, "dr2": {"failed": True}}, ["dr1", "dr2"], verbosity=0)
    assert "dr1 can only decrypt golden backups." in report["notes"] and report["details"] == []


def test_without_records_a_host_that_looks_empty_is_reported_if_its_api_answers() -> None:
    nodes = {name: Node(name, name, "5.4", "") for name in ("a1", "a2")}
    seen = site()._replace(store=None, nodes=nodes, api_responds=frozenset({"a1"}))
    assert advised(seen)["hosts"] == ["a1", "a3"]


@pytest.mark.parametrize("production", [(), (OLD,)], ids=["lost", "works"])
def test_the_choice_of_a_backup_comes_first_and_no_pasted_command_makes_it_final(
    production: tuple[Cluster, ...],
) -> None:
    choice = "before:2026-11-22T12:00:00Z"
    seen = site(*production, WAITING._replace(chosen=choice))
    found = advised(changed(seen, "dr1", isolated=True, requested_backup=choice))
    assert f"A person chose the backup on dr1 ({choice})" in found["urgent"]
    assert found["text"].index("chose") < found["text"].index(" off")
    # While production works, the command is refused until a person has switched that off.
    assert (f"-e dsm_backup_id={choice}" in found["text"]) == bool(production)
    assert "chose" not in advised(site(*production, WAITING))["text"]


@pytest.mark.parametrize("dead", [(), ("a2",)], ids=["off", "given up"])
def test_a_move_comes_after_a_member_that_is_off(dead: tuple[str, ...]) -> None:
    moving = GROWN._replace(members=GROWN.members | {"a1", "a2"}, up=GROWN.up | {"a1"})
    seen = site(moving, service="dr1")
    seen = seen._replace(
        nodes={name: node for name, node in seen.nodes.items() if name != "a2"},
        move=Move(HOME, dead=frozenset(dead)),
    )
    found = advised(seen)
    assert "fail_back" in found["lasting"]
    assert ("fail_back" in found["urgent"], "fail_back" in " ".join(found["notes"])) == (bool(dead), not dead)


@pytest.mark.parametrize(
    ("production", "service", "is_due"), [(NEW, "a1", False), (NEW, "dr1", False), (GROWN, "dr1", True)]
)
def test_discover_waits_for_the_failover_and_three_nodes(production: Cluster, service: str, is_due: bool) -> None:
    found = advised(site(production, service=service), compared=["outdated", DISCOVER])
    assert found["told"] == ["outdated"] and (found["urgent"] == DISCOVER) == is_due


def test_discover_does_not_stand_before_an_outage() -> None:
    assert advised(site(recorded=(OLD, NEW), service="dr1")._replace(nodes={}), compared=[DISCOVER])["text"] == ""


def test_an_expansion_ends_with_the_backups_that_the_failover_still_owes() -> None:
    seen = site(GROWN._replace(makes_backups=False), service="dr1")
    hosts = [InventoryHost(name) for name in STANDBY]
    overview = build_site_overview(seen, hosts, {"cluster_info": {}, "health_info": {}}, log=EventLog(None), listed=())
    summary = add_next_step(
        {"is_reached": True, "warning": ""}, overview.as_result(), StandbyHosts(["dr1"], []), "open"
    )
    assert summary["following"][0].startswith("Next: NO BACKUPS ARE MADE.") and OPEN in summary["following"][0]


def test_who_decided_is_left_to_the_first_lines_unless_production_is_silent() -> None:
    sentences = {"compared": ["dr1, by Ada"], "compared_briefly": ["dr1"]}
    assert advised(site(GROWN, service="dr1"), **sentences)["told"] == ["dr1"]
    assert advised(site(recorded=(OLD, GROWN))._replace(nodes={}), **sentences)["told"] == ["dr1, by Ada"]


@pytest.mark.parametrize("verified", [True, False])
def test_keys_are_to_be_saved_until_the_store_has_an_intact_last_backup(verified: bool) -> None:
    seen = site(OLD, GROWN, service="dr1")
    last = BACKUP._replace(number=2, is_last=True, verified=verified)
    text = advised(seen._replace(store=seen.store._replace(backups=(BACKUP, last))))["text"]
    assert ("has its last backup" in text, "save its keys" in text) == (verified, not verified)


@pytest.mark.parametrize(
    ("step", "found", "runs"),
    [
        ("create", (), True),
        ("restore", (cluster("trial", "dr1", purpose="rehearsal"),), True),
        ("clean up", (cluster("unknown, on dr1", "dr1"),), True),
        ("restore", (), False),
        ("restore", (WAITING,), False),
        ("clean up", (cluster("foreign", "dr1"),), False),
    ],
)
def test_a_rehearsal_is_left_alone_if_its_node_is_as_recorded(step: str, found: tuple[Cluster], runs: bool) -> None:
    recorded = RunningRehearsal("drill-1", step, "2030-01-01T12:00:00Z")
    seen = changed(site(OLD, *found), "dr1", isolated=True, recorded_rehearsal=recorded)
    advice = advised(seen)["text"]
    assert advice.startswith("Let the rehearsal on dr1 finish") == described(seen).get("is_rehearsing", False) == runs
    if runs:
        assert "ansible-playbook" not in advice and described(seen)["lost"]["reasons"] == []

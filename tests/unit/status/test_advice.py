# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the list of open work, and the state of standby hosts, on sites that are built by hand."""

from __future__ import annotations

import itertools
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action, ManualStep, When
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import AnsibleCommand
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import parse_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.severity import Severity
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.entry_wording import format_entry
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import SummaryFields
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.active_cluster import (
    build_standing_fields,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.goal_results import build_goal_result
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.host_states import build_host_state
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps import advance_plans, open_work
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.common_ways import (
    build_dns_step,
    build_fixing_way,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.plan_steps import add_open_work
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.site_state import build_site_state
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.situation import Situation
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.work import (
    Groups,
    Kind,
    Work,
    is_emergency,
    list_next_ways,
    select_next_work,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_digest import PlanDigest
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan, predict_site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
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
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.site_summary import (
    build_site_outlook,
    build_site_status,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.standby_report import format_standby_report

HOME, STANDBY = ("a1", "a2", "a3"), ("dr1", "dr2", "spare")
ADDRESSES = {name: f"192.0.2.{number}" for number, name in enumerate((*HOME, *STANDBY), 1)}
BALANCER = "192.0.2.60"
SEATS = frozenset(SealTarget(name, "5.4") for name in ("dr1", "dr2"))
BACKUP = Backup(1, "old", "5.4", SEATS, SEATS, verified=True, content="b1", name="b1")


def cluster(name: str, *members: str, **more: Any) -> Cluster:
    return Cluster(name, members=frozenset(members), up=frozenset(members), release="5.4", **more)


OLD = cluster("old", *HOME, generation=1, makes_backups=True)
WAITING = cluster("new", "dr1", purpose=RECOVERY, restored="b1", replaces=1, keys_proved=True)
NEW = WAITING._replace(generation=2, makes_backups=True)
GROWN = NEW._replace(members=frozenset(STANDBY), up=frozenset(STANDBY))
ABANDONED = cluster("other", "dr2", purpose=RECOVERY, restored="b1", replaces=1, keys_proved=True)
OPEN = "fail_over dr1 open"
ABORT = "abort_recovery dr1"
#: The inventory after ``discover`` has followed a failover
DISCOVERED = Groups(STANDBY, home_nodes=HOME, store="store")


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
    own = [BACKUP._replace(number=2, cluster="new", content="b2")]
    delivered = own if any(one.name == "new" and one.makes_backups for one in living) else []
    store = Store((BACKUP, *delivered), tuple(sorted(accepted)))
    found = Site(nodes=nodes, clusters={one.name: one for one in living}, store=store, api_responds=frozenset(held))
    led = frozenset({service}) if service else found.production().members
    return found._replace(service=led, is_balanced=not service, service_is_assumed=not service)


def changed(seen: Site, name: str, **changes: Any) -> Site:
    return seen._replace(nodes={**seen.nodes, name: seen.nodes[name]._replace(**changes)})


def without(seen: Site, *hosts: str) -> Site:
    """Return the site with these hosts powered off."""
    nodes = {name: node for name, node in seen.nodes.items() if name not in hosts}
    clusters = {name: one._replace(up=one.up.difference(hosts)) for name, one in seen.clusters.items()}
    return seen._replace(nodes=nodes, clusters=clusters, api_responds=seen.api_responds.difference(hosts))


def with_last_backup(seen: Site, verified: bool = True) -> Site:
    last = BACKUP._replace(number=3, content="last", is_last=True, verified=verified)
    return seen._replace(store=seen.store._replace(backups=(*seen.backups, last)))


def situation(seen: Site, groups: Groups | tuple[str, ...] = HOME, address: str = "") -> Situation:
    """Return the site with its inventory. A plain tuple lists production beside the usual standby hosts."""
    if not isinstance(groups, Groups):
        groups = Groups(groups, ("dr1", "dr2"), ("spare",), store="store")
    address = address or (BALANCER if seen.is_balanced else ADDRESSES[min(seen.service)])
    endpoints = [{"service": False, "name": name, "address": one} for name, one in ADDRESSES.items()]
    endpoints.append({"service": True, "address": address})
    reports = {"cluster_info": {}, "health_info": {"localhost": {"endpoints": endpoints}}}
    listed = {*groups.nodes, *groups.dr_nodes, *groups.spare_nodes, *groups.home_nodes}
    seen = seen._replace(silent=frozenset(listed - seen.nodes.keys()))
    hosts = [InventoryHost(name, address=one) for name, one in ADDRESSES.items() if name in (*seen.nodes, *seen.silent)]
    return Situation(seen, hosts, reports, EventLog(None), groups)


def work_on(seen: Site, groups: Groups | tuple[str, ...] = HOME, address: str = "") -> list[Work]:
    items = open_work.list_work_for_summary(situation(seen, groups, address))
    assert [work.message for work in items if work.severity is Severity.CHORE and work.code == Kind.UNDETERMINED] == []
    assert [Work.from_dict(work.as_dict()) for work in items] == items
    assert "dsm_accept=" not in "\n".join(map(format_entry, list_next_ways(items)))
    return items


def outline(way: Way) -> str:
    """Return a way's manual steps, playbook and main options, such as ``START a1; recover_nodes``."""
    parts = [" ".join([step.action.name, *step.hosts]) for step in way.first]
    if way.command:
        options = way.command.variables
        words = [options.get(name, "") for name in ("dsm_confirm", "dsm_broken_node", "dsm_backup_id")]
        words.append("open" if options.get("dsm_open_service") else "")
        parts.append(" ".join(filter(None, [way.command.playbook, *words])))
    return "; ".join(parts)


def next_ways(seen: Site, groups: Groups | tuple[str, ...] = HOME) -> list[str]:
    """Return the outlines of the ways that the status prints."""
    return [outline(way) for work in select_next_work(work_on(seen, groups)) for way in work.ways]


def status_plan(seen: Site, groups: Groups | tuple[str, ...] = HOME) -> dict[str, Any]:
    return {"state": build_site_state(situation(seen, groups), SummaryFields(), ())}


def status(seen: Site, listed: tuple[str, ...] = HOME) -> dict[str, Any]:
    return build_site_status({"hosts": list(listed), "compared": []}, status_plan(seen, listed))


def steps_after(goal: Goal, seen: Site, groups: Groups | tuple[str, ...] = HOME) -> PlanDigest:
    return add_open_work(PlanDigest(), goal, build_plan(goal, seen), situation(seen, groups))


def described(seen: Site, host: str = "dr1") -> dict[str, Any]:
    return build_host_state(
        Goal("status", host), seen, {"cluster_info": {name: {} for name in seen.nodes}, "silent": {}}
    )


def codes(reasons: list[dict[str, Any]]) -> list[str]:
    return [one["code"] for one in reasons]


# -- which cluster the status is about ---------------------------------------------------------------------------------


@pytest.mark.parametrize("service", ["a1", ""])
def test_a_protected_site_has_no_open_work(service: str) -> None:
    assert work_on(site(OLD, service=service)) == []


@pytest.mark.parametrize("listed", [HOME, (*HOME, "dr1")], ids=["outdated", "half changed"])
@pytest.mark.parametrize("store", [None, site(OLD).store], ids=["silent", "old copy"])
def test_running_nodes_identify_production_better_than_the_inventory(
    store: Store | None, listed: tuple[str, ...]
) -> None:
    found = status(site(NEW, service="dr1")._replace(store=store), listed)
    assert found["hosts"] == ["dr1"]
    assert any(warning.startswith("Do not start a1, a2, a3") for warning in found["fields"]["warning"])


def test_the_first_production_does_not_count_only_because_the_present_one_is_unreachable() -> None:
    seen = without(site(OLD, service="dr1")._replace(store=None), *STANDBY)
    assert status(seen, ("dr1",))["hosts"] == ["dr1"]


def test_nodes_are_only_started_conditionally_if_nothing_identifies_production() -> None:
    (outage,) = work_on(site()._replace(store=None))
    assert outage.ways[0].condition.when is When.NO_FAILOVER and "DO NOT start" in outage.cautions[-1]


def test_without_an_observation_the_event_log_counts() -> None:
    found = build_site_status({"hosts": ["dr1"], "compared": ["outdated"]}, {"failed": True})
    assert (found["hosts"], found["fields"]) == (["dr1"], {"warning": ["outdated"]})


@pytest.mark.parametrize("listed", [("a1",), HOME, (*HOME, "spare")])
def test_the_members_are_those_of_the_cluster_whatever_the_inventory_lists(listed: tuple[str, ...]) -> None:
    for state in (OLD.state, NO_MAJORITY):
        assert status(site(OLD._replace(state=state)), listed)["hosts"] == list(HOME)


def test_the_inventory_stands_in_for_unreachable_hosts_that_nothing_else_knows() -> None:
    alone = cluster("old", "a1", generation=1, state=NO_MAJORITY)
    assert status(site(alone)._replace(store=None), (*HOME, "spare"))["hosts"] == list(HOME)


def test_without_records_a_host_that_looks_empty_is_reported_if_its_api_responds() -> None:
    nodes = {name: Node(name, name, "5.4", "") for name in ("a1", "a2")}
    seen = site()._replace(store=None, nodes=nodes, api_responds=frozenset({"a1"}))
    assert status(seen)["hosts"] == ["a1", "a3"]


def test_listed_hosts_that_are_not_members_are_reported_and_not_started() -> None:
    two = cluster("old", "a1", "a2", generation=1)
    seen = site(two, recorded=(two,))
    found = status(seen, (*HOME, "spare"))
    assert found["hosts"] == ["a1", "a2"] and next_ways(seen, (*HOME, "spare")) == ["replace_node spare"]
    assert [note.split()[0] for note in found["fields"]["note"]] == ["spare", "a3"]


def test_a_failover_is_only_ruled_out_if_nothing_points_to_one() -> None:
    assert status(site())["fields"]["clients"] == ["No failover to dr1, dr2 has been detected."]
    lost_again = site(recorded=(OLD, NEW))
    for seen in (changed(site(), "dr1", isolated=True), site(WAITING), site(NEW, service="dr1"), lost_again):
        assert "clients" not in status(seen)["fields"]


# -- the order, and planning in advance --------------------------------------------------------------------------------


def test_work_is_sorted_by_severity() -> None:
    seen = site(OLD, NEW._replace(makes_backups=False), service="dr1")
    kinds = [work.code for work in work_on(changed(seen, "spare", isolated=True))]
    assert kinds == [
        Kind.UNSAVED_CLUSTER, Kind.UNFINISHED_FAILOVER, Kind.TOO_FEW_NODES, Kind.NO_DR_NODE, Kind.LEFTOVER_ISOLATION
    ]  # fmt: skip


def test_a_blocked_command_says_what_it_needs_and_does_not_hide_the_next_item() -> None:
    problem = InventoryHost(
        "spare", identity_problems=(Problem("WRONG_HOST", "it is another machine", "fix the address"),)
    )
    seen = changed(without(site(NEW, service="dr1"), "dr2"), "spare", inventory=problem)
    growth, following = select_next_work(work_on(seen))
    assert [blocker.code for blocker in growth.ways[0].blocked] == ["WRONG_HOST", "NODE_UNREADABLE"]
    assert following.code == Kind.NO_DR_NODE
    assert growth.ways[0].blocked[0].ways == (Way("fix the address"),)
    assert growth.ways[0].blocked[0].subject == "spare", "readiness needs it to print the fix only once"


@pytest.mark.parametrize(("release", "steps"), [("5.6", ""), ("5.4", "INSTALL dr1; ")])
def test_after_an_upgrade_the_dr_node_gets_productions_version_and_not_its_backups(release: str, steps: str) -> None:
    seen = changed(without(site(OLD._replace(release="5.6")), "dr2"), "dr1", release=release)
    (work,) = work_on(seen)
    assert outline(work.ways[-1]) == f"{steps}prepare_dr_node dr1" and not work.ways[-1].blocked
    assert {step.detail for step in work.ways[-1].first} <= {"5.6"}


def test_the_playbooks_that_need_a_current_inventory_refuse_an_outdated_one() -> None:
    playbooks = Path(__file__).resolve().parents[3] / "playbooks"
    offered = {"abort_recovery", "declare_production", "expand_cluster", "fail_over", "move_production"}
    offered |= {"recover_nodes", "save_former_production", "ship_backups", *advance_plans.NEED_CURRENT_INVENTORY}
    refusing = {name for name in offered if "dsm_if_outdated: refuse" in (playbooks / f"{name}.yml").read_text()}
    assert refusing == advance_plans.NEED_CURRENT_INVENTORY


def test_an_error_in_the_advice_does_not_fail_the_run(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(open_work, "find_missing_dr_node", lambda _situation: 1 / 0)
    digest = steps_after(Goal("abort", "dr1"), site(OLD))
    assert "ZeroDivisionError" in digest.fields.warning[0] and "runbook" in digest.following[0].first[0].detail


# -- a second cluster --------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("service", ["a1", "dr1", "dr2", ""])
def test_no_way_powers_off_the_cluster_that_the_service_name_points_to(service: str) -> None:
    def conditions(one: Cluster) -> list[tuple[Cluster, ...]]:
        return [(), (one,), (one._replace(state=NO_MAJORITY),)]

    clusters = itertools.product(conditions(OLD), conditions(NEW) + conditions(WAITING), [(), (ABANDONED,)])
    for old, new, other in clusters:
        seen = site(*old, *new, *other, service=service)
        ways = [way for work in work_on(seen) for way in work.ways]
        for way in ways:
            used = {service}
            for step in way.first:
                used = set(step.hosts) if step.action is Action.POINT_DNS else used
                assert step.action is not Action.POWER_OFF or used.isdisjoint(step.hosts), seen
        if seen.production().generation == 2 and seen.production_cluster():
            assert not any("fail_over dr2" in outline(way) for way in ways if not way.preview), seen


@pytest.mark.parametrize("service", ["a1", "dr1", ""])
@pytest.mark.parametrize("new", [NEW, NEW._replace(state=NO_MAJORITY), WAITING], ids=["approved", "down", "waiting"])
def test_powering_off_an_operational_cluster_is_never_the_first_way(new: Cluster, service: str) -> None:
    assert "_OFF" not in next_ways(site(OLD, new, service=service))[0]


@pytest.mark.parametrize("verified", [True, False])
def test_a_replaced_cluster_is_saved_before_it_is_wiped_or_powered_off(verified: bool) -> None:
    seen = with_last_backup(site(OLD, GROWN, service="dr1"), verified)
    after_saving = ["fail_back dr1,dr2,spare", "POWER_OFF a1 a2 a3"]
    assert next_ways(seen, DISCOVERED) == (after_saving if verified else ["save_former_production"])


def test_the_failback_is_previewed_and_the_power_off_commands_are_printed() -> None:
    failback, power_off = work_on(with_last_backup(site(OLD, GROWN, service="dr1")), DISCOVERED)[0].ways
    assert failback.preview == AnsibleCommand("fail_back", {}, check=True)
    assert "\nssh 192.0.2.1 sudo poweroff  # a1" in format_entry(power_off)


def test_saving_the_old_cluster_ends_with_the_failback() -> None:
    seen = with_last_backup(site(OLD, GROWN, service="dr1"))
    digest = add_open_work(PlanDigest(), Goal("save_former"), Plan(()), situation(seen, DISCOVERED))
    assert digest.following[0].preview.playbook == "fail_back"


def test_after_a_failed_redirection_the_operator_chooses_a_cluster_before_anything_else() -> None:
    seen = changed(site(OLD, NEW), "dr1", isolated=True)
    assert next_ways(seen) == [ABORT, f"POINT_DNS dr1; POWER_OFF a1 a2 a3; {OPEN}"]
    (work,) = work_on(seen)
    assert work.forbids_start and all(way.loss for way in work.ways)


def test_production_is_repaired_before_clients_leave_the_only_operational_cluster() -> None:
    ways = next_ways(site(OLD, NEW._replace(state=NO_MAJORITY)), ("dr1",))
    assert ways[0] == "REPAIR dr1; POINT_DNS dr1; cluster_status"


def test_a_false_alarm_does_not_end_with_the_dns_change() -> None:
    assert next_ways(site(OLD, NEW, service="dr1"))[-1] == "POINT_DNS a1 a2 a3; cluster_status"


@pytest.mark.parametrize(("service", "name"), [("a1", "the approved cluster on dr1"), ("dr1", "production (dr1)")])
def test_a_new_cluster_is_called_production_only_when_it_has_the_clients(service: str, name: str) -> None:
    seen = site(OLD, NEW, service=service)
    assert status_plan(seen)["state"]["name"] == name and name in work_on(seen)[0].message
    clients = " ".join(build_standing_fields(seen, EventLog(None), "store").clients)
    assert ("former production" in clients) == (service == "dr1") and "Production (dr1)" not in clients


def test_mistaken_hosts_in_dsm_nodes_are_not_called_a_former_production_cluster() -> None:
    only = cluster("old", *STANDBY, generation=1)
    assert status_plan(site(only, service="dr1", recorded=(only,)))["state"]["warnings"] == []


def test_an_interrupted_isolated_restore_beside_production_is_no_emergency() -> None:
    choice = "before:2026-11-22T12:00:00Z"
    (work,) = work_on(changed(site(OLD), "dr1", isolated=True, requested_backup=choice))
    assert not is_emergency(work) and [outline(way) for way in work.ways] == [f"fail_over dr1 {choice}", ABORT]


def test_a_fix_keeps_its_command_as_data() -> None:
    ship = Way("ship the backups", AnsibleCommand("ship_backups", {}))
    way = build_fixing_way(("store",), [Way("mount the disk"), ship._replace(text="skip", is_override=True), ship])
    assert (outline(way), way.text) == ("REPAIR store; ship_backups", ship.text)


def test_a_member_is_only_replaced_if_it_cannot_be_repaired() -> None:
    (down,) = [work for work in work_on(without(site(OLD), "a3")) if work.code == Kind.MEMBER_DOWN]
    assert [way.condition.when for way in down.ways] == [When.MAY_RETURN, When.BEYOND_REPAIR]


def test_clients_that_return_home_before_the_failback_are_sent_back_first() -> None:
    ways = next_ways(site(OLD, NEW), ("dr1",))
    assert ways == ["POINT_DNS dr1; cluster_status", "LIST_AS_PRODUCTION a1 a2 a3; declare_production"]


@pytest.mark.parametrize(
    "production", [OLD, NEW._replace(was_opened=True)], ids=["the first production", "after a failover"]
)
def test_a_service_name_that_points_to_an_empty_host_is_corrected_first(production: Cluster) -> None:
    assert next_ways(site(production, service="spare")) == [f"POINT_DNS {' '.join(sorted(production.members))}"]


def test_an_unfinished_failover_is_rerun_once_the_service_name_is_corrected() -> None:
    seen = site(NEW._replace(makes_backups=False), service="spare")
    assert next_ways(seen) == [f"KEEP_OFF a1 a2 a3; POINT_DNS dr1; {OPEN}"]


def test_a_finished_failover_does_not_forbid_the_start_that_it_asks_for() -> None:
    seen = site(GROWN, service="dr1")
    goal = Goal("open", "dr1")
    digest = PlanDigest(fields=build_goal_result(goal, seen))
    digest = add_open_work(digest, goal, Plan(()), situation(seen, DISCOVERED))
    assert outline(digest.following[0]).startswith("START_APART a1 a2 a3")
    assert digest.fields.warning[0] == "Keep a1, a2, a3 powered off, except where no client can connect."


@pytest.mark.parametrize("new", [NEW, WAITING], ids=["approved", "not approved"])
def test_behind_a_load_balancer_nothing_is_assumed(new: Cluster) -> None:
    (work,) = work_on(site(OLD, new, service=""))
    assert "cannot tell which cluster clients are using" in work.cautions[0]
    assert work.ways[0].condition and outline(work.ways[0]) == ABORT


def test_a_host_that_only_the_event_log_knows_counts_by_its_address() -> None:
    running = frozenset({"dr1", "a1"})
    seen = site(NEW, service="dr1")._replace(api_responds=running, api_writes=running)
    work = work_on(seen, ("dr1",))[0]
    assert work.message.startswith("TWO CLUSTERS RUN") and outline(work.ways[-1]) == "POWER_OFF a1"


def test_production_is_not_started_while_clients_use_an_unapproved_recovery() -> None:
    assert next_ways(site(WAITING, service="dr1")) == [f"KEEP_OFF a1 a2 a3; {OPEN}"]


@pytest.mark.parametrize(("service", "first"), [("dr1", ""), ("dr2", "POINT_DNS dr1; ")])
def test_an_abandoned_recovery_is_only_wiped(service: str, first: str) -> None:
    seen = site(NEW, ABANDONED, service=service)
    found = described(seen, "dr2")
    assert next_ways(seen)[0] == f"{first}abort_recovery dr2"
    assert "abandoned" in found["why"] and "abort_recovery -e dsm_confirm=dr2" in found["wipe"]
    assert "fail_over" not in " ".join(found["lines"])


# -- an outage ---------------------------------------------------------------------------------------------------------


def test_in_an_outage_the_nodes_are_started_or_a_failover_is_previewed() -> None:
    seen = changed(site(), "dr1", machine="exchanged")
    restart, failover = work_on(seen)[0].ways
    assert outline(restart) == "START a1 a2 a3; recover_nodes"
    assert outline(failover) == "KEEP_OFF a1 a2 a3; fail_over dr2 open" and failover.preview.check


def test_a_preview_ends_with_the_failover_itself() -> None:
    (failover,) = steps_after(Goal("fail_over", "dr1", only_checks=True), site()).following
    assert outline(failover) == f"KEEP_OFF a1 a2 a3; {OPEN}" and not failover.condition
    assert steps_after(Goal("fail_over", "dr1", only_checks=True), site(OLD)).following == ()


def test_a_read_only_survivor_keeps_running_until_the_restore_has_finished() -> None:
    survivor = cluster("old", "a1", generation=1, state=NO_MAJORITY)
    (step,) = steps_after(Goal("fail_over", "dr1", only_checks=True), site(survivor, recorded=(OLD,))).following
    assert step.text.startswith("leave a1 running") and outline(step) == "fail_over dr1"
    assert next_ways(site(survivor, WAITING, recorded=(OLD,)))[0] == f"KEEP_OFF a1 a2 a3; {OPEN}"


def test_a_job_leads_to_the_failover_only_if_production_is_down() -> None:
    assert "next" not in build_site_outlook(None, status_plan(site(OLD)))["fields"]
    steps = build_site_outlook(None, status_plan(site()))["fields"]["next"]
    assert Way.from_dict(steps[-1]).preview == AnsibleCommand("fail_over", {"dsm_confirm": "dr1"}, check=True)


def test_a_failed_run_is_not_told_to_do_its_own_work() -> None:
    planned = status_plan(changed(site(), "dr1", isolated=True))
    assert "next" in build_site_outlook(None, planned)["fields"]
    assert "next" not in build_site_outlook(None, planned, failed_goal="open")["fields"]


# -- an unfinished failover --------------------------------------------------------------------------------------------


def test_a_begun_failover_is_not_hidden_by_an_early_change_of_dns() -> None:
    assert next_ways(changed(site(service="dr1"), "dr1", isolated=True))[0] == f"KEEP_OFF a1 a2 a3; {OPEN}"


def test_a_recovery_without_data_is_cancelled_if_production_is_operational() -> None:
    assert next_ways(site(OLD, cluster("other", "dr2", purpose=RECOVERY))) == ["abort_recovery dr2"]


def test_a_production_that_only_the_store_reaches_is_operational() -> None:
    assert next_ways(site(WAITING)._replace(api_writes=frozenset(HOME)))[0] == ABORT


def test_only_one_of_two_recoveries_continues() -> None:
    first, second, _outage = work_on(site(WAITING, ABANDONED._replace(state=NO_MAJORITY), service=""))
    assert outline(first.ways[0]).endswith(OPEN) and (second.subject, second.ways) == ("dr2", ())


def test_the_requested_backup_stays_in_the_command() -> None:
    choice = "before:2026-11-22T12:00:00Z"
    seen = changed(site(), "dr1", isolated=True, requested_backup=choice)
    assert next_ways(seen)[0].endswith(f"fail_over dr1 {choice} open")


@pytest.mark.parametrize("production", [(), (OLD,)], ids=["lost", "operational"])
def test_a_chosen_backup_is_reported_and_no_pasted_command_makes_it_final(production: tuple[Cluster, ...]) -> None:
    choice = "before:2026-11-22T12:00:00Z"
    seen = changed(site(*production, WAITING._replace(chosen=choice)), "dr1", isolated=True, requested_backup=choice)
    work = work_on(seen)[0]
    assert f"chose the backup on dr1 ({choice})" in work.message
    # While production is operational, the command is refused until the operator has powered it off.
    assert (choice in outline(work.ways[0])) == bool(production)


@pytest.mark.parametrize(("listed", "finish"), [(HOME, OPEN), (("dr1", "dr2", "spare"), "declare_production")])
def test_a_spare_that_is_still_isolated_has_a_command(listed: tuple[str, ...], finish: str) -> None:
    seen = changed(site(GROWN, service="dr1"), "spare", isolated=True)
    (work,) = (work for work in work_on(seen, listed) if work.code == Kind.UNFINISHED_FAILOVER)
    assert outline(work.ways[0]) == finish and "still isolated" in described(seen, "spare")["why"]


def test_an_expansion_ends_with_the_backups_that_the_failover_has_not_enabled() -> None:
    digest = steps_after(Goal("expand", "spare"), site(GROWN._replace(makes_backups=False), service="dr1"))
    assert digest.fields.warning[0].startswith("NO BACKUPS ARE MADE.") and outline(digest.following[0]) == OPEN


def test_behind_a_load_balancer_a_failover_records_clients_that_it_did_not_redirect() -> None:
    proved = site(NEW, service="")._replace(service_is_assumed=False)
    planned = build_plan(Goal("open", "dr1"), proved)
    assert [step.kind.name for step in planned.steps] == ["note_clients"] and not planned.refusals
    assert build_plan(Goal("open", "dr1"), predict_site(planned.steps, proved)).steps == ()


@pytest.mark.parametrize("service", ["dr1", "a1", ""])
def test_only_the_cluster_that_the_service_name_points_to_serves_clients(service: str) -> None:
    assert ("serves clients" in described(site(NEW, service=service))["why"]) == (service == "dr1")


def test_a_command_never_names_a_member_that_is_down() -> None:
    seen = without(site(GROWN._replace(makes_backups=False), service="dr2"), "dr1")
    assert next_ways(seen) == ["fail_over dr2 open"]


# -- protection --------------------------------------------------------------------------------------------------------


def test_a_restored_cluster_grows_with_the_hosts_that_can_be_had() -> None:
    seen = site(NEW, service="dr1")
    assert next_ways(seen) == ["expand_cluster"]
    assert next_ways(without(seen, "dr2", "spare")) == [
        "START dr2 spare; expand_cluster",
        "ADD_HOST NEW-HOST; expand_cluster",
    ]


@pytest.mark.parametrize(("production", "is_due"), [(NEW, False), (GROWN, True)])
def test_discover_waits_for_three_nodes(production: Cluster, is_due: bool) -> None:
    assert next_ways(site(production, service="dr1"))[0].endswith("discover") == is_due


def test_a_member_that_is_down_comes_before_the_inventory() -> None:
    assert next_ways(without(site(GROWN, service="dr2"), "dr1"))[0] == "START dr1; recover_nodes"


def test_after_discover_its_summary_no_longer_asks_for_it() -> None:
    steps = build_site_outlook(None, status_plan(site(GROWN, service="dr1")), wrote_inventory=True)["fields"]["next"]
    outlines = [outline(Way.from_dict(step)) for step in steps]
    assert outlines[0].endswith("save_former_production")
    assert not any("discover" in text or "UPDATE_INVENTORY" in text for text in outlines)


def test_after_a_failover_the_home_site_leads_to_a_dr_node() -> None:
    seen = site(GROWN, service="dr1")
    new_host = "ADD_HOST NEW-HOST; prepare_dr_node NEW-HOST"
    assert next_ways(seen, DISCOVERED) == ["START_APART a1 a2 a3; save_former_production", new_host]
    assert next_ways(with_last_backup(seen), DISCOVERED) == [
        "START_APART a1 a2 a3; fail_back dr1,dr2,spare",
        "START_APART a1; ADD_TO_GROUP a1; prepare_dr_node a1",
        new_host,
    ]


def test_on_the_first_day_the_dr_node_is_tested_and_prepared_before_any_shipment() -> None:
    seen = site(OLD)
    assert next_ways(seen._replace(store=seen.store._replace(backups=()))) == [
        "test_dr_node dr1",
        "prepare_dr_node dr1",
    ]


@pytest.mark.parametrize(("waiting", "takes_backup"), [((), True), ((Backup(0, "old"),), False)])
def test_late_backups_are_shipped_if_one_is_waiting_and_taken_otherwise(
    waiting: tuple[Backup], takes_backup: bool
) -> None:
    seen = site(OLD)._replace(unshipped=waiting)
    (work,) = work_on(seen._replace(store=seen.store._replace(backups=(BACKUP._replace(is_old=True),))))
    command = work.ways[0].command
    assert (command.playbook, "dsm_backup_now" in command.variables) == ("ship_backups", takes_backup)


def test_without_the_store_it_is_started_and_nothing_is_claimed_about_backups() -> None:
    (work,) = work_on(site(OLD)._replace(store=None))
    assert (work.code, outline(work.ways[0])) == (Kind.STORE_UNUSABLE, "START store")


@pytest.mark.parametrize(("host", "way"), [("spare", "replace_node spare"), ("dr1", "prepare_dr_node dr1")])
def test_a_removed_node_that_is_still_running_is_wiped(host: str, way: str) -> None:
    assert next_ways(changed(site(OLD), host, cluster="old")) == [way]


@pytest.mark.parametrize(("dead", "first"), [((), "START a2; "), (("a2",), "")], ids=["off", "given up"])
def test_a_move_waits_for_a_member_that_is_off(dead: tuple[str, ...], first: str) -> None:
    moving = GROWN._replace(members=GROWN.members.union(HOME), up=GROWN.up.union(HOME))
    move = Move(tuple(host for host in HOME if host not in dead), dead=frozenset(dead))
    seen = without(site(moving, service="dr1"), "a2")._replace(move=move)
    assert next_ways(seen, DISCOVERED)[0].startswith(f"{first}fail_back ")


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
    assert (next_ways(seen) == ["WAIT dr1"]) == described(seen).get("is_rehearsing", False) == runs
    if runs:
        assert described(seen)["lost"]["reasons"] == []


# -- if production were lost now ---------------------------------------------------------------------------------------


@pytest.mark.parametrize("service", ["a1", ""])
def test_nothing_speaks_against_a_prepared_node_while_a_backup_waits_for_its_shipment(service: str) -> None:
    waiting = (Backup(0, "old", taken=BackupTime.at(parse_utc_time("2026-12-22T01:13:00Z"))),)
    found = described(site(OLD, service=service)._replace(unshipped=waiting))["lost"]
    assert (found["reasons"], found["joins"]) == ([], {})


def test_what_a_node_or_the_canary_has_against_it_is_a_reason() -> None:
    wrong = (Problem("WRONG", "it is wrong"),)
    assert codes(
        described(changed(site(OLD), "dr1", inventory=InventoryHost("dr1", identity_problems=wrong)))["lost"]["reasons"]
    ) == ["WRONG"]
    (reason,) = described(site(OLD)._replace(canary_problems=wrong))["lost"]["reasons"]
    assert (reason["code"], reason["remedy"]) == ("CANARY_NOT_PROVED", "check dsm_api_key now")


def test_a_spare_with_another_release_could_not_join() -> None:
    joins = described(changed(site(OLD), "spare", release="5.6"))["lost"]["joins"]
    assert {name: codes(reasons) for name, reasons in joins.items()} == {"spare": ["VERSION"]}


@pytest.mark.parametrize(("guests", "refused"), [({"dr1"}, []), (set(), ["NODE_IN_USE"])])
def test_a_member_is_lost_with_production_and_a_guest_is_not(guests: set[str], refused: list[str]) -> None:
    grown = cluster("old", *HOME, "dr1", generation=1, guests=frozenset(guests))
    assert codes(described(site(grown, recorded=(OLD,)))["lost"]["reasons"]) == refused


def test_warnings_about_a_dr_node_need_no_v() -> None:
    state = {**described(site(OLD)), "warnings": ["dr1 can only decrypt golden backups."]}
    report = format_standby_report({"dr1": {"state": state}, "dr2": {"failed": True}}, ["dr1", "dr2"], verbosity=0)
    assert report["warnings"] == ["dr1 can only decrypt golden backups."] and report["details"] == []


def test_a_change_of_dns_lists_the_addresses_of_unreachable_hosts() -> None:
    step = build_dns_step(["dr1"], situation(site(NEW, service="")))
    assert all(f"{ADDRESSES[host]} ({host})" in step.detail for host in HOME)


# -- commands must pass their playbook's inventory checks --------------------------------------------------------------

#: The first production cluster after it has been declared production again
REINSTATED = OLD._replace(generation=3)
TAKEN_BACK = NEW._replace(replaces=3)


def test_going_back_keeps_down_members_and_the_restored_hosts_in_the_inventory() -> None:
    assert next_ways(without(site(OLD, GROWN), "a3"), DISCOVERED)[1] == (
        "LIST_AS_PRODUCTION a1 a2 a3; ADD_TO_GROUP dr1; ADD_TO_GROUP dr2 spare; declare_production"
    )


def test_discover_prints_no_command_that_needs_the_groups_it_has_replaced() -> None:
    planned = status_plan(site(OLD, GROWN))
    assert build_site_outlook(None, planned)["fields"]["next"][0]["command"]["playbook"] == "abort_recovery"
    (step,) = build_site_outlook(None, planned, wrote_inventory=True)["fields"]["next"]
    assert outline(Way.from_dict(step)) == "cluster_status"


def test_a_host_that_is_known_only_by_address_is_added_to_the_inventory_first() -> None:
    seen = site(REINSTATED, TAKEN_BACK, recorded=(REINSTATED, TAKEN_BACK))
    address = ADDRESSES["dr1"]
    seen = seen._replace(nodes={**{name: seen.nodes[name] for name in HOME}, address: seen.nodes["dr1"]})
    hosts = [*(InventoryHost(name, address=ADDRESSES[name]) for name in HOME), InventoryHost(address, address=address)]
    reports = {"cluster_info": {}, "health_info": {}}
    items = open_work.list_open_work(seen, hosts, reports, EventLog(None), Groups(HOME, store="store"))
    (wipe,) = list_next_ways(select_next_work(items))
    assert wipe.first == (ManualStep(Action.ADD_TO_GROUP, ("dr1",), "dsm_dr_nodes", (address,)),)
    assert (wipe.command.variables["dsm_dr_host"], wipe.command.variables["dsm_confirm"]) == ("dr1", "dr1")


def test_a_recovery_on_a_spare_node_is_only_wiped_once_there_is_a_dr_node() -> None:
    ways = next_ways(site(OLD, WAITING), Groups(HOME, spare_nodes=STANDBY, store="store"))
    assert ways[0] == f"ADD_TO_GROUP dr1; {ABORT}"

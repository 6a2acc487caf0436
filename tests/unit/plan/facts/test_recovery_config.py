# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the ``config.yaml`` of a recovery is derived, refused, and reported as outdated."""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey.config_outline import build_outline
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts import recovery_config
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.node_configs import NodeConfigs
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe import observed_appliance
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.node_identities import NodeIdentities
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    Backup,
    Cluster,
    InventoryHost,
    Node,
    ProductionGeneration,
    SealTarget,
    Site,
    Store,
)

OLD = "192.0.2.60"
NEW = "203.0.113.60"
CODE = "CONFIG_HAS_SERVICE_ADDRESS"
TEXT = f"global:\n  vip: {OLD}/24\n  ntp: 192.0.2.5\nsdkms:\n  mode: a\nbackup:\n  cron_schedule: x\n"
DERIVED = TEXT.replace(OLD, NEW)
MEMBERS = frozenset({"p1", "p2", "p3"})
PREPARE = Goal("prepare", "dr")
REHEARSE = Goal("rehearse", "dr")
TEST = Goal("test_node", "dr")
FAIL_OVER = Goal("fail_over", "dr")


def site_with(file: str = DERIVED, production: str = TEXT, **changes: t.Any) -> Site:
    """Return a site whose prepared DR node has this file for a recovery."""
    configs = NodeConfigs(build_outline(TEXT), build_outline(file), "/recovery.yaml", NEW, virtual=frozenset({OLD}))
    nodes = {
        name: Node(name, name, cluster="c", configs=NodeConfigs(build_outline(production))) for name in sorted(MEMBERS)
    }
    nodes["dr"] = Node("dr", "dr", configs=configs._replace(**changes))
    sealed = frozenset({SealTarget("dr")})
    golden = Backup(1, "c", sealed_for=sealed, may_open_on=sealed, verified=True, content="x", name="1-x")
    store = Store((golden,), (ProductionGeneration(1, "c", MEMBERS),))
    return Site(
        nodes=nodes,
        clusters={"c": Cluster("c", members=MEMBERS, up=MEMBERS, generation=1)},
        store=store,
        service=MEMBERS,
    )


def lost(site: Site) -> Site:
    return site._replace(nodes={"dr": site.nodes["dr"]}, clusters={})


def derivations(goal: Goal, site: Site) -> list[str]:
    return [step.source for step in build_plan(goal, site).steps if step.kind.name == "derive_config"]


def reported(site: Site) -> str:
    reason = recovery_config.check_recovery_config("dr", site)
    return f"{reason.code}: {reason.message}" if reason else ""


@pytest.mark.parametrize(
    "production",
    [TEXT, TEXT.replace("schedule: x", "schedule: y"), f"# note\n{TEXT}".replace("\n", "  # why\r\n")],
)
def test_backups_and_comments_do_not_outdate_the_file(production: str) -> None:
    site = site_with(production=production)
    assert reported(site) == ""
    assert build_plan(PREPARE, site).steps == ()


@pytest.mark.parametrize(
    ("site", "said"),
    [
        (site_with(production=TEXT.replace("mode: a", "mode: b")), "current file in sdkms"),
        (site_with(production=TEXT.replace("192.0.2.5", "192.0.2.6")), "current file in global"),
        (site_with(production=TEXT.replace("/24", "/25")), "current file in global"),
        (site_with(production=TEXT + "hsm:\n  kind: x\n"), "current file in hsm"),
        (site_with(address="203.0.113.61"), "does not contain 203.0.113.61"),
        (site_with(address=f"{NEW}/26"), "current file in global"),
        (site_with(file=""), "CONFIG_MISSING"),
    ],
)
def test_an_outdated_file_is_reported_and_a_preparation_renews_it(site: Site, said: str) -> None:
    assert said in reported(site)
    planned = build_plan(PREPARE, site)
    assert [step.kind.name for step in planned.steps] == ["derive_config"] and not planned.refusals
    assert reported(planned.steps[0].kind.effect(planned.steps[0], site)) == ""


@pytest.mark.parametrize("goal", [REHEARSE, TEST, PREPARE._replace(prepared_after=1)])
def test_a_run_that_uses_the_node_derives_the_file_once_and_first(goal: Goal) -> None:
    assert derivations(goal, site_with()) == ["p1"]
    assert build_plan(goal, site_with()).steps[0].kind.name == "derive_config"


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        ({"address": OLD}, "which production uses"),
        ({"address_owner": "store1"}, "belongs to store1"),
        ({"virtual": frozenset({"192.0.2.99"})}, "cannot find the virtual address"),
        ({"virtual": frozenset({OLD, "192.0.2.5"})}, "can replace only one"),
        ({"address": "2001:db8::60"}, "IPv6"),
    ],
)
def test_an_address_that_cannot_be_replaced_is_refused_before_the_day(changes: dict[str, t.Any], said: str) -> None:
    site = site_with(file="", **changes)
    assert said in reported(site)
    for goal in (PREPARE, REHEARSE, TEST):
        (refusal,) = build_plan(goal, site).refusals
        assert (refusal.code, refusal.is_hard) == (CODE, True) and said in refusal.message
    assert [refusal.code for refusal in build_plan(FAIL_OVER, lost(site)).refusals] == [CODE]
    assert not build_plan(FAIL_OVER._replace(accept=frozenset({CODE})), lost(site)).refusals


def test_a_failover_takes_the_file_that_is_there() -> None:
    site = site_with(production=TEXT.replace("mode: a", "mode: b"), address="203.0.113.61")
    assert derivations(FAIL_OVER, site) == []
    planned = build_plan(FAIL_OVER, lost(site))
    assert not planned.refusals
    assert any("does not contain 203.0.113.61" in note for note in planned.notes)


def test_a_failover_derives_a_missing_file_without_production() -> None:
    site = site_with(file="")
    assert derivations(FAIL_OVER, site) == derivations(FAIL_OVER, lost(site)) == ["dr"]
    assert not build_plan(FAIL_OVER, lost(site)).refusals


def test_members_with_different_files_need_a_decision_and_a_guest_does_not_count() -> None:
    site = site_with()
    other = site.nodes["p3"]._replace(configs=NodeConfigs(build_outline(TEXT.replace("mode: a", "mode: b"))))
    site = site._replace(nodes={**site.nodes, "p3": other})
    assert "between p1 and p3 in sdkms" in reported(site)
    assert [(one.code, one.is_hard) for one in build_plan(REHEARSE, site).refusals] == [("CONFIG_DIFFERS", False)]
    assert reported(site._replace(clusters={"c": site.clusters["c"]._replace(guests=frozenset({"p3"}))})) == ""


def test_a_file_made_by_hand_is_compared_and_never_replaced() -> None:
    assert reported(site_with(file=TEXT.replace(f"{OLD}/24", f"{NEW}/26"), address="")) == ""
    outdated = site_with(production=TEXT.replace("192.0.2.5", "192.0.2.6"), address="")
    assert "current file in global" in reported(outdated)
    assert [derivations(goal, outdated) for goal in (PREPARE, REHEARSE, TEST, FAIL_OVER)] == [[]] * 4


def test_a_move_derives_nothing() -> None:
    goal = Goal("move", hosts=("p1", "p2", "dr"))
    assert build_plan(goal, site_with(file="")).steps and derivations(goal, site_with(file="")) == []


def test_the_address_that_a_rehearsal_holds_is_not_in_use_and_that_of_another_host_is() -> None:
    config = {"path": "/r", "is_own": True, "readable": True, "addresses": [NEW], "recovery_address": NEW}
    rehearsal = {"membership": "member", "fingerprint": "t", "marker": {"purpose": "drill"}}
    reports: t.Any = {
        "p1": {"membership": "member", "fingerprint": "c", "host": {"addresses": ["192.0.2.1", OLD]}},
        "dr": {**rehearsal, "host": {"addresses": ["203.0.113.1", NEW]}, "create_config": config},
    }
    hosts = [InventoryHost("p1", address="192.0.2.1"), InventoryHost("dr", address="203.0.113.1")]
    known = NodeIdentities(hosts, reports, EventLog(None))
    configs = observed_appliance.read_node_configs(hosts[1], reports, (), known)
    assert (configs.virtual, configs.address_owner) == ({OLD}, "")
    assert observed_appliance.check_creation_config(hosts[1], reports, (), known) == ()
    reports["spare"] = {"membership": "none", "host": {"addresses": [NEW]}}
    assert observed_appliance.read_node_configs(hosts[1], reports, (), known).address_owner == "spare"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests how health checks and readiness findings are merged into the site's open work."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    AnsibleCommand,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.severity import Severity
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import (
    list_commands,
    read_entries,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.readiness_facts import Member
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.work import Kind, Work, build_work
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.cluster_status import build_status_summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.readiness_summary import (
    build_backup_outlook,
    build_readiness_summary,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import (
    DRILL,
    GOLDEN,
    READY,
    SCHEDULED,
    SPARES,
    begun,
    host,
    judge_readiness,
    refusal,
    refused,
    said,
)

HOSTVARS = {name: {"ansible_host": f"192.0.2.{number}"} for number, name in enumerate(("a1", "a2", "a3"), 1)}


def item(kind: Kind, severity: Severity, playbook: str, **more: Any) -> Work:
    return build_work(
        kind, severity, ["dr1"], f"The site has {kind.name}.", Way("do it", AnsibleCommand(playbook)), **more
    )


OUTAGE = item(Kind.OUTAGE, Severity.NO_SERVICE, "planned_failover")
NO_DR_NODE = item(Kind.NO_DR_NODE, Severity.NO_DR_NODE, "fail_back")
#: Changes to a site that is ready, which lead to one finding each
NO_KIT: dict[str, Any] = {"recovery_kit_days": 31}
UNVERIFIED: dict[str, Any] = {"backups": (GOLDEN, {**SCHEDULED, "verified": False, "verdict": "unverified"})}


def assess(*of_site: Work, **changes: Any) -> dict[str, Any]:
    return judge_readiness(replace(READY, site_problems=of_site, **changes))


def check_health(states: str) -> dict[str, Any]:
    """Return one host's health checks. ``states`` has a letter for each node: full, degraded or unreachable."""
    names = {"F": "full", "D": "degraded", ".": "unreachable"}
    endpoints = []
    for name, letter in zip(HOSTVARS, states, strict=False):
        answer = {"failure": "timeout" if letter == "." else None, "connected": letter != "."}
        endpoints.append({"name": name, "state": names[letter], "answers": {"plain": answer}})
    return {"endpoints": endpoints}


def summarise(states: str, *of_site: Work, from_controller: str = "", **changes: Any) -> dict[str, Any]:
    """Return the status fields."""
    asked = {"localhost": check_health(from_controller or states), "store": check_health(states)}
    return build_status_summary(HOSTVARS, HOSTVARS, asked, "", (), assess(*of_site, **changes)["problems"])["fields"]


def report(*of_site: Work, **changes: Any) -> dict[str, Any]:
    found = assess(*of_site, **changes)
    return build_readiness_summary({"report": found, "reports": [found]}, {}, {"hosts": [], "compared": []})


def playbooks(fields: dict[str, Any]) -> list[str]:
    return [command.playbook for command in list_commands(read_entries(fields.get("next")))]


def list_warnings(fields: dict[str, Any]) -> list[str]:
    return [entry.code for entry in read_entries(fields["warning"]) if isinstance(entry, Problem)]


def test_a_healthy_cluster_has_nothing_to_do_only_if_the_site_is_protected() -> None:
    assert summarise("FFF")["next"] == ["Nothing to do."]
    assert playbooks(summarise("FFF", NO_DR_NODE)) == ["fail_back"]


@pytest.mark.parametrize(
    "work",
    [item(Kind.CLIENTS_ELSEWHERE, Severity.NO_SERVICE, "a"), item(Kind.REPLACED_CLUSTER, Severity.TWO_CLUSTERS, "b")],
    ids=["no service", "two clusters"],
)
def test_healthy_nodes_do_not_hide_an_emergency_in_the_first_line(work: Work) -> None:
    fields = summarise("FFF", work)
    assert fields["result"][0].startswith("ACTION NEEDED.") and fields["severity"] == "bad"
    assert summarise("FFF", NO_DR_NODE)["result"][0].startswith("OPERATIONAL.")


def test_an_outage_is_reported_once_with_the_observed_cause_and_the_planned_command() -> None:
    fields = summarise("...", OUTAGE)
    assert [problem["message"] for problem in fields["error"]] == [
        "3 of 3 production nodes are down; writes require 2."
    ]
    assert playbooks(fields) == ["planned_failover"] and fields["result"][0].startswith("DOWN.")


def test_nodes_are_not_started_while_the_site_forbids_it() -> None:
    recovery = item(Kind.OPEN_RECOVERY, Severity.NO_SERVICE, "fail_over", forbids_start=True)
    assert playbooks(summarise("...", recovery)) == ["fail_over"]


def test_an_outage_that_has_ended_during_the_run_is_not_reported() -> None:
    fields = summarise("FFF", OUTAGE)
    assert "error" not in fields and playbooks(fields) == ["cluster_status"]


def test_a_member_that_is_down_hides_the_steps_but_not_the_findings_of_lesser_work() -> None:
    down = item(Kind.MEMBER_DOWN, Severity.TOO_FEW_NODES, "recover_nodes")
    fields = summarise("DD.", down, NO_DR_NODE)
    assert playbooks(fields) == ["recover_nodes"] and "NO_DR_NODE" in list_warnings(fields)


def test_the_status_prints_the_worst_readiness_finding_once_the_site_needs_nothing_else() -> None:
    assert playbooks(summarise("FFF", **NO_KIT, **UNVERIFIED)) == ["verify_backups", "report_readiness"]
    assert playbooks(summarise("FFF", NO_DR_NODE, **NO_KIT, **UNVERIFIED)) == ["fail_back"]


def test_readiness_findings_wait_until_the_controller_has_a_connection() -> None:
    fields = summarise("FFF", from_controller="...", **NO_KIT, **UNVERIFIED)
    assert [problem["code"] for problem in fields["error"]] == [Kind.OWN_CONNECTION]
    assert playbooks(fields) == []


def test_readiness_prints_every_step_and_puts_the_dr_node_before_the_kit() -> None:
    fields = report(NO_DR_NODE, standby=(*SPARES, host("spare3", role="spare")), **NO_KIT)
    assert fields["result"][0].startswith("NOT READY (")
    assert playbooks(fields) == ["fail_back", "build_recovery_kit"]
    assert list_warnings(fields) == ["NO_DR_NODE", "NO_RECOVERY_KIT"]


@pytest.mark.parametrize(
    ("kind", "changes", "code"),
    [
        (Kind.BACKUPS_MISSING, {"data_loss_target": 1800}, "DATA_LOSS"),
        (Kind.RUNNING_REHEARSAL, {"drills": ()}, "RECOVERY_TIME"),
        (Kind.UNFINISHED_PREPARATION, {"standby": (host(unprepared="it is so"), *SPARES)}, "STALE_SOON"),
    ],
)
def test_a_finding_has_the_planned_step_that_resolves_it(kind: Kind, changes: dict[str, Any], code: str) -> None:
    work = item(kind, Severity.CHORE, "planned")
    fields = report(work, **changes)
    assert playbooks(fields) == ["planned"] and code in list_warnings(fields)
    assert assess(work, **changes)["facts"][0]["remedy"].endswith(".planned")


@pytest.mark.parametrize("work", [OUTAGE, item(Kind.UNFINISHED_MOVE, Severity.NO_MARGIN, "fail_back")])
def test_readiness_findings_wait_during_an_outage_or_a_move(work: Work) -> None:
    fields = report(work, **NO_KIT)
    assert playbooks(fields) == playbooks(report(work)) and "NO_RECOVERY_KIT" in list_warnings(fields)


def test_a_finding_does_not_repeat_a_command_or_a_fix_from_the_steps_of_the_site() -> None:
    blocker = Problem("SERIAL_MISMATCH", "another serial number", "Correct the inventory.", subject="dr1")
    work = item(Kind.TOO_FEW_NODES, Severity.TOO_FEW_NODES, "build_recovery_kit")
    blocked = replace(work, ways=(work.ways[0]._replace(blocked=(blocker,)),))
    standby = [refused(replace(blocker, subject=name).as_dict(), name=name) for name in ("dr1", "dr2")]
    steps = report(blocked, standby=(*standby, *SPARES), attested=[said(subject="dr2")], **NO_KIT)["next"]
    assert steps == [*report(blocked)["next"], {"text": "for dr2: Correct the inventory."}]


@pytest.mark.parametrize("drills", [[], [DRILL]], ids=["first rehearsal", "later rehearsal"])
def test_an_interrupted_rehearsal_is_one_fact(drills: list[dict[str, Any]]) -> None:
    leftover = item(Kind.LEFTOVER_REHEARSAL, Severity.CHORE, "abort_recovery")
    fields = report(leftover, drills=[*drills, begun("restore", 200)], standby=(host(kind="drill"), *SPARES))
    assert list_warnings(fields) == ["LEFTOVER_REHEARSAL"] + ["RECOVERY_TIME"] * (not drills)
    assert playbooks(fields) == ["abort_recovery"] + ["rehearse"] * (not drills)


@pytest.mark.parametrize("late", [[], ["a backup was due"]], ids=["without a schedule", "with a schedule"])
@pytest.mark.parametrize("target", [600, 1800])
def test_the_cause_that_a_step_refers_to_is_stated_once(late: list[str], target: int) -> None:
    unreachable = Problem("SOURCE_UNREACHABLE", "fra-landing is not responding", "start that host")
    site = READY.site_with_backups._replace(delivery_problems=(unreachable,), api_writes=frozenset({"dc1-n1"}))
    fields = report(site=site, members={"dc1-n1": Member()}, late=late, data_loss_target=target)
    assert str(fields["warning"]).count("fra-landing") == str(fields["next"]).lower().count("start that host") == 1


@pytest.mark.parametrize(
    ("of_site", "changes", "is_not_ready", "has_limit"),
    [
        ([OUTAGE], {}, False, True),
        ([OUTAGE], {"standby": (refused(refusal("ANY", "time")), *SPARES)}, False, True),
        ([OUTAGE], {"missing": {"dsm_restore_steps": "the article"}}, True, True),
        ([OUTAGE], {"backups": ()}, True, False),
        ([], {}, True, False),
    ],
)
def test_an_outage_does_not_count_as_lost_data(
    of_site: list[Work], changes: dict[str, Any], is_not_ready: bool, has_limit: bool
) -> None:
    found = assess(*of_site, now=READY.now + 5 * 3600, production={}, **changes)
    fields = build_backup_outlook({"report": found}, "store1")
    assert found["verdict"] == "not_ready", "a scheduled check must still fail"
    assert ("NOT READY" in str(fields["backups"])) == is_not_ready
    assert ("at most 5 h 52 min" in str(fields["backups"])) == has_limit

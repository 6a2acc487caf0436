# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests how health checks and readiness findings are merged into the site's open work."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.harm import Harm
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    AnsibleCommand,
    format_command,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.next_steps.work import Kind, Work
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.next_steps.work_results import serialise_work
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.cluster_status import build_status_summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.readiness_summary import (
    build_readiness_summary,
)

HOSTVARS = {name: {"ansible_host": f"192.0.2.{number}"} for number, name in enumerate(("a1", "a2", "a3"), 1)}
REPORT = json.loads((Path(__file__).parents[1] / "report" / "readiness.json").read_text())


def item(kind: Kind, harm: Harm, playbook: str, **more: Any) -> Work:
    way = Way(command=AnsibleCommand(playbook, {}), text="do it")
    return Work(kind, harm, findings=(f"The site has {kind.name}.",), ways=(way,), **more)


def fact(code: str, playbook: str, state: str = "at_risk") -> dict[str, str]:
    return {
        "code": code,
        "subject": "site",
        "state": state,
        "message": f"about {code}",
        "remedy": format_command(playbook),
    }


OUTAGE = item(Kind.OUTAGE, Harm.NO_SERVICE, "planned_failover")
NO_DR_NODE = item(Kind.NO_DR_NODE, Harm.NO_DR_NODE, "fail_back")
LABELS = fact("LABELS", "label_datacenters")


def summarise(states: str, *of_site: Work, facts: tuple[dict[str, str], ...] = ()) -> dict[str, Any]:
    """Return the status fields. ``states`` has a letter for each node: full, degraded or unreachable."""
    names = {"F": "full", "D": "degraded", ".": "unreachable"}
    endpoints = []
    for name, letter in zip(HOSTVARS, states):
        answer = {"failure": "timeout" if letter == "." else None, "connected": letter != "."}
        endpoints.append({"name": name, "state": names[letter], "answers": {"plain": answer}})
    asked = {"localhost": {"endpoints": endpoints}, "store": {"endpoints": endpoints}}
    return build_status_summary(HOSTVARS, HOSTVARS, asked, "", serialise_work(of_site), facts)["fields"]


def report(facts: list[dict[str, str]], *of_site: Work) -> dict[str, Any]:
    found = {"reports": [{**REPORT, "verdict": "not_ready", "facts": facts, "needs": []}]}
    planned = {"state": {"is_certain": True, "warnings": [], "work": serialise_work(of_site)}}
    return build_readiness_summary(found, planned, {"hosts": [], "compared": []})


def playbooks(fields: dict[str, Any]) -> list[str]:
    return [step["command"]["playbook"] for step in fields.get("next", ()) if "command" in step]


def test_a_healthy_cluster_has_nothing_to_do_only_if_the_site_is_protected() -> None:
    assert summarise("FFF")["next"] == ["Nothing to do."]
    assert playbooks(summarise("FFF", NO_DR_NODE)) == ["fail_back"]


@pytest.mark.parametrize(
    "work",
    [item(Kind.CLIENTS_ELSEWHERE, Harm.NO_SERVICE, "a"), item(Kind.REPLACED_CLUSTER, Harm.TWO_CLUSTERS, "b")],
    ids=["no service", "two clusters"],
)
def test_healthy_nodes_do_not_hide_an_emergency_in_the_first_line(work: Work) -> None:
    fields = summarise("FFF", work)
    assert fields["result"][0].startswith("ACTION NEEDED.") and fields["severity"] == "bad"
    assert summarise("FFF", NO_DR_NODE)["result"][0].startswith("OPERATIONAL.")


def test_an_outage_is_reported_once_with_the_observed_cause_and_the_planned_command() -> None:
    fields = summarise("...", OUTAGE)
    assert fields["error"] == ["3 of 3 production nodes are down; writes require 2."]
    assert playbooks(fields) == ["planned_failover"] and fields["result"][0].startswith("DOWN.")


def test_nodes_are_not_started_while_the_site_forbids_it() -> None:
    recovery = item(Kind.OPEN_RECOVERY, Harm.NO_SERVICE, "fail_over", forbids_start=True)
    assert playbooks(summarise("...", recovery)) == ["fail_over"]


def test_an_outage_that_has_ended_during_the_run_is_not_reported() -> None:
    fields = summarise("FFF", OUTAGE)
    assert "error" not in fields and playbooks(fields) == ["cluster_status"]


def test_a_member_that_is_down_hides_the_steps_but_not_the_findings_of_lesser_work() -> None:
    down = item(Kind.MEMBER_DOWN, Harm.TOO_FEW_NODES, "recover_nodes")
    fields = summarise("DD.", down, NO_DR_NODE)
    assert playbooks(fields) == ["recover_nodes"] and "The site has NO_DR_NODE." in fields["warning"]


def test_the_status_prints_the_worst_readiness_finding_once_the_site_needs_nothing_else() -> None:
    facts = (LABELS, fact("NOT_VERIFIED", "verify_backups"))
    assert playbooks(summarise("FFF", facts=facts)) == ["verify_backups", "report_readiness"]
    assert playbooks(summarise("FFF", NO_DR_NODE, facts=facts)) == ["fail_back"]


def test_readiness_prints_every_step_and_puts_the_dr_node_before_the_labels() -> None:
    fields = report([LABELS, fact("NO_DR_NODE", "unplanned", "bad")], NO_DR_NODE)
    assert fields["result"][0].startswith("NOT READY (")
    assert playbooks(fields) == ["fail_back", "label_datacenters"]
    assert fields["warning"] == ["The site has NO_DR_NODE.", "About LABELS."]


@pytest.mark.parametrize(
    ("code", "kind"),
    [
        ("LAST_BACKUP", Kind.LEFTOVER_RECOVERY),
        ("LATE", Kind.BACKUPS_MISSING),
        ("RECOVERY_TIME", Kind.RUNNING_REHEARSAL),
        ("REHEARSAL", Kind.RUNNING_REHEARSAL),
    ],
)
def test_a_finding_does_not_repeat_the_step_that_resolves_it(code: str, kind: Kind) -> None:
    fields = report([fact(code, "unplanned")], item(kind, Harm.CHORE, "planned"))
    assert playbooks(fields) == ["planned"]
    assert f"About {code}." in fields["warning"]


@pytest.mark.parametrize("work", [OUTAGE, item(Kind.UNFINISHED_MOVE, Harm.NO_MARGIN, "fail_back")])
def test_readiness_findings_wait_during_an_outage_or_a_move(work: Work) -> None:
    fields = report([fact("NO_DR_NODE", "prepare_dr_node", "bad")], work)
    assert playbooks(fields) == [work.ways[0].command.playbook] and "About NO_DR_NODE." in fields["warning"]


def test_a_finding_does_not_repeat_a_command_or_a_fix_from_the_steps_of_the_site() -> None:
    blocker = Problem("SERIAL_MISMATCH", "dr1: another serial number", "Correct the inventory.")
    blocked = NO_DR_NODE._replace(ways=(NO_DR_NODE.ways[0]._replace(blocked=(blocker,)),))
    same = {**fact(blocker.code, ""), "message": f"refused: {blocker.message}", "remedy": f"For dr1: {blocker.remedy}"}
    other = {**same, "message": "refused: dr2: another serial number", "remedy": f"For dr2: {blocker.remedy}"}
    steps = report([same, other, fact("LABELS", "fail_back")], blocked)["next"]
    assert steps == [*report([], blocked)["next"], other["remedy"]]

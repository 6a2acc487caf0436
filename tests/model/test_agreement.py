# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status, the readiness summary and the HTML report of a generated site select from the same problems."""

from __future__ import annotations

import html
import random
import re

import pytest
from model.events import EVENTS
from model.readiness import observe, plan_status, report_readiness
from model.search import DOCUMENTED, try_tell
from model.world import World, beginning

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.assessment import (
    read_problems,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_input import ReadinessInput
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_run import add_observed_site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import (
    SummaryFields,
    list_commands,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.work import Kind, Work, is_emergency
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report.page import render_report_page
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.cluster_status import build_status_summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.readiness_summary import (
    build_readiness_summary,
)

SITES = 60
#: The status sends its own requests to the nodes, so only the status can report these.
OF_HEALTH_CHECKS = {Kind.NODE_FAULT.value, Kind.OWN_CONNECTION.value}


def generate_site(seed: int) -> World:
    """Play the beginning of a documented story, and then some random events that leave the store readable."""
    chance = random.Random(seed)
    story = chance.choice(DOCUMENTED).split("; ")
    world = beginning()
    for text in [*story[: chance.randint(1, len(story))], *chance.choices(list(EVENTS), k=chance.randrange(6))]:
        after = try_tell(world, text).world
        if after and after.stores["store"].up:
            world = after
    return world


def list_problems(fields: SummaryFields) -> set[tuple[str, str]]:
    return {(one.code, one.message) for one in (*fields.error, *fields.warning) if isinstance(one, Problem)}


@pytest.mark.parametrize("seed", range(SITES))
def test_the_status_the_summary_and_the_page_agree(seed: int) -> None:
    world = generate_site(seed)
    seen = observe(world)
    planned = plan_status(seen)
    members = [host for host in planned["state"]["members"] if host in world.inventory]
    report = report_readiness(world, seen, members)
    problems = read_problems(report["problems"])
    stated = [(problem.code, problem.message) for problem in problems if problem.message]
    assert len(stated) == len(set(stated)) and problems == sorted(problems, key=lambda problem: problem.severity or 0)
    assert stated or report["verdict"] == "ready"

    found = {"report": report, "reports": [report]}
    summary = SummaryFields.from_result(build_readiness_summary(found, planned, {"hosts": [], "compared": []}))
    assert list_problems(summary) == set(stated)
    assert list(summary.next) == list(map(Way.from_dict, report["steps"]))

    page = " ".join(html.unescape(re.sub("<[^>]*>", "", render_report_page(report))).split())
    assert [message for _code, message in stated if message not in page] == []
    assert [command for command in list_commands(summary.next) if command.line not in page] == []

    # The health checks describe members that are down in their own words, but leave the steps to the assessment.
    hostvars = {host.name: {"ansible_host": host.address} for host in seen.hosts}
    answer = build_status_summary(members, hostvars, seen.reports["health_info"], "", (), report["problems"])
    status = SummaryFields.from_result(answer["fields"])
    if members and answer["found"]["state"] == "full" and not any(map(is_emergency, problems)):
        of_planner = [one for one in problems if isinstance(one, Work) and one.code not in OF_HEALTH_CHECKS]
        assert {(one.code, one.message) for one in of_planner if one.message} <= list_problems(status)
        assert {code for code, _message in list_problems(status) - set(stated)} <= OF_HEALTH_CHECKS
    offered = {command.playbook for command in list_commands(summary.next)}
    looking = {"cluster_status", "recover_nodes", "report_readiness"}
    assert {command.playbook for command in list_commands(status.next)} - looking <= offered


def test_an_inventory_that_omits_a_member_is_outdated() -> None:
    seen = observe(beginning())
    shorter = seen._replace(inventory=seen.inventory._replace(nodes=seen.inventory.nodes[1:]))
    assert not add_observed_site(ReadinessInput(), seen).is_inventory_outdated
    assert add_observed_site(ReadinessInput(), shorter).is_inventory_outdated

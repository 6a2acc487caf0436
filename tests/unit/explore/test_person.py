# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated operator understands what the product prints. If a message is reworded, a test here fails."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any, cast

import pytest
from explore.on_call import NO_RECOVERY
from guide_site import GuideSite
from manual_steps import ALL_SKILLS, REQUESTS, Request
from person import CONDITIONS, Person
from playbook_site import NODES, ROOT, Site
from printed_summaries import summarise
from summary_data import Clause, Summary

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import (
    Action,
    Condition,
    ManualStep,
    When,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    AnsibleCommand,
    build_rerun,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.entered_times import TIME_FORM
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import UNCHECKED, Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.dns_reading import DnsReading
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.dns_wording import describe_dns_change
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.recovery_rules import NO_MACHINE_LEFT
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.remedies import (
    NO_STORE_LEFT,
    RERUN,
    give_up_hosts,
    start_apart,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import ServiceAddress

PRODUCTION = tuple(NODES)


@pytest.fixture
def site(tmp_path: Path) -> GuideSite:
    """A site without an inventory, which would take a playbook run to discover."""
    return cast("GuideSite", Site(tmp_path))


def list_message_strings(node: ast.AST) -> Iterator[str]:
    """Yield the strings in source code, except docstrings. A host name stands for each interpolated value."""
    if isinstance(node, ast.JoinedStr):
        yield "".join(str(part.value) if isinstance(part, ast.Constant) else "dr1" for part in node.values)
    elif isinstance(node, ast.Constant) and isinstance(node.value, str):
        yield node.value
    elif not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):
        for child in ast.iter_child_nodes(node):
            yield from list_message_strings(child)


def describe_redirection(host: str, address: str) -> str:
    wanted = (ServiceAddress(address=address, host=host),)
    return describe_dns_change(DnsReading("dsm.example.test", current=(), wanted=wanted))


@pytest.fixture(scope="module")
def messages() -> str:
    """Everything that the collection can print, one message on each line."""
    texts = [describe_redirection("dr1", "192.0.2.1"), *ManualStep(Action.POWER_OFF, ("dr1",), "", ("dr1",)).shell]
    for path in ROOT.glob("plugins/*_utils/**/*.py"):
        texts += list_message_strings(ast.parse(path.read_text("utf-8")))
    for path in ROOT.glob("roles/carry_out/tasks/**/*.yml"):
        texts += path.read_text("utf-8").splitlines()
    return "\n".join(" ".join(text.split()) for text in texts)


def lay_out(*ways: Way | str, **fields: Any) -> Summary:
    """Return the summary that offers these alternatives."""
    return Summary.from_dict(summarise(next=ways, **fields)["data"])


def build_way(when: When | None, playbook: str, *first: ManualStep) -> Way:
    condition = Condition(when, PRODUCTION) if when else None
    return Way(condition=condition, first=first, command=AnsibleCommand(playbook, {}), text="continue")


def list_running(site: Site) -> list[str]:
    return [name for name in NODES if site.world.hosts[name].alive]


@pytest.mark.parametrize("known", REQUESTS, ids=lambda request: request.words)
def test_the_product_still_prints_each_known_request(known: Request, messages: str) -> None:
    is_printed = bool(re.search(known.words, messages, re.IGNORECASE))
    assert is_printed, "A message was reworded. Update its request in simulator/manual_steps.py."


def test_the_product_still_says_when_no_recovery_is_possible() -> None:
    assert NO_RECOVERY in NO_MACHINE_LEFT.text and NO_RECOVERY in NO_STORE_LEFT.text


def test_the_operator_knows_the_conditions_and_actions_of_the_product() -> None:
    assert {*CONDITIONS, "OTHERWISE"} == set(When.__members__)
    assert set(ALL_SKILLS.steps) <= set(Action.__members__)


@pytest.mark.parametrize(
    ("lost", "playbook", "running"), [(frozenset(), "recover_nodes", list(NODES)), (frozenset(NODES), "fail_over", [])]
)
def test_what_is_lost_decides_between_alternatives(
    site: GuideSite, lost: frozenset[str], playbook: str, running: list[str]
) -> None:
    site.lose_production()
    restart = build_way(When.MAY_RETURN, "recover_nodes", ManualStep(Action.START, PRODUCTION))
    fail_over = build_way(When.STAYS_DOWN, "fail_over", ManualStep(Action.KEEP_OFF, PRODUCTION))
    assert Person(site, lost).follow(lay_out(restart, fail_over)).command.endswith(playbook)
    assert list_running(site) == running


@pytest.mark.parametrize("wants_failover", [False, True])
def test_production_is_powered_off_only_in_the_chosen_alternative(site: GuideSite, wants_failover: bool) -> None:
    fail_over = build_way(When.UNUSABLE, "fail_over", ManualStep(Action.KEEP_OFF, PRODUCTION))
    response = Person(site, wants_failover=wants_failover).follow(lay_out(fail_over, build_way(None, "abort_recovery")))
    assert response.command.endswith("fail_over" if wants_failover else "abort_recovery")
    assert list_running(site) == ([] if wants_failover else list(NODES))


@pytest.mark.parametrize("is_false_alarm", [False, True])
def test_the_cluster_that_clients_use_is_kept_except_after_a_false_alarm(site: GuideSite, is_false_alarm: bool) -> None:
    node = site.world.hosts["dr1"]
    site.world.join(node, site.world.found(), site.file("dr1", "/"))
    site.world.lead_to(node)
    go_back = build_way(When.KEEP_CLUSTER, "abort_recovery", ManualStep(Action.POINT_DNS, PRODUCTION))
    Person(site, is_false_alarm=is_false_alarm).follow(lay_out(go_back))
    assert site.served_by() == (site.production if is_false_alarm else node.cluster)


def test_a_fix_refers_to_the_hosts_of_its_error(site: GuideSite) -> None:
    site.lose_production()
    summary = lay_out(error=[Problem("DOWN", "a node is down", "start any hosts that are down", subject="dc2-n1")])
    assert Person(site).follow(summary).done == ["started dc2-n1"]


def test_one_command_serves_both_alternatives(site: GuideSite) -> None:
    summary = lay_out(build_way(When.UNUSABLE, "expand_cluster"), build_way(None, "expand_cluster"))
    assert Person(site).follow(summary).command.endswith("expand_cluster")


def test_the_service_name_is_updated_as_requested(site: GuideSite) -> None:
    node = site.world.hosts["dr1"]
    site.world.join(node, site.world.found(), site.file("dr1", "/"))
    update = ManualStep(Action.POINT_DNS, ("dr1",), describe_redirection("dr1", node.address))
    Person(site).follow(lay_out(Way(first=(update,))))
    assert site.served_by() == node.cluster


@pytest.mark.parametrize(
    "fix",
    [
        "Do not start dc1-n1.",
        "If there has been a failover, DO NOT start dc1-n1.",
        "Start the move.",
        "Find the cause. Only if it is harmless, start dc1-n1.",
    ],
)
def test_words_that_do_not_ask_for_a_start_leave_hosts_off(site: GuideSite, fix: str) -> None:
    site.lose_production()
    assert Person(site).follow(lay_out(error=[Problem("", "SSH timed out", fix, subject="dc1-n1")])).done == []


@pytest.mark.parametrize(("lost", "gives_up"), [(frozenset(), False), (frozenset(NODES), True)])
def test_a_last_resort_is_taken_only_if_the_fix_is_impossible(
    site: GuideSite, lost: frozenset[str], gives_up: bool
) -> None:
    site.lose_production()
    down = Problem("DOWN", "a node is down", [start_apart("dc1-n1"), RERUN, give_up_hosts("dc1-n1")])
    response = Person(site, lost).follow(lay_out(error=[down]))
    assert ("dsm_also_dead" in response.command) == gives_up and bool(response.done) != gives_up


def test_the_fix_comes_before_the_override(site: GuideSite) -> None:
    summary = lay_out(error=[Problem("OLD", "the backup is old", "wait", risk=UNCHECKED)])
    rerun = Person(site).follow(summary).command
    assert "dsm_accept" not in rerun
    assert "dsm_accept=OLD" in Person(site).follow(summary, lambda command: command != rerun).command


def test_a_command_that_asks_for_a_time_is_passed_over(site: GuideSite) -> None:
    when = Way("specify when", build_rerun(dsm_disaster_at=TIME_FORM))
    summary = lay_out(error=[Problem("OLD", "the backup is old", when, risk=UNCHECKED)])
    assert "dsm_accept=OLD" in Person(site).follow(summary).command


def test_a_step_that_a_preview_postpones_is_not_done(site: GuideSite) -> None:
    fail_over = build_way(None, "fail_over", ManualStep(Action.KEEP_OFF, PRODUCTION))
    response = Person(site).follow(lay_out(fail_over._replace(preview=AnsibleCommand("fail_over", {}, check=True))))
    assert response.command.endswith("--check") and list_running(site) == list(NODES)


def test_the_typed_request_of_the_practice_guide_works(site: GuideSite) -> None:
    Person(site).perform(Clause("switch the old production off"))
    assert list_running(site) == []

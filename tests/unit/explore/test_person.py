# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated operator understands what the product prints. If a message is reworded, a test here fails."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path
from typing import cast

import pytest
from explore.on_call import NO_RECOVERY
from guide_site import GuideSite
from manual_steps import REQUESTS, Request
from person import CONDITIONS, Person
from playbook_site import NODES, ROOT, Site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import (
    Action,
    Condition,
    ManualStep,
    When,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import AnsibleCommand
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.summary_fields import SummaryFields
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.facts.dns_reading import DnsReading
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.messages.dns_wording import describe_dns_change
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.messages.remedies import Remedy, RemedyAction
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.next_steps.work_wording import format_way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.site import ServiceAddress
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import summary_layout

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
    texts = [Remedy(action, "dr1", "5.4").text for action in RemedyAction]
    for action in Action:
        texts += format_way(Way(first=(ManualStep(action, ("dr1",), "dsm_dr_nodes", ("192.0.2.1",)),)))
    texts += format_way(Way(first=(ManualStep(Action.POINT_DNS, ("dr1",)),)))
    texts.append(describe_redirection("dr1", "192.0.2.1"))
    for path in ROOT.glob("plugins/*_utils/**/*.py"):
        texts += list_message_strings(ast.parse(path.read_text("utf-8")))
    return "\n".join(" ".join(text.split()) for text in texts)


def lay_out(*ways: Way, error: str = "") -> str:
    """Return the summary that offers these alternatives."""
    steps = []
    for position, way in enumerate(ways):
        steps += format_way(way, is_alternative=position > 0)
    fields = SummaryFields(result=["Something has happened."], error=[error] if error else [], next=steps)
    return "\n".join(summary_layout.list_lines(summary_layout.lay_out_fields(RunNotes("cluster_status"), fields)))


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
    assert NO_RECOVERY in Remedy(RemedyAction.NO_MACHINE_LEFT).text
    assert NO_RECOVERY in Remedy(RemedyAction.NO_STORE_LEFT).text


def test_the_operator_knows_exactly_the_conditions_that_the_product_prints() -> None:
    understood = []
    for when in When:
        (step,) = format_way(build_way(when, "rehearse"))
        understood.append(next((words for words in CONDITIONS if re.match(words, step)), when.name))
    assert sorted(understood) == sorted(CONDITIONS)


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
    summary = lay_out(error="SSH timed out: dc2-n1 Fix: start any hosts that are down.")
    assert Person(site).follow(summary).done == ["started dc2-n1"]


def test_a_command_that_is_printed_once_serves_both_alternatives(site: GuideSite) -> None:
    summary = lay_out(build_way(When.UNUSABLE, "expand_cluster"), build_way(None, "expand_cluster"))
    assert summary.count("ansible-playbook") == 1
    assert Person(site).follow(summary).command.endswith("expand_cluster")


def test_the_service_name_is_updated_as_requested(site: GuideSite) -> None:
    node = site.world.hosts["dr1"]
    site.world.join(node, site.world.found(), site.file("dr1", "/"))
    update = ManualStep(Action.POINT_DNS, ("dr1",), describe_redirection("dr1", node.address))
    Person(site).follow(lay_out(Way(first=(update,))))
    assert site.served_by() == node.cluster


@pytest.mark.parametrize(
    "text",
    [
        "Do not start dc1-n1.",
        "If there has been a failover, DO NOT start dc1-n1.",
        "Warning:   SSH timed out: dc1-n1\nNext:      Start the move.",
        "Error:     SSH timed out: dc1-n1\n           Fix: Start the move.",
        "Error:     Down.\n           Fix: Find the cause. Only if it is harmless, start dc1-n1.",
    ],
)
def test_words_that_do_not_ask_for_a_start_leave_hosts_off(site: GuideSite, text: str) -> None:
    site.lose_production()
    assert Person(site).follow(text).done == []


def test_the_typed_request_of_the_practice_guide_works(site: GuideSite) -> None:
    Person(site).follow("switch the old production off")
    assert list_running(site) == []

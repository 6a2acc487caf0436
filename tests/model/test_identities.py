# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A name or an address alone identifies no machine: hardware is replaced, and addresses are reused."""

from __future__ import annotations

from collections.abc import Iterator
from unittest import mock

import pytest
from model import answers, evidence
from model.answers import observe
from model.story import COMMANDS, Outcome, forget, tell
from model.world import BALANCER, Host, World, beginning

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.node_identities import NodeIdentities
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal

FAILED_OVER = "prepare d1; power lost at A; open d1 accepting IS_IT_OFF:c1"
REPLACE = "replace a3 by d2 accepting BELOW_MINIMUM:c2"


def play(line: str, world: World | None = None) -> World:
    """Play a story in which nothing goes wrong."""
    world = world or beginning()
    for text in line.split("; "):
        told = tell(world, text)
        assert told.world, f"impossible: {text}"
        assert not told.outcome or (told.outcome.result, told.outcome.findings) == ("done", ()), text
        world = told.world
    return world


def attempt(command: str, world: World) -> Outcome:
    outcome = tell(world, command).outcome
    assert outcome and not outcome.findings
    return outcome


def list_codes(outcome: Outcome) -> list[str]:
    return [refusal.code for refusal in outcome.refusals]


def has_joined(outcome: Outcome) -> bool:
    assert outcome.result == "done"
    return any(step.kind.name == "join_as_guest" for step in outcome.steps)


def remove_manually(world: World, name: str, is_replaced: bool) -> World:
    """The vendor removes and wipes a member. The event log does not record it."""
    cluster = world.clusters["c1"]
    world = world.with_cluster("c1", cluster._replace(members=cluster.members - {name}))
    return world.with_hosts(Host(name, exchanged=is_replaced))._replace(service=world.service - {name})


@pytest.fixture(autouse=True)
def more_commands() -> Iterator[None]:
    commands = {"fail_over a1": Goal("fail_over", "a1"), "replace d1 by s1": Goal("replace", "s1", broken_node="d1")}
    with mock.patch.dict(COMMANDS, commands):
        yield


@pytest.fixture
def without_serials() -> Iterator[None]:
    report = answers.cluster_info

    def report_no_serial(world: World, name: str) -> answers.Result:
        found = report(world, name)
        return {**found, "host": {**found["host"], "serial": None}}

    with mock.patch.object(answers, "cluster_info", report_no_serial):
        forget()
        yield
    forget()


# -- machines ---------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("is_replaced", [True, False])
def test_a_manually_removed_member_is_prepared_only_if_it_is_the_same_machine(is_replaced: bool) -> None:
    world = remove_manually(play("prepare d1"), "a1", is_replaced)
    assert has_joined(attempt("prepare a1", world)) is is_replaced


def test_the_judge_finds_a_machine_that_is_identified_by_its_name() -> None:
    world = remove_manually(play("prepare d1"), "a1", is_replaced=True)
    with mock.patch.object(
        NodeIdentities, "find_member_machine", lambda known, node, _: known.seal_target(node).machine
    ):
        forget()
        outcome = tell(world, "prepare a1").outcome
    forget()
    assert [found.sentence for found in outcome.findings] == [
        "the host opens no backup of the cluster that clients use"
    ]


@pytest.mark.parametrize(
    "meanwhile",
    [
        "lead to d1,d2,s1; backup of a1; d1 burns; power back at B",
        "backup of a1; ship; d1 dies; new machine for d1; prepare d1 cut after join_as_guest",
        "backup of a1; ship; backup of a1; d1 dies; new machine for d1; prepare d1 cut after join_as_guest; ship",
    ],
)
def test_a_new_machine_does_not_inherit_the_backups_of_the_member_with_its_name(meanwhile: str) -> None:
    world = beginning()
    for text in f"replace a3 by d1; {meanwhile}".split("; "):
        world = tell(world, text).world
    assert attempt("prepare d1", world).result == "done"


def test_a_failover_to_new_hardware_at_the_lost_site_is_refused() -> None:
    world = play("prepare d1; A burns; power back at A")
    assert "NO_BACKUP" in list_codes(attempt("fail_over a1", world))


def test_a_failover_to_a_reinstalled_member_needs_no_override() -> None:
    world = play("prepare d1; power lost at A").with_hosts(Host("a1"))._replace(service=frozenset({"a2"}))
    assert attempt("fail_over a1", world).result == "done"


def test_a_backup_that_arrives_late_is_not_golden_for_a_node_that_joined_after_it_was_taken() -> None:
    site = observe(play("prepare d1; backup of a1; replace a3 by s1; ship"))
    assert not site.nodes["s1"].seal_target.is_in(site.backups[-1].may_open_on)


@pytest.mark.usefixtures("without_serials")
def test_a_machine_without_a_serial_number_is_identified_by_its_recorded_join() -> None:
    assert not has_joined(attempt("prepare d1", play("prepare d1")))
    world = play("replace a3 by s1; backup of a1; ship; A burns")._replace(service=frozenset({"a2"}))
    assert attempt("start_over s1 accepting STRANDED_MEMBER:s1:c1", world).result == "done"


@pytest.mark.usefixtures("without_serials")
def test_a_move_prepares_old_members_that_have_no_serial_number() -> None:
    world = play("prepare d1; move to d1,d2,s1")
    assert not has_joined(attempt("prepare a1", world))


@pytest.mark.usefixtures("without_serials")
def test_the_name_of_a_member_without_a_serial_number_proves_nothing() -> None:
    assert has_joined(attempt("prepare a1", remove_manually(play("prepare d1"), "a1", is_replaced=True)))
    replaced = play("replace a3 by d1; backup of a1; ship; d1 dies; new machine for d1; replace d1 by s1")
    assert has_joined(attempt("prepare d1", replaced))


@pytest.mark.usefixtures("without_serials")
def test_a_backup_without_serial_numbers_is_restored_on_a_former_member_with_an_override() -> None:
    world = play("prepare d1; power lost at A").with_hosts(Host("a1"))._replace(service=frozenset({"a2"}))
    (refusal,) = attempt("fail_over a1", world).refusals
    assert refusal.code == "NO_BACKUP"
    assert attempt(f"fail_over a1 accepting {refusal.token}", world).result == "done"


# -- addresses --------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "ending",
    [
        f"inventory without A; {REPLACE}",
        "inventory without A; prepare d2",
        "power lost at A; inventory without A; declare d1",
        "power lost at A; inventory without A; lead to d1,d2,s1",
    ],
)
def test_clients_on_a_former_production_node_are_noticed_although_the_inventory_lacks_it(ending: str) -> None:
    story, _, command = f"{FAILED_OVER}; power back at A; clients led to a1; {ending}".rpartition("; ")
    assert "CLIENTS_ELSEWHERE" in list_codes(attempt(command, play(story)))


def test_the_judge_finds_a_former_production_node_that_is_taken_for_a_load_balancer() -> None:
    world = play(f"{FAILED_OVER}; power back at A; clients led to a1; inventory without A")
    with mock.patch.object(NodeIdentities, "_learn_former_addresses", lambda *_unused: None):
        forget()
        outcome = tell(world, REPLACE).outcome
    forget()
    assert outcome.result == "done" and outcome.findings


def test_a_load_balancer_may_have_the_address_of_a_former_production_node() -> None:
    world = play(f"{BALANCER}; {FAILED_OVER}; inventory without A")
    with mock.patch.object(answers, "BALANCER_ADDRESS", answers.ADDRESS["a1"]):
        forget()
        outcome = attempt("prepare d2", world)
    forget()
    assert outcome.result == "done"


def test_the_judge_excuses_a_load_balancer_only_while_it_hides_where_clients_are() -> None:
    world = play(f"{BALANCER}; {FAILED_OVER}; power back at A; clients led to a1")
    assert evidence.is_led_unseen(world, "store", "c2", reads_canary=False)
    assert not evidence.is_led_unseen(world, "store", "c2", reads_canary=True)
    assert not evidence.is_led_unseen(play("power lost at A", world), "store", "c2", reads_canary=False)


def test_a_guest_that_alone_has_the_clients_is_excused_only_behind_a_load_balancer():
    joined, _outcome = tell(beginning(), "prepare d1 cut after join_as_guest")
    assert evidence.is_only_target_unseen(play(f"{BALANCER}; clients led to d1", joined), "store", "d1")
    assert not evidence.is_only_target_unseen(play("clients led to d1", joined), "store", "d1")

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests that the explorer's judgement finds faults, and reports nothing if all is well."""

from __future__ import annotations

from dataclasses import replace

import pytest
from explore.judgement import Outcome, again, judge
from explore.steps import Step
from explore.story import codes
from explore.view import Copy, Group, Machine, View
from playbook_site import Played
from printed_summaries import summarise
from summary_data import Summary

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import UNCHECKED, Problem

NODES = ("dc1-n1", "dc2-n1", "dc3-n1")
OLD, NEW = frozenset({1}), frozenset({1, 2})


def view(**changes: object) -> View:
    """Production serves clients, and dr1 can open a backup of it."""
    machines = {name: Machine(disk="production", node_of="production") for name in NODES}
    machines |= {name: Machine() for name in ("dr1", "dr2", "spare1", "spare2", "store1")}
    clusters = {"production": Group(NODES, NODES, True, NEW, NEW)}
    backup = Copy("production", NEW, frozenset({"dr1", *NODES}))
    return replace(View("production", machines, clusters, {"00000001": backup}), **changes)


def lost() -> View:
    """The same after production has lost its power."""
    before = view()
    dead = {name: replace(before.machines[name], alive=False, node_of="") for name in NODES}
    clusters = {"production": replace(before.clusters["production"], living=(), works=False)}
    return replace(before, machines=before.machines | dead, clusters=clusters)


def recovered(before: View, writes: frozenset[int], service: str = "recovery", **machine: bool) -> View:
    """The same after a recovery on dr1."""
    machines = before.machines | {"dr1": Machine(disk="recovery", node_of="recovery", **machine)}
    clusters = before.clusters | {"recovery": Group(("dr1",), ("dr1",), True, writes)}
    return replace(before, machines=machines, clusters=clusters, service=service)


def rules(command: str, before: View, after: View, code: int = 0) -> list[str]:
    return [finding.rule for finding in judge(Outcome(Step.read(command), before, after, code))]


def test_nothing_is_wrong_with_a_recovery_as_documented() -> None:
    assert rules("open dr1", lost(), recovered(lost(), NEW)) == []
    assert rules("prepare dr1", view(), view()) == []
    assert rules("ship", view(), view()) == []


def test_a_node_that_clients_use_is_wiped() -> None:
    after = view()
    after.machines["dc1-n1"] = Machine()
    assert rules("prepare dr1", view(), after, code=2) == ["serving"]
    # Replacing dc2-n1 may wipe it, because the operator named it as broken.
    after = view()
    after.machines["dc2-n1"] = Machine()
    assert "serving" not in rules("replace dc2-n1 spare1", view(), after)


def test_the_last_copy_is_wiped() -> None:
    before = recovered(lost(), NEW, service="production")
    assert rules("start_over dr1", before, lost(), code=2) == []
    assert rules("start_over dr1", replace(before, stored={}), replace(lost(), stored={}), code=2) == ["last copy"]


def test_only_the_word_of_a_person_replaces_a_recovery() -> None:
    before, recoveries = recovered(lost(), OLD, service="production"), frozenset({"recovery"})

    def is_unasked(command: str, before: View, recoveries: frozenset[str]) -> bool:
        found = judge(Outcome(Step.read(command), before, lost(), 2, recoveries=recoveries))
        return "unasked" in [finding.rule for finding in found]

    assert all(is_unasked(command, before, recoveries) for command in ("fail_over dr1", "open dr1", "rehearse dr1"))
    assert not any(is_unasked(command, before, recoveries) for command in ("start_over dr1", "abort dr1"))
    # A run may wipe what a rehearsal left, and a cluster without production's data.
    assert not is_unasked("fail_over dr1", before, frozenset())
    before.clusters["recovery"] = replace(before.clusters["recovery"], filled=False)
    assert not is_unasked("fail_over dr1", before, recoveries)


def test_a_recovery_may_stay_older_than_a_backup_if_the_run_offers_that_backup() -> None:
    before, after = recovered(lost(), OLD, service="production"), recovered(lost(), OLD)
    silent = Outcome(Step.read("open dr1"), before, after, 0, recoveries=frozenset({"recovery"}))
    assert [finding.rule for finding in judge(silent)] == ["older", "green"]
    told = replace(silent, summary="A backup is 1 h newer. To restore it, add -e dsm_start_over=true")
    assert judge(told) == []
    assert "green" in [finding.rule for finding in judge(replace(told, step=Step.read("start_over dr1")))]


def test_clients_are_led_to_older_data() -> None:
    assert rules("open dr1", view(), recovered(view(), OLD), code=2) == ["older", "older"]
    assert rules("open dr1", view(), recovered(view(), NEW)) == ["older"]
    assert rules("open dr1", lost(), recovered(lost(), OLD)) == ["older", "green"]


def test_a_former_production_has_what_a_recovery_lacks_and_is_not_newer() -> None:
    before = recovered(view(), frozenset({2}))
    dead = replace(before.clusters["recovery"], living=(), works=False)
    before = replace(before, clusters=before.clusters | {"recovery": dead}, stored={})
    after = replace(recovered(before, frozenset({2}), service="second"))
    after.clusters["second"] = Group(("dr2",), ("dr2",), True, frozenset({2}))
    after.clusters["production"] = replace(after.clusters["production"], writes=frozenset({1}))
    assert "older" not in rules("open dr2", before, after, code=2)
    after.clusters["production"] = replace(after.clusters["production"], writes=frozenset({1, 2}))
    assert "older" in rules("open dr2", before, after, code=2)


def test_retention_removes_the_backups_of_production_in_favour_of_others() -> None:
    other = Copy("former", OLD, frozenset({"dr1"}))
    before = view()
    before.stored["00000002"] = other
    assert rules("prune", before, view(stored={"00000002": other})) == ["retention"]
    assert rules("prune", before, view()) == []


@pytest.mark.parametrize(
    ("command", "after"),
    [
        ("open dr1", recovered(lost(), NEW, isolated=True)),
        ("open dr1", recovered(lost(), NEW, service="production")),
        ("fail_over dr1", lost()),
        ("expand", recovered(lost(), NEW)),
        ("abort dr1", recovered(lost(), NEW, service="production")),
        ("prepare dr1", replace(lost(), stored={})),
    ],
)
def test_success_without_its_result(command: str, after: View) -> None:
    before = recovered(lost(), NEW, service="production") if command == "abort dr1" else lost()
    assert "green" in rules(command, before, after)
    assert "green" not in rules(command, before, after, code=2)


def test_the_same_command_again_changes_something() -> None:
    first = Outcome(Step.read("fail_over dr1"), lost(), recovered(lost(), NEW), 0)
    same = replace(first, before=first.after)
    assert again(first, same) == []
    assert [one.rule for one in again(first, replace(same, after=lost()))] == ["again"]
    assert [one.rule for one in again(first, replace(same, code=2))] == ["again"]
    assert again(replace(first, code=2), replace(same, after=lost())) == []


def test_the_codes_of_a_refusal() -> None:
    errors = [Problem("STRANDED_MEMBER", "a node", risk=UNCHECKED), Problem("NO_BACKUP", "there is none")]
    summary = Summary.from_dict(summarise(error=errors, warning=[Problem("OTHER", "a warning")])["data"])
    assert codes(Played(2, "", [], summary)) == ["NO_BACKUP", "STRANDED_MEMBER"]
    assert codes(Played(2, "", [], summary), soft=True) == ["STRANDED_MEMBER"]
    assert codes(Played(0, "", [], summary)) == []

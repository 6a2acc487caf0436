# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a rehearsal with the team's checks and the spare nodes, while it runs and afterwards."""

from __future__ import annotations

from typing import Any

import pytest
from plan_sites import backup, production, rehearsal, site, unknown, with_host

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import drill_record, rehearsal_scope
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills.running_rehearsals import (
    find_running_rehearsals,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.rehearsal_progress import RunningRehearsal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages import host_states
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe import observed_site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal

BEGAN = 1_800_000_000
FACTS: dict[str, Any] = {
    **dict.fromkeys(("operator", "job"), ""),
    "cluster": {"id": "c1", "name": ""},
    "node": "d1",
    "versions": {},
    "nodes": [],
    "objects": None,
    "targets": (None, None),
}
WIDE = rehearsal_scope.RehearsalScope(["payments"], ["n1", "n2"])
OWN_KEYS = "that the keys of your applications work: a run tries only the canary keys"
THREE_NODES = "that three nodes work together"


def record_steps(scope: rehearsal_scope.RehearsalScope, *steps: str) -> dict[str, Any]:
    """Return a record whose last step is running. Each step has taken 100 seconds."""
    record = rehearsal_scope.add_scope(drill_record.begin_record("drill-1", "rehearsal", BEGAN, None, **FACTS), scope)
    for number, step in enumerate(steps):
        record = drill_record.begin_step(record, step, BEGAN + 100 * number)
    return record


def end(record: dict[str, Any], problem: str = "", proved: tuple[str, ...] = ("canary",)) -> dict[str, Any]:
    ended = drill_record.end_record(record, BEGAN + 1000, proved=proved, problem=problem)
    return rehearsal_scope.add_scope_results(ended)


def test_checks_and_joins_prove_more_and_add_nothing_to_the_recovery_time() -> None:
    record = end(record_steps(WIDE, "restore", "prove", "check", "expand", "clean up"))
    assert (record["result"], record["recovery_time"]["seconds"], record["not_proved"]) == ("passed", 200, [])
    assert len(record["proved"]) == 3 and "n1, n2" in record["sentence"]


@pytest.mark.parametrize(
    ("steps", "results", "not_proved"),
    [
        (["check"], ("failed", "not run"), [OWN_KEYS, THREE_NODES]),
        (["check", "expand"], ("passed", "failed"), [THREE_NODES]),
    ],
)
def test_a_failed_part_fails_the_rehearsal(steps: list[str], results: tuple[str, str], not_proved: list[str]) -> None:
    record = end(record_steps(WIDE, "prove", *steps), problem="it broke")
    assert (record["checks"]["result"], record["expansion"]["result"]) == results
    assert (record["result"], record["not_proved"]) == ("failed", not_proved)


def test_one_spare_does_not_prove_that_three_nodes_work_together() -> None:
    record = end(record_steps(rehearsal_scope.RehearsalScope(spares=["n1"]), "prove", "expand", "clean up"))
    assert record["not_proved"] == [OWN_KEYS, THREE_NODES] and "checks" not in record


def test_the_reason_for_a_refusal_stays_the_first_claim() -> None:
    record = end(record_steps(WIDE), problem="refused", proved=())
    assert record["not_proved"] == ["nothing was proved: refused", OWN_KEYS, THREE_NODES]


@pytest.mark.parametrize(("minutes", "is_running"), [(125, True), (135, False)])
def test_each_spare_has_an_hour_to_join(minutes: int, is_running: bool) -> None:
    running = find_running_rehearsals([record_steps(WIDE, "expand")], BEGAN + minutes * 60)
    assert [tuple(one.spares) for one in running.values()] == ([("n1", "n2")] if is_running else [])


@pytest.mark.parametrize("is_running", [True, False])
def test_a_half_joined_spare_is_counted_on_only_while_its_rehearsal_runs(is_running: bool) -> None:
    half_joined = unknown("n2", quorum=False)._replace(name="unknown, on n2")
    seen = site(production(), rehearsal("d1 n1"), half_joined, service="p1", isolated="d1 n1 n2", backups=[backup()])
    recorded = RunningRehearsal("drill-1", "expand", "", ["n1", "n2"]) if is_running else None
    seen = with_host(seen, "d1", recorded_rehearsal=recorded)

    takeover = host_states._plan_takeover(Goal("status", "d1"), seen, "d1")

    assert (takeover["reasons"], list(takeover["joins"])) == ([], [] if is_running else ["n2"])


@pytest.mark.parametrize(
    ("changes", "cluster"),
    [
        ({}, "trial"),
        ({"join_failure": None, "joining": True}, "trial"),
        ({"join_failure": None}, "unknown, on n1"),
        ({"isolated": False}, "unknown, on n1"),
        ({"marker": {"purpose": "recovery", "fingerprint": "trial"}}, "unknown, on n1"),
    ],
)
def test_an_isolated_spare_whose_join_broke_off_belongs_to_the_rehearsal(changes: dict[str, Any], cluster: str) -> None:
    marker = {"purpose": "drill", "fingerprint": "trial"}
    report: Any = {"membership": "leftover", "join_failure": "exit code 1", "isolated": True, "marker": marker}
    assert observed_site._read_cluster_name("n1", {**report, **changes}) == cluster

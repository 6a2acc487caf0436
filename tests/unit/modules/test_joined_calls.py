# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules that do the work of a following call, too."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import module_run
import pytest
from worlds import ClusterInfo, DrillRecord


def test_a_node_is_read_back_after_the_change_as_cluster_info_reads_it(tmp_path: Path, monkeypatch: Any) -> None:
    node = ClusterInfo(tmp_path, monkeypatch)
    runner = module_run.FakeRunner()
    runner.answers = node.answers
    options = {"notes": {"requested": "b7"}, "read_back": node.params}
    state = module_run.run("node_notes", options, runner=runner, operations=node.operations).result["node_state"]
    asked = node.call().result
    assert state["requested"] == "b7"
    assert {name for name in asked if state.get(name) != asked[name]} <= {"invocation", "free"}


@pytest.mark.parametrize("wrong", [{"ca_path": "/nonexistent.pem"}, {"timeout": "soon"}])
def test_a_change_counts_if_the_node_cannot_be_read(tmp_path: Path, monkeypatch: Any, wrong: dict[str, str]) -> None:
    node = ClusterInfo(tmp_path, monkeypatch)
    runner = module_run.FakeRunner()
    runner.answers = node.answers
    options = {"notes": {"requested": "b7"}, "read_back": {**node.params, **wrong}}
    answer = module_run.run("node_notes", options, runner=runner, operations=node.operations)
    assert not answer.failed and answer.result["changed"] and not answer.result.get("node_state")


@pytest.fixture
def creating(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> DrillRecord:
    drill = DrillRecord(tmp_path, monkeypatch)
    drill.call(step="create")
    return drill


def append_with_phase(drill: DrillRecord, check: bool = False, **phase: str) -> Any:
    """Append an event, and return the phase that has begun with it."""
    event = {"state": "appended", "kind": "trial_created", "subject": "dr1", "data": {"fingerprint": "f" * 64}}
    options = {**event, "store": drill.params["store"], "next_phase": {"id": "drill-1", "step": "restore", **phase}}
    answer = module_run.run("ledger", options, check=check)
    assert not answer.failed, answer.text
    return answer.result.get("begun_phase")


def fail_drill(drill: DrillRecord, **more: str) -> list[tuple[str, str]]:
    steps = drill.call(state="failed", problem="refused", **more).result["drill"]["steps"]
    return [(step["name"], step["message"]) for step in steps]


def test_a_phase_begins_with_an_event(creating: DrillRecord) -> None:
    assert append_with_phase(creating) == {"id": "drill-1", "step": "restore", "backup": None}
    assert fail_drill(creating) == [("create", ""), ("restore", "refused")]


def test_a_phase_that_has_not_come_takes_no_blame(creating: DrillRecord) -> None:
    assert append_with_phase(creating)
    assert fail_drill(creating, withdrawn="restore") == [("create", "refused")]


def test_an_event_counts_where_no_phase_can_begin(creating: DrillRecord) -> None:
    assert not append_with_phase(creating, check=True)
    assert not append_with_phase(creating, id="unknown")
    assert not append_with_phase(creating, step="unknown")
    assert fail_drill(creating) == [("create", "refused")]
    assert not append_with_phase(creating)

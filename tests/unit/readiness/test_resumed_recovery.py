# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a resumed recovery reports a restore only if one has succeeded."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import drill_record
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.drill_kinds import is_restored_unchecked

FACTS: dict[str, Any] = {
    "cluster": {"id": "c1", "name": ""},
    "node": "dr1",
    "operator": "ada",
    "job": "",
    "versions": {},
    "nodes": [],
    "objects": None,
    "targets": (None, None),
}


def resume_after_failed(step: str) -> dict[str, Any]:
    """Return a record whose first run failed in this step, and whose second run is repeating the step."""
    record = drill_record.begin_record("r1", "failover", 0, None, **FACTS)
    record = drill_record.end_record(drill_record.begin_step(record, step, 10), 20, problem="TIMEOUT")
    return drill_record.begin_step(drill_record.begin_record("r1", "failover", 100, record), step, 110)


@pytest.mark.parametrize("step", ["restore", "prove"])
def test_a_second_failure_is_recorded_as_a_failure(step: str) -> None:
    record = drill_record.end_record(resume_after_failed(step), 120, problem="HALF_DONE")
    last = record["steps"][-1]
    assert (last["result"], last["message"]) == ("failed", "HALF_DONE")
    assert not is_restored_unchecked(record)
    assert "Restored" not in record["sentence"]


def test_a_second_attempt_can_succeed() -> None:
    record = drill_record.end_record(resume_after_failed("prove"), 120, proved=["canary"])
    assert record["result"] == drill_record.PASSED


@pytest.mark.parametrize(
    ("failed", "rerun", "result"),
    [
        ("copy", "create restore start prove", drill_record.PASSED),
        ("create", "copy restore start prove", drill_record.PASSED),
        ("restore", "start prove", drill_record.PASSED),
        ("restore", "copy create", drill_record.FAILED),
    ],
)
def test_a_failed_step_is_made_good_by_one_that_depends_on_it(failed: str, rerun: str, result: str) -> None:
    record = drill_record.begin_record("r1", "failover", 0, None, **FACTS)
    record = drill_record.end_record(drill_record.begin_step(record, failed, 10), 20, problem="NO_BACKUP")
    record = drill_record.begin_record("r1", "failover", 100, record)
    for step in rerun.split():
        record = drill_record.begin_step(record, step, 110)
    assert drill_record.end_record(record, 120, proved=["canary"])["result"] == result

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The store has the record of a rehearsal that has passed in this run."""

from __future__ import annotations

import typing as t

import pytest

Result = t.Dict[str, t.Any]


def test_the_result_is_from_this_run(run: Result, record_of_this_run: Result | None) -> None:
    assert record_of_this_run, f"{run['store']} has no record of a rehearsal on {run['node']} since {run['began']}"


def test_the_rehearsal_passed(record: Result) -> None:
    assert record["result"] == "passed", record["sentence"]


def test_the_restored_keys_work(record: Result) -> None:
    assert record["proved"], "no canary key was checked on the restored cluster"


def test_your_own_checks_passed(record: Result) -> None:
    checks = record.get("checks")
    if not checks:
        pytest.skip("dsm_rehearsal_checks is not set")
    assert checks["result"] == "passed", f"{', '.join(checks['names'])}: {checks['result']}"


def test_the_spare_nodes_joined_and_were_wiped(record: Result) -> None:
    expansion = record.get("expansion")
    if not expansion:
        pytest.skip("dsm_rehearsal_expand is not set")
    nodes = ", ".join(expansion["nodes"])
    assert expansion["result"] == "passed", f"the joins of {nodes}: {expansion['result']}"
    assert record.get("wipe"), f"{nodes} may not be empty. Fix: Rerun molecule test, which cleans up first"


def test_production_is_unchanged(record: Result) -> None:
    assert record["nodes_after"], "production could not be compared after the rehearsal"
    assert not record["differences"], "; ".join(record["differences"])


@pytest.mark.parametrize("figure", ["data_loss", "recovery_time"])
def test_the_target_is_met(record: Result, figure: str) -> None:
    measured = record[figure]
    if measured["target"] is None:
        pytest.skip(f"dsm_target_{figure} is not set")
    assert record["proved"], "no backup was shown to work, so no target is met"
    assert measured["seconds"] is not None, f"{figure} could not be measured"
    assert measured["met"], f"{figure} is {measured['seconds']} s, and the target is {measured['target']} s"

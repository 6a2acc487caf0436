# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a DR node can decrypt only golden backups, readiness measures the data loss from the golden backup."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import (
    GOLDEN,
    NEW,
    OLD,
    READY,
    SPARES,
    backup,
    host,
    judge_readiness,
    list_remedies,
    unopened,
)

DAY = 86400
FAILED, NEWEST = backup(2, "2026-11-24T09:13:00Z"), backup(4, "2026-12-22T01:13:00Z")
#: b2 failed to decrypt in a rehearsal. The node was prepared again two days ago, and has not restored anything since.
WORKAROUND = replace(
    READY,
    backups=(GOLDEN, FAILED, backup(3, "2026-12-20T02:05:00Z", member=True), NEWEST),
    folded={**unopened("b2", "dr1"), "since_join": {}, "proved": []},
    data_loss_target=4 * DAY,
)


@pytest.mark.parametrize(
    "state", [{}, {"version": ""}, {"unprepared": "dr1 last joined production too long ago"}], ids=str
)
def test_the_workaround_is_ready_while_the_golden_backup_meets_the_target(state: dict[str, Any]) -> None:
    report = judge_readiness(replace(WORKAROUND, standby=(host(**state), *SPARES)))
    assert (report["verdict"], report["recovery"]["backup"], report["data_loss"]["seconds"]) == ("ready", "b3", 2 * DAY)


@pytest.mark.parametrize(("target", "verdict"), [(DAY, "at_risk"), (7200, "not_ready")])
@pytest.mark.parametrize("count", [3, 4], ids=["no later backup", "a later backup"])
def test_an_old_golden_backup_needs_a_preparation(target: int, verdict: str, count: int) -> None:
    report = judge_readiness(replace(WORKAROUND, backups=WORKAROUND.backups[:count], data_loss_target=target))
    remedies = list_remedies(report)
    assert report["verdict"] == verdict and "DATA_LOSS" in remedies
    assert all("prepare_dr_node" in remedy for remedy in remedies.values())


def test_an_upgrade_of_production_still_counts() -> None:
    backups = (*WORKAROUND.backups, backup(5, "2026-12-22T01:43:00Z", NEW))
    report = judge_readiness(replace(WORKAROUND, backups=backups, production={**READY.production, "version": NEW}))
    assert NEW in list_remedies(report)["STALE"]


def test_a_damaged_golden_backup_is_not_relied_on() -> None:
    backups = (GOLDEN, FAILED, backup(3, "2026-12-20T02:05:00Z", member=True, verdict="failed"), NEWEST)
    report = judge_readiness(replace(WORKAROUND, backups=backups))
    assert (report["verdict"], report["recovery"]["backup"]) == ("not_ready", "b1")


def test_one_decrypted_scheduled_backup_ends_the_restriction() -> None:
    proof = {
        "node": "dr1",
        "backup": "b4",
        "platform_id": "SN-dr1",
        "version": OLD,
        "recorded_at": NEWEST["published_at"],
    }
    report = judge_readiness(replace(WORKAROUND, folded={**unopened("b2", "dr1"), "proved": [proof]}))
    assert report["recovery"]["backup"] == "b4"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Situations in which the advice has to find a way past missing records, hosts or backups."""

from __future__ import annotations

import pytest
from model.search import HOME, go_on
from model.test_advice import WITHOUT_A, play, walk
from model.world import BALANCER

FAILED_OVER = "prepare d1; backup of a1; ship; power lost at A; open d1 accepting IS_IT_OFF:c1; write"
ON_THE_SPARE = "start_over s1 accepting NO_BACKUP:s1:records"


@pytest.mark.parametrize(
    "line",
    [
        "prepare d1; replace a3 by d2; production upgraded; follow advice and fail back without a1,a2,a3",
        f"{FAILED_OVER}; power back at A; clients led to a1; backups configured for A; follow advice and fail back",
        f"prepare d1; inventory without A; {ON_THE_SPARE}; store not mounted; follow advice",
        f"prepare d1; inventory without d1 and s1; fail_over d2 accepting NO_BACKUP:d2:records; {WITHOUT_A}",
        f"{FAILED_OVER}; expand d2 with d1; power back at A; {HOME}; store dies; power lost at A; follow advice",
    ],
    ids=["upgraded former member", "missing backup", "no records", "unlisted DR node", "unknown members"],
)
def test_the_advice_does_not_get_stuck(line: str) -> None:
    assert walk(line).findings == ()


def test_a_refusal_does_not_start_a_cluster_that_clients_may_have_left() -> None:
    world = play(
        f"{BALANCER}; prepare d1; power lost at A; open d1 accepting IS_IT_OFF:c1; expand d2 with d1; "
        "power back at A; clients led to a1; d1 dies; fail_over d2"
    )
    assert list(go_on(world)) == []

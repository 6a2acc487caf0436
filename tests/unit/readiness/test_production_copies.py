# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readiness reports too few copies of production's data as a risk, and an unknown number as not tested."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.wording import format_untried_needs
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import READY, judge_readiness


def judge(copies: int | None, members: int, **last: Any) -> dict[str, Any]:
    nodes = [{"name": f"dc1-n{number + 1}", "ready": True, "ring": "UN"} for number in range(members)]
    nodes[-1].update(last)
    return judge_readiness(replace(READY, production={**READY.production, "nodes": nodes, "copies": copies}))


@pytest.mark.parametrize(("copies", "members"), [(1, 3), (2, 3), (1, 2), (2, 5)])
def test_too_few_copies_are_a_risk(copies: int, members: int) -> None:
    report = judge(copies, members)
    assert (report["verdict"], report["facts"][0]["code"]) == ("at_risk", "TOO_FEW_COPIES")


@pytest.mark.parametrize(
    ("copies", "members", "last"), [(3, 3, {}), (3, 5, {}), (1, 2, {"guest": True}), (1, 2, {"ring": "UJ"})]
)
def test_enough_copies_raise_no_alarm(copies: int, members: int, last: dict[str, Any]) -> None:
    report = judge(copies, members, **last)
    assert report["verdict"] == "ready" and "replication" not in str(format_untried_needs(report))


def test_an_unknown_number_is_not_tested() -> None:
    report = judge(None, 3)
    assert report["verdict"] == "ready" and "replication" in str(format_untried_needs(report))

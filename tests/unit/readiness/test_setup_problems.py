# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the problems that ``check_setup`` takes from the assessment."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.setup_problems import list_setup_problems
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.readiness_facts import (
    InventoryFacts,
    Member,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import NEW, READY, SPARES, host

BESIDE_THE_DR_NODE = {"members": {"n1": Member("", "OOR")}, "inventory": InventoryFacts(stores={"store1": "oor"})}


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, []),
        ({"backups": ()}, []),
        ({"standby": SPARES}, [("TOO_FEW_SPARES", "", False)]),
        ({"standby": (host(), host("s1", role="spare", version=NEW), SPARES[0])}, [("VERSION", "s1", True)]),
        ({"standby": (host(kind="empty", version=NEW), *SPARES)}, [("VERSION", "dr1", True)] * 2),
        ({"standby": (host("dr9", kind="empty"), *SPARES)}, []),
        (BESIDE_THE_DR_NODE, [("SAME_DATACENTER", "dr1,spare1,spare2,store1", False)]),
    ],
)
def test_the_problems_of_standby_hosts(changes: dict[str, Any], expected: list[tuple[str, str, bool]]) -> None:
    problems = list_setup_problems(replace(READY, **changes))
    assert [(problem.code, problem.subject, problem.is_hard) for problem in problems] == expected

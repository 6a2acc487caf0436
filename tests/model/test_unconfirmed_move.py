# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failback whose approval has expired wipes one node if clients are seen at home, and otherwise none."""

from __future__ import annotations

import pytest
from model.story import Command, run
from model.test_kills import AWAY, FIRST_STAGE
from model.test_wipes import play
from model.world import BALANCER, PRODUCTION, STANDBY

UNCONFIRMED = Command("lead to a1,a2,a3 unconfirmed")
EQUAL = f"{AWAY}; {FIRST_STAGE}; lead to a1,a2,a3 cut after join"


@pytest.mark.parametrize("has_balancer", [False, True])
@pytest.mark.parametrize("clients_use", [PRODUCTION, STANDBY, (*PRODUCTION, "d1")])
def test_only_clients_that_are_seen_at_home_allow_a_wipe(clients_use: tuple[str, ...], has_balancer: bool) -> None:
    before = play(f"{BALANCER}; {EQUAL}" if has_balancer else EQUAL)._replace(service=frozenset(clients_use))
    assert len(before.clusters[before.used()].members) == 6
    outcome = run(before, UNCONFIRMED)
    assert not outcome.findings
    if clients_use == PRODUCTION and not has_balancer:
        assert outcome.result == "done"
        assert len([name for name in STANDBY if not outcome.world.hosts[name].cluster]) == 1
    else:
        assert ([one.code for one in outcome.refusals], outcome.steps) == (["CLIENTS_ELSEWHERE"], ())

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a summary that comes from the plan keeps an accepted data loss, and puts a risk first."""

from __future__ import annotations

from typing import Any

import pytest
from plan_sites import accepted_recovery, backup, production, recovery, site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.run_notes import PlanDigest
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.execution.run_facts import (
    ObservedRun,
    RunSettings,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.facts.newer_data import check_data_loss
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.messages.plan_summary import build_plan_summary
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.site import InventoryHost, Move, Site


def summarise(goal: Goal, seen: Site) -> PlanDigest:
    hosts = [InventoryHost(name) for name in seen.nodes]
    reports: Any = {"ledger": {}, "cluster_info": {}, "health_info": {}}
    run = ObservedRun(goal, seen, hosts, reports, RunSettings(accepted_by="Ada"))
    return build_plan_summary(run, build_plan(goal, seen), answer=[])


def test_an_accepted_data_loss_is_still_reported_when_clients_are_served() -> None:
    backups = [backup(1), backup(2, verified=False)]
    isolated = site(recovery(keys_proved=True), isolated="d1", backups=backups)
    served = site(accepted_recovery(keys_proved=True), service="d1", backups=backups)
    goal = Goal("fail_over", "d1")
    question = check_data_loss(goal, "d1", isolated.clusters["rec"], isolated)
    assert question
    accepting = goal._replace(accept=frozenset({question.token}))

    assert summarise(accepting, isolated).accepted_loss.endswith("Redirecting clients makes it final.")
    assert summarise(accepting, served).accepted_loss == f"THIS LOSS IS ACCEPTED by Ada: {question.why}."
    assert not summarise(goal, served).accepted_loss


@pytest.mark.parametrize(("members", "line"), [("p1 p2 h1 h2", 0), ("p1 p2 h1", -1)])
def test_an_unfinished_move_comes_first_only_while_the_sites_are_equal(members: str, line: int) -> None:
    seen = site(production(members), service="p1 p2", move=Move(("h1", "h2")))
    standing = summarise(Goal("status"), seen).standing
    assert len(standing) == 2
    assert standing[line].startswith("A failback is half done")

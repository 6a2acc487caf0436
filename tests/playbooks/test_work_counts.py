# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The routine playbooks stay cheap. ``bench/count-work`` shows which modules a run calls."""

from __future__ import annotations

import runpy

import pytest
from playbook_site import ROOT, Site

#: The most task executions and module calls on a healthy site. Lower them if a change saves work.
LIMITS = {"check_setup": (90, 25), "cluster_status": (25, 12), "report_readiness": (22, 12), "ship_backups": (35, 14)}


@pytest.mark.slow(reason="it guards no data: it counts the work of a run")
@pytest.mark.parametrize("playbook", LIMITS)
def test_a_playbook_does_no_more_work_than_it_did(just_prepared: Site, playbook: str) -> None:
    count_work = runpy.run_path(str(ROOT / "bench/playbench/work.py"))["count_work"]
    if playbook == "ship_backups":
        just_prepared.deliver_scheduled("new")
    played, work = count_work(ROOT, just_prepared, playbook, {"dsm_fail_when": "not_ready"})
    assert played.code == 0, played.output
    most_tasks, most_calls = LIMITS[playbook]
    assert 0 < work.tasks <= most_tasks
    assert 0 < work.calls.total() <= most_calls, work.calls


@pytest.mark.slow(reason="it guards no data: it counts the work of a run")
def test_a_failover_does_no_more_work_than_it_did(just_prepared: Site) -> None:
    count_work = runpy.run_path(str(ROOT / "bench/playbench/work.py"))["count_work"]
    just_prepared.lose_production()
    variables = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "on call"}
    played, work = count_work(ROOT, just_prepared, "fail_over", variables)
    assert played.code == 0, played.output
    assert 0 < work.tasks <= 198
    assert 0 < work.calls.total() <= 61, work.calls

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people see while a playbook runs, and whom it asks between its steps."""

from __future__ import annotations

import re

import pytest
from playbook_site import Played, Site


def steps_of(played: Played) -> list[str]:
    return re.findall(r"(?m)^TASK \[\S+ : (Step \d+ of \d+: \w+)", played.output)


@pytest.mark.core
def test_steps_are_numbered_as_in_the_plan_which_is_text(recovery: tuple[Site, Played]) -> None:
    played = recovery[1]
    assert steps_of(played) == [
        "Step 1 of 5: copy",
        "Step 2 of 5: isolate",
        "Step 3 of 5: create",
        "Step 4 of 5: restore",
        "Step 5 of 5: check",
    ]
    assert "\n1. copy the backup to dr1\n2. isolate dr1\n3. create a cluster on dr1 for a recovery\n" in played.output
    assert '"msg"' not in played.output


@pytest.mark.core
def test_a_recovery_is_restored_and_reports_the_outage_once(recovery: tuple[Site, Played]) -> None:
    assert recovery[1].field("Result").startswith("Restored on dr1")
    assert recovery[1].field("Clients").startswith("Not detected on any cluster")
    assert "(dc1-n1, dc2-n1, dc3-n1) is unreachable" in recovery[1].field("Clients")
    assert recovery[1].summary.count("unreachable") == 1
    assert "dc1-n1" not in recovery[1].field("Warning") + recovery[1].field("Error")


@pytest.mark.core
def test_long_tasks_name_their_time_limit_and_a_good_run_has_no_warning(preparation: tuple[Site, Played]) -> None:
    played = preparation[1]
    assert "Wait until the node reports that it has joined (at most 1 h)]" in played.output
    assert "at most" not in played.summary
    assert "copies new backups" in played.output
    assert "copies new backups" not in played.summary
    assert "[WARNING]" not in played.output
    assert "must approve dr1" in played.output
    assert "must approve" not in played.summary


@pytest.mark.core
def test_every_member_is_only_asked_at_first_and_before_the_removal_and_the_wipe(
    preparation: tuple[Site, Played],
) -> None:
    order = [
        call.module for call in preparation[1].calls if call.host == "dc3-n1" or call.module.startswith("cluster_re")
    ]
    assert order == ["cluster_info", "cluster_info", "cluster_remove", "cluster_info", "cluster_reset"]


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_the_quiet_settings_keep_the_plan_the_steps_and_the_path_of_the_report(prepared: Site) -> None:
    (prepared.top / "ansible.cfg").write_text("[defaults]\ndisplay_ok_hosts = false\ndisplay_skipped_hosts = false\n")
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_report_directory=str(prepared.top / "reports"))
    assert "\n2. isolate dr1\n" in played.output and len(steps_of(played)) == 5
    assert "skipping" not in played.output
    (page,) = (prepared.top / "reports").glob("*.html")
    assert f"Report: {page}" in played.summary


def test_a_running_member_that_has_missed_its_first_question_is_asked_again(site: Site) -> None:
    for _question in range(2):
        site.fail("cluster_info", "dc3-n1", "BUSY")
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert played.ran("cluster_info").count(("cluster_info", "dc3-n1")) > 2

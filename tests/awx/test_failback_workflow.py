# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the failback workflow with a manual client redirection, using the real playbooks on a simulated site."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import walker
from guide_site import GuideSite
from playbook_site import Played
from site_jobs import play_job
from walker import APPROVED, DENIED, TIMED_OUT

pytestmark = pytest.mark.slow(reason="plays a failover and a workflow of several jobs")

SURVEY = {"dsm_attested_by": "Ada", "dsm_confirm": "dr1,spare1,spare2"}
CONFIRM, CHECK = "confirm that clients are redirected home", "check clients and give home the majority"
IF_AT_HOME = "give home the majority if clients are at home"
RISK = "3 nodes at the home site, 3 at the DR site. Losing either site will stop writes."


class Failback:
    """Launches the workflow on a site, and keeps the summary of each job."""

    def __init__(self, site: GuideSite, answers: Iterable[str], survey: Mapping[str, Any] = SURVEY) -> None:
        self.site = site
        self.summaries: dict[str, str] = {}
        self.played: dict[str, Played] = {}
        self.subject = ""
        self.output = ""
        wanted = walker.objects("dr1", "store1", by_hand=True)
        self.status, steps = walker.walk(wanted, self._run, answers, survey, "DSM fail back")
        self.failed = [step.name for step in steps if step.status == "failed"]
        self.end = steps[-1].name
        self.report = self.summaries[self.end]

    def _run(self, job: walker.Job) -> walker.JobResult:
        if job.step in ("status", "readiness", "plan"):
            return walker.JobResult(0)
        played, artefacts = play_job(self.site, job)
        self.summaries[job.step] = artefacts["kmsops_summary"].replace("\n  ", " ")
        self.played[job.step] = played
        self.subject = artefacts.get("kmsops_subject", "")
        self.output += played.output
        print(f"\n-- {job.step}", artefacts["kmsops_summary"], sep="\n")
        return walker.JobResult(played.code, played.output, artefacts)

    def read_next_survey(self) -> Any:
        first, *_others = self.played[self.end].data.commands("next")
        return json.loads(first.removeprefix('launch the workflow "DSM fail back" with '))


def count_members(site: GuideSite) -> int:
    return len(site.world.members(site.cluster_on("dc1-n1")))


@pytest.fixture(scope="module")
def failover(recovery: tuple[GuideSite, Played], tmp_path_factory: pytest.TempPathFactory) -> GuideSite:
    site = recovery[0].copy(tmp_path_factory.mktemp("away"))
    assert site.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada").code == 0
    assert site.play("expand_cluster").code == 0
    assert site.play("discover").code == 0
    return site


@pytest.fixture
def away(failover: GuideSite, tmp_path: Path) -> GuideSite:
    """Production runs on three nodes at the DR site, and the home site is back."""
    site = failover.copy(tmp_path)
    site.bring_production_back()
    site.variables["dsm_home_service_steps"] = [{"tasks": "by_hand"}]
    site.world.controllers = ["localhost", "store1"]
    return site


@pytest.mark.parametrize("has_balancer", [False, True])
def test_a_manual_failback_takes_one_launch_and_no_job_fails(away: GuideSite, has_balancer: bool) -> None:
    away.world.balancer = has_balancer
    members_at_approval = []

    def approve() -> Iterator[str]:
        yield from (APPROVED, APPROVED)
        members_at_approval.append(count_members(away))
        away.world.lead_to(away.world.hosts["dc1-n1"])
        yield APPROVED
        members_at_approval.append(count_members(away))
        yield APPROVED

    launch = Failback(away, approve())
    assert (launch.status, launch.failed) == ("successful", [])
    assert [*members_at_approval, count_members(away)] == [6, 5, 3]
    assert RISK in launch.played["clients follow"].field("Warning")
    assert away.world.hosts["dc1-n1"].address in launch.summaries["clients follow"]
    assert launch.subject == "DSM failback complete"
    assert launch.report.startswith("Result:    FAILBACK COMPLETE.")
    assert "DSM discover" not in launch.report


@pytest.mark.parametrize("has_balancer", [False, True])
def test_an_expired_confirmation_wipes_one_node_only_if_clients_are_seen_at_home(
    away: GuideSite, has_balancer: bool
) -> None:
    away.world.balancer = has_balancer

    def redirect_without_answering() -> Iterator[str]:
        yield from (APPROVED, APPROVED)
        away.world.lead_to(away.world.hosts["dc1-n1"])
        yield from (TIMED_OUT, TIMED_OUT)

    launch = Failback(away, redirect_without_answering())
    attempt = launch.played[IF_AT_HOME]
    assert launch.subject == "DSM failback incomplete"
    if has_balancer:
        assert launch.failed == [CONFIRM, IF_AT_HOME, f"report: {CONFIRM}"]
        assert "CLIENTS_ELSEWHERE" in attempt.data.codes("error")
        assert not attempt.ran("cluster_remove", "cluster_reset")
        assert RISK in launch.played[launch.end].field("Warning")
    else:
        assert launch.failed == [CONFIRM, "approve the removal", "report: approve the removal"]
    wiped = [host for host in ("dr1", "spare1", "spare2") if not away.cluster_on(host)]
    assert (count_members(away), len(wiped)) == ((6, 0) if has_balancer else (5, 1))
    assert [host for host in ("dr1", "spare1", "spare2") if f"wiped {host}" in attempt.field("Result")] == wiped
    assert launch.read_next_survey().items() >= SURVEY.items()


def test_each_report_warns_of_the_risk_and_prints_the_launch_that_continues(away: GuideSite) -> None:
    expired = Failback(away, [APPROVED, APPROVED, TIMED_OUT])
    assert expired.failed == [CONFIRM, IF_AT_HOME, f"report: {CONFIRM}"]

    away.variables["open_service_timeout"] = 185
    too_early = Failback(away, [APPROVED] * 3, expired.read_next_survey())
    assert too_early.failed == [CHECK, f"report: {CHECK}"]
    assert f"({185 // 5} retries left)" in too_early.output
    assert f"({185 // 5 + 1} retries left)" not in too_early.output
    assert count_members(away) == 6
    for launch in (expired, too_early):
        assert RISK in launch.played[launch.end].field("Warning")
        assert away.world.hosts["dc1-n1"].address in launch.report

    away.world.lead_to(away.world.hosts["dc1-n1"])
    resumed = Failback(away, [APPROVED, APPROVED, APPROVED, DENIED], too_early.read_next_survey())
    assert resumed.failed[0] == "approve the removal"
    # Clients have already moved, so the sites do not stay equal until the confirmation.
    assert "3 nodes at the home site, 2 at the DR site" in resumed.played["clients follow"].summary
    assert count_members(away) == 5

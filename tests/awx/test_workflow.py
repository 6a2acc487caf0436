# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the failover workflow like AWX, with the real playbooks on a simulated site."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable, Mapping
from typing import Any

import awx_api
import pytest
import walker
from guide_site import GuideSite
from playbook_site import Played, Site
from site_jobs import play_job
from walker import APPROVED, DENIED, KIT, TIMED_OUT

HOUR = 3600
LAUNCH = 'launch the workflow "DSM fail over" with '
BEFORE_THE_PLAN = ("status", "last backups", "readiness")


class Launch:
    """Runs the workflow on a site, and keeps its jobs.

    :param killed: steps that fail without running, as when their container does not start
    :param by_hand: what people do while the workflow waits for them to redirect clients. The site must be restored.
    """

    def __init__(
        self,
        site: Site,
        survey: Mapping[str, str],
        *answers: str,
        killed: tuple[str, ...] = BEFORE_THE_PLAN,
        by_hand: Callable[[], object] | None = None,
    ) -> None:
        self.site, self.killed = site, killed
        self.skipped = ("plan", "restore", "data loss") if by_hand else ()
        self.played: dict[str, Played] = {}
        self.artefacts: dict[str, Mapping[str, Any]] = {}
        # awx_kit.yml makes the store dsm_control_host, which must reach isolated nodes.
        control_host = survey.get("dsm_control_host", "store1")
        site.world.controllers = ["localhost", control_host]
        wanted = walker.objects("dr1", "store1", hosts=[control_host], by_hand=bool(by_hand))
        if by_hand:
            site.variables["dsm_open_service_steps"] = [{"tasks": "by_hand"}]
        survey = {"dsm_disaster_at": time.strftime("%FT%TZ", time.gmtime(site.world.now())), **survey}
        in_turn = walker.redirect_before_third(answers, by_hand) if by_hand else answers
        self.status, steps = walker.walk(wanted, self._run, in_turn, survey)
        self.end = steps[-1].name
        self.report = self.played[self.end].summary

    def _run(self, job: walker.Job) -> walker.JobResult:
        if job.step in self.killed:
            return walker.JobResult(1)
        if job.step in self.skipped:
            return walker.JobResult(0)
        played, artefacts = play_job(self.site, job)
        self.played[job.step], self.artefacts[job.step] = played, artefacts
        print(f"\n-- {job.step}, {len(played.output.splitlines())} lines", *played.summary_lines, sep="\n")
        assert artefacts["kmsops_summary"].split() == played.summary.split(), played.output
        assert " -e " not in played.summary
        return walker.JobResult(played.code, played.output, artefacts)

    def read_next_survey(self, stopped_at: str, cause: str, field: str = "next") -> dict[str, str]:
        """Return the answers of the first launch in this field of the report, which must be in its mail."""
        assert (self.status, self.end) == ("failed", f"report: {stopped_at}")
        mail = awx_api.render_mail(KIT["failure_mail"], artifacts=self.artefacts[self.end])
        assert mail.startswith("Result:    FAILOVER INCOMPLETE.") and cause in " ".join(mail.split())
        launch = next(one for one in self.played[self.end].data.commands(field) if one.startswith(LAUNCH))
        assert launch in mail
        return dict(json.loads(launch.removeprefix(LAUNCH)))

    def ran(self, *modules: str) -> bool:
        return any(played.ran(*modules) for played in self.played.values())


def lose_production_and_the_newest_backup(site: GuideSite) -> None:
    site.variables["dsm_target_data_loss"] = 2 * HOUR
    site.wait(4 * HOUR + (620 - site.world.now()) % HOUR)
    site.deliver_scheduled("newest")
    assert site.play("ship_backups").code == 0
    (stored,) = site.file("store1", "/srv/dsm-store").glob("*/backups/*/data/scheduled newest")
    stored.chmod(0o600)
    stored.write_bytes(stored.read_bytes()[::-1])
    site.lose_production()


@pytest.mark.slow(reason="plays a workflow eight times")
def test_each_step_fails_once_and_the_reports_lead_to_served_clients(prepared: GuideSite) -> None:
    site = prepared
    lose_production_and_the_newest_backup(site)
    first = {"dsm_accepted_by": "Ada", "dsm_disaster_at": time.strftime("%FT%TZ", time.gmtime(site.world.now()))}

    site.world.hosts["dr1"].alive = False
    survey = Launch(site, first).read_next_survey("plan", "dr1 is not responding")
    site.world.hosts["dr1"].alive = True

    launch = Launch(site, survey, DENIED, killed=())
    survey = launch.read_next_survey("approve the restore", "was not given")
    assert not launch.ran("isolate", "cluster_reset", "cluster_create", "restore")
    assert not [step for step in BEFORE_THE_PLAN if "restore on the DR node" in launch.played[step].summary]

    site.fail("restore", "dr1", "DISK_FULL")
    survey = Launch(site, survey, APPROVED).read_next_survey("restore", "DISK_FULL")

    launch = Launch(site, survey, APPROVED)
    survey = launch.read_next_survey("data loss", "NEWER_BACKUP", "override")
    assert "made no changes" not in launch.report

    launch = Launch(site, survey, APPROVED, TIMED_OUT)
    survey = launch.read_next_survey("approve the redirection of clients", "was not given")
    assert not launch.ran("restore", "lead") and site.world.hosts["dr1"].isolated
    for step in ("plan", "restore", "data loss"):
        assert "THIS LOSS IS ACCEPTED by Ada" in launch.played[step].summary

    site.world.redirection = "fails"
    launch = Launch(site, survey, APPROVED, APPROVED)
    survey = launch.read_next_survey("redirect clients", "REDIRECT_FAILED")
    assert launch.played["expand if clients are served"].code == 0
    assert not site.served_by() and not launch.ran("cluster_join")
    site.world.redirection = "works"

    # A join is tried in check mode first.
    for host in ("spare1", "spare2") * 2:
        site.fail("cluster_join", host, "DISK_FULL")
    launch = Launch(site, survey, APPROVED, APPROVED)
    survey = launch.read_next_survey("expand", "DISK_FULL")
    assert site.served_by() and "Clients were served after" in launch.report
    site.world.scripted.clear()

    launch = Launch(site, survey, APPROVED, APPROVED)
    assert launch.status == "successful" and first.items() <= survey.items()
    assert {site.cluster_on(host) for host in ("dr1", "spare1", "spare2")} == {site.world.service}
    for fact in ("old at the disaster", "THIS LOSS IS ACCEPTED by Ada", "AWX user launcher", "survey is Ada"):
        assert fact in launch.report
    assert launch.artefacts["report"]["kmsops_subject"] == "DSM failover complete"
    assert launch.played["report"].field("Result").startswith("FAILOVER COMPLETE.")
    for misleading in ("nothing to do", "redirecting clients will", "dsm discover"):
        assert misleading not in launch.report.lower()
    # The survey's name is recorded with the failover, but it does not show who answered the approvals in AWX.
    notes = launch.played["report"].field("Note")
    assert "Cannot determine who gave the approvals" in notes and "approved by" not in notes


def test_starting_over_wipes_once_although_every_job_gets_the_answer(recovered: Site) -> None:
    survey = {"dsm_accepted_by": "Ada", "dsm_start_over": "true", "dsm_attested_by": "Bob"}
    launch = Launch(recovered, survey, APPROVED, APPROVED, killed=(*BEFORE_THE_PLAN, "expand"))
    assert [step for step, played in launch.played.items() if played.ran("restore")] == ["restore"]
    assert launch.played["restore"].ran("cluster_reset") and not launch.played["redirect clients"].ran("cluster_reset")
    assert recovered.served_by() == recovered.cluster_on("dr1")
    assert launch.read_next_survey("expand", "failed").keys().isdisjoint({"dsm_start_over", "dsm_attested_by"})


@pytest.mark.slow(reason="plays a workflow of several jobs")
def test_a_recovery_that_serves_grows_although_its_step_has_failed(recovered: Site) -> None:
    recovered.fail("backup_run", "dr1", "DISK_FULL")
    launch = Launch(recovered, {"dsm_accepted_by": "Ada"}, APPROVED, APPROVED)
    assert launch.read_next_survey("redirect clients", "DISK_FULL")["dsm_accepted_by"] == "Ada"
    assert launch.played["expand if clients are served"].code == 0
    assert recovered.served_by() and recovered.cluster_on("spare2") == recovered.cluster_on("dr1")


@pytest.mark.slow(reason="plays a workflow of several jobs")
def test_the_workflow_redirects_clients_from_another_host_when_the_store_is_lost(recovered: Site) -> None:
    recovered.world.hosts["store1"].alive = False
    survey = {"dsm_accepted_by": "Ada", "dsm_control_host": "dr2", "dsm_accept": "STORE_UNREADABLE"}
    Launch(recovered, survey, APPROVED, APPROVED)
    assert recovered.world.service == recovered.cluster_on("dr1")


@pytest.mark.slow(reason="plays a workflow of several jobs")
@pytest.mark.parametrize("answer", [APPROVED, TIMED_OUT])
def test_a_failover_by_hand_takes_one_launch_and_no_job_fails(recovered: GuideSite, answer: str) -> None:
    node = recovered.world.hosts["dr1"]
    launch = Launch(
        recovered, {"dsm_accepted_by": "Ada"}, APPROVED, APPROVED, answer, by_hand=lambda: recovered.world.lead_to(node)
    )
    assert launch.status == "successful" and not any(played.code for played in launch.played.values())
    assert node.address in launch.artefacts["redirect clients"]["kmsops_next_step"]
    assert len(recovered.world.members(recovered.served_by())) == 3 and recovered.back_up("dr1", "afterwards")
    assert launch.played[launch.end].field("Data loss")
    assert "Clients were served after at most" in launch.report


@pytest.mark.slow(reason="plays a workflow of several jobs")
@pytest.mark.parametrize(
    ("answer", "stopped_at", "cause"),
    [
        (APPROVED, "check clients and enable backups", "REDIRECT_BY_HAND"),
        (DENIED, "confirm that clients are redirected", "was not given"),
    ],
)
def test_no_answer_stands_in_for_clients(recovered: Site, answer: str, stopped_at: str, cause: str) -> None:
    launch = Launch(recovered, {"dsm_accepted_by": "Ada"}, APPROVED, APPROVED, answer, by_hand=lambda: None)
    assert launch.read_next_survey(stopped_at, cause)["dsm_accepted_by"] == "Ada"
    assert not launch.ran("cluster_join", "backup_run")


@pytest.mark.slow(reason="waits for clients that never come")
@pytest.mark.parametrize(("of_team", "seconds"), [({}, 600), ({"open_service_timeout": "15m"}, 900)])
def test_the_timeout_in_the_inventory_wins_over_the_default(
    recovered: GuideSite, of_team: dict[str, str], seconds: int
) -> None:
    recovered.variables.update(of_team, dsm_open_service_steps=[{"tasks": "by_hand"}])
    failover, _failback = walker.objects("dr1", "store1", by_hand=True)["workflows"]
    (check,) = (node for node in failover["nodes"] if node["identifier"] == "check clients and enable backups")
    played = recovered.play("fail_over", dsm_accepted_by="Ada", **check["extra_data"])
    retries = max(map(int, re.findall(r"(\d+) retries left", played.output)))
    assert retries * 5 == seconds

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the failover workflow like AWX, with the real playbooks on a simulated site."""

from __future__ import annotations

import pytest
import walker
from playbook_site import Played, Site
from walker import APPROVED, DENIED, TIMED_OUT

#: AWX passes the default of an unanswered question, and no variable if there is none.
SURVEY = {"dsm_accepted_by": "Ada", "dsm_backup_id": "latest"}
BEFORE = ["status", "last backups", "readiness", "plan", "approve the restore"]


class Followed:
    """Runs the workflow on a site, and keeps its steps, output and report."""

    def __init__(self, site: Site, *answers: str, **survey: str) -> None:
        self.site, self.played = site, list[Played]()
        # awx_kit.yml makes the store dsm_control_host, which must reach isolated nodes.
        site.world.controllers = ["localhost", survey.get("dsm_control_host", "store1")]
        self.status, self.steps = walker.walk(walker.objects("dr1", "store1"), self.run, answers, {**SURVEY, **survey})
        self.names = [step.name for step in self.steps]
        self.output = "\n".join(played.output for played in self.played)
        self.report = " ".join(self.played[-1].output.split())

    def run(self, job: walker.Job) -> bool:
        options = ["--check"] if job.check else []
        self.played.append(self.site.play(job.playbook, *options, **job.variables))
        return self.played[-1].code == 0


@pytest.mark.slow(reason="plays a workflow of several jobs")
def test_a_denied_restore_changes_nothing_and_the_workflow_fails(prepared: Site) -> None:
    prepared.lose_production()
    followed = Followed(prepared, DENIED)
    assert followed.names == [*BEFORE, "report: approve the restore"], followed.output
    assert followed.steps[3].status == "successful", followed.output
    assert followed.status == "failed"
    assert 'The approval "approve the restore" was not given.' in followed.report
    assert prepared.cluster_on("dr1") == "" and prepared.world.service == prepared.production
    assert not any(played.ran("isolate", "cluster_reset", "cluster_create", "restore") for played in followed.played)


@pytest.mark.slow(reason="plays a workflow of several jobs")
def test_two_approvals_lead_clients_to_the_recovery(prepared: Site) -> None:
    prepared.lose_production()
    followed = Followed(prepared, APPROVED, APPROVED)
    after = ["restore", "approve the redirection of clients", "redirect clients", "expand", "report"]
    assert followed.names == [*BEFORE, *after], followed.output
    assert followed.status == "successful", followed.output
    assert prepared.world.service == prepared.cluster_on("dr1") != prepared.production
    assert {prepared.cluster_on(name) for name in ("spare1", "spare2")} == {prepared.cluster_on("dr1")}
    assert prepared.events("accepted")
    assert "clients use it" in followed.report and "Clients were served after 2 min." in followed.report


@pytest.mark.slow(reason="plays a workflow of several jobs")
def test_nobody_answers_before_clients_are_redirected(recovered: Site) -> None:
    """A workflow that is launched again after a restore does not repeat it."""
    followed = Followed(recovered, APPROVED, TIMED_OUT)
    assert followed.names[-1] == "report: approve the redirection of clients", followed.output
    assert followed.status == "failed" and "was not given" in followed.report
    assert not any(played.ran("restore", "lead") for played in followed.played)
    assert recovered.world.service == recovered.production and recovered.world.hosts["dr1"].isolated


@pytest.mark.slow(reason="plays a workflow of several jobs")
def test_a_restore_that_fails_ends_in_the_report(prepared: Site) -> None:
    prepared.lose_production()
    prepared.fail("restore", "dr1", "DISK_FULL")
    followed = Followed(prepared, APPROVED)
    assert followed.names[-2:] == ["restore", "report: restore"], followed.output
    assert followed.status == "failed" and "no client was redirected" in followed.report
    assert prepared.world.service == prepared.production


@pytest.mark.slow(reason="plays a workflow of several jobs")
def test_clients_are_served_although_no_node_can_join(recovered: Site) -> None:
    # A join is tried in check mode first.
    for host in ("spare1", "spare2") * 2:
        recovered.fail("cluster_join", host, "DISK_FULL")
    followed = Followed(recovered, APPROVED, APPROVED)
    assert followed.names[-2:] == ["expand", "report: expand"], followed.output
    assert followed.status == "failed" and "Clients use the recovered cluster" in followed.report
    assert recovered.world.service == recovered.cluster_on("dr1")


@pytest.mark.slow(reason="plays a workflow of several jobs")
@pytest.mark.parametrize(("failing", "grows"), [("backup_run", True), ("node_notes", False)])
def test_a_recovery_that_serves_grows_although_its_step_has_failed(recovered: Site, failing: str, grows: bool) -> None:
    recovered.fail(failing, "dr1", "DISK_FULL")
    followed = Followed(recovered, APPROVED, APPROVED)
    assert followed.names[-2:] == ["expand if clients are served", "report: redirect clients"], followed.output
    assert followed.status == "failed" and followed.steps[-2].status == "successful"
    assert bool(recovered.served_by()) == bool(recovered.cluster_on("spare2")) == grows


@pytest.mark.slow(reason="plays a workflow of several jobs")
def test_the_workflow_redirects_clients_from_another_host_when_the_store_is_lost(recovered: Site) -> None:
    recovered.world.hosts["store1"].alive = False
    followed = Followed(recovered, APPROVED, APPROVED, dsm_control_host="dr2", dsm_accept="STORE_UNREADABLE")
    told = "\n".join(played.summary for played in followed.played)
    assert recovered.world.service == recovered.cluster_on("dr1"), told

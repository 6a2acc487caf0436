# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The job template of ``report_readiness`` sends the heartbeat, and AWX records nothing of its URL."""

from __future__ import annotations

import pytest
import walker
from guide_site import GuideSite
from heartbeat_monitor import PATH, find_leaks, run_monitor
from site_jobs import play_job


@pytest.mark.parametrize("in_workflow", [False, True])
def test_a_rejected_heartbeat_fails_the_job_but_not_a_workflow(prepared: GuideSite, in_workflow: bool) -> None:
    templates = walker.objects("dr1", "store1")["job_templates"]
    (template,) = [one for one in templates if one["playbook"].endswith("report_readiness.yml")]
    variables = {**template["extra_vars"], "awx_job_id": 7, "awx_job_template_name": template["name"]}
    if in_workflow:
        variables.update(awx_workflow_job_id=6, dsm_fail_when="never")
    with run_monitor() as monitor:
        monitor.status = 404
        prepared.vault["vault_dsm_heartbeat_url"] = monitor.url
        prepared.variables["dsm_heartbeat_url"] = "{{ vault_dsm_heartbeat_url }}"
        prepared.variables["dsm_fail_when"] = "not_ready"
        job = walker.Job("report_readiness", False, variables, trusted=frozenset(template["extra_vars"]))
        played, artefacts = play_job(prepared, job)
    assert (played.code == 0) == in_workflow, played.output
    assert monitor.requests == [PATH]
    assert "HTTP status 404" in artefacts["kmsops_summary"]
    assert artefacts["kmsops_readiness"] == "at_risk"
    # The simulator records the arguments of each module in the file "calls".
    assert find_leaks(prepared.top, "calls") == []

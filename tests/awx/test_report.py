# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``report_failover`` gets the status of each step from AWX, and also works without an answer."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import awx_api
import pytest

ROOT = Path(__file__).resolve().parents[2]
#: No service listens on this port.
NOWHERE = {"ansible_host": "127.0.0.1", "ansible_port": 1, "dsm_address": "127.0.0.1"}


@pytest.mark.slow(reason="runs Ansible against a simulated AWX")
@pytest.mark.parametrize(("answers", "prefix"), [(True, "awx_"), (True, "tower_"), (False, "awx_")])
def test_the_report_has_the_status_of_each_approval(tmp_path: Path, answers: bool, prefix: str) -> None:
    awx = awx_api.Awx(set())
    awx.has_gateway = prefix == "tower_"
    job = {"id": 7, "type": "workflow_approval", "status": "failed", "timed_out": True}
    awx.ran = [{"identifier": "approve the restore", "summary_fields": {"job": job}}]
    given = {"id": 5, "type": "workflow_approval", "status": "successful"}
    awx.ran += [
        {"identifier": "first", "summary_fields": {"job": given}},
        {"identifier": "not run", "summary_fields": {}},
    ]
    awx.approvers = {5: "bob"}
    (tmp_path / "ansible_collections" / "kmsops").mkdir(parents=True)
    (tmp_path / "ansible_collections" / "kmsops" / "fortanix_dsm").symlink_to(ROOT)
    groups = {"dsm_dr_nodes": {"hosts": {"dr1": NOWHERE}}, "dsm_store": {"hosts": {"store1": NOWHERE}}}
    inventory = {"vars": {"ansible_become": True, "ansible_connection": "ssh"}, "children": groups}
    (tmp_path / "inventory.json").write_text(json.dumps({"all": inventory}))
    variables = {"dsm_failover_ended": "Nothing was changed.", "awx_workflow_job_id": 12}
    variables.update(awx_job_template_name="DSM report failover", awx_workflow_job_name="DSM fail over")
    argv = [str(Path(sys.executable).parent / "ansible-playbook"), "-i", "inventory.json", "-vvv"]
    done = subprocess.run(
        [*argv, "--extra-vars", json.dumps(variables).replace("awx_", prefix), "kmsops.fortanix_dsm.report_failover"],
        cwd=tmp_path,
        env={
            **os.environ,
            "ANSIBLE_COLLECTIONS_PATH": str(tmp_path),
            "ANSIBLE_HOME": str(tmp_path / "home"),
            "CONTROLLER_HOST": awx.url,
            "CONTROLLER_OAUTH_TOKEN": awx.token if answers else "a token that expired",
        },
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    awx.close()
    assert done.returncode != 0 and "SUMMARY" in done.stdout, done.stdout
    assert "Nothing was changed." in done.stdout and awx.token not in done.stdout
    told = " ".join(done.stdout.partition("\nSUMMARY ")[2].split())
    steps = "first: approved by the AWX user bob approve the restore: not answered in time"
    assert (steps if answers else "HTTP 401") in told, done.stdout
    assert 'launch the workflow "DSM fail over"' in told

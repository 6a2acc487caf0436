# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A job refuses to connect unless SSH host keys are checked."""

from __future__ import annotations

import json
import re
import time
from typing import Any

import pytest
import walker
from guide_site import GuideSite
from site_jobs import play_job

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import host_key_files, team_host_keys

ENABLED = {"ansible_host_key_checking": True}
OF_SETUP = team_host_keys.build_host_key_variables("known_hosts")
LAX = "-o StrictHostKeyChecking=no"


@pytest.mark.parametrize(
    ("variables", "of_ansible", "is_checked"),
    [
        ({}, False, False),
        ({}, True, True),
        ({"ansible_host_key_checking": "false"}, True, False),
        (ENABLED, False, True),
        ({"ansible_ssh_host_key_checking": "yes"}, False, True),
        ({"ansible_ssh_args": "-o 'StrictHostKeyChecking yes'"}, False, True),
        # Ansible's own option comes before these arguments.
        ({"ansible_ssh_common_args": "-o StrictHostKeyChecking=yes"}, False, False),
        ({**ENABLED, "ansible_ssh_common_args": LAX}, False, False),
        ({**ENABLED, "ansible_ssh_extra_args": "-oStrictHostKeyChecking=accept-new"}, False, False),
        ({**ENABLED, "ansible_ssh_common_args": f'-o ProxyCommand="ssh {LAX} jump"'}, False, True),
        ({**OF_SETUP, "ansible_ssh_common_args": LAX}, False, True),
        ({**OF_SETUP, "ansible_ssh_args": LAX}, False, False),
    ],
)
def test_one_unchecked_host_stops_a_job(variables: dict[str, Any], of_ansible: bool, is_checked: bool) -> None:
    hostvars = {"dr1": ENABLED, "store1": variables, "localhost": {}}

    def list_codes(accept: str) -> list[str]:
        planned = host_key_files.plan_job_host_keys(hostvars, list(hostvars), "", of_ansible, accept)
        return [reason["code"] for reason in planned["reasons"]]

    assert list_codes("HOST_KEY_CHANGED:store1") == ([] if is_checked else ["HOST_KEYS_UNCHECKED"])
    assert list_codes("HOST_KEYS_UNCHECKED") == []


def test_a_workflow_contacts_no_host_until_its_survey_has_the_printed_override(recovered: GuideSite) -> None:
    made = walker.objects("dr1", "store1", variables={"ansible_host_key_checking": False})
    recovered.world.controllers = ["localhost", "store1"]
    played = {}

    def launch(survey: dict[str, str], *steps: str) -> None:
        def run(job: walker.Job) -> walker.JobResult:
            if job.step not in steps:
                return walker.JobResult(1)
            played[job.step], artefacts = play_job(recovered, job)
            return walker.JobResult(played[job.step].code, artefacts=artefacts)

        walker.walk(made, run, [walker.DENIED], survey)

    now = time.strftime("%FT%TZ", time.gmtime(recovered.world.now()))
    launch({"dsm_accepted_by": "Ada", "dsm_disaster_at": now}, "plan", "report: plan")
    assert all(job.code != 0 and not job.calls for job in played.values())
    override = played["report: plan"].summary.partition("Override:")[2]
    (printed,) = re.findall(r'launch the workflow "DSM fail over" with (\{.*?\})', override)
    launch(json.loads(printed), "plan")
    assert played["plan"].code == 0, played["plan"].output


def test_check_setup_refuses_too(prepared: GuideSite) -> None:
    played = prepared.play("check_setup", awx_job_id=7, ansible_host_key_checking=False)
    assert played.code != 0 and "HOST_KEYS_UNCHECKED" in played.codes and not played.calls, played.output

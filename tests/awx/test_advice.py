# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a summary tells people to launch exists in AWX, and AWX takes its variables."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import awx_api
import pytest
from walker import KIT, objects

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output import awx_launch
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    THIS_RUN,
    format_command,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import summary

MADE = objects("dr1", "store1", prefix="Acme KMS", variables={"dsm_service_name": "dsm.example.com"})
TEMPLATES = {one["name"]: one for one in MADE["job_templates"]}
WORKFLOWS = {one["name"]: one for one in MADE["workflows"]}
STEPS = [
    (workflow, node)
    for workflow, made in WORKFLOWS.items()
    for node in made["nodes"]
    if node["unified_job_template"]["type"] == "job_template"
]
ANSWERS = {
    "Acme KMS fail over": {"dsm_accepted_by": "Ada L.", "dsm_backup_id": "latest", "dsm_control_host": "store1"},
    "Acme KMS fail back": {"dsm_attested_by": "Ada L.", "dsm_confirm": "dr1", "dsm_control_host": "store1"},
}
LAUNCH = re.compile(r'launch (the workflow )?"([^"]+)"( with the job type Check)?,?(?: with (\{.*\}))?$')


def job(template: str, check: bool = False, **variables: Any) -> RunNotes:
    run = RunNotes(Path(TEMPLATES[template]["playbook"]).stem, check, template=template, dr_node="dr1")
    run.note_variables({**TEMPLATES[template]["extra_vars"], **variables})
    return run


def step(workflow: str, node: dict[str, Any], **answers: str) -> RunNotes:
    variables = {**node["extra_data"], **ANSWERS[workflow], **answers, "awx_workflow_job_name": workflow}
    return job(node["unified_job_template"]["name"], node.get("job_type") == "check", **variables)


def advice(run: RunNotes, whole: str) -> str:
    run.failures = {"dr1": f"A: a. What to do: {whole}"}
    (line,) = [line.strip() for line in summary.format_run_summary(run, ["dr1"]) if line.startswith("    ")]
    return line


def launched(line: str) -> tuple[str, dict[str, Any]]:
    """Return the name and the variables of a launch, after checking them as AWX does."""
    found = LAUNCH.search(line)
    assert found, line
    is_workflow, name, check, text = found.groups()
    variables = json.loads(text or "{}")
    if is_workflow:
        questions = {one["variable"]: one for one in WORKFLOWS[name]["survey"]["spec"]}
        assert not check
        assert variables.keys() <= questions.keys()
        awx_api.Awx.answered(questions, variables)
    else:
        assert name in TEMPLATES
    return name, variables


def test_the_tables_are_those_of_the_kit() -> None:
    names = {key: one.get("name") or key.replace("_", " ") for key, one in KIT["job_templates"].items()}
    last_steps = tuple(names.pop(key) for key, one in KIT["job_templates"].items() if "playbook" in one)
    assert (names, last_steps) == (awx_launch.TEMPLATES, awx_launch.LAST_STEPS)
    for workflow, given in zip(awx_launch.WORKFLOWS, KIT["workflows"], strict=True):
        questions = {one["variable"]: one["required"] for one in given["survey"]["spec"]}
        assert workflow.name == given["name"]
        assert {**dict.fromkeys(workflow.required, True), **dict.fromkeys(workflow.optional, False)} == questions
        jobs = [step(name, node) for name, node in STEPS if name.endswith(workflow.name)]
        variables = {name for run in jobs if run.playbook == workflow.playbook for name in run.typed}
        assert set(workflow.sets) == variables - {*questions, *job("Acme KMS discover").typed, "awx_workflow_job_name"}


@pytest.mark.parametrize("options", [(), ("--check",)])
def test_each_job_can_name_each_playbook(options: tuple[str, ...]) -> None:
    for run in [*map(job, TEMPLATES), *(step(*one) for one in STEPS)]:
        for playbook in (*awx_launch.TEMPLATES, THIS_RUN):
            _name, variables = launched(advice(run, format_command(playbook, *options, dsm_accept="A")))
            assert variables.keys().isdisjoint({"dsm_control_host", "dsm_service_name"})


def test_a_failed_step_leads_to_its_workflow_with_the_same_answers() -> None:
    for workflow, node in STEPS:
        name, variables = launched(advice(step(workflow, node), format_command(THIS_RUN, dsm_accept="A")))
        assert (name, {**variables, "dsm_control_host": "store1"}) == (
            workflow,
            {**ANSWERS[workflow], "dsm_accept": "A"},
        )


def test_what_no_workflow_asks_for_is_left_to_an_administrator() -> None:
    workflow, node = next(one for one in STEPS if one[1]["identifier"] == "restore")
    line = advice(step(workflow, node), format_command(THIS_RUN, dsm_start_over="true"))
    assert line.startswith('have an administrator launch "Acme KMS restore on the DR node" with {')


def test_another_control_host_stays() -> None:
    run = job("Acme KMS cluster status", dsm_control_host="spare1")
    assert launched(advice(run, format_command("expand_cluster")))[1] == {"dsm_control_host": "spare1"}


def test_a_playbook_without_a_template_is_run_in_a_shell() -> None:
    assert advice(job("Acme KMS discover"), format_command("awx_setup")).startswith("ansible-playbook ")


def test_the_reports_name_templates_as_awx_has_them() -> None:
    for workflow, node in STEPS:
        steps = {one["identifier"] for one in WORKFLOWS[workflow]["nodes"]}
        named = re.findall('"([^"]+)"', node["extra_data"].get("dsm_failover_ended", ""))
        assert set(named) <= {*steps, *TEMPLATES}


def test_a_host_with_another_key_can_be_trusted_for_one_launch() -> None:
    run = step(*STEPS[0], dsm_accept="A")
    run.silent = {
        "dr1": summary.describe_ssh_failure("REMOTE HOST IDENTIFICATION HAS CHANGED! Host key verification failed.")
    }
    told = summary.format_run_summary(run, [])
    assert "No response from dr1: the SSH host key has changed" in told
    assert launched(told[-1])[1]["dsm_accept"] == "A,HOST_KEY_CHANGED:dr1"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a summary tells people to launch exists in AWX, and AWX takes its variables."""

from __future__ import annotations

import datetime
import json
import re
from pathlib import Path
from typing import Any

import awx_api
import pytest
from walker import KIT, objects

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    THIS_RUN,
    AnsibleCommand,
    build_command,
    build_rerun,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import DATA_LOSS, Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import awx_launch
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.failures import Failure
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.host_access import diagnose_connection
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import SummaryFields
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import awx_summary, masked_secrets, summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.line_wrapping import is_command_line
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_digest import PlanDigest

MADE = objects("dr1", "store1", prefix="Acme KMS", variables={"dsm_service_name": "dsm.example.com"})
TEMPLATES = {one["name"]: one for one in MADE["job_templates"]}
WORKFLOWS = {one["name"]: one for one in MADE["workflows"]}
STEPS = [
    (workflow, node)
    for workflow, made in WORKFLOWS.items()
    for node in made["nodes"]
    if node["unified_job_template"]["type"] == "job_template"
]
REQUIRED = {"dsm_accepted_by": "Ada L.", "dsm_disaster_at": "2030-01-01T02:00:00Z"}
ANSWERS = {
    "Acme KMS fail over": {**REQUIRED, "dsm_backup_id": "latest", "dsm_control_host": "store1"},
    "Acme KMS fail back": {"dsm_attested_by": "Ada L.", "dsm_confirm": "dr1", "dsm_control_host": "store1"},
}
LAUNCH = re.compile(r'launch (the workflow )?"([^"]+)"( with the job type Check)?,?(?: with (\{.*\}))?$')


def job(template: str, check: bool = False, **variables: Any) -> RunNotes:
    run = RunNotes(Path(TEMPLATES[template]["playbook"]).stem, check, template=template, dr_node="dr1")
    run.note_variables({**TEMPLATES[template]["extra_vars"], **variables})
    return run


def step(workflow: str, node: dict[str, Any], **answers: Any) -> RunNotes:
    variables = {**node["extra_data"], **ANSWERS[workflow], **answers, "awx_workflow_job_name": workflow}
    return job(node["unified_job_template"]["name"], node.get("job_type") == "check", **variables)


def advice(run: RunNotes, command: AnsibleCommand) -> str:
    run.failures = {"dr1": Failure((Problem("A", "a", Way("fix it", command)),))}
    return next(line.strip() for line in summary.format_run_summary(run, ["dr1"]) if is_command_line(line))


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
    assert (names, last_steps) == (awx_launch.TEMPLATES, awx_launch.ONLY_STEPS)
    for workflow, given in zip(awx_launch.WORKFLOWS, KIT["workflows"], strict=True):
        questions = {one["variable"]: one["required"] for one in given["survey"]["spec"]}
        assert (workflow.name, workflow.operation) == (given["name"], given["operation"])
        assert {**dict.fromkeys(workflow.required, True), **dict.fromkeys(workflow.optional, False)} == questions
        jobs = [step(name, node) for name, node in STEPS if name.endswith(workflow.name)]
        variables = {name for run in jobs if run.playbook == workflow.playbook for name in run.extra_vars}
        variables -= {"__dsm_asks_gate", awx_launch.AFTER_RESTORE}
        playbooks = [run.playbook for run in jobs if run.playbook != "report_failover"]
        assert workflow.runs == tuple(dict.fromkeys(playbooks))
        assert set(workflow.sets) == variables - {
            *questions,
            *job("Acme KMS discover").extra_vars,
            "awx_workflow_job_name",
        }


@pytest.mark.parametrize("check", [False, True])
def test_each_job_can_name_each_playbook(check: bool) -> None:
    for run in [*map(job, TEMPLATES), *(step(*one) for one in STEPS)]:
        for playbook in {*awx_launch.TEMPLATES, THIS_RUN} - {"discover"}:
            if run.awx_job.may_fail and playbook in ("prepare_dr_node", "rehearse", "test_dr_node"):
                continue
            _name, variables = launched(advice(run, AnsibleCommand(playbook, {"dsm_accept": "A"}, check)))
            assert variables.keys().isdisjoint({"dsm_control_host", "dsm_service_name"})


def test_a_failed_step_leads_to_its_workflow_with_the_same_answers() -> None:
    for workflow, node in STEPS:
        name, variables = launched(advice(step(workflow, node), build_rerun(dsm_accept="A")))
        assert (name, {**variables, "dsm_control_host": "store1"}) == (
            workflow,
            {**ANSWERS[workflow], "dsm_accept": "A"},
        )


def test_what_no_workflow_asks_for_is_left_to_an_administrator() -> None:
    workflow, node = next(one for one in STEPS if one[1]["identifier"] == "restore")
    line = advice(step(workflow, node), build_rerun(dsm_tries="5"))
    assert line.startswith('have an administrator launch "Acme KMS restore on the DR node" with {')


def test_another_control_host_stays() -> None:
    run = job("Acme KMS cluster status", dsm_control_host="spare1")
    assert launched(advice(run, build_command("expand_cluster")))[1] == {"dsm_control_host": "spare1"}


def test_a_playbook_without_a_template_is_run_in_a_shell() -> None:
    assert advice(job("Acme KMS discover"), build_command("awx_setup")).startswith("ansible-playbook ")


def test_the_inventory_is_updated_outside_awx() -> None:
    command, comment = advice(failover_step("report"), build_command("discover")).split("  # ")
    assert command == "ansible-playbook -i inventory kmsops.fortanix_dsm.discover" and "push" in comment


def test_a_host_with_another_key_can_be_trusted_for_one_launch() -> None:
    run = step(*STEPS[0], dsm_accept="A")
    run.inaccessible = {
        "dr1": diagnose_connection("REMOTE HOST IDENTIFICATION HAS CHANGED! Host key verification failed.")
    }
    told = summary.format_run_summary(run, [])
    assert "Warning:   Cannot query dr1: the SSH host key has changed." in told
    assert launched(told[-1])[1]["dsm_accept"] == "A,HOST_KEY_CHANGED:dr1"


def failover_step(name: str, **variables: Any) -> RunNotes:
    return step(*next(one for one in STEPS if one[1]["identifier"] == name), **variables)


@pytest.mark.parametrize("playbook", [THIS_RUN, "fail_over"])
def test_a_launch_has_all_answers_of_the_survey(playbook: str) -> None:
    answers = {
        "dsm_accepted_by": "Ada L.",
        "dsm_backup_id": "before:2030-01-01T03:00:00Z",
        "dsm_disaster_at": datetime.datetime(2030, 1, 1, 4, tzinfo=datetime.UTC),
        "dsm_accept": "A:dr1",
        "dsm_control_host": "store1",
        "dsm_store_group": "dsm_second_store",
    }
    expected = {**answers, "dsm_disaster_at": "2030-01-01T04:00:00Z", "dsm_accept": "A:dr1,B"}
    for name in ("status", "data loss", "expand", "report: redirect clients"):
        _name, printed = launched(advice(failover_step(name, **answers), build_command(playbook, dsm_accept="B")))
        assert {"dsm_control_host": "store1", **printed} == expected


def test_a_remedy_can_take_an_answer_back() -> None:
    run = failover_step("restore", dsm_control_host="dr2", dsm_backup_id="7")
    line = advice(run, build_rerun(dsm_control_host="store1", dsm_backup_id=""))
    assert launched(line)[1] == REQUIRED


@pytest.mark.parametrize("blank", [None, "", " "])
def test_a_launch_without_a_time_can_be_repeated(blank: str | None) -> None:
    line = advice(failover_step("plan", dsm_disaster_at=blank), build_rerun())
    assert launched(line)[1]["dsm_disaster_at"] == " "


START_OVER = {"dsm_start_over": "true", "dsm_attested_by": "Bob"}


@pytest.mark.parametrize("name", ["plan", "restore", "data loss"])
def test_keeping_a_cluster_and_starting_over_both_fit_the_survey(name: str) -> None:
    kept = {"dsm_accept": "HALF_DONE:0123abcd"}
    keep = build_command("fail_over", dsm_confirm="dr1", dsm_open_service="true", dsm_accepted_by="YOUR-NAME", **kept)
    for command, answers in ((keep, kept), (build_rerun(**START_OVER), START_OVER)):
        printed = launched(advice(failover_step(name), command))
        assert printed == ("Acme KMS fail over", {**REQUIRED, "dsm_backup_id": "latest", **answers})


@pytest.mark.parametrize("playbook", [THIS_RUN, "fail_over"])
@pytest.mark.parametrize(
    ("name", "has_created", "is_repeated"),
    [
        ("plan", False, True),
        ("report: approve the restore", False, True),
        ("restore", False, True),
        ("restore", True, False),
        ("report: restore", False, False),
        ("redirect clients", False, False),
        ("report: approve the redirection of clients", False, False),
    ],
)
def test_no_launch_starts_over_a_second_time(name: str, has_created: bool, is_repeated: bool, playbook: str) -> None:
    run = failover_step(name, **START_OVER)
    run.created = has_created
    _workflow, printed = launched(advice(run, build_command(playbook, dsm_accept="A")))
    assert printed.keys() & START_OVER.keys() == (START_OVER.keys() if is_repeated else set())


def test_a_wipe_during_the_expansion_is_left_to_an_administrator() -> None:
    name, printed = launched(advice(failover_step("expand"), build_rerun(dsm_attested_by="Bob")))
    assert (name, printed["dsm_attested_by"]) == ("Acme KMS expand cluster", "Bob")


def test_the_workflow_is_not_named_for_another_dr_node() -> None:
    line = advice(failover_step("plan"), build_command("fail_over", dsm_confirm="dr2"))
    assert launched(line)[1]["dsm_confirm"] == "dr2"


@pytest.mark.parametrize("name", ["status", "last backups", "readiness"])
def test_nobody_is_told_to_launch_what_comes_next(name: str) -> None:
    preview = Way("plan it", AnsibleCommand("fail_over", {"dsm_confirm": "dr1"}, check=True))
    told = fail_job(failover_step(name), Problem("A", "a", preview))
    assert told["kmsops_next_step"] == f"Next:      Plan it: {awx_launch.IN_A_LATER_STEP}."


def test_nobody_is_told_to_rehearse_on_the_node_that_is_about_to_be_restored() -> None:
    rehearsal = Way("prove it", build_command("rehearse", dsm_rehearsal_host="dr1"))
    told = fail_job(failover_step("readiness"), Problem("A", "a", rehearsal))
    assert told["kmsops_next_step"] == f"Next:      Prove it: {awx_launch.NOT_NOW}."


@pytest.mark.parametrize("is_restored", [True, False])
def test_the_report_has_no_data_loss_that_was_only_planned(is_restored: bool) -> None:
    run = failover_step("plan")
    run.note_plan("dr1", PlanDigest(data_loss="4 hours.", accepted_loss="By Ada.", goes_on=not is_restored))
    passed_on = awx_summary.build_job_artefacts(run, [], awx_summary.build_job_summary(run, []), str)
    assert "4 hours." in passed_on["kmsops_verdict"] and "By Ada." in passed_on["kmsops_summary"]
    assert ("Data loss: 4 hours.\nWarning:   By Ada." in fail_report(**passed_on)["kmsops_summary"]) is is_restored


def test_a_text_is_printed_unchanged_and_an_override_becomes_a_launch() -> None:
    told = fail_job(job("Acme KMS rehearse"), Problem("A", "test -e a=b has failed", risk=DATA_LOSS))
    assert "Error:     A: test -e a=b has failed." in told["kmsops_summary"].splitlines()
    assert launched(told["kmsops_next_step"]) == ("Acme KMS rehearse", {"dsm_accept": "A"})


def fail_job(run: RunNotes, *problems: Problem) -> dict[str, str]:
    run.failures = {"dr1": Failure(problems)}
    told = awx_summary.build_job_summary(run, ["dr1"])
    return awx_summary.build_job_artefacts(run, ["dr1"], told, masked_secrets.mask_secrets)


def fail_report(*of_status: Way, name: str = "redirect clients", **variables: Any) -> dict[str, str]:
    run = failover_step(f"report: {name}", **variables)
    run.note_message("", "localhost", SummaryFields(result=["It has ended."]))
    run.outlook = SummaryFields(next=of_status)
    return fail_job(run, Problem("", "It has ended."))


def list_launches(text: str) -> list[tuple[str, dict[str, Any]]]:
    return [launched(line) for line in text.splitlines() if is_command_line(line)]


def test_the_report_repeats_the_step_that_has_stopped_the_workflow() -> None:
    passed_on: dict[str, str] = {}
    for name in ("last backups", "redirect clients", "expand if clients are served"):
        passed_on.update(fail_job(failover_step(name, **passed_on), Problem("A", name)))
    assert fail_report(**passed_on, awx_user_name="bob")["kmsops_summary"].splitlines() == [
        "Result:    It has ended.",
        "Error:     A: redirect clients.",
        "Note:      AWX user bob launched this workflow. The name in its survey is Ada L.",
        "Next:      After fixing the error:",
        f'    launch the workflow "Acme KMS fail over" with {json.dumps({**REQUIRED, "dsm_backup_id": "latest"})}',
    ]


def test_the_report_gives_the_reason_of_a_job_that_stopped_for_a_manual_step() -> None:
    run = failover_step("redirect clients")
    run.note_message("", "dr1", SummaryFields(result=["Waiting (REDIRECT_BY_HAND)."], severity="caution"))
    run.summarised = {"dr1"}
    report = fail_report(**fail_job(run, Problem("REDIRECT_BY_HAND", "waiting")))["kmsops_summary"]
    assert "Error:     Waiting (REDIRECT_BY_HAND)." in report.splitlines()


@pytest.mark.parametrize(
    ("name", "has_created", "command"),
    [
        ("restore", False, build_rerun()),
        ("restore", True, build_rerun(dsm_accept="B")),
        ("restore", False, build_rerun(dsm_tries="007")),
        ("plan", False, build_command("fail_over", dsm_confirm="dr2")),
        ("expand", False, build_rerun(dsm_attested_by="Bob")),
    ],
)
def test_the_report_has_the_launches_of_the_failed_job(name: str, has_created: bool, command: AnsibleCommand) -> None:
    run = failover_step(name, **START_OVER)
    run.created = has_created
    of_job = fail_job(run, Problem("A", "a", Way("fix it", command), risk=DATA_LOSS))
    of_report = fail_report(name=name, **START_OVER, **of_job)
    assert of_report["kmsops_next_step"] == of_job["kmsops_next_step"]
    assert list_launches(of_report["kmsops_summary"]) == list_launches(of_job["kmsops_summary"]) != []


def test_the_report_states_a_problem_once_that_it_shares_with_the_failed_job() -> None:
    problem = Problem("VARIABLE_INVALID", "a is wrong", "correct it")
    run = failover_step("report: plan", **fail_job(failover_step("plan"), problem))
    run.note_message("", "localhost", SummaryFields(result=["It has ended."]))
    run.note_message("status", "dr1", SummaryFields(warning=[Problem(problem.code, problem.message)]))
    told = fail_job(run, problem)
    assert (told["kmsops_summary"].count("a is wrong"), told["kmsops_summary"].count("Correct it")) == (1, 1)
    assert told["kmsops_subject"] == "Acme KMS failover incomplete"


def test_a_secret_is_masked_before_it_is_encoded(monkeypatch: pytest.MonkeyPatch) -> None:
    secrets = r'canary"\\é|true|1'
    monkeypatch.setattr(masked_secrets, "_mask_registered", lambda text: re.sub(secrets, "****", text))
    of_step = fail_job(failover_step("redirect clients"), Problem("A", 'the password is canary"\\é'))
    report = fail_report(**of_step)
    assert "canary" not in str([of_step, report]) and "A: the password is ****." in report["kmsops_summary"]


def test_the_report_has_a_launch_after_a_job_that_was_killed() -> None:
    assert launched(fail_report(dsm_accept="A")["kmsops_next_step"])[1]["dsm_accept"] == "A"


def test_artefacts_have_no_secret_and_no_template_or_command_of_a_user() -> None:
    given = {"dsm_accepted_by": f"{{{{{{ 6 * 7 }}}}\n{build_command('abort_recovery').line}", "dsm_api_key": "canary"}
    of_step = fail_job(failover_step("restore", **given), Problem("A", "a file is named {% if x %} {# {{{ y"))
    for text in (*of_step.values(), *fail_report(**given, **of_step).values()):
        assert not re.search(r"\{[{%#]|canary|abort recovery", text)


def test_the_next_step_has_each_launch_with_its_code() -> None:
    no_drill = Problem("NO_DRILL", "none", Way("rehearse", build_command("rehearse")))
    not_read = Problem("NOT_READ", "unverified", Way("verify", build_command("verify_backups")))
    assert fail_job(failover_step("readiness"), no_drill, not_read)["kmsops_next_step"].splitlines() == [
        f"Next:      1. NO_DRILL: rehearse: {awx_launch.NOT_NOW}.",
        "           2. NOT_READ: verify:",
        '    have an administrator launch "Acme KMS verify backups" with {"dsm_disaster_at": "2030-01-01T02:00:00Z"}',
    ]


def test_the_report_takes_the_next_step_of_the_status_and_keeps_the_answers() -> None:
    finish = Way("finish it", build_command("fail_over", dsm_confirm="dr1", dsm_open_service="true"))
    words, launch = fail_report(finish, dsm_accept="A")["kmsops_next_step"].splitlines()
    assert words == "Next:      Finish it:" and launched(launch)[1]["dsm_accept"] == "A"

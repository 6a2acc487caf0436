# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes what to launch in AWX instead of a shell command. No side effects.

The tables repeat ``playbooks/vars/awx_kit.yml``. ``tests/awx/test_advice.py`` checks that they match.
"""

from __future__ import annotations

import json
import typing as t

from ...module_utils._base.output.playbook_commands import (
    HOST,
    THIS_RUN,
    YOUR_NAME,
    AnsibleCommand,
    build_command,
    build_rerun,
    format_value,
)
from ...module_utils._base.parsers.host_keys import CHANGED
from ...module_utils._base.problems import Way
from ...module_utils._base.reasons import parse_accepted_codes

Values = t.Mapping[str, t.Any]

#: The variable that holds the values common to all job templates, which a launch need not repeat
PRESET = "__dsm_awx_preset"
#: The variable that marks steps whose failure does not stop their workflow
ANYWAY = "__dsm_goes_on_anyway"
#: The variable that marks the steps after a workflow's restore
AFTER_RESTORE = "__dsm_after_restore"
#: The answers that allow one wipe of the DR node. Every step gets them, but those after the restore ignore them.
WIPE_ANSWERS = ("dsm_start_over", "dsm_attested_by")
#: Printed instead of a launch that is not needed
IN_A_LATER_STEP = "this workflow does that in a later step"
NOT_NOW = "do not launch this while the workflow is running"
LAUNCH_WORKFLOW = "launch the workflow"
#: Playbooks that need a DR node to themselves
_ON_A_DR_NODE = ("prepare_dr_node", "rehearse", "test_dr_node")
_NAMED_AS_THEIR_PLAYBOOKS = """
    abort_recovery build_recovery_kit check_appliance check_setup check_templates clean_sources cluster_status
    configure_backup create_recovery_account declare_production discover escrow_parts expand_cluster label_datacenters
    list_backups move_production prepare_dr_node prune_backups quorum_watch recover_nodes rehearse replace_node
    replicate_backups report_failover report_readiness save_former_production ship_backups simulate_quorum test_dr_node
    verify_backups
"""
#: The job template of each playbook that has one, without the prefix
TEMPLATES = {
    **{playbook: playbook.replace("_", " ") for playbook in _NAMED_AS_THEIR_PLAYBOOKS.split()},
    "fail_back": "take production home",
    "fail_over": "restore on the DR node",
}
#: Job templates that only workflows launch
ONLY_STEPS = ("finish fail back", "ship last backups")
_USUAL_PREFIX = "DSM "
_DISASTER_AT = "dsm_disaster_at"
#: AWX accepts a space as the answer to a required question, and playbooks read it as no answer.
_BLANK_ANSWER = " "
_OF_BOTH_SURVEYS = ("dsm_accept", "dsm_control_host", "dsm_store_group")


class AwxWorkflow(t.NamedTuple):
    """A workflow. Its only inputs are the answers to its survey."""

    name: str
    #: what its report calls it
    operation: str
    #: the playbook whose steps are approved in this workflow
    playbook: str
    #: the variables of the questions that must be answered, each with a placeholder
    required: t.Mapping[str, str]
    optional: tuple[str, ...]
    #: the variables that it gives to that playbook itself
    sets: tuple[str, ...]
    #: the playbooks of its steps before the report, in their order
    runs: tuple[str, ...]


WORKFLOWS = (
    AwxWorkflow(
        name="fail over",
        operation="failover",
        playbook="fail_over",
        required={"dsm_accepted_by": YOUR_NAME, _DISASTER_AT: "YYYY-MM-DDTHH:MM:SSZ"},
        optional=("dsm_backup_id", *WIPE_ANSWERS, *_OF_BOTH_SURVEYS),
        sets=("dsm_confirm", "dsm_open_service"),
        runs=("cluster_status", "ship_backups", "report_readiness", "fail_over", "expand_cluster"),
    ),
    AwxWorkflow(
        name="fail back",
        operation="failback",
        playbook="fail_back",
        required={"dsm_attested_by": YOUR_NAME, "dsm_confirm": HOST},
        optional=_OF_BOTH_SURVEYS,
        sets=("dsm_accepted_by", "dsm_open_service"),
        runs=("cluster_status", "report_readiness", "fail_back"),
    ),
)


class AwxJob(t.NamedTuple):
    """The currently running AWX job."""

    template: str
    playbook: str
    #: all of its extra variables
    variables: Values
    #: the extra variables that a launch may repeat
    shown: Values
    has_failed: bool

    @property
    def may_fail(self) -> bool:
        """Whether the workflow allows this job to fail."""
        return bool(self.variables.get(ANYWAY))

    @property
    def stops_workflow(self) -> bool:
        """Whether this job's failure stops its workflow, which must then be launched again."""
        return bool(self.workflow) and self.has_failed and not self.may_fail

    @property
    def prefix(self) -> str:
        """The prefix shared by all AWX names, or the default if it cannot be derived from a custom template's name."""
        names = (*ONLY_STEPS, TEMPLATES.get(self.playbook, self.playbook.replace("_", " ")))
        return next((self.template[: -len(name)] for name in names if self.template.endswith(name)), _USUAL_PREFIX)

    @property
    def workflow(self) -> AwxWorkflow | None:
        """The workflow that this job belongs to."""
        name = self.variables.get("awx_workflow_job_name")
        return next((workflow for workflow in WORKFLOWS if name == self.prefix + workflow.name), None)


def has_job_template(playbook: str) -> bool:
    """Return whether AWX can run a playbook."""
    return playbook == THIS_RUN or playbook in TEMPLATES


def describe_awx_launch(job: AwxJob, playbook: str, values: Values, check: bool) -> str:
    """Describe what to launch in AWX. A workflow is preferred, because not all users may bypass its approvals.

    :param playbook: the playbook to run, or :data:`THIS_RUN` to repeat this job
    :param values: the launch variables, which must not be secret
    """
    if _is_a_later_step(job, playbook, values):
        return IN_A_LATER_STEP
    if job.may_fail and playbook in _ON_A_DR_NODE:
        return NOT_NOW
    if playbook == "discover":
        # A job cannot change the inventory, which comes from Git.
        outside = build_command(playbook, dsm_accept=values.get("dsm_accept", ""))
        return f"{outside.line}  # in a checkout of the AWX project, then push the changes"
    workflow = _find_workflow(job, playbook, check)
    if workflow and _accepts_variables(workflow, job, values):
        answers = _drop_preset_values(job, _build_survey_answers(workflow, job, values))
        return f'{LAUNCH_WORKFLOW} "{job.prefix}{workflow.name}"{_format_extra_vars(answers)}'
    values = _drop_preset_values(job, values)
    name = job.template if playbook == THIS_RUN else job.prefix + TEMPLATES[playbook]
    mode = " with the job type Check" if check else ""
    # A user who may launch the workflow may not be allowed to launch anything else.
    who = "have an administrator " if job.workflow else ""
    return f'{who}launch "{name}"{mode}{"," if check and values else ""}{_format_extra_vars(values)}'


def launches_workflow(job: AwxJob, command: AnsibleCommand) -> bool:
    """Return whether operators carry out a command by launching a workflow."""
    workflow = _find_workflow(job, command.playbook, command.check)
    return workflow is not None and _accepts_variables(workflow, job, command.variables)


def build_host_key_fix(hosts: t.Iterable[str]) -> list[Way]:
    """Return the fix for unknown SSH host keys. The override works without Git, which may also be lost."""
    check = (
        "if these hosts were not replaced or reinstalled, another machine may be responding. Otherwise, add their "
        "keys to the project (docs/options/awx.md)"
    )
    again = build_rerun(dsm_accept=",".join(f"{CHANGED}:{host}" for host in hosts))
    return [Way(check), Way("to trust their current keys for one launch", again, is_override=True)]


def _drop_preset_values(job: AwxJob, values: Values) -> Values:
    preset = job.variables.get(PRESET) or {}
    return {name: value for name, value in values.items() if name not in preset or preset[name] != value}


def _is_a_later_step(job: AwxJob, playbook: str, values: Values) -> bool:
    """Return whether a later step in the job's workflow will run the playbook with these variables."""
    workflow = job.workflow
    if not workflow or job.stops_workflow or job.playbook not in workflow.runs:
        return False
    comes_later = playbook in workflow.runs[workflow.runs.index(job.playbook) + 1 :]
    is_last_stage = all(job.variables.get(name) for name in workflow.sets)
    comes_again = playbook == job.playbook == workflow.playbook and not is_last_stage
    has_same_answers = _build_survey_answers(workflow, job, values) == _build_survey_answers(workflow, job, {})
    return (comes_later or comes_again) and has_same_answers and _accepts_variables(workflow, job, values)


def _find_workflow(job: AwxJob, playbook: str, check: bool) -> AwxWorkflow | None:
    """Return the workflow for a playbook. Workflows have no check mode, but a rerun repeats the planning step."""
    if playbook == THIS_RUN:
        return job.workflow
    if check:
        return None
    return next((workflow for workflow in WORKFLOWS if workflow.playbook == playbook), None)


def _accepts_variables(workflow: AwxWorkflow, job: AwxJob, values: Values) -> bool:
    """Return whether a workflow would pass all of these variables to its steps."""
    known = (*workflow.required, *workflow.optional, *workflow.sets)
    # A step receives its preset variables again at the next launch.
    of_the_step = job.variables if job.workflow == workflow else {}
    hosts = {format_value(given.get("dsm_confirm")) for given in (values, of_the_step)} - {""}
    is_for_another_dr_node = "dsm_confirm" in workflow.sets and len(hosts) > 1
    if is_for_another_dr_node:
        return False
    only_attests = "dsm_attested_by" in values and "dsm_start_over" not in values
    would_ignore_the_name = job.workflow == workflow and job.playbook == "expand_cluster" and only_attests
    if would_ignore_the_name:
        return False
    needed = _drop_preset_values(job, values)
    return all(name in known or of_the_step.get(name) == value for name, value in needed.items())


def _build_survey_answers(workflow: AwxWorkflow, job: AwxJob, values: Values) -> dict[str, str]:
    """Return a workflow's survey answers as text. Within the same workflow, earlier answers are kept."""
    earlier = job.shown if job.workflow == workflow else {}
    placeholders = dict(workflow.required)
    if job.workflow == workflow and _DISASTER_AT in placeholders:
        # A launch without a time, such as the watcher's, is repeated without one.
        placeholders[_DISASTER_AT] = _BLANK_ANSWER
    answers = {}
    for name, placeholder in placeholders.items():
        given = (_format_answer(values.get(name)), _format_answer(earlier.get(name)))
        answers[name] = next((text for text in given if text.strip() not in ("", YOUR_NAME)), placeholder)
    for name in workflow.optional:
        answers[name] = _format_answer(values.get(name, earlier.get(name)))
    accepted = [*parse_accepted_codes(earlier.get("dsm_accept")), *parse_accepted_codes(values.get("dsm_accept"))]
    answers["dsm_accept"] = ",".join(dict.fromkeys(accepted))
    return {name: answer for name, answer in answers.items() if answer}


def _format_answer(value: t.Any) -> str:
    return ",".join(map(format_value, value)) if isinstance(value, list) else format_value(value)


def _format_extra_vars(values: Values) -> str:
    """Return variables as JSON, which the launch form and ``awx/launch -e`` both accept."""
    return f" with {json.dumps(values, ensure_ascii=False)}" if values else ""

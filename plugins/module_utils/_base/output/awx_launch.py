# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Writes what to launch in AWX, in place of a command for a shell. Pure.

The tables repeat ``playbooks/vars/awx_kit.yml``. ``tests/awx/test_advice.py`` holds them equal.
"""

from __future__ import annotations

import json
import typing as t

from ..parsers.host_keys import CHANGED
from .playbook_commands import HOST, THIS_RUN, YOUR_NAME, format_command, format_value

Values = t.Mapping[str, t.Any]

#: The variable of job templates with the values that they all have, so that no launch repeats them
PRESET = "__dsm_awx_preset"
_NAMED_AS_THEIR_PLAYBOOKS = """
    abort_recovery build_recovery_kit check_appliance check_setup check_templates clean_sources cluster_status
    configure_backup declare_production discover escrow_parts expand_cluster label_datacenters list_backups
    move_production prepare_dr_node prune_backups quorum_watch recover_nodes rehearse replace_node replicate_backups
    report_failover report_readiness save_former_production ship_backups simulate_quorum test_dr_node verify_backups
"""
#: The job template of each playbook that has one, without the prefix
TEMPLATES = {
    **{playbook: playbook.replace("_", " ") for playbook in _NAMED_AS_THEIR_PLAYBOOKS.split()},
    "fail_back": "take production home",
    "fail_over": "restore on the DR node",
}
#: Job templates that only workflows launch
LAST_STEPS = ("finish fail back",)
_USUAL_PREFIX = "DSM "
_OF_BOTH_SURVEYS = ("dsm_accept", "dsm_control_host", "dsm_store_group")


class AwxWorkflow(t.NamedTuple):
    """A workflow, which takes nothing but the answers to its questions."""

    name: str
    #: the playbook whose steps it lets people approve
    playbook: str
    #: the variables of the questions that must be answered, each with a placeholder
    required: t.Mapping[str, str]
    optional: tuple[str, ...]
    #: the variables that it gives to that playbook itself
    sets: tuple[str, ...]


WORKFLOWS = (
    AwxWorkflow(
        name="fail over",
        playbook="fail_over",
        required={"dsm_accepted_by": YOUR_NAME},
        optional=("dsm_backup_id", "dsm_disaster_at", *_OF_BOTH_SURVEYS),
        sets=("dsm_confirm", "dsm_open_service"),
    ),
    AwxWorkflow(
        name="fail back",
        playbook="fail_back",
        required={"dsm_attested_by": YOUR_NAME, "dsm_confirm": HOST},
        optional=_OF_BOTH_SURVEYS,
        sets=("dsm_accepted_by", "dsm_open_service"),
    ),
)


class AwxJob(t.NamedTuple):
    """The job in AWX that is running."""

    template: str
    playbook: str
    #: all of its extra variables
    variables: Values

    @property
    def prefix(self) -> str:
        """What all names begin with. A template of the team may not show that."""
        names = (*LAST_STEPS, TEMPLATES.get(self.playbook, self.playbook.replace("_", " ")))
        return next((self.template[: -len(name)] for name in names if self.template.endswith(name)), _USUAL_PREFIX)

    @property
    def workflow(self) -> AwxWorkflow | None:
        """The workflow that it is a step of."""
        name = self.variables.get("awx_workflow_job_name")
        return next((workflow for workflow in WORKFLOWS if name == self.prefix + workflow.name), None)


def has_job_template(playbook: str) -> bool:
    """Return whether AWX can run a playbook."""
    return playbook == THIS_RUN or playbook in TEMPLATES


def describe_awx_launch(job: AwxJob, playbook: str, values: Values, check: bool) -> str:
    """Return what to launch: a workflow if one can do it, because not everybody may pass its approvals by.

    :param playbook: :data:`THIS_RUN` for what this job does
    :param values: the variables of the launch, none of which is secret
    """
    preset = job.variables.get(PRESET) or {}
    values = {name: value for name, value in values.items() if name not in preset or preset[name] != value}
    workflow = _find_workflow(job, playbook, check)
    if workflow and _accepts_variables(workflow, job, values):
        answers = _build_survey_answers(workflow, job, values)
        return f'launch the workflow "{job.prefix}{workflow.name}"{_format_extra_vars(answers)}'
    name = job.template if playbook == THIS_RUN else job.prefix + TEMPLATES[playbook]
    mode = " with the job type Check" if check else ""
    # Whoever reads this in a workflow may have no role for anything else.
    who = "have an administrator " if job.workflow else ""
    return f'{who}launch "{name}"{mode}{"," if check and values else ""}{_format_extra_vars(values)}'


def format_host_key_remedy(hosts: t.Iterable[str]) -> str:
    """Return how a job goes on with hosts whose SSH host key it does not know. Git may be lost, too."""
    again = format_command(THIS_RUN, dsm_accept=",".join(f"{CHANGED}:{host}" for host in hosts))
    return (
        "What to do: if nobody has replaced or reinstalled these hosts, another machine may respond. Otherwise add "
        f"their keys to the project (docs/awx.md), or trust those that they show to one launch: {again}"
    )


def _find_workflow(job: AwxJob, playbook: str, check: bool) -> AwxWorkflow | None:
    """Return the workflow that runs a playbook. It has no check mode, but its step that plans is repeated with it."""
    if playbook == THIS_RUN:
        return job.workflow
    if check:
        return None
    return next((workflow for workflow in WORKFLOWS if workflow.playbook == playbook), None)


def _accepts_variables(workflow: AwxWorkflow, job: AwxJob, values: Values) -> bool:
    """Return whether the steps of a workflow would get all of these variables."""
    known = (*workflow.required, *workflow.optional, *workflow.sets)
    # What a step has got without a question, it gets again.
    of_the_step = job.variables if job.workflow == workflow else {}
    return all(name in known or of_the_step.get(name) == value for name, value in values.items())


def _build_survey_answers(workflow: AwxWorkflow, job: AwxJob, values: Values) -> dict[str, str]:
    """Return the answers to the questions of a workflow, which are texts. Within it, earlier answers stay."""
    earlier = job.variables if job.workflow == workflow else {}
    answers = {}
    for name in (*workflow.required, *workflow.optional):
        given = [_format_answer(values.get(name))]
        if name in workflow.required:
            given.append(_format_answer(earlier.get(name)))
        named = [text for text in given if text not in ("", YOUR_NAME)]
        answers[name] = named[0] if named else workflow.required.get(name, "")
    return {name: answer for name, answer in answers.items() if answer}


def _format_answer(value: t.Any) -> str:
    return ",".join(map(format_value, value)) if isinstance(value, list) else format_value(value)


def _format_extra_vars(values: Values) -> str:
    """Return variables as the field of a launch takes them, and ``awx/launch -e``."""
    return f" with {json.dumps(values, ensure_ascii=False)}" if values else ""

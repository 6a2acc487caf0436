# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of a summary carry the options of the run, and each way on of a refusal can be pasted."""

from __future__ import annotations

import json
import subprocess
from typing import Any

import pytest
from ansible.parsing.splitter import parse_kv

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    build_command,
    build_rerun,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import UNCHECKED, Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import pasteable_commands, reason_wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.line_wrapping import is_command_line
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.task_results import (
    read_task_failure,
)

CANARY = "canary-7f3a"
BEGIN = "ansible-playbook -i inventory kmsops.fortanix_dsm."
DECIDED = {
    "dsm_confirm": "dr1",
    "dsm_start_over": True,
    "dsm_attested_by": "Ada",
    "dsm_accepted_by": "Ada",
    "dsm_open_service": "true",
    "dsm_accept": ["STALE"],
    "dsm_run_id": "r1",
    "dsm_also_dead": "n3",
    "dsm_backup_now": True,
}


ACCEPTED = "-e \"dsm_accepted_by='YOUR-NAME'\""
ATTESTED = "-e \"dsm_attested_by='YOUR-NAME'\""


def rerun(**variables: str) -> Way:
    return Way("rerun", build_rerun(**variables))


def run_playbook(playbook: str, **variables: str) -> Way:
    return Way("run it", build_command(playbook, **variables))


AGAIN = rerun()
ATTEST = rerun(dsm_attested_by="YOUR-NAME")
ACCEPT = rerun(dsm_accepted_by="YOUR-NAME")
START_OVER = rerun(dsm_start_over="true", dsm_attested_by="YOUR-NAME")


def reason(code: str, *ways: str | Way, hard: bool = True) -> Problem:
    return Problem(code, "why", ways, risk=None if hard else UNCHECKED)


def failed(*refusal: Way | Problem, file: dict[str, Any] | None = None, **typed: Any) -> RunNotes:
    """Return a run of ``fail_over`` that was refused for these reasons, or with these fixes."""
    reasons = [(part if isinstance(part, Problem) else reason("A", part)).as_dict() for part in refusal]
    result = reason_wording.build_refusal_result(reasons)
    run = RunNotes("fail_over", failures={"dr1": read_task_failure(result)}, dr_node="dr1")
    if file:
        run.note_variables(file, "my site.yml")
    run.note_variables(typed)
    return run


def commands(run: RunNotes) -> list[str]:
    """Return the commands of a summary, without their usual beginning."""
    return [
        line.strip().removeprefix(BEGIN) for line in summary.format_run_summary(run, ["dr1"]) if is_command_line(line)
    ]


def test_other_commands_get_what_describes_the_site_and_no_decision() -> None:
    site = {"dsm_store_group": "second", "dsm_start_timeout": 900, "dsm_source_hashes": False}
    run = failed(run_playbook("expand_cluster"), dsm_backup_id="00000007", dsm_keep=1, **DECIDED, **site)
    assert commands(run) == [
        "expand_cluster -e dsm_store_group=second -e dsm_start_timeout=900 -e dsm_source_hashes=false"
    ]


def test_the_chosen_backup_goes_to_fail_over_unless_the_command_names_one() -> None:
    offered = [run_playbook("fail_over", dsm_confirm="HOST"), run_playbook("fail_over", dsm_backup_id="latest")]
    assert commands(failed(*offered, dsm_backup_id="before:2026-11-22 12:00:00Z")) == [
        "fail_over -e dsm_confirm=dr1 -e dsm_backup_id=before:2026-11-22T12:00:00Z",
        "fail_over -e dsm_backup_id=latest",
    ]


def test_the_chosen_dr_node_does_not_go_to_a_command_for_another_one() -> None:
    run = failed(
        run_playbook("prepare_dr_node", dsm_confirm="dr1"),
        run_playbook("prepare_dr_node", dsm_confirm="dr2"),
        dsm_dr_host="dr1",
    )
    assert commands(run) == [
        "prepare_dr_node -e dsm_confirm=dr1 -e dsm_dr_host=dr1",
        "prepare_dr_node -e dsm_confirm=dr2",
    ]


def test_a_file_is_repeated_and_its_decisions_are_taken_back() -> None:
    file = {"dsm_api_key": CANARY, "dsm_keep": 50, "dsm_confirm": "dr2", "dsm_start_over": True, "dsm_backup_id": "07"}
    run = failed(run_playbook("fail_over", dsm_confirm="dr1"), run_playbook("ship_backups"), file=file)
    assert commands(run) == [
        "fail_over -e '@my site.yml' -e dsm_confirm=dr1 -e dsm_start_over= -e dsm_backup_id=07",
        "ship_backups -e '@my site.yml' -e dsm_confirm= -e dsm_start_over= -e dsm_backup_id=",
    ]
    assert "omit" not in " ".join(summary.format_run_summary(run, ["dr1"]))


def test_a_file_wins_over_an_earlier_option() -> None:
    run = failed(run_playbook("ship_backups"), dsm_store_group="first")
    run.note_variables({"dsm_store_group": "second"}, "site.yml")
    assert commands(run) == ["ship_backups -e @site.yml"]


@pytest.mark.parametrize("template", ["", "DSM restore on the DR node"])
@pytest.mark.parametrize(
    "secret",
    [
        {"dsm_api_key": CANARY},
        {"dsm_probe_system_password": CANARY},
        {"dsm_backup": {"scp": {"password": CANARY}}},
        {"dsm_backup": f"password: {CANARY}"},
        {"dsm_recovery_sources": [{"password": CANARY}]},
        {"dsm_isolate_argv": ["firewall", CANARY]},
        {"dsm_join_extra_args": ["--token", CANARY]},
        {"dsm_awx_project_url": f"https://ada:{CANARY}@git.example.com"},
        {"dsm_service_name": f"{{{{ '{CANARY}' }}}}"},
        {"dsm_apikey": CANARY},
        {"ansible_become_password": CANARY},
        {CANARY: "the rest of a password with a blank"},
    ],
)
def test_no_secret_is_repeated(secret: dict[str, Any], template: str) -> None:
    run = failed(reason("A", run_playbook("ship_backups"), hard=False), **secret)
    run.template = template
    told = summary.format_run_summary(run, ["dr1"])
    assert len(commands(run)) == 2 and CANARY not in "".join(told)
    assert sum("may be secret" in line for line in told) == (0 if template else 1)


def test_each_variable_that_belongs_in_a_vault_counts_as_secret() -> None:
    secrets = [one.name for one in variables.VARIABLES if "in a vault" in one.meaning]
    assert secrets and not any(pasteable_commands.may_be_shown(name, CANARY) for name in secrets)


def test_without_a_command_nothing_is_said_of_omitted_options() -> None:
    assert summary.format_run_summary(failed(reason("A"), dsm_api_key=CANARY), ["dr1"])[1:] == ["Error:     A: why."]


def test_the_run_is_repeated_with_all_its_options_and_the_additions() -> None:
    run = failed(reason("B:dr1:2030-01-01", hard=False), **DECIDED, dsm_store_group="second")
    run.check, run.own_options, run.options = True, " --limit dr1", " -K"
    _plain, repeated = commands(run)
    assert repeated == (
        "fail_over -e dsm_confirm=dr1 -e dsm_start_over=true -e \"dsm_attested_by='Ada'\" -e \"dsm_accepted_by='Ada'\""
        " -e dsm_open_service=true -e dsm_accept=STALE,B:dr1:2030-01-01 -e dsm_run_id=r1 -e dsm_also_dead=n3"
        " -e dsm_backup_now=true -e dsm_store_group=second --check --limit dr1 -K"
    )


def test_what_a_file_accepts_stays_accepted() -> None:
    run = failed(reason("B", hard=False), file={"dsm_accept": ["A"], "dsm_confirm": "dr1"})
    assert commands(run)[-1] == "fail_over -e '@my site.yml' -e dsm_accept=A,B"


def test_a_run_that_has_started_over_is_not_told_to_do_so_again() -> None:
    run = failed(reason("A", AGAIN), file={"dsm_start_over": True}, dsm_attested_by="Ada", dsm_confirm="dr1")
    run.created = True
    assert commands(run) == ["fail_over -e '@my site.yml' -e dsm_confirm=dr1 -e dsm_start_over="]


def test_ctrl_c_after_starting_over_does_not_ask_for_the_same_command() -> None:
    run = failed(dsm_confirm="dr1", dsm_start_over="true", dsm_attested_by="Ada")
    assert summary.format_interruption(run, "Wipe")[1].startswith("Next:      Rerun the same command.")
    run.created = True
    assert summary.format_interruption(run, "Restore")[-1] == f"    {BEGIN}fail_over -e dsm_confirm=dr1"


def test_a_name_that_was_given_is_not_asked_for_again() -> None:
    run = failed(reason("A", START_OVER), dsm_attested_by="Ada")
    assert commands(run) == ["fail_over -e \"dsm_attested_by='Ada'\" -e dsm_start_over=true"]


@pytest.mark.parametrize(
    ("refusal", "options"),
    [
        pytest.param(
            [reason("A", ACCEPT), reason("B", hard=False), reason("C", hard=False)],
            [ACCEPTED, f"{ACCEPTED} -e dsm_accept=B,C"],
            id="the override includes the name that is also needed",
        ),
        pytest.param(
            [reason("A", rerun(dsm_also_dead="n1")), reason("A", rerun(dsm_also_dead="n2"))],
            ["-e dsm_also_dead=n1,n2"],
            id="lost nodes add up",
        ),
        pytest.param(
            [reason("A", rerun(dsm_backup_id="07"), START_OVER)],
            ["-e dsm_backup_id=07", f"-e dsm_start_over=true {ATTESTED}"],
            id="two alternatives",
        ),
        pytest.param(
            [reason("A", rerun(dsm_accept="A"), ATTEST)],
            ["-e dsm_accept=A", ATTESTED],
            id="two confirmations as alternatives",
        ),
        pytest.param(
            [reason("A", ATTEST, hard=False), reason("B", hard=False)],
            [ATTESTED, "-e dsm_accept=A,B"],
            id="a fix is an alternative to overriding its reason",
        ),
        pytest.param(
            [reason("A", START_OVER), reason("B", ACCEPT), reason("C", hard=False)],
            [f"-e dsm_start_over=true {ATTESTED}", ACCEPTED, f"{ACCEPTED} -e dsm_accept=C"],
            id="starting over stands alone",
        ),
        pytest.param(
            [reason("A", rerun(dsm_confirm="dr1")), reason("A", rerun(dsm_confirm="dr2"))],
            ["-e dsm_confirm=dr1", "-e dsm_confirm=dr2"],
            id="contradictions",
        ),
        pytest.param([reason("A", AGAIN), reason("B", Way("repeat it", build_rerun()))], [""], id="again, once"),
        pytest.param([reason("A", "name hosts, as in -e dsm_move_to=a:b")], [], id="an example"),
    ],
)
def test_the_commands_of_a_refusal(refusal: list[Problem], options: list[str]) -> None:
    assert commands(failed(*refusal)) == [f"fail_over {one}".strip() for one in options]


def test_the_error_of_a_module_keeps_the_overrides_of_its_task() -> None:
    error = Refused("No.", reasons=[reason("B", hard=False)])
    error.accepted = ["A"]
    run = RunNotes("fail_over", failures={"dr1": read_task_failure(error.as_result())})
    assert commands(run) == ["fail_over", "fail_over -e dsm_accept=A,B"]


def test_the_run_is_repeated_after_the_command_that_it_waits_for() -> None:
    run = failed(reason("A", run_playbook("ship_backups"), AGAIN, hard=False))
    assert commands(run) == ["ship_backups", "fail_over", "fail_over -e dsm_accept=A"]


def test_no_command_is_printed_twice() -> None:
    run = failed(reason("A", run_playbook("ship_backups"), "wait"), reason("B", run_playbook("ship_backups")))
    assert commands(run) == ["ship_backups"]
    assert summary.format_run_summary(run, ["dr1"])[-1].endswith("(use the ship_backups command above).")


@pytest.mark.parametrize(
    ("start", "whole"),
    [
        (
            {"kit": True},
            "./recover.sh fail_over -e \"dsm_accepted_by='A B'\" -e dsm_disaster_at= -e dsm_accept=A",
        ),
        ({"template": "DSM go on"}, 'launch "DSM go on" with {"dsm_accepted_by": "A B", "dsm_accept": "A"}'),
        (
            {"own_file": "our.yml"},
            "ansible-playbook -i inventory our.yml -e \"dsm_accepted_by='A B'\" -e dsm_disaster_at= -e dsm_accept=A",
        ),
    ],
)
def test_a_run_is_repeated_as_it_was_started(start: dict[str, Any], whole: str) -> None:
    run = failed(reason("A", hard=False), dsm_accepted_by="A B", dsm_disaster_at="")
    vars(run).update(start)
    assert commands(run)[-1] == whole


@pytest.mark.parametrize(
    "name",
    ["Ada", "Ada Example", "Ada O'Neil", "'t Hooft", 'Ada "the Count" O\'Neil', "Zoë; $HOME `id` \\n!", "A. B., Jr."],
)
def test_a_name_survives_the_summary_the_shell_and_ansible(name: str) -> None:
    (repeated,) = commands(failed(reason("A", AGAIN), dsm_accepted_by=name))
    (named,) = commands(failed(run_playbook("fail_over", dsm_accepted_by=name)))
    assert repeated == named
    words = subprocess.run(["sh", "-c", f"printf '%s\\n' {repeated}"], capture_output=True, text=True, check=True)
    _playbook, _flag, given = words.stdout.splitlines()
    assert (json.loads(given) if given.startswith("{") else parse_kv(given)) == {"dsm_accepted_by": name}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of which facts the summary of a run reports, and in which field."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.host_access import diagnose_connection
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    THIS_RUN,
    format_command,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.rerun_offers import Offer
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.run_notes import (
    FailureReport,
    PlanDigest,
    RunNotes,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.summary_fields import SummaryFields
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import UNCHECKED, Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.reason_wording import build_refusal_result
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.next_steps.work_wording import format_way
from ansible_collections.kmsops.fortanix_dsm.plugins.modules.show import build_message_result
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import summary, task_results

RERUN = format_command(THIS_RUN)
HARD = Problem("NOT_LISTED", "spare1 is not listed", "list it")
SOFT = Problem("NO_VERSION", "the version is unknown", "set it", risk=UNCHECKED)


def show(run: RunNotes, place: str = "", host: str = "dr1", **options: Any) -> RunNotes:
    """Record a task of module show. Without a place, it is a task that has not run before."""
    shown = build_message_result(options)
    fields = SummaryFields.from_result(shown["fields"])
    run.note_message(place or str(len(run.shown)), host, fields, shown["is_lasting"])
    return run


def fail(run: RunNotes, result: dict[str, Any], host: str = "dr1") -> RunNotes:
    run.failures[host] = task_results.read_failure_message(result)
    run.failure_reports[task_results.read_own_message(result)] = task_results.read_failure_report(result)
    return run


def refuse(*reasons: Problem, notes: tuple[str, ...] = ()) -> RunNotes:
    return fail(RunNotes("x"), build_refusal_result([reason.as_dict() for reason in reasons], notes=notes))


def plan(run: RunNotes, **digest: Any) -> RunNotes:
    run.note_plan("dr1", PlanDigest(**digest))
    return run


def summarise(run: RunNotes, *failed: str) -> dict[str, Any]:
    return summary.build_run_summary(run, failed).fields.as_result()


# -- the first line ----------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("state", "failed", "result", "severity"),
    [
        ({}, (), "OK. x made no changes.", "good"),
        ({"touched": True}, (), "OK. x succeeded.", "good"),
        ({"check": True, "touched": True}, (), "CHECK MODE. x made no changes.", "good"),
        (
            {"check": True, "wrote_canary": True},
            (),
            "CHECK MODE. x made no changes except to the canary value.",
            "good",
        ),
        ({}, ("a",), "FAILED. x made no changes.", "bad"),
        ({"touched": True}, ("a",), "FAILED. x did not finish.", "bad"),
    ],
)
def test_the_result_states_the_outcome(
    state: dict[str, Any], failed: tuple[str, ...], result: str, severity: str
) -> None:
    assert summarise(RunNotes("x", **state), *failed) == {"result": [result], "severity": severity}


def test_the_latest_result_comes_first_and_the_hosts_of_one_task_keep_their_order() -> None:
    run = show(RunNotes("x"), "role", "spare1", result="2 nodes.")
    show(run, "role", "spare2", result="3 nodes.")
    fields = summarise(show(run, result="AT RISK", severity="caution"))
    assert fields == {"result": ["AT RISK", "2 nodes.", "3 nodes."], "severity": "caution"}


def test_a_failure_after_a_good_result_is_reported_first_and_cancels_its_next_step() -> None:
    run = fail(show(RunNotes("x"), result="Done.", note="A fact.", next="Celebrate."), {"msg": "NO_DISK: full."})
    assert summarise(run, "dr1") == {
        "result": ["FAILED. x made no changes.", "Done."],
        "error": ["NO_DISK: full."],
        "severity": "bad",
    }


def test_a_summarised_failure_keeps_its_own_result_unless_another_host_fails() -> None:
    run = show(plan(RunNotes("x"), goes_on=True), result="Waiting.", severity="caution", next="Update DNS.")
    run.failures = {"dr1": "Task failed: Stop.", "dr2": "NO_DISK: full."}
    run.failure_reports["Stop."] = FailureReport(offers=[Offer("rerun")], is_summarised=True)
    assert summarise(run, "dr1") == {"result": ["Waiting."], "next": ["Update DNS."], "severity": "caution"}
    assert summarise(replace(run, silent={"a": "SSH refused"}), "dr1")["warning"] == ["SSH refused: a"]
    assert summary.is_waiting_for_operator(run, ["dr1"], summary.build_run_summary(run, ["dr1"]))
    both = summarise(run, "dr1", "dr2")
    assert (both["result"][0], both["error"]) == ("FAILED. x made no changes.", ["dr2: NO_DISK: full."])


def test_the_options_become_fields_except_for_the_details() -> None:
    run = show(RunNotes("x"), clients="dr1", result="Done.", note="A fact.", details="Hidden.")
    fields = summarise(run)
    assert (fields["clients"], fields["result"], fields["note"]) == (["dr1"], ["Done."], ["A fact."])
    assert "Hidden." not in str(fields)


# -- errors ------------------------------------------------------------------------------------------------------------


def test_a_refusal_has_an_error_for_each_reason_and_offers_the_override_last() -> None:
    fields = summarise(refuse(HARD, SOFT, notes=("Approve the join.",)), "dr1")
    assert fields["result"] == ["REFUSED. x made no changes."]
    assert fields["error"] == [
        "NOT_LISTED: spare1 is not listed. Fix: list it.",
        "NO_VERSION: the version is unknown. Fix: set it.",
    ]
    assert fields["warning"] == ["Approve the join."]
    (step,) = fields["next"]
    assert step.endswith(f"NO_VERSION only: {RERUN} -e dsm_accept=NO_VERSION")


def test_a_shared_fix_is_spelled_out_once() -> None:
    first, second = summarise(refuse(HARD, Problem("NOT_KNOWN", "why", HARD.remedy)), "dr1")["error"]
    assert HARD.remedy in first
    assert second.endswith("Fix: the same as for NOT_LISTED.")


def test_the_reasons_of_a_module_survive_a_rescue_that_repeats_its_message() -> None:
    result = Refused("Nothing was reset.", remedy="Call the vendor.", reasons=[HARD, SOFT]).as_result()
    run = fail(RunNotes("x"), result)
    fields = summarise(fail(run, {"msg": f"{result['msg']} Fix: {result['remedy']}"}), "dr1")
    assert fields["result"][1:] == ["Nothing was reset."]
    assert [error.partition(":")[0] for error in fields["error"]] == ["NOT_LISTED", "NO_VERSION"]
    assert fields["next"][0] == "Call the vendor."


def test_a_failure_that_quotes_a_refusal_and_a_warning_reports_each_fact_once() -> None:
    run = show(refuse(HARD, notes=("Approve the join.",)), warning="NOT_RECORDED: no log.")
    quoted = build_message_result({"warning": "NOT_RECORDED: no log."})["msg"]
    fields = summarise(fail(run, {"msg": f"{run.failures['dr1']}\n{quoted}"}), "dr1")
    assert [error.partition(":")[0] for error in fields["error"]] == ["NOT_LISTED", "NOT_RECORDED"]
    assert fields["warning"] == ["Approve the join."]


def test_an_error_without_reasons_gets_its_code() -> None:
    run = fail(RunNotes("x"), Refused("The disk is \x1b[2Jfull.", "NO_DISK", "Free space.").as_result())
    assert summarise(run, "dr1")["error"] == ["NO_DISK: The disk is \\x1b[2Jfull. Fix: Free space."]


def test_a_text_is_split_at_its_codes_and_reported_once_for_all_hosts() -> None:
    cause = "NO_DISK: one\nsee there\nNO_KEY: two\nsee there"
    run = RunNotes("x", failures={"a": cause, "b": f"Task failed: {cause}"})
    assert summarise(run, "a", "b")["error"] == ["NO_DISK: one\nsee there", "NO_KEY: two\nsee there"]


@pytest.mark.parametrize(
    "text", ["Then run ship_backups.", "Repair it, and run this again.", "To wipe it, add -e dsm_start_over=true"]
)
def test_wording_alone_never_produces_a_command(text: str) -> None:
    fields = summarise(RunNotes("x", failures={"a": text}), "a")
    assert (fields["error"], fields.get("next")) == ([text], None)


def test_offers_stay_with_a_message_that_another_task_quotes_and_with_no_other() -> None:
    reports = {
        "A: a. Wait.": FailureReport(offers=[Offer("Wait")]),
        "B: rescued.": FailureReport(offers=[Offer("add", (("dsm_accept", "B"),))]),
    }
    fields = summarise(RunNotes("x", failures={"a": "Still isolated: A: a. Wait."}, failure_reports=reports), "a")
    assert (fields["error"], fields.get("next")) == ([f"Still isolated: A: a. Wait. {RERUN}."], None)


@pytest.mark.parametrize("variable", [("$(id)", "1"), ("dsm_run_id", "{{ id }}")])
def test_a_host_cannot_put_code_into_an_offer(variable: tuple[str, str]) -> None:
    run = RunNotes("x", failures={"a": "add it"})
    run.failure_reports["add it"] = FailureReport(offers=[Offer("add it", (variable,))])
    assert summary.format_run_summary(run, ["a"])[-1] == "    ansible-playbook -i inventory kmsops.fortanix_dsm.x"


# -- warnings and unreachable hosts ------------------------------------------------------------------------------------


@pytest.mark.parametrize("failed", [(), ("dr1",)])
def test_no_warning_is_dropped(failed: tuple[str, ...]) -> None:
    many = [f"Warning {number}." for number in range(60)]
    run = show(RunNotes("x", announced={"First round."}), "task", warning="First round.")
    show(run, "task", warning=many)
    plan(run, fields=SummaryFields(result=["Done."], warning=["Keep them off."]))
    assert summarise(run, *failed)["warning"] == ["First round.", *many, "Keep them off."]


def test_hosts_with_the_same_cause_share_one_entry() -> None:
    nodes = [f"dsm{number}" for number in range(1, 10)]
    run = RunNotes("verify_backups", silent=dict.fromkeys(nodes, "SSH refused"))
    offline = summarise(run, "dsm1")
    assert offline["error"] == [f"SSH refused: {', '.join(nodes)}"]
    assert "controller" in offline["next"][0]
    run.note_response("dsm9")
    assert summary.format_run_summary(run, ["dsm1"])[-1] == "    ansible -i inventory -m ping dsm1"
    assert summarise(run)["warning"] == [f"SSH refused: {', '.join(nodes[:-1])}"]


def test_an_offline_controller_is_reported_once_even_if_there_are_other_steps() -> None:
    def summarise_offline(step: str) -> dict[str, Any]:
        return summarise(show(RunNotes("x", silent=dict.fromkeys("ab", "SSH timed out")), next=step))

    assert "VPN" in summarise_offline("Preview a failover.")["warning"][-1]
    advised = summarise_offline("Check this controller's network connection, including any VPN.")
    assert advised["warning"] == ["SSH timed out: a, b"]


def test_a_host_that_an_error_reports_as_unreachable_is_not_listed_again() -> None:
    problem = diagnose_connection("Connection timed out")
    run = RunNotes("x", failures={"dr1": f"NO_STORE: a, b.example, c-1: {problem.why}."}, heard={"dr1"})
    for host in "abc":
        run.note_unasked(host, problem)
    assert summarise(run, "dr1")["error"][1:] == ["SSH timed out: b, c"]


def test_a_failed_login_reports_the_option_that_helps() -> None:
    denied = diagnose_connection("Permission denied (publickey).")
    run = RunNotes("x", inaccessible=dict.fromkeys("ab", denied), inventory="a,b,")
    *words, command = summary.format_run_summary(run, ["a", "b"])
    assert "--private-key" in " ".join(words)
    assert command == "    ansible -i a,b, -m ping a,b"


# -- plans -------------------------------------------------------------------------------------------------------------


def test_a_plan_is_omitted_once_there_is_a_result_except_in_check_mode() -> None:
    for check, steps in ((False, None), (True, ["1. verify", "Start a backup."])):
        run = plan(RunNotes("x", check=check), steps=["1. verify"], goes_on=True)
        assert summarise(show(run, plan="Start a backup.", result="Intact.")).get("plan") == steps


def test_the_result_of_a_plan_replaces_the_messages_of_its_steps_unless_they_last() -> None:
    run = plan(RunNotes("x"), fields=SummaryFields(clients=["None"]), restore_notes=["Selected.", "Lost."])
    show(run, result="Shipped.", note="A fact.", backups="1 new")
    show(run, note="The last backup is 7.", is_lasting=True)
    plan(run, fields=SummaryFields(result=["Done."], clients=["dr1"], next=["Grow."]))
    assert summarise(run) == {
        "result": ["Done."],
        "clients": ["dr1"],
        "note": ["The last backup is 7.", "Lost."],
        "next": ["Grow."],
        "severity": "good",
    }


def test_a_failed_run_keeps_only_its_lasting_notes() -> None:
    run = plan(RunNotes("x", failures={"dr1": "A: a."}), restore_notes=["Selected."])
    show(run, note="A fact.")
    show(run, note="The last backup is 7.", is_lasting=True)
    assert summarise(run, "dr1")["note"] == ["The last backup is 7."]


def test_only_the_notes_of_the_last_restore_stay() -> None:
    run = plan(plan(plan(RunNotes("x"), restore_notes=["Selected 2."]), restore_notes=["Selected 1."]))
    assert summarise(run)["note"] == ["Selected 1."]


def test_a_failed_step_is_followed_by_the_command_that_resumes() -> None:
    run = RunNotes("x", failures={"dr1": "A: a."})
    plan(run, fields=SummaryFields(clients=["None"]), standing_meanwhile=["Some"], goes_on=True)
    fields = summarise(run, "dr1")
    assert fields["clients"] == ["Some"]
    assert fields["next"][0].endswith(RERUN)
    assert summary.format_interruption(run, "Redirect")[1] == "Clients:   Some"
    run.is_in_a_step = False
    fields = summarise(run, "dr1")
    assert (fields["clients"], fields.get("next")) == (["None"], None)


def test_an_interruption_keeps_the_warnings_of_the_plan() -> None:
    run = RunNotes("prepare_dr_node")
    run.note_plan("dr1", PlanDigest(fields=SummaryFields(warning=["dr1 is still a member."])))
    assert "Warning:   dr1 is still a member." in summary.format_interruption(run, "Ship")


def test_the_back_out_is_offered_last_once_the_join_has_begun() -> None:
    run = RunNotes("prepare_dr_node")
    run.note_plan("dr1", PlanDigest(goes_on=True, back_out_meanwhile=["Back out."]))
    assert summary.format_interruption(run, "Join")[-1].endswith("Back out.")
    rerun, back_out = summary.build_run_summary(fail(run, {"msg": "It broke."}), ["dr1"]).fields.next
    assert (rerun.startswith("Fix the error"), back_out) == (True, "Back out.")
    run.is_in_a_step = False  # as after a refusal by the preflight checks
    assert not summary.build_run_summary(run, ["dr1"]).fields.next


# -- next steps and other facts ----------------------------------------------------------------------------------------


def test_the_next_playbook_of_the_first_day_is_suggested_except_in_a_workflow() -> None:
    run = RunNotes("prepare_dr_node", changes={"a": ["Join", "Join"], "b": ["Join"]}, dr_node="dr1")
    assert summary.format_changed_tasks(run) == ["Changed on a, b: Join"]
    assert summary.format_run_summary(run, [])[-1].endswith(".rehearse -e dsm_rehearsal_host=dr1")
    run.is_in_workflow = True
    assert "next" not in summarise(run)


def test_a_job_reports_the_site_only_if_it_needs_attention() -> None:
    run = RunNotes("x", outlook=SummaryFields(clients=["dc1"]), failures={"a": "TOO_OLD: x."})
    assert "clients" not in summarise(run, "a")
    run.outlook = run.outlook._replace(next=[f"Fail over: {format_command('fail_over')}"])
    fields = summarise(run, "a")
    assert (fields["clients"], fields["next"]) == (["dc1"], run.outlook.next)


def test_each_report_is_listed_once() -> None:
    assert summarise(RunNotes("x", pages=["/srv/a.html", "/srv/a.html"]))["report"] == ["/srv/a.html"]


@pytest.mark.parametrize(
    ("check", "deleted", "kept"), [(False, "Deleted", "Kept"), (True, "Would delete", "Would keep")]
)
def test_database_copies_are_listed_once_even_if_the_run_fails(check: bool, deleted: str, kept: str) -> None:
    copy = {"path": "/k/2", "until": "2026-01-31T12:00:00Z", "notes": ["odd"]}
    run = RunNotes("fail_over", check=check)
    for result in ({"kept": copy, "expired": ["/k/1"]}, {"kept": copy}, {"kept": None}):
        run.note_copies("dr1", result)
    assert summarise(run, "dr1")["note"] == [
        f"{kept} the database of dr1 until 2026-01-31 in /k/2",
        f"{deleted} an expired database copy on dr1: /k/1",
        "The copy on dr1: odd",
    ]
    run.note_copies("dr2", {"kept": copy})
    assert summarise(run, "dr1")["note"][0].endswith("of dr1, dr2 until 2026-01-31 in /k")


def test_notes_printed_before_the_steps_are_only_repeated_if_they_have_a_command() -> None:
    notes = ["A fact.", f"Later: {format_command('ship_backups')}"]
    assert summarise(show(RunNotes("x", announced=set(notes)), note=notes))["note"] == notes[1:]


def test_a_refusal_that_offers_a_rerun_does_not_also_recommend_the_refused_command() -> None:
    kept = ["Mount the disk.", f"Start it. Then ship: {format_command('x')}", f"Go on: {format_command('x', a='b')}"]
    run = refuse(SOFT)
    run.outlook = SummaryFields(next=[*kept, f"Ship: {format_command('x')}"])
    *steps, override = summarise(run, "dr1")["next"]
    assert steps == kept and "dsm_accept=NO_VERSION" in override


def test_a_host_that_cannot_be_queried_is_named_and_its_cause_is_stated_once() -> None:
    denied = diagnose_connection("Permission denied (publickey).")
    run = refuse(Problem("HOST_UNREACHABLE", denied.why, denied.remedy))
    run.note_unasked("dr1", denied)
    (error,) = summarise(run, "dr1")["error"]
    assert error.startswith("dr1: HOST_UNREACHABLE")

    run = show(RunNotes("x", inaccessible={"dr1": denied}), next=f"Repair dr1: {denied.why}.")
    (warning,) = summarise(run)["warning"]
    assert "dr1" in warning and denied.remedy in warning and denied.why not in warning


def test_a_step_refers_to_a_fix_that_has_already_been_printed() -> None:
    fixes = {"NO_NAME": HARD.remedy, "NO_DISK": "mount it", "NO_BACKUP": "mount it"}
    blocked = tuple(Problem(code, "it is so", fix) for code, fix in fixes.items())
    run = refuse(HARD)
    run.outlook = SummaryFields(next=format_way(Way(blocked=blocked), is_alternative=True))
    (step,) = summarise(run, "dr1")["next"]
    first, _second, third = step.splitlines()
    assert HARD.remedy not in step and step.count("mount it") == 1
    assert HARD.code in first and "NO_DISK" in third


def test_a_further_fix_does_not_repeat_the_fix_of_its_error() -> None:
    run = RunNotes("x", failures={"dr1": "Stop."})
    run.failure_reports["Stop."] = FailureReport([HARD], remedy=f"{HARD.remedy}. Do not reset this host.")
    (step,) = summarise(run, "dr1")["next"]
    assert HARD.remedy not in step and step.endswith("Do not reset this host.")

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of which facts the summary of a run reports, and in which field."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.action.show import build_message_result
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    build_command,
    build_rerun,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import (
    DATA_LOSS,
    UNCHECKED,
    Problem,
    Way,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.severity import Severity
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.host_access import (
    CHECK_CONTROLLER,
    diagnose_connection,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.reason_wording import (
    build_failure_result,
    build_refusal_result,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import SummaryFields
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import summary, task_results
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_digest import PlanDigest

RERUN = build_rerun()
SHIP = Way("ship the backups", build_command("ship_backups"))
HARD = Problem("NOT_LISTED", "spare1 is not listed", "list it")
SOFT = Problem("NO_VERSION", "the version is unknown", "set it", risk=UNCHECKED)


def show(run: RunNotes, place: str = "", host: str = "dr1", **options: Any) -> RunNotes:
    """Record a task of module show. Without a place, it is a task that has not run before."""
    shown = build_message_result(options)
    fields = SummaryFields.from_result(shown["fields"])
    run.note_message(place or str(len(run.shown)), host, fields, shown["is_lasting"])
    return run


def fail(run: RunNotes, result: dict[str, Any], host: str = "dr1") -> RunNotes:
    run.failures[host] = task_results.read_task_failure(result)
    return run


def refuse(*reasons: Problem, notes: tuple[str, ...] = ()) -> RunNotes:
    return fail(RunNotes("x"), build_refusal_result([reason.as_dict() for reason in reasons], notes=notes))


def plan(run: RunNotes, **digest: Any) -> RunNotes:
    run.note_plan("dr1", PlanDigest(**digest))
    return run


def summarise(run: RunNotes, *failed: str) -> dict[str, Any]:
    """Return the fields that are not empty. A problem is given as its code and message."""
    fields = summary.build_run_summary(run, failed).fields._asdict()
    severity = fields.pop("severity")
    return {
        **{name: list(map(name_entry, entries)) for name, entries in fields.items() if entries},
        "severity": severity,
    }


def name_entry(entry: Any) -> Any:
    return ": ".join(filter(None, [entry.code, entry.message])) if isinstance(entry, Problem) else entry


def broken(**state: Any) -> RunNotes:
    return fail(RunNotes("x", **state), {"msg": "It broke."})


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
    fail(fail(run, {"msg": "Stop."}), {"msg": "Task failed: NO_DISK: full."}, "dr2")
    run.summarised.add("dr1")
    assert summarise(run, "dr1") == {"result": ["Waiting."], "next": ["Update DNS."], "severity": "caution"}
    assert summarise(replace(run, silent={"a": "SSH refused"}), "dr1")["warning"] == ["SSH refused: a"]
    assert summary.is_waiting_for_operator(run, ["dr1"], summary.build_run_summary(run, ["dr1"]))
    both = summarise(run, "dr1", "dr2")
    assert (both["result"][0], both["error"]) == ("FAILED. x made no changes.", ["NO_DISK: full."])


def test_the_options_become_fields_except_for_the_details() -> None:
    run = show(RunNotes("x"), clients="dr1", result="Done.", note="A fact.", details="Hidden.")
    fields = summarise(run)
    assert (fields["clients"], fields["result"], fields["note"]) == (["dr1"], ["Done."], ["A fact."])
    assert "Hidden." not in str(fields)


# -- errors ------------------------------------------------------------------------------------------------------------


def test_a_refusal_has_its_fixes_under_next_and_its_override_under_its_own_label() -> None:
    fields = summarise(refuse(HARD, replace(SOFT, ways=(SHIP,), risk=DATA_LOSS), notes=("Approve the join.",)), "dr1")
    assert fields["result"] == ["REFUSED. x made no changes."]
    assert fields["error"] == ["NOT_LISTED: spare1 is not listed", "NO_VERSION: the version is unknown"]
    assert fields["warning"] == ["Approve the join."]
    assert fields["next"] == [Way("NOT_LISTED: list it"), SHIP._replace(text=f"NO_VERSION: {SHIP.text}")]
    (override,) = fields["override"]
    assert override.command == build_rerun(dsm_accept="NO_VERSION") and "lost" in override.text


def test_an_override_is_never_the_first_command() -> None:
    by_name = Way("to go on", build_rerun(dsm_attested_by="YOUR-NAME"), is_override=True)
    for problem in (SOFT, Problem("WAS_OPENED", "why", ["find out", by_name])):
        fields = summarise(refuse(problem), "dr1")
        assert [way.command for way in fields["next"]] == [None, RERUN]
        assert len(fields["override"]) == 1


def test_an_override_in_the_fix_for_a_whole_failure_is_not_a_next_step() -> None:
    wipe = Way("to wipe it", build_rerun(dsm_accept="HALF_DONE"), is_override=True)
    fields = summarise(fail(RunNotes("x"), Refused("No.", remedy=[wipe], reasons=[HARD]).as_result()), "dr1")
    assert ([way.command for way in fields["next"]], fields["override"]) == ([None, RERUN], [wipe])


def test_fixes_with_one_code_name_their_own_problems() -> None:
    missing = [Problem("MISSING", "A is empty", "set it to x"), Problem("MISSING", "why", "set it to y", subject="B")]
    assert summarise(refuse(*missing), "dr1")["next"] == [Way("A is empty: set it to x"), Way("B: set it to y")]


def test_the_rerun_follows_the_fixes_of_all_errors() -> None:
    down = [Problem("DOWN", host, [f"start {host}", Way("then rerun", RERUN)]) for host in ("a1", "a2")]
    assert [way.command for way in summarise(refuse(*down), "dr1")["next"]] == [None, None, RERUN]


def test_a_shared_fix_is_printed_once() -> None:
    assert summarise(refuse(HARD, Problem("NOT_KNOWN", "why", HARD.ways)), "dr1")["next"] == list(HARD.ways)


def test_the_reasons_of_a_module_survive_a_rescue() -> None:
    error = Refused("Nothing was reset.", remedy=[*HARD.ways, "Call the vendor."], reasons=[HARD, SOFT])
    added = Problem("ISOLATION_STAYS", "dr1 is still isolated", SHIP)
    result = build_refusal_result([added.as_dict()], after=[build_failure_result(error.as_result())])
    fields = summarise(fail(RunNotes("x"), result), "dr1")
    assert fields["result"] == ["FAILED. x made no changes.", "Nothing was reset."]
    assert [error.partition(":")[0] for error in fields["error"]] == ["NOT_LISTED", "NO_VERSION", "ISOLATION_STAYS"]
    assert [way.command for way in fields["next"]] == [None, None, SHIP.command, None]
    assert fields["next"][-1] == Way("Call the vendor.")


def test_an_error_without_reasons_gets_its_code_and_no_control_characters() -> None:
    run = fail(RunNotes("x"), Refused("The disk is \x1b[2Jfull.", "NO_DISK", "Free space.").as_result())
    assert summary.format_run_summary(run, ["dr1"])[1:] == [
        "Error:     NO_DISK: The disk is \\x1b[2Jfull.",
        "Next:      Free space.",
    ]


def test_a_failure_is_reported_once_for_all_hosts_and_lists_them_only_if_the_causes_differ() -> None:
    run = fail(fail(RunNotes("x"), {"msg": "It broke."}, "a"), {"msg": "Task failed: It broke."}, "b")
    assert summarise(run, "a", "b")["error"] == ["It broke."]
    assert summarise(fail(run, {"msg": "Full."}, "c"), "a", "b", "c")["error"] == ["a, b: It broke.", "c: Full."]


def test_a_long_series_is_abbreviated_but_each_step_keeps_its_problem() -> None:
    empty = [Problem("EMPTY", f"backup {number} is empty", "check the job") for number in range(168)]
    last = Problem("EMPTY", "the newest backup is empty", SHIP)
    scoped = [replace(SOFT, message=f"host{number}", scope=f"host{number}") for number in range(9)]
    fields = summarise(refuse(*empty, last, *scoped), "dr1")
    assert len(fields["error"]) == 4 + 1 + len(scoped)
    assert f"EMPTY: {last.message}" in fields["error"] and any("165 more" in error for error in fields["error"])
    assert SHIP.command in [way.command for way in fields["next"]]


def test_the_assessment_selects_the_steps_for_its_own_findings() -> None:
    findings = [Problem("LATE", f"Backup {number} is late.", SHIP, severity=Severity.NO_BACKUPS) for number in range(9)]
    fields = summarise(show(RunNotes("x"), error=[finding.as_dict() for finding in findings]))
    assert len(fields["error"]) == len(findings) and "next" not in fields


@pytest.mark.parametrize(
    "text", ["Repair it. Fix: rerun.", "To wipe it, add -e dsm_start_over=true", SHIP.command.line]
)
def test_wording_alone_never_produces_a_step(text: str) -> None:
    fields = summarise(fail(RunNotes("x"), {"msg": text}), "dr1")
    assert (fields["error"], fields.get("next")) == ([text], None)


@pytest.mark.parametrize("variables", [{"$(id)": "1"}, {"dsm_run_id": "{{ id }}"}])
def test_a_host_cannot_put_code_into_a_command(variables: dict[str, str]) -> None:
    run = refuse(Problem("A", "why", Way("add it", build_rerun(**variables))))
    assert summary.format_run_summary(run, ["dr1"])[-1] == "    ansible-playbook -i inventory kmsops.fortanix_dsm.x"


# -- warnings and unreachable hosts ------------------------------------------------------------------------------------


@pytest.mark.parametrize("failed", [(), ("dr1",)])
def test_no_warning_is_dropped(failed: tuple[str, ...]) -> None:
    many = [f"Warning {number}." for number in range(60)]
    run = show(RunNotes("x", announced={"First round."}), "task", warning="First round.")
    show(run, "task", warning=many)
    plan(run, fields=SummaryFields(result=["Done."], warning=["Keep them off."]))
    assert summarise(run, *failed)["warning"] == ["First round.", *many, "Keep them off."]


def test_hosts_with_the_same_cause_share_one_entry() -> None:
    nodes = [f"dsm{number}" for number in range(1, 9)]
    run = RunNotes("verify_backups", silent=dict.fromkeys(nodes, "SSH refused"))
    offline = summarise(run, "dsm1")
    assert offline["error"] == [f"SSH refused: {', '.join(nodes)}"]
    assert offline["next"] == [CHECK_CONTROLLER]
    run.note_response("dsm8")
    assert summary.format_run_summary(run, ["dsm1"])[-1] == "    ansible -i inventory -m ping dsm1"
    assert summarise(run)["warning"] == [f"SSH refused: {', '.join(nodes[:-1])}"]


def test_a_long_list_of_hosts_is_abbreviated_but_a_step_lists_all_of_its_own() -> None:
    nodes = [f"dsm{number:02}" for number in range(30)]
    fields = summarise(RunNotes("x", silent=dict.fromkeys(nodes, "SSH refused"), heard={"dr1"}), "dsm29")
    assert fields["error"] == [f"SSH refused: {', '.join(nodes[:6])} and 24 other hosts"]
    assert "dsm29" in fields["next"][0].text


@pytest.mark.parametrize("steps", [[SHIP], [SHIP, CHECK_CONTROLLER]])
def test_checking_an_offline_controller_is_the_first_step(steps: list[Way]) -> None:
    run = show(RunNotes("x", silent=dict.fromkeys("ab", "SSH timed out")), next=[step.as_dict() for step in steps])
    assert summarise(run)["next"] == [CHECK_CONTROLLER, SHIP]


def test_a_host_that_an_error_reports_as_unreachable_is_not_listed_again() -> None:
    run = refuse(Problem("HOST_UNREACHABLE", "a, b.example: SSH timed out", subject="a,b.example"))
    run.note_response("dr1")
    for host in "abc":
        run.note_unasked(host, diagnose_connection("Connection timed out"))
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
    run = plan(broken(), restore_notes=["Selected."])
    show(run, note="A fact.")
    show(run, note="The last backup is 7.", is_lasting=True)
    assert summarise(run, "dr1")["note"] == ["The last backup is 7."]


def test_only_the_notes_of_the_last_restore_stay() -> None:
    run = plan(plan(plan(RunNotes("x"), restore_notes=["Selected 2."]), restore_notes=["Selected 1."]))
    assert summarise(run)["note"] == ["Selected 1."]


def test_a_failed_step_is_followed_by_the_command_that_resumes() -> None:
    run = broken()
    plan(run, fields=SummaryFields(clients=["None"]), standing_meanwhile=["Some"], goes_on=True)
    fields = summarise(run, "dr1")
    assert fields["clients"] == ["Some"]
    assert fields["next"][0].command == RERUN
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
    assert (rerun.command, back_out) == (RERUN, "Back out.")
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
    run = broken(outlook=SummaryFields(clients=["dc1"]))
    assert "clients" not in summarise(run, "dr1")
    run.outlook = run.outlook._replace(next=[SHIP])
    fields = summarise(run, "dr1")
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
    run = show(RunNotes("x", announced={"A fact.", SHIP}), note=["A fact.", SHIP.as_dict()])
    assert summarise(run)["note"] == [SHIP]


def test_a_refusal_that_offers_a_rerun_does_not_also_recommend_the_refused_command() -> None:
    kept = ["Mount the disk.", Way("go on", build_command("x", a="b"))]
    run = refuse(SOFT)
    run.outlook = SummaryFields(next=[*kept, Way("ship", build_command("x"))])
    assert summarise(run, "dr1")["next"][2:] == kept


def test_a_host_that_cannot_be_queried_is_named_and_its_cause_is_stated_once() -> None:
    denied = diagnose_connection("Permission denied (publickey).")
    run = refuse(Problem("HOST_UNREACHABLE", "SSH login denied", denied.remedy))
    run.note_unasked("dr1", denied)
    assert summarise(run, "dr1")["error"] == ["HOST_UNREACHABLE: dr1: SSH login denied"]


@pytest.mark.parametrize(
    ("codes", "has_alarm"), [(["LATE"], False), (["LATE", "EARLY"], True), (["EARLY"], True), ([], True)]
)
def test_an_alarm_is_left_out_only_if_every_problem_is_an_exception(codes: list[str], has_alarm: bool) -> None:
    run = refuse(*(Problem(code, "it failed") for code in codes)) if codes else broken()
    plan(run, alarm="NO BACKUP", alarm_exceptions=["LATE"], goes_on=True)
    assert ("NO BACKUP" in summarise(run, "dr1")["error"]) == has_alarm

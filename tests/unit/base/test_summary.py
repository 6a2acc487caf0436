# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the summary at the end of a playbook."""

from __future__ import annotations

import re

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import playbooks, summary
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.summary import Run


def showing(messages: dict[str, list[str]]) -> dict[summary.Task, dict[str, list[str]]]:
    """What tasks with these names have shown on one host."""
    return {summary.Task(name, "main.yml"): {"dr1": lines} for name, lines in messages.items()}


@pytest.mark.parametrize(
    ("said", "why"),
    [
        (
            "Task failed: Failed to connect to the host via ssh: connect to host dsm1 port 22: Connection refused",
            "SSH refused",
        ),
        ("ssh: connect to host dsm1 port 22: Connection timed out", "SSH timed out"),
        ("ssh: Could not resolve hostname dsm1: Name or service not known", "unknown host name"),
        ("root@dsm1: Permission denied (publickey).", "SSH login denied"),
        ("Task failed: something new\nand more", "something new"),
    ],
)
def test_why_a_host_cannot_be_reached(said: str, why: str) -> None:
    assert summary.reason(said) == why


def test_nine_nodes_with_one_cause_are_one_line() -> None:
    nodes = [f"dsm{number}" for number in range(1, 10)]
    run = Run("verify_backups", silent=dict.fromkeys(nodes, "SSH refused"))
    assert summary.lines(run, ["dsm1"]) == [
        "verify_backups failed. Nothing was changed.",
        f"No response from {', '.join(nodes)}: SSH refused",
        "What to do: check the network of this controller first, because no host responds.",
    ]
    run.note_response("dsm9")
    assert summary.lines(run, ["dsm1"])[-1] == "    ansible -i inventory -m ping dsm1"


def test_a_login_that_fails_names_the_option_that_helps() -> None:
    denied = summary.lines(Run("x", silent=dict.fromkeys("ab", "SSH login denied"), inventory="a,b,"), ["a", "b"])
    assert "--private-key" in denied[-2] and denied[-1] == "    ansible -i a,b, -m ping a,b"
    assert "add -K" in summary.lines(Run("x", failures={"a": "Missing sudo password"}), ["a"])[-1]


def test_a_cause_is_told_once_in_its_own_order_and_findings_follow() -> None:
    cause = "- one\nsee there\n- two\nsee there"
    run = Run(
        "x",
        failures={"a": cause, "b": f"Task failed: {cause}"},
        shown=showing({"Show the result": ["soft"], "y": ["z"]}),
    )
    assert summary.lines(run, ["a", "b"])[1:] == [*cause.split("\n"), "soft"]


def test_only_an_alarm_comes_before_the_answer() -> None:
    shown = {
        "plan": ["1. join", "a note"],
        "Show details": ["table"],
        "Show the result": ["Done."],
        "x": ["TWO CLUSTERS RUN: a"],
    }
    run = Run("prepare_dr_node", changes={"a": ["Join", "Join"], "b": ["Join"]}, shown=showing(shown), dr_node="dr1")
    told = summary.lines(run, [])
    assert told[:4] == ["TWO CLUSTERS RUN: a", "Done.", "a note", "Changed on a, b: Join"]
    assert told[-1].endswith(".rehearse -e dsm_rehearsal_host=dr1")
    run.goes_on = True
    assert summary.lines(run, []) == told[:4]


@pytest.mark.parametrize("copied", ["https://example.com/" + "long-" * 30, "-e dsm_accept=A", "ssh a sudo poweroff"])
def test_nothing_is_cut_and_what_people_copy_stays_on_one_line(copied: str) -> None:
    for words in range(60):
        text = f"{'a ' * words}{copied} and so on."
        told = summary.lines(Run("x", shown=showing({"plan": [text]})), [])[1:]
        assert " ".join(told).split() == text.split() and any(copied in line for line in told)


def test_a_long_table_says_how_much_is_left_out() -> None:
    run = Run("x", shown=showing({"table": list(map(str, range(summary.LINES + 7)))}))
    assert summary.lines(run, [])[-1] == "7 more lines are in the output above."


@pytest.mark.parametrize(
    ("run", "command"),
    [
        (
            Run("x", inventory="site.ini", options=" -K"),
            "ansible-playbook -i site.ini kmsops.fortanix_dsm.fail_over -e dsm_confirm=dr1.example -K",
        ),
        (Run("x", kit=True), "./recover.sh fail_over -e dsm_confirm=dr1.example"),
        (Run("x", template="DSM x"), 'launch the workflow "DSM fail over" with {"dsm_accepted_by": "YOUR-NAME"}'),
    ],
)
def test_a_command_is_started_as_this_run_was(run: Run, command: str) -> None:
    run.shown = showing(
        {"plan": [f"What to do: {playbooks.command('fail_over', dsm_confirm='dr1.example')}. Or wait."]}
    )
    assert summary.lines(run, [])[1:] == ["What to do:", f"    {command}", "  Or wait."]


@pytest.mark.parametrize(
    ("text", "command"),
    [
        ("Fix config.yaml, then run ship_backups for a.example. Wait.", "ship_backups"),
        ("Run playbook prepare_dr_node. Wait.", "prepare_dr_node -e dsm_confirm=dr1"),
    ],
)
def test_a_sentence_that_names_a_playbook_is_followed_by_its_command(text: str, command: str) -> None:
    told = summary.lines(Run("x", shown=showing({"plan": [text]}), dr_node="dr1", options=" -K"), [])[1:]
    assert told == [text[:-6], f"    ansible-playbook -i inventory kmsops.fortanix_dsm.{command} -K", "  Wait."]


@pytest.mark.parametrize(
    "text", ["Run ship_backups from a controller.", "Run cluster_status again.", "Run cluster_info."]
)
def test_no_command_is_added_for_another_host_or_a_module(text: str) -> None:
    assert playbooks.with_commands(text) == text


def test_a_plan_that_was_carried_out_is_left_out_after_an_alarm() -> None:
    shown = {"plan": ["PRODUCTION IS ALIVE: a", "1. isolate dr1"], "Show the result": ["Done."]}
    assert summary.lines(Run("fail_over", shown=showing(shown)), []) == ["PRODUCTION IS ALIVE: a", "Done."]


def test_the_last_answer_comes_first_and_the_hosts_of_one_task_keep_their_order() -> None:
    joined = {"spare1": ["2 nodes."], "spare2": ["3 nodes."]}
    shown = {summary.Task("Show the result", "role"): joined, summary.Task("Show the result", "play"): {"a": ["Done."]}}
    assert summary.lines(Run("x", shown=shown), []) == ["Done.", "2 nodes.", "3 nodes."]


def test_the_plan_of_a_role_is_left_out_once_there_is_an_answer() -> None:
    shown = showing({"Show what will be done": ["A backup is started."], "Show the result": ["Intact."]})
    assert summary.lines(Run("x", shown=shown), []) == ["Intact."]
    assert summary.lines(Run("x", shown=shown, check=True), [])[1:] == ["Intact.", "A backup is started."]


def test_silent_hosts_are_named_once() -> None:
    shown = showing({"Show the steps": ["No response from a, b: nothing changes there."]})
    both = Run("x", shown=shown, silent={"b": "no route", "a": "no route"}, heard={"c"})
    assert summary.lines(both, [])[1:] == ["No response from a, b: no route"]
    assert "No response from a, b: nothing changes there." in summary.lines(
        Run("x", shown=shown, silent={"a": "x"}), []
    )


def test_silent_hosts_are_named_once_in_a_refusal() -> None:
    refusal = "No response from a: nothing changes there.\nNO_QUORUM: no majority."
    run = Run("x", failures={"c": refusal}, silent={"a": "no route"}, heard={"c"})
    assert summary.lines(run, ["c"])[1:] == ["NO_QUORUM: no majority.", "No response from a: no route"]


def test_the_path_of_a_page_is_named() -> None:
    assert summary.lines(Run("x", pages=["/srv/a.html", "/srv/a.html"]), [])[1:] == ["Report: /srv/a.html"]


def test_copies_of_databases_are_named_once_even_if_the_run_fails():
    kept = {"path": "/k/2", "until": "2026-01-31T12:00:00Z", "notes": ["odd"]}
    for check, verbs in ((False, ("Deleted", "Kept")), (True, ("Would delete", "Would keep"))):
        run = summary.Run("fail_over", check=check)
        for result in ({"kept": kept, "expired": ["/k/1"]}, {"kept": kept}, {"kept": None}):
            run.note_copies("dr1", result)
        assert summary.lines(run, ["dr1"])[1:] == [
            f"{verbs[0]} the expired copy of a database on dr1: /k/1",
            f"{verbs[1]} the database of dr1 until 2026-01-31 in /k/2; odd",
        ]


@pytest.mark.parametrize(
    "said",
    [
        "ansible-playbook -i inventory$(id) kmsops.fortanix_dsm.cluster_status",
        "ansible-playbook -i inventory kmsops.fortanix_dsm.cluster_status -e $(id)=1",
        "ansible-playbook -i inventory kmsops.fortanix_dsm.cluster_status -e 'dsm_run_id={{ id }}'",
        "ansible -i inventory -m ping dr1$(id)",
        "ansible -i inventory -m ping dr1 -e `id`",
        "add -e $(id)=1",
    ],
)
def test_a_host_cannot_put_code_into_a_command_to_paste(said: str) -> None:
    lines = summary.lines(Run("ship_backups", failures={"store1": f"It said: {said} and more."}), ["store1"])
    assert [line for line in lines if line.startswith("    ") and re.search(r"\bid\b", line)] == []


@pytest.mark.parametrize(
    "name", ["x. ansible-playbook -i inventory kmsops.fortanix_dsm.rehearse", "x, add -e dsm_accept=A", "run fail_over"]
)
def test_a_defused_name_gives_no_command(name: str) -> None:
    def commands(text: str) -> list[str]:
        lines = summary.lines(Run("ship_backups", failures={"store1": f"{text} has zero bytes."}), ["store1"])
        return [line for line in lines if line.startswith("    ")]

    assert playbooks.reads_like_advice(name) and commands(name)
    assert commands(playbooks.defused(name)) == []

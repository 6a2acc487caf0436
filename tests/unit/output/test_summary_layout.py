# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of how the fields of a summary are laid out and coloured."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible import constants

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action, ManualStep
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    AnsibleCommand,
    build_command,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.entry_wording import Clause
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import SummaryFields
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import stdout_owner, summary_layout
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.line_wrapping import (
    is_command_line,
    wrap_messages,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.summary import RunSummary

COMMAND = build_command("ship_backups")
SHIP = COMMAND.line


def lay_out(run: RunNotes | None = None, **fields: Any) -> list[str]:
    entries = {name: value if isinstance(value, list) else [value] for name, value in fields.items()}
    blocks = summary_layout.lay_out_fields(run or RunNotes("x"), SummaryFields(**entries))
    return summary_layout.list_lines(blocks)


def test_fields_have_a_fixed_order_labels_and_hanging_indents() -> None:
    lines = lay_out(
        RunNotes("x", columns=52),
        next=["Update DNS.\nAdd:    a\nRemove: 192.0.2.75 (ams), 192.0.2.11 (fra)", Way("then ship", COMMAND)],
        report="a.html",
        table=["ID  SIZE", "1   2 B"],
        warning=["One.", "Two."],
        error=Problem("NO_DISK", "the disk that holds the backups is full", "free space"),
        data_loss="1 hour",
        result=["Restored.", "dr1 is production."],
    )
    assert lines == [
        "Result:    Restored.",
        "           dr1 is production.",
        "Data loss: 1 hour",
        "Error:     NO_DISK: the disk that holds the backups",
        "           is full.",
        "           Fix: Free space.",
        "Warning:   One.",
        "Warning:   Two.",
        "ID  SIZE",
        "1   2 B",
        "Report:    a.html",
        "Next:      1. Update DNS.",
        "              Add:    a",
        "              Remove: 192.0.2.75 (ams), 192.0.2.11",
        "                      (fra)",
        "           2. Then ship:",
        f"    {SHIP}",
    ]


def test_problems_with_one_code_share_a_label_and_a_fix() -> None:
    late = [Problem("LATE", f"backup {number} is late", "wait") for number in (1, 2)]
    assert lay_out(warning=[late[0], "Mind.", late[1]]) == [
        "Warning:   LATE: backup 1 is late.",
        "           backup 2 is late.",
        "           Fix: Wait.",
        "Warning:   Mind.",
    ]


def test_a_shell_command_is_quoted_and_stays_on_its_line() -> None:
    lines = lay_out(next=Way(first=(ManualStep(Action.POWER_OFF, ("a1\nid",), addresses=("$(id)",)),)))
    assert list(filter(is_command_line, lines)) == ["    ssh '$(id)' sudo poweroff  # a1\\x0aid"]


def test_a_single_step_has_no_number_and_a_bare_command_gets_words() -> None:
    assert lay_out(next=Way(command=COMMAND)) == ["Next:      Run this command:", f"    {SHIP}"]


@pytest.mark.parametrize("fix", ["ssh to a1.", "dsm_keep is wrong.", "dr1 is down.", "fra-dsm1 is down."])
def test_a_fix_starts_a_line_and_names_keep_their_case(fix: str) -> None:
    assert lay_out(warning=Problem("", "Bad.", fix)) == ["Warning:   Bad.", f"           Fix: {fix}"]


@pytest.mark.parametrize("copied", ["https://example.com/" + "long-" * 30, "-e dsm_accept=A", "ssh a sudo poweroff"])
def test_nothing_is_cut_and_text_for_copying_stays_on_one_line(copied: str) -> None:
    for words in range(60):
        text = f"{'a ' * words}{copied} and so on."
        lines = lay_out(note=text)
        assert " ".join(lines).split() == ["Note:", *text.split()]
        assert any(copied in line for line in lines)


def test_a_long_table_says_how_much_is_left_out() -> None:
    assert (
        lay_out(table=list(map(str, range(summary_layout.TABLE_ROWS + 7))))[-1]
        == "7 more lines are in the output above."
    )


@pytest.mark.parametrize(
    ("run", "command"),
    [
        (
            RunNotes("x", inventory="site.ini", options=" -K"),
            "ansible-playbook -i site.ini kmsops.fortanix_dsm.fail_over -e dsm_confirm=dr1.example -K",
        ),
        (RunNotes("x", kit=True), "./recover.sh fail_over -e dsm_confirm=dr1.example"),
        (
            RunNotes("x", template="DSM x"),
            (
                'launch the workflow "DSM fail over" with '
                '{"dsm_accepted_by": "YOUR-NAME", "dsm_disaster_at": "YYYY-MM-DDTHH:MM:SSZ"}'
            ),
        ),
    ],
)
def test_a_command_is_started_as_this_run_was(run: RunNotes, command: str) -> None:
    step = Way("fail over", build_command("fail_over", dsm_confirm="dr1.example"))
    assert lay_out(run, next=step) == ["Next:      Fail over:", f"    {command}"]


def test_a_time_keeps_its_form_where_operators_type_it() -> None:
    typed = "Give a time such as 2026-01-31T12:00:00Z, or before:2026-01-31T12:00:00Z."
    assert lay_out(error=f"It was taken 2026-01-31T12:00:09Z, not on 2026-13-45.\n{typed}") == [
        "Error:     It was taken 31 Jan 2026, 12:00 UTC, not on 2026-13-45.",
        f"           {typed}",
    ]


@pytest.mark.parametrize("before", ["", "x. ", "\n", "\n    ", "\r    ", "\x1b[1G    ", "x" * 95 + " ", "Fix: "])
@pytest.mark.parametrize("said", [SHIP, "ansible -i inventory -m ping dr1", "ssh a1 sudo poweroff"])
def test_a_name_cannot_pose_as_a_command(before: str, said: str) -> None:
    name = before + said
    problem = Problem("EMPTY", name, Way(name))
    lines = lay_out(result=name, error=problem, warning=name, note=name, next=[name, Way(name)])
    lines += wrap_messages(RunNotes("x"), [Clause(name)], 100)
    for line in "\n".join(lines).splitlines():
        assert not is_command_line(line) and not line.lstrip().startswith("ansible")


def test_the_inventory_of_a_command_is_quoted() -> None:
    lines = lay_out(next=Way("check", AnsibleCommand("check_setup", inventory="a $(id)")))
    assert lines[-1] == "    ansible-playbook -i 'a $(id)' kmsops.fortanix_dsm.check_setup"


@pytest.mark.parametrize(("is_terminal", "is_in_awx"), [(True, False), (False, False), (True, True)])
def test_only_a_terminal_gets_colours(monkeypatch: pytest.MonkeyPatch, is_terminal: bool, is_in_awx: bool) -> None:
    colors: list[str | None] = []
    environ = {"AWX_ISOLATED_DATA_DIR": "/runner"} if is_in_awx else {}
    monkeypatch.setattr(stdout_owner, "os", SimpleNamespace(isatty=lambda _descriptor: is_terminal, environ=environ))
    monkeypatch.setattr(stdout_owner, "_list_stdout_callbacks", lambda: ["default"])
    monkeypatch.setattr(stdout_owner, "print_message", lambda _text, color: colors.append(color))
    fields = SummaryFields(["Done."], error=[Way("run", COMMAND)], warning=["Mind."], next=["Wait."], severity="good")
    stdout_owner.print_summary(RunSummary(fields, summary_layout.lay_out_fields(RunNotes("x"), fields), RunNotes("x")))
    coloured = [constants.COLOR_OK, constants.COLOR_ERROR, None, constants.COLOR_WARN, None]
    assert colors == (coloured if is_terminal and not is_in_awx else [None] * 5)

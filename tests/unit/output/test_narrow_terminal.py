# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A command that is broken for a terminal can still be pasted."""

from __future__ import annotations

import fcntl
import os
import struct
import subprocess
import termios
from collections.abc import Iterator
from unittest import mock

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import format_extra_var
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import stdout_owner
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.line_wrapping import break_command_line

FAIL_OVER = "    ansible-playbook -i inventory kmsops.fortanix_dsm.fail_over -e dsm_confirm=oor-dsm1 --check -K"
BROKEN = "    ansible-playbook -i inventory kmsops.fortanix_dsm.fail_over \\\n      -e dsm_confirm=oor-dsm1 --check -K"
VALUES = ["Ada  -e King", "O'Neil -K", 'a "b" \\ $HOME `c` !', "Zoë\u00a0Å", ["a b", "it's"], "x" * 90, ""]


def read_words(shell: str, lines: list[str]) -> bytes:
    script = "\n".join(f"printf '%s\\0' {line}" for line in lines)
    return subprocess.run([shell, "-ec", script], capture_output=True, check=True).stdout


@pytest.mark.parametrize("shell", ["sh", "bash"])
@pytest.mark.parametrize("start", [FAIL_OVER, "    ./recover.sh fail_over", "    ansible -i 'our site' -m ping a,b"])
def test_a_shell_reads_the_same_words_at_each_width(shell: str, start: str) -> None:
    line = " ".join([start, *(format_extra_var("dsm_accepted_by", value) for value in VALUES)])
    broken = ["\n".join(break_command_line(line, columns)) for columns in range(40, 121)]
    assert line not in broken
    assert read_words(shell, broken) == read_words(shell, [line]) * len(broken)


def test_rows_fit_with_their_backslash() -> None:
    for columns in range(40, 121):
        assert max(map(len, break_command_line(FAIL_OVER, columns))) <= columns


@pytest.mark.parametrize("line", [f"{FAIL_OVER} -e 'open", "    a row of a table" * 9])
def test_what_no_shell_would_read_stays_whole(line: str) -> None:
    assert break_command_line(line, 80) == [line]


@pytest.fixture
def terminal() -> Iterator[int]:
    other_end, descriptor = os.openpty()
    fcntl.ioctl(descriptor, termios.TIOCSWINSZ, struct.pack("4H", 24, 80, 0, 0))
    yield descriptor
    os.close(descriptor)
    os.close(other_end)


def test_only_the_terminal_of_a_person_gets_rows(terminal: int, monkeypatch: pytest.MonkeyPatch) -> None:
    assert stdout_owner.break_long_commands(FAIL_OVER, terminal) == BROKEN
    with open(os.devnull, "wb") as file:
        assert stdout_owner.break_long_commands(FAIL_OVER, file.fileno()) == FAIL_OVER
    monkeypatch.setenv("AWX_ISOLATED_DATA_DIR", "/runner/artifacts/1")
    assert stdout_owner.break_long_commands(FAIL_OVER, terminal) == FAIL_OVER


def test_the_log_gets_one_line(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(stdout_owner, "read_terminal_width", lambda _descriptor: 80)
    monkeypatch.setattr(stdout_owner, "_list_stdout_callbacks", lambda: ["default"])
    with mock.patch.object(stdout_owner, "Display") as display:
        stdout_owner.print_message(FAIL_OVER)
    calls = display().display.call_args_list
    assert [call.args[0] for call in calls if not call.kwargs.get("log_only")] == [BROKEN]
    assert [call.args[0] for call in calls if not call.kwargs.get("screen_only")] == [FAIL_OVER]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the terminal shows while a playbook runs."""

from __future__ import annotations

import queue

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import terminal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.sign_of_life import SignOfLife


def test_lines_are_printed_as_they_are() -> None:
    assert terminal.format_terminal_text(['1. isolate "dr1"', "Zürich\tdr2"]) == '1. isolate "dr1"\nZürich\tdr2'


def test_the_answer_of_a_host_cannot_erase_what_was_printed() -> None:
    assert terminal.format_terminal_text("ok\x1b[2J\r\x9b") == "ok\\x1b[2J\\x0d\\x9b"


def test_a_time_limit_is_no_part_of_a_name() -> None:
    assert terminal.strip_time_limit("Wipe (old) hosts (at most 15 min)") == "Wipe (old) hosts"


def test_a_long_task_gives_a_sign_of_life_every_minute_and_the_next_one_counts_anew() -> None:
    printed: queue.SimpleQueue[str] = queue.SimpleQueue()
    sign = SignOfLife(printed.put, minute=0.001)
    sign.begin("Join")
    assert [printed.get(), printed.get()] == ["Still running after 1 min: Join", "Still running after 2 min: Join"]
    sign.begin("Wipe")
    assert next(line for line in iter(printed.get, None) if "Join" not in line) == "Still running after 1 min: Wipe"
    sign.end()


def test_short_tasks_give_none() -> None:
    printed: list[str] = []
    sign = SignOfLife(printed.append)
    sign.begin("Read")
    sign.end()
    assert printed == []

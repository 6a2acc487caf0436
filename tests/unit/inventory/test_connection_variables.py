# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pipelining and the interpreter are proposed for a host only if they were seen to work there."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import connection_variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import setup_check
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.connection_variables import (
    PIPELINING,
    PYTHON,
)

AS_ROOT = {"rc": 0, "stdout": "0"}
REQUIRETTY = {"rc": 1, "msg": "MODULE FAILURE", "module_stderr": "sudo: sorry, you must have a tty to run sudo\n"}


@pytest.mark.parametrize(
    ("pipelined", "expected"),
    [
        (AS_ROOT, {PIPELINING: True}),
        (REQUIRETTY, {PIPELINING: False}),
        ({"rc": 0, "stdout": "1000"}, {}),
        ({"unreachable": True, "msg": "Timeout (12s) waiting for privilege escalation prompt"}, {}),
    ],
)
def test_only_a_clear_answer_is_written(pipelined: dict[str, Any], expected: dict[str, bool]) -> None:
    assert connection_variables.propose_from_tests({}, "/usr/bin/python3", pipelined) == {
        PYTHON: "/usr/bin/python3",
        **expected,
    }
    assert connection_variables.propose_from_tests({}, "", {}) == {}


@pytest.mark.parametrize("name", [PIPELINING, "ansible_ssh_pipelining"])
def test_the_choice_of_the_user_stays(name: str) -> None:
    assert connection_variables.propose_from_tests({name: False, PYTHON: "auto"}, "/usr/bin/python3", AS_ROOT) == {}


def test_an_existing_inventory_is_told_only_what_would_help() -> None:
    def describe(pipelined: dict[str, Any], uses_pipelining: bool, discovers_python: bool) -> list[str]:
        proposed = connection_variables.propose_from_tests((), "/usr/bin/python3", pipelined)
        defaults = connection_variables.ConnectionDefaults(uses_pipelining, discovers_python)
        return connection_variables.describe_slow_hosts(
            {"dr1": connection_variables.list_faster_settings(proposed, defaults)}
        )

    assert len(describe(AS_ROOT, uses_pipelining=False, discovers_python=True)) == 2
    assert not describe(REQUIRETTY, uses_pipelining=False, discovers_python=False)
    assert not describe(AS_ROOT, uses_pipelining=True, discovers_python=False)


def test_requiretty_that_came_later_names_the_variable() -> None:
    assert "ansible_pipelining: false" in setup_check.explain_unreachable_host("dr1", REQUIRETTY).remedy


@pytest.mark.parametrize(("hosts", "forks", "proposed"), [(0, 5, []), (5, 5, []), (6, 5, ["10"]), (31, 30, ["31"])])
def test_forks_are_proposed_only_if_hosts_would_take_turns(hosts: int, forks: int, proposed: list[str]) -> None:
    lines = connection_variables.describe_missing_forks({f"n{one}": {"ansible_forks": forks} for one in range(hosts)})
    assert [line.partition("forks = ")[2].split()[0] for line in lines] == proposed

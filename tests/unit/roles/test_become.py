# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's settings for all hosts neither bring sudo to the controller nor end a run at a lost host."""

from __future__ import annotations

import functools
from collections.abc import Iterator
from typing import Any

import pytest
from playbook_files import read_with_imports
from playbook_site import ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.task_results import JOBS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.become import uses_become

Task = dict[str, Any]
CHILDREN = ("tasks", "handlers", "pre_tasks", "post_tasks", "block", "rescue", "always")
INHERITED = ("hosts", "delegate_to", "become", "ignore_unreachable", "any_errors_fatal")
#: The jobs that run no module
ON_CONTROLLER = {
    path.stem for path in (ROOT / "plugins/action").glob("*.py") if "_requires_connection = False" in path.read_text()
} & set(JOBS)
WITHOUT_CONNECTION = {
    *ON_CONTROLLER,
    "assert",
    "debug",
    "fail",
    "goal_check",
    "meta",
    "plan",
    "refuse",
    "set_fact",
    "set_stats",
    "show",
}
#: Words in ``delegate_to`` for hosts on which the collection needs root. Any other host may be the controller.
MANAGED = (
    *("store", "member", "watcher", "source", "outsider", "_node", "step.host", "firewall.host", "inventory_hostname"),
    *("__backup_ship_host", "__discover_other", "__readiness_host", "__recovery_kit_host"),
)
READY_FILES = ("/haproxy.yml", "/nsupdate.yml", "/route53.yml")


def flatten(entries: list[Task], outer: Task) -> Iterator[Task]:
    """Yield each task with what it inherits. What an include applies counts as a task."""
    for entry in entries:
        task = {key: outer[key] for key in INHERITED if key in outer} | entry
        task["vars"] = outer.get("vars", {}) | entry.get("vars", {})
        for key in CHILDREN:
            yield from flatten(entry.get(key) or [], task)
        for action in (key for key in entry if "." in key):
            name = action.rpartition(".")[2]
            if name.startswith("include_") and isinstance(entry[action], dict) and "apply" in entry[action]:
                yield {"name": entry["name"], "vars": {}, **entry[action]["apply"]}
            elif name not in WITHOUT_CONNECTION and not name.startswith(("include_", "import_")):
                yield task


@functools.cache
def read_files() -> dict[str, list[Task]]:
    patterns = ("playbooks/**/*.yml", "roles/*/tasks/**/*.yml", "roles/*/handlers/*.yml", "awx/project/*.yml")
    paths = [path for pattern in patterns for path in ROOT.glob(pattern) if path.parent.name != "vars"]
    return {str(path.relative_to(ROOT)): read_with_imports(path) for path in paths}


def list_tasks(folder: str = "") -> Iterator[tuple[str, Task]]:
    for path, entries in read_files().items():
        # The ready task files get this from their include.
        outer = {"vars": {"ansible_become": None}} if path.endswith(READY_FILES) else {}
        if path.startswith(folder):
            yield from ((f"{path}: {task['name']}", task) for task in flatten(entries, outer))


def may_use_sudo_on_controller(task: Task) -> bool:
    host = task.get("delegate_to") or ("localhost" if "localhost" in task.get("hosts", "").split(":") else "")
    is_managed = not host or any(word in host for word in MANAGED)
    # A node outside of the inventory gets the setting of one within it.
    follows_inventory = "become" not in task or "].ansible_become | default(omit)" in str(task["become"])
    if is_managed and follows_inventory:
        return False
    variable = task["vars"].get("ansible_become", "of the inventory")
    keyword = task.get("become", "of the command line")
    keyword_is_safe = keyword is False or "kmsops.fortanix_dsm._become(" in str(keyword)
    return not (variable is False or (variable is None and keyword_is_safe))


def test_no_task_uses_sudo_on_the_controller() -> None:
    assert [name for name, task in list_tasks() if may_use_sudo_on_controller(task)] == []


@pytest.mark.parametrize(
    "task",
    [
        {"delegate_to": "localhost", "become": False},
        {"delegate_to": "{{ new_runner }}"},
        {"delegate_to": "localhost", "vars": {"ansible_become": None}},
        {"hosts": "localhost:all"},
    ],
)
def test_such_a_task_is_found(task: Task) -> None:
    assert may_use_sudo_on_controller({"vars": {}, **task})


def test_each_play_says_whether_an_error_ends_it_for_all() -> None:
    plays = [entry for entries in read_files().values() for entry in entries if "hosts" in entry]
    assert [play["name"] for play in plays if "any_errors_fatal" not in play] == []


def test_a_role_goes_on_without_a_lost_host_in_any_play() -> None:
    """``any_errors_fatal`` is stronger than ``ignore_unreachable``."""
    expecting = [(name, task) for name, task in list_tasks("roles") if task.get("ignore_unreachable")]
    assert [name for name, task in expecting if task.get("any_errors_fatal") is not False] == []


@pytest.mark.parametrize(
    ("host", "by_default", "if_asked"),
    [
        ("localhost", False, True),
        ("127.0.0.1", False, True),
        ("laptop", False, True),
        ("store", True, True),
        ("root-login", False, False),
        ("plain", False, True),
        ("not-in-inventory", True, True),
    ],
)
def test_the_inventory_decides_for_all_hosts_but_the_controller(host: str, by_default: bool, if_asked: bool) -> None:
    hostvars: dict[str, Task] = {
        "localhost": {"ansible_become": True},
        "laptop": {"ansible_become": True, "ansible_connection": "local"},
        "store": {"ansible_become": "yes"},
        "root-login": {"ansible_become": "false"},
        "plain": {},
    }
    assert (uses_become(host, hostvars), uses_become(host, hostvars, asked="yes")) == (by_default, if_asked)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the task executions and module calls of a playbook. Unlike times, these do not depend on the machine."""

from __future__ import annotations

import ast
import functools
import subprocess
import sys
from collections import Counter
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple
from unittest import mock

if TYPE_CHECKING:
    from playbook_site import Played, Site

#: ansible-playbook on the simulated site, with a line in the file "work" for each task execution and module call
_DRIVER = """
import sys
sys.path.insert(0, sys.argv.pop(1))
import site_playbook
site_playbook.simulate(shortcuts=True)
from ansible.cli.playbook import main
from ansible.executor.task_executor import TaskExecutor
from ansible.executor.task_queue_manager import TaskQueueManager
from ansible.plugins.action import ActionBase

def note(line):
    with open("work", "a") as log:
        print(line, file=log)

def count_calls(manager, run=TaskQueueManager.load_callbacks):
    def execute(action, module_name=None, call=ActionBase._execute_module, **options):
        result = call(action, module_name, **options)
        note((module_name or action._task.action).rpartition(".")[2])
        return result
    TaskQueueManager.load_callbacks, ActionBase._execute_module = run, execute
    return run(manager)

TaskQueueManager.load_callbacks = count_calls
TaskExecutor.run = lambda task, run=TaskExecutor.run: note("TASK") or run(task)
main()
"""


class Work(NamedTuple):
    """The work of one run. Skipped tasks are counted, but calls to unreachable hosts are not."""

    tasks: int
    #: The number of calls of each module
    calls: Counter[str]


def count_work(checkout: Path, site: Site, playbook: str, variables: Mapping[str, object]) -> tuple[Played, Work]:
    """Run a playbook of a checkout on a simulated site."""
    log = site.top / "work"
    log.write_text("")
    with mock.patch.object(site, "run_ansible", functools.partial(_run_driver, checkout, site)):
        played = site.play(playbook, **variables)
    calls = Counter(log.read_text("utf-8").split())
    return played, Work(calls.pop("TASK", 0), calls)


def _run_driver(checkout: Path, site: Site, arguments: list[str]) -> tuple[int, str]:
    done = subprocess.run(
        [sys.executable, "-c", _DRIVER, str(checkout / "simulator"), *arguments],
        cwd=site.top,
        env=site.environment(),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    return done.returncode, done.stdout


def count_payload_lines(module: Path) -> int:
    """Return the lines of the collection that Ansible sends with a module. It adds about 10,700 of its own."""
    files = [module] if module.is_file() else []
    for file in files:
        files += [found for found in dict.fromkeys(_list_imports(file)) if found not in files]
    return sum(file.read_text("utf-8").count("\n") for file in files)


@functools.cache
def _list_imports(file: Path) -> list[Path]:
    found: list[Path] = []
    for node in ast.walk(ast.parse(file.read_text("utf-8"))):
        if isinstance(node, ast.ImportFrom) and node.level:
            base = file.parents[node.level - 1].joinpath(*(node.module or "").split("."))
            found += [path.with_suffix(".py") for path in (base, *(base / name.name for name in node.names))]
    return [path for path in found if path.is_file()]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the facts that the ``host_survey`` module returns."""

from __future__ import annotations

import contextlib
import json
import os
import stat
import sys
import typing as t

from ..._base.errors import DsmError
from ..._base.module import ModuleContext, ModuleOutcome
from ..._base.process.runner import CompletedCommand, Runner
from ..._cluster.own_membership import NONE
from ..._cluster.parsers import versions
from ..read_back import read_back_node_state

_SYSTEM_PYTHON = "/usr/bin/python3"
_FREE_SPACE = 'while ! test -e "$1"; do set -- "$(dirname -- "$1")"; done; df --output=avail --block-size=1 -- "$1"'
_HOST_KEYS = 'for key in "$1" "$(dirname -- "$1")"/ssh_host_*_key.pub; do cat -- "$key"; echo; done'


def survey_host(context: ModuleContext) -> ModuleOutcome:
    params, runner = context.params, context.runner
    state = _read_node_state(context)
    # A node without a cluster has no API to report its DSM version.
    needs_version = bool(params["version_argv"]) and state.get("membership") == NONE
    files = {path: _describe_file(path) for path in params["files"]}
    outcome = ModuleOutcome(
        False,
        user_id=os.geteuid(),
        interpreter=find_interpreter(),
        programs={name: _run_script(runner, 'command -v -- "$1"', name).rc == 0 for name in params["programs"]},
        files={path: found for path, found in files.items() if found},
        free_bytes=_measure_free_space(runner, params["disk"]) if params["disk"] else None,
        host_keys=_run_script(runner, _HOST_KEYS, params["host_key_file"]).stdout if params["host_key_file"] else "",
        openssh=_run_script(runner, "ssh -V 2>&1").stdout.strip() if params["openssh"] else "",
        version=versions.find_version_in_output(_run(runner, params["version_argv"]).stdout) if needs_version else "",
        python_failure=_test_store_python(runner, params["store_python"]) if params["store_python"] else "",
        watched=_list_watched_nodes(params["watcher_config"]) if params["watcher_config"] else [],
        undelivered=_count_undelivered_reports(params["watcher_config"]) if params["watcher_config"] else 0,
    )
    if state:
        outcome.returns["node_state"] = state
    return outcome


def find_interpreter() -> str:
    """Return this Python's path. The unversioned name is preferred, because an upgrade removes /usr/bin/python3.8."""
    is_virtual_environment = sys.prefix != sys.base_prefix
    if is_virtual_environment:
        return sys.executable
    real = os.path.realpath(sys.executable)
    return _SYSTEM_PYTHON if real == os.path.realpath(_SYSTEM_PYTHON) else real


def _read_node_state(context: ModuleContext) -> dict[str, t.Any]:
    """Return the state, or nothing if it cannot be read. ``cluster_info`` will then run and report the problem."""
    if context.params["read_back"]:
        with contextlib.suppress(Exception):
            return read_back_node_state(context) or {}
    return {}


def _run(runner: Runner, argv: t.Sequence[str]) -> CompletedCommand:
    """Run a program with the search path of Ansible's own commands. If it does not run to its end, say why."""
    try:
        return runner.run(argv, check=False, reading=True, environ={"PATH": os.environ.get("PATH", os.defpath)})
    except DsmError as error:
        return CompletedCommand([], 127, "", error.message, 0.0)


def _run_script(runner: Runner, script: str, *arguments: str) -> CompletedCommand:
    return _run(runner, ["sh", "-c", script, "sh", *arguments])


def _describe_file(path: str) -> dict[str, bool]:
    try:
        mode = os.lstat(os.path.expanduser(os.path.expandvars(path))).st_mode
    except FileNotFoundError:
        return {"exists": False, "is_open": False}
    except (OSError, ValueError):
        return {}
    return {"exists": True, "is_open": bool(mode & (stat.S_IROTH | stat.S_IWOTH))}


def _measure_free_space(runner: Runner, path: str) -> int | None:
    words = _run_script(runner, _FREE_SPACE, path).stdout.split()
    return int(words[-1]) if words and words[-1].isdigit() else None


def _test_store_python(runner: Runner, python: str) -> str:
    """Return why an interpreter cannot import paramiko, or "". The shell reports an interpreter that is missing."""
    done = _run_script(runner, 'exec "$1" -c "import paramiko"', python)
    return "" if done.rc == 0 else done.stderr.strip() or f"exit code {done.rc}"


def _list_watched_nodes(path: str) -> list[str]:
    try:
        with open(path, "rb") as file:
            return [str(node["name"]) for node in json.load(file)["endpoints"]]
    except (OSError, ValueError, LookupError, TypeError):
        return []


def _count_undelivered_reports(path: str) -> int:
    """Return the number of reports that the watcher with this configuration has queued because its command failed."""
    try:
        with open(path, "rb") as config, open(json.load(config)["memory"], "rb") as memory:
            return len(json.load(memory)["undelivered"])
    except (OSError, ValueError, LookupError, TypeError):
        return 0

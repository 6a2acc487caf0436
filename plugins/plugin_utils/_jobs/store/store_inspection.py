# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Inspects a store's host and its sources, with one program on each."""

from __future__ import annotations

import json
import pathlib
import re
import time
import typing as t
from dataclasses import dataclass, field, replace

from ansible.errors import AnsibleConnectionFailure

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._action.module_call import CallOptions
from ..._plan.observe.host_reports import Result
from ..._settings import run_state
from ..shipping.clock_readings import note_clock
from .store_settings import StoreSettings

#: The key that pulls backups can only read files by SFTP: no shell, no writing, no forwarding.
_RESTRICTION = 'restrict,command="internal-sftp -R"'
#: Prints all host keys, because sshd decides which one it presents. In FIPS mode, it has or uses no Ed25519 key.
_SOURCE_SCRIPT = r"""echo "clock:$(date +%s)"
cat "$1" "${1%/*}"/ssh_host_*_key.pub 2>/dev/null
echo "authorized:$(base64 "$(getent passwd "$2" | cut -d: -f6)/.ssh/authorized_keys" 2>/dev/null | tr -d '\n')"
"""
_USUAL_HOST_KEY = "/etc/ssh/ssh_host_ed25519_key.pub"


@dataclass(frozen=True)
class InspectionOptions:
    is_partial: bool = False


@dataclass(frozen=True)
class SourceOptions:
    source: Result = field(default_factory=dict)


@dataclass(frozen=True)
class StoreInspection:
    """What the hosts have reported. Each inspection of the store replaces the record."""

    #: The output of ``look.py``. It is empty if the store has no suitable Python, which the preflight checks report.
    look: Result = field(default_factory=dict)
    #: Whether the store is a second one, which the role lets into the first
    needs_access: bool = False
    #: These three are fields of :class:`StoreState`.
    host_keys: t.Sequence[Result] = ()
    authorized_keys: t.Sequence[Result] = ()
    access: t.Sequence[Result] = ()

    @property
    def public_key(self) -> str:
        return str(self.look.get("key", {}).get("stdout", ""))

    @property
    def key_line(self) -> str:
        return f"{_RESTRICTION} {self.public_key}"


def inspect_store(task: JobTask, options: InspectionOptions) -> JobResult:
    store = StoreSettings(task, options.is_partial)
    directories = [store.path, store.etc]
    system_python = task.read_variable("backup_store_system_python")
    argv = [system_python, "-", store.python, store.build_probe(), store.key_file, store.known_hosts, *directories]
    if not task.is_preview:
        argv.append("--try")
    program = pathlib.Path(store.locate_role_file("look.py")).read_text("utf-8")
    began = time.monotonic()
    result = task.run_program(*argv, stdin=program)
    task.note_access(result)
    look = json.loads(result["stdout"]) if result.get("rc") == 0 else {}
    note_clock(task.target, str(look.get("time", "")), began)
    found = StoreInspection(look, needs_access=store.is_second and store.authorizes)
    run_state.write_record(found, task.host)
    return JobResult(
        {
            "path": store.path,
            "directories": directories,
            "python": store.python,
            "key_file": store.key_file,
            "known_hosts": store.known_hosts,
            "public_key": found.public_key,
            "key_line": found.key_line,
            # A source without a name is a directory on the store itself, which needs no SSH key.
            "remote_sources": [source for source in store.sources if "name" in source],
        }
    )


def inspect_source(task: JobTask, options: SourceOptions) -> JobResult:
    """Record a source's keys. The result has the change, if any, that would let a second store in."""
    source = options.source
    found = run_state.read_record(StoreInspection, task.host)
    place = {key: source[key] for key in ("name", "address", "port", "user", "path") if key in source}
    printed = _read_keys(task, source)
    if printed is None:
        run_state.write_record(replace(found, host_keys=[*found.host_keys, {"source": place}]), task.host)
        return JobResult()
    host_keys, _label, authorized = printed.partition("authorized:")
    access = _preview_access(task, source, found.public_key) if found.needs_access and found.public_key else {}
    found = replace(
        found,
        host_keys=[*found.host_keys, {"source": place, "stdout": host_keys}],
        authorized_keys=[*found.authorized_keys, {"content": authorized}],
        access=[*found.access, {"changed": access.get("changed", False)}],
    )
    run_state.write_record(found, task.host)
    return JobResult({key: access[key] for key in ("changed", "diff") if key in access})


def _read_keys(task: JobTask, source: Result) -> str | None:
    """Return the output of the script, or None if the host has not run it."""
    arguments = (str(source.get("host_key_file", _USUAL_HOST_KEY)), str(source.get("user", "")))
    began = time.monotonic()
    try:
        printed = task.run_program("sh", "-c", _SOURCE_SCRIPT, "sh", *arguments).get("stdout")
    except AnsibleConnectionFailure:
        printed = None
    clock = re.match(r"clock:(\d+)", printed or "")
    note_clock(task.target, clock[1] if clock else "", began)
    return None if printed is None else str(printed)


def _preview_access(task: JobTask, other: Result, public_key: str) -> Result:
    arguments = {
        "state": "present",
        "user": other.get("user"),
        "public_key": public_key,
        "readable": other.get("path"),
        "accept": task.accepted,
    }
    return task.require("store_access", arguments, CallOptions(is_preview=True))

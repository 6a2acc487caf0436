# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads the hosts' SSH host keys, and compares them with the keys that are saved with the inventory."""

from __future__ import annotations

import posixpath
import typing as t
from dataclasses import dataclass

from ansible.errors import AnsibleError

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, QueryFailed
from ..._action.module_call import build_silence_result, diagnose_error
from ..._common.summary_fields import SummaryFields, read_entries
from ..._output.task_results import TaskMessage
from ..._settings import run_state
from ..._setup.host_key_files import HostKeys, build_known_hosts_file

#: Prints all keys, because sshd decides which one it presents.
_READ_KEYS = ("sh", "-c", 'cat "${1%/*}"/ssh_host_*_key.pub 2>/dev/null', "sh", "/etc/ssh/ssh_host_ed25519_key.pub")


@dataclass(frozen=True)
class KnownHostsOptions:
    directory: str = ""
    hosts: t.Sequence[str] = ()
    others: t.Sequence[str] = ()


def read_host_keys(task: JobTask) -> JobResult:
    try:
        result = task.run_program(*_READ_KEYS)
    except AnsibleError as error:
        result = build_silence_result(task.target, diagnose_error(error))
    task.note_access(result)
    run_state.write_record(HostKeys(result.get("stdout") or ""), task.target)
    return JobResult()


def plan_known_hosts(task: JobTask, options: KnownHostsOptions) -> JobResult:
    """The task's target holds the inventory."""
    path = f"{options.directory}/group_vars/known_hosts"
    examined = task.examine_file(path, follow=True)
    existing = task.read_file(path) if examined.get("stat", {}).get("exists") else {}
    for result in (examined, existing):
        if result.get("failed"):
            raise QueryFailed(result)
    answers = {host: run_state.read_record(HostKeys, host) for host in (*options.hosts, *options.others)}
    file = build_known_hosts_file(task.hostvars, options.hosts, answers, existing, path, task.accepted)
    values = {
        "path": path,
        "directory": posixpath.dirname(path),
        "text": file["text"],
        "differs": file["differs"],
        "mode": examined["stat"].get("mode", "0600"),
    }
    return JobResult(values, [TaskMessage(SummaryFields(warning=read_entries(file["told"])))])

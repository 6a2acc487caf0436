# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Keeps each host's current role call, and the work that remains to its goal, for the duration of a run.

The entries are files on the controller, so a playbook can neither set them as variables nor skip them with a keyword.
"""

from __future__ import annotations

import dataclasses
import typing as t

import jinja2

from ...module_utils._base.problems import Problem
from .._common.reason_wording import build_refusal_result
from .._inventory.checks import role_calls
from .._output.stdout_owner import is_collection_file
from . import permissions
from .observation_cache import ObservationCache
from .permissions import RoleCall

Variables = t.Mapping[str, t.Any]
COLLECTION = "kmsops.fortanix_dsm"
_CALL = "role_call"
_REMAINING = "remaining_work"
#: A task variable: the step is optional, so the next plan decides whether the role continues after a failure.
_STEP_MAY_FAIL = "__dsm_step_may_fail"


def read_call(host: str) -> RoleCall:
    """Return the latest role call on a host."""
    return RoleCall(**ObservationCache().last(_CALL, host))


def write_call(host: str, call: RoleCall) -> None:
    ObservationCache().put(_CALL, host, dataclasses.asdict(call))


def identify_run(host: str) -> str:
    """Return the name by which a run recognises the clusters that it has created.

    In a user's playbook, each role call is a run of its own, because other tasks may change a cluster between calls.
    """
    return read_call(host).run_name or ObservationCache().process_name


def read_remaining_work(host: str) -> str:
    """Return the next thing that a role has to do on a host, or "" if it has finished or has reported a failure."""
    return str(ObservationCache().last(_REMAINING, host).get("work", ""))


def write_remaining_work(host: str, work: str) -> None:
    ObservationCache().put(_REMAINING, host, {"work": work})


def withdraw_permission(host: str) -> None:
    """Record that the host's role call was refused or has failed."""
    write_call(host, read_call(host).after_refusal())
    write_remaining_work(host, "")


def is_in_optional_step(task_vars: Variables) -> bool:
    return bool(task_vars.get(_STEP_MAY_FAIL))


def withdraw_permission_of_task(task: t.Any, task_vars: Variables) -> None:
    """Record the refusal of a task. With ``run_once``, Ansible applies its result to every host of the batch."""
    if is_in_optional_step(task_vars):
        return
    for host in task_vars["ansible_play_batch"] if task.run_once else [task_vars["inventory_hostname"]]:
        withdraw_permission(host)


def is_role_task(task: t.Any, task_vars: Variables) -> bool:
    """Return whether a task belongs to one of the collection's roles. A site's task file that they include does not."""
    return task_vars.get("ansible_collection_name") == COLLECTION and is_collection_file(task.get_path())


def check_permission(task: t.Any, task_vars: Variables, module: str, arguments: Variables) -> Problem | None:
    """Return the reason why a task must not run its module. Direct module calls have only the module's own guards."""
    if task.check_mode or not is_role_task(task, task_vars):
        return None
    return permissions.check_change(read_call(task_vars["inventory_hostname"]), module, arguments)


def build_denial_result(reason: Problem) -> dict[str, t.Any]:
    """Return the result of a task that was not permitted to run."""
    return {**build_refusal_result([reason.as_dict()]), "error_code": reason.code, "failed": True, "changed": False}


def may_change(host: str) -> bool:
    """Return whether a host's role call may make changes. This guards the steps that use none of our modules."""
    return read_call(host).may_change


def select_calling_hosts(own_host: str, hosts: t.Sequence[str]) -> list[str]:
    """Return the hosts that may run the same role call as a task's host. A ``when`` can exclude the others."""
    identifier = read_call(own_host).identifier
    return [host for host in hosts if not identifier or read_call(host).identifier == identifier]


@jinja2.pass_context
def list_calling_hosts(context: t.Any, hosts: t.Sequence[str]) -> list[str]:
    """Return :func:`select_calling_hosts` for a template."""
    return select_calling_hosts(context["inventory_hostname"], hosts)


def check_calling_hosts(own_host: str, hosts: t.Sequence[str]) -> list[Problem]:
    """Return a reason if a role that must change one node at a time runs on several of a play's hosts at once."""
    call = read_call(own_host)
    if call.has_single_batches:
        return []
    return role_calls.check_batch_size(call.role, select_calling_hosts(own_host, hosts))

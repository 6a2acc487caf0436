# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Finds out how the store reaches a node, and what has become of the backup that it copied there."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ansible import constants

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, QueryFailed
from ..._plan.observe.host_reports import Result
from ..._shipping import store_routes
from .role_settings import load_role_settings


@dataclass(frozen=True)
class LoginOptions:
    settings: Result = field(default_factory=dict)
    address: str = ""


@dataclass(frozen=True)
class RouteOptions:
    routes: t.Sequence[Result] = ()
    host_keys: str = ""


@dataclass(frozen=True)
class CopyOptions:
    planned: Result = field(default_factory=dict)
    access: Result = field(default_factory=dict)
    pushed: Result = field(default_factory=dict)


def query_login(task: JobTask, options: LoginOptions) -> JobResult:
    """Ask the node, because the user may be set in the inventory, on the command line, in AWX or in SSH's files.

    An alias, a tunnel or a port in the controller's SSH configuration is not valid on the store.
    """
    role = load_role_settings(options.settings)
    session = task.run_program("sh", "-c", 'id -un && echo "$SSH_CONNECTION"')
    if session.get("failed") or session.get("rc"):
        raise QueryFailed({**session, "failed": True})
    routes = store_routes.list_store_routes(
        task.hostvars[task.host],
        session,
        options.address,
        constants.DEFAULT_REMOTE_PORT,
        role.push_address,
        role.push_port,
    )
    return JobResult({"user": role.push_user or session["stdout"].splitlines()[0], "routes": routes})


def choose_route(task: JobTask, options: RouteOptions) -> JobResult:
    routes = [store_routes.Route(address=route["address"], port=route["port"]) for route in options.routes]

    def scan(route: store_routes.Route) -> Result:
        return task.run_program("ssh-keyscan", "-t", "ed25519,ecdsa,rsa", "-p", route["port"], "--", route["address"])

    return JobResult(store_routes.choose_store_route(routes, scan, options.host_keys))


def describe_copy(_task: JobTask, options: CopyOptions) -> JobResult:
    # If the store was not given access, the result of the push is that of an earlier copy.
    staged = None if options.access.get("failed") else options.pushed.get("staged")
    if not staged:
        return JobResult({"backup": {}, "notes": {}})
    backup = {**options.planned["backup"], "path": staged["path"], "sha256": staged["sha256"]}
    return JobResult({"backup": backup, "notes": {"staged.json": {**options.planned["note"], "copy": backup}}})

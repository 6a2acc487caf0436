# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the AWX API with the lookup of ``awx.awx``, which takes its address and token from the environment."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..._action.job_task import JobTask
from ..._action.lookups import run_lookup
from ..._plan.observe.host_reports import Result

_TIMEOUT = 60


@dataclass(frozen=True)
class RoleHolders:
    """The users and teams that have a role."""

    role: str
    #: Their IDs, because they may belong to other organisations
    users: list[str]
    teams: list[str]
    names: list[str]


def read_path(task: JobTask, path: str, **options: object) -> list[Result]:
    return run_lookup(task, "awx.awx.controller_api", path, request_timeout=_TIMEOUT, **options)


def list_objects(task: JobTask, path: str, **filters: str) -> list[Result]:
    """Return the objects on all pages of a list."""
    return read_path(task, path, return_all=True, query_params=filters)


def list_role_holders(task: JobTask, roles: t.Mapping[str, int]) -> list[RoleHolders]:
    """Return the roles that are assigned.

    :param roles: the role IDs, keyed by name
    """
    held = []
    for role, number in roles.items():
        users, teams = (list_objects(task, f"roles/{number}/{kind}") for kind in ("users", "teams"))
        names = [user["username"] for user in users] + [team["name"] for team in teams]
        if names:
            held.append(RoleHolders(role, [str(one["id"]) for one in users], [str(one["id"]) for one in teams], names))
    return held

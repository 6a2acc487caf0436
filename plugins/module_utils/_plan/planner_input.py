# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The shape of the option ``seen`` of module ``plan``, which its action plugin collects on the controller. Pure.

Every key is required. Read them by index: with a default, a missing key would drop the refusals that depend on it.
"""

from __future__ import annotations

import typing as t

from .observe.host_reports import ModuleReports, Result

#: The name of a variable, and a reason against its value
VariableProblem = t.Tuple[str, Result]


class HostInput(t.TypedDict):
    """The fields of :class:`node_identities.InventoryHost`, with reasons as plain data."""

    name: str
    node: str
    address: str
    datacenter: str
    identity_problems: t.Sequence[Result]
    command_problems: t.Sequence[VariableProblem]
    config_path: str
    service_address: str
    uses_firewall: bool
    recovery_address_owner: str


class InventoryGroups(t.TypedDict):
    """The hosts of each group."""

    nodes: list[str]
    dr_nodes: list[str]
    home_nodes: list[str]
    stores: dict[str, str]
    watchers: list[str]


class InventoryInput(InventoryGroups):
    """The fields of :class:`readiness_facts.InventoryFacts`."""

    destination_problems: list[Result]
    recovery_directories: list[str]
    recovery_destination: str
    recovery_pulls: list[str]
    redirections: list[str]


class PeopleInput(t.TypedDict):
    """Who stands for the decisions of a run, and where its hosts are. See :class:`run_facts.RunSettings`."""

    attested: str
    accepted: str
    fenced: Result
    at_home: bool
    home_commands: bool


class PlannerInput(t.TypedDict):
    """What the hosts have reported, and what the controller has found in the variables. See :class:`site.Site`."""

    hosts: list[HostInput]
    reports: ModuleReports
    store: str
    second_store: str
    unread: list[str]
    runners: dict[str, str]  # the variables that name hosts for commands and requests, as far as they are set
    redirection_has_parts: bool
    redirects_by_tasks: bool
    unset: list[str]
    unreadable: list[VariableProblem]
    recovery_backup_problems: list[Result]
    recovery_backup_notes: list[str]
    today: str
    api_port: int
    people: PeopleInput
    inventory: InventoryInput
    has_key: bool
    has_secrets: bool
    times: tuple[str, str, float, float, bool, str]  # see :class:`observed_backups.TimeSettings`
    this_run: tuple[str, list[str]]  # see :class:`observed_cluster.RunIdentity`

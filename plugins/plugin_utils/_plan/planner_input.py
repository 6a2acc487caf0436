# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The input that the ``plan`` action plugin collects on the controller. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.problems import Problem
from ...module_utils._store.backups.stored_backups import TimeSettings
from .execution.run_facts import RunSettings
from .facts.readiness_facts import InventoryFacts
from .observe.host_reports import ModuleReports
from .observe.observed_cluster import RunIdentity
from .site import InventoryHost

#: A variable name and a problem with its value
VariableProblem = tuple[str, Problem]


class PlannerInput(t.NamedTuple):
    """The host reports and settings. The fields have no defaults, because an omitted field would suppress refusals."""

    hosts: t.Sequence[InventoryHost]
    reports: ModuleReports
    given: RunSettings
    inventory: InventoryFacts
    times: TimeSettings
    this_run: RunIdentity
    today: str
    runners: t.Mapping[str, str]  # the variables that specify hosts for commands and requests, if they are set
    recovery_backup_notes: t.Sequence[str]
    setting_notes: t.Sequence[str]  # notes on unreadable settings that a restore does not need
    has_backup_id: bool  # the command or the playbook sets dsm_backup_id, if only to "latest"
    # See :class:`site.Site` for the rest.
    second_store: str
    unread: tuple[str, ...]
    redirection_has_parts: bool
    redirects_by_tasks: bool
    unset: t.Sequence[str]
    unreadable: tuple[VariableProblem, ...]
    recovery_backup_problems: tuple[Problem, ...]

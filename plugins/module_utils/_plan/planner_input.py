# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What the action of module ``plan`` collects on the controller. Pure."""

from __future__ import annotations

import typing as t

from .._base.reasons import Reason
from .execution.run_facts import RunSettings
from .facts.inventory_choices import InventoryChoice
from .facts.readiness_facts import InventoryFacts
from .observe.host_reports import ModuleReports
from .observe.observed_backups import TimeSettings
from .observe.observed_cluster import RunIdentity
from .site import InventoryHost

#: The name of a variable, and a reason against its value
VariableProblem = t.Tuple[str, Reason]


class PlannerInput(t.NamedTuple):
    """The reports of hosts, and the settings. No field has a default, which would drop the refusals that need it."""

    hosts: t.Sequence[InventoryHost]
    reports: ModuleReports
    given: RunSettings
    inventory: InventoryFacts
    times: TimeSettings
    this_run: RunIdentity
    today: str
    runners: t.Mapping[str, str]  # the variables that name hosts for commands and requests, as far as they are set
    recovery_backup_notes: t.Sequence[str]
    setting_notes: t.Sequence[str]  # about those that cannot be read, and that a restore does without
    inventory_choices: t.Sequence[InventoryChoice]  # for the host of the goal
    # See :class:`site.Site` for the rest.
    second_store: str
    unread: tuple[str, ...]
    redirection_has_parts: bool
    redirects_by_tasks: bool
    unset: t.Sequence[str]
    unreadable: tuple[VariableProblem, ...]
    recovery_backup_problems: tuple[Reason, ...]

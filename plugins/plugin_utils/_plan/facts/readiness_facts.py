# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines what a readiness assessment knows about the inventory and about production's members. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.parsers.durations import parse_duration
from ....module_utils._base.problems import Problem
from ....module_utils._base.settings.variables import find_variable_default
from .inventory_choices import InventoryChoice

ROLLBACK_WINDOW = "dsm_rollback_window"
DEFAULT_ROLLBACK_WINDOW = parse_duration(find_variable_default(ROLLBACK_WINDOW)) or 0


class InventoryFacts(t.NamedTuple):
    """The inventory's groups, and any problems with the inventory."""

    nodes: t.Sequence[str] = ()
    dr_nodes: t.Sequence[str] = ()
    spare_nodes: t.Sequence[str] = ()
    home_nodes: t.Sequence[str] = ()
    stores: t.Mapping[str, str] = {}  # the data centres of the store and the second store
    watchers: t.Sequence[str] = ()
    destination_problems: t.Sequence[Problem] = ()  # with a restored cluster's backup destination
    recovery_directories: t.Sequence[str] = ()  # where a restored cluster would deliver on the store
    recovery_destination: str = ""  # the account, host and directory that it would deliver to
    recovery_pulls: t.Sequence[str] = ()  # the same, for its sources on hosts other than the store
    redirections: t.Sequence[str] = ()  # checksums of dsm_open_service_steps, which may differ between hosts
    rehearsed: t.Mapping[str, t.Mapping[str, str]] = {}  # digests of the settings that a rehearsal tests, by host
    unreadable: t.Mapping[str, Problem] = {}  # invalid failover or readiness settings, keyed by name
    choices: t.Sequence[InventoryChoice] = ()  # decisions that were left in the inventory
    rehearsal_expands: bool = False  # dsm_rehearsal_expand is set for a DR node
    rollback_window: float = DEFAULT_ROLLBACK_WINDOW  # seconds


class Member(t.NamedTuple):
    """A member of production."""

    label: str = ""  # its data centre label in Kubernetes
    datacenter: str = ""  # its data centre in the inventory
    has_backup_settings: bool = False  # its config.yaml has the backup settings that the cluster is running with

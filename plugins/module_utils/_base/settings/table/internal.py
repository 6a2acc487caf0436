# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Declares the variables that the collection's own playbooks, roles and workflows set. No side effects."""

from __future__ import annotations

from ..declaration import COUNT_AS_MISSING, DECISION, HIDDEN, OPEN, TYPE_ONLY, USE_DEFAULT, UsedBy, Variable

VARIABLES = (
    Variable(
        "dsm_pull_sources",
        "list",
        None,
        HIDDEN,
        "Delivery hosts for timer jobs. Set by role `backup_store`.",
        used_by={UsedBy.OTHER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_failover_ended",
        "str",
        None,
        DECISION,
        "How the workflow ended. Set by the workflow in AWX.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_failover_complete",
        "bool",
        False,
        DECISION,
        "Whether clients were redirected. Set by the workflow in AWX.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_if_outdated",
        "str",
        None,
        OPEN,
        "What to do if another cluster has replaced the production of the inventory: `refuse`, `follow` or `report`. "
        "Set by playbooks.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_needed_groups",
        "list",
        None,
        OPEN,
        "Groups that must contain at least one host. Set by playbooks.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_needed_variables",
        "dict",
        None,
        HIDDEN,
        "Hosts that need a variable. Set by playbooks.",
        used_by={UsedBy.OTHER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_runs_on",
        "list",
        None,
        OPEN,
        "Hosts that must remain after `--limit`. Set by playbooks.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
)

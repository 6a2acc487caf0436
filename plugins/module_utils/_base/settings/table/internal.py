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
        "The delivery hosts for timer jobs. Set by the `backup_store` role.",
        used_by={UsedBy.OTHER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_failover_ended",
        "str",
        None,
        DECISION,
        "How the workflow ended. Set by the AWX workflow.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_failover_complete",
        "bool",
        False,
        DECISION,
        "Whether clients were redirected. Set by the AWX workflow.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_if_outdated",
        "str",
        None,
        OPEN,
        "What to do if the inventory's production cluster has been replaced: `refuse`, `follow` or `report`. Set by "
        "playbooks.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_needed_groups",
        "list",
        None,
        OPEN,
        "The groups that must contain at least one host. Set by playbooks.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_needed_variables",
        "dict",
        None,
        HIDDEN,
        "The required variables, each with the hosts that need it. Set by playbooks.",
        used_by={UsedBy.OTHER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_runs_on",
        "list",
        None,
        OPEN,
        "The hosts that `--limit` must not exclude. Set by playbooks.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
)

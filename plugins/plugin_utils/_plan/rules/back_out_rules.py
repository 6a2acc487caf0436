# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before a DR node's preparation is abandoned. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.problems import Fix
from ..facts.back_out_facts import find_guest, is_store_unread
from ..plan_types import Goal, Refusal, Step
from ..site import Site
from . import remedies


def removes_unreachable_guest(goal: Goal, site: Site) -> bool:
    """Return whether a back-out can start without its host. Only the wipe has to wait for the host."""
    production = site.production_with_quorum()
    if goal.kind != "back_out" or goal.host in site.nodes or not production:
        return False
    guest = find_guest(goal.host, site)
    # Only the host could tell whether its join is still running.
    may_be_joining = guest in production.changing
    return bool(guest) and not may_be_joining


def backs_out_no_regular_member(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """A back-out must not apply to a permanent member of production."""
    if goal.kind != "back_out" or goal.host not in site.nodes:
        return
    production = site.production_cluster()
    if not production or site.nodes[goal.host].name not in production.permanent_members:
        return
    why = f"{goal.host} is a member of production, and nothing shows that it joined only to be prepared as a DR node"
    remedy: Fix = remedies.check_status("check dsm_confirm against the list of members")
    if is_store_unread(site):
        why += f". The store, which records every preparation, {site.store_absence}"
        remedy = remedies.start_store(site)
    yield Refusal("NODE_IN_PRODUCTION", goal.host, why, remedy)


def no_join_is_running(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """No host may be running the join command. It needs the token, and could add the host after a back-out."""
    for host, node in site.nodes.items():
        if not node.join_is_running:
            continue
        wait = f"wait until it ends. If it is waiting for approval or makes no progress, end it by restarting {host}"
        yield Refusal(
            "OPERATION_CONFLICT", host, f"sdkms-cluster join is still running on {host}", [wait, remedies.RERUN]
        )

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The goal that abandons a DR node's preparation. No side effects."""

from __future__ import annotations

from ..facts.back_out_facts import find_guest, is_absent_guest, is_store_unread, may_hold_production_data
from ..plan_types import Goal, Step
from ..site import Site
from ..steps.host_steps import RESET
from ..steps.member_steps import DELETE_JOIN_TOKEN, REMOVE


def back_out_dr_node(goal: Goal, site: Site) -> Step | None:
    """Goal: production does not list the host, the host has none of production's data, and no join token is left.

    Any other cluster on the host, such as a rehearsal, did not come from the join and is left alone.
    """
    production = site.production().cluster
    # The token goes first. It cannot be observed, and the later steps remove the signs that it may exist.
    if _may_have_join_token(goal.host, site) and not goal.did(DELETE_JOIN_TOKEN):
        return Step(DELETE_JOIN_TOKEN, cluster=production)
    if guest := find_guest(goal.host, site):
        return Step(REMOVE, node=guest, cluster=production)
    if may_hold_production_data(goal.host, site):
        return Step(RESET, goal.host, cluster=site.nodes[goal.host].cluster)
    return None


def _may_have_join_token(host: str, site: Site) -> bool:
    """Return whether there are signs of an unfinished preparation, or the run cannot rule one out."""
    if not site.production_with_quorum() or is_store_unread(site):
        return True
    is_joining = host in site.nodes and site.nodes[host].is_joining
    has_entered = bool(find_guest(host, site)) or may_hold_production_data(host, site)
    return is_joining or has_entered or is_absent_guest(host, site)

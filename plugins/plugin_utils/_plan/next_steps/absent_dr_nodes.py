# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds prepared DR nodes that this run cannot see, because they are down or not in the inventory. No side effects."""

from __future__ import annotations

from ....module_utils._base.manual_steps import Action, ManualStep
from .situation import Situation


def list_absent_dr_nodes(situation: Situation) -> list[str]:
    """Return the hosts outside production that have a golden backup but are unreachable, newest backup first."""
    if not situation.has_node_groups:
        return []
    site = situation.site
    responding = {node.name for node in site.nodes.values()}
    found = []
    for node in situation.log.joins.keys() - responding - site.production().members:
        (host,) = situation.name_hosts([node])
        golden = situation.log.find_golden_backups(node)
        if golden and not situation.find_former_production(host):
            found.append((max(golden), host))
    return [host for _backup, host in sorted(found, reverse=True)]


def list_steps_to_reach(host: str, situation: Situation) -> tuple[ManualStep, ...]:
    """Return the manual steps that are required before a failover can use a host as its DR node."""
    steps = []
    if host not in situation.groups.dr_nodes:
        steps.append(ManualStep(Action.ADD_TO_GROUP, (host,), "dsm_dr_nodes"))
    if situation.is_unreachable(host):
        reason = f"A failover requires {host}, which is also unreachable"
        steps.append(ManualStep(Action.START, (host,), reason))
    if has_wrong_address(host, situation):
        correct = f"correct the address of {host} in the inventory, which belongs to {situation.name_node(host)}"
        steps.append(ManualStep(Action.REPAIR, (host,), correct))
    return tuple(steps)


def has_wrong_address(host: str, situation: Situation) -> bool:
    """Return whether the machine that responds for a host is another host of the inventory."""
    node = situation.name_node(host)
    return host in situation.site.nodes and node != host and situation.is_listed(node)

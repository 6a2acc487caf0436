# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Suggests a failover to a member of the former production cluster, if its successor is lost. No side effects.

A restored cluster inherits the master key copies of the cluster that it replaces, so the former members can decrypt its
backups. Unlike a return to the former cluster, such a failover keeps the keys that were created since the first one.
"""

from __future__ import annotations

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_command
from ....module_utils._base.problems import Way
from ..facts.backup_choice import choose_best_backup
from ..facts.site_facts import awaits_saving, has_production_backup
from .situation import Situation


def list_ways_on_former_member(situation: Situation) -> list[Way]:
    """Return the next step towards restoring production's backup on a former member, if no other host can do that."""
    site = situation.site
    generations = site.accepted()
    if len(generations) < 2 or site.production_cluster() or not has_production_backup(site):
        return []
    former = generations[1]
    if any(choose_best_backup(site, node) for node in site.nodes.values() if node.cluster != former.cluster):
        return []
    holders = situation.list_remaining_hosts(former)
    if not holders:
        return []
    build_way = _build_saving_way if awaits_saving(former, site) else _build_failover_way
    way = build_way(holders, situation)
    return [way._replace(condition=Condition(When.STAYS_DOWN, situation.production_hosts))]


def _build_saving_way(holders: tuple[str, ...], situation: Situation) -> Way:
    unreachable = tuple(filter(situation.is_unreachable, holders))
    return Way(
        first=(ManualStep(Action.START_APART, unreachable),) if unreachable else (),
        command=build_command("save_former_production"),
        text="save the old cluster's keys. The status will then show how to restore production's newer backup there",
    )


def _build_failover_way(holders: tuple[str, ...], situation: Situation) -> Way:
    host = min(holders, key=lambda name: (situation.is_unreachable(name), name not in situation.groups.dr_nodes))
    others = tuple(other for other in holders if other != host)
    steps = [ManualStep(Action.POWER_OFF, others)] if others else []
    if situation.is_unreachable(host):
        steps.append(ManualStep(Action.START_APART, (host,)))
    else:
        steps.append(ManualStep(Action.REPAIR, detail=f"leave {host} running where no client can connect"))
    if host in situation.groups.nodes:
        steps.append(ManualStep(Action.REPAIR, detail=f"remove {host} from dsm_nodes in the inventory"))
    if host not in situation.groups.dr_nodes:
        steps.append(ManualStep(Action.ADD_TO_GROUP, (host,), "dsm_dr_nodes"))
    return Way(
        first=tuple(steps),
        command=build_command("fail_over", dsm_confirm=host, dsm_attested_by=YOUR_NAME),
        text=f"wipe {host}, and restore production's backup on it",
    )

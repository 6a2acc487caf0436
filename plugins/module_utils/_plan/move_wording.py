# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Says where a production that moves is now, and which command comes next. Pure."""

from __future__ import annotations

from .._base.playbooks import YOUR_NAME, command
from .goals import joined, sides
from .site import Site
from .steps import Goal, Plan


def answer(goal: Goal, site: Site, planned: Plan, target: str) -> list[str]:
    """Return the result of a run, or in check mode the command that carries out the plan.

    :param target: the value of ``dsm_move_to``, empty on the way home
    """
    staying, leaving = sides(goal, site)
    here, there = ", ".join(sorted(leaving)), ", ".join(goal.hosts)
    given = {"dsm_move_to": target, "dsm_confirm": joined(goal.leaving or leaving), "dsm_also_dead": joined(goal.lost)}
    if any(one.code == "RETIRED_MEMBER" for one in planned.accepted):
        given["dsm_attested_by"] = YOUR_NAME
    stages = [{}, {"dsm_open_service": "true"}, {"dsm_open_service": "true", "dsm_accepted_by": YOUR_NAME}]
    stage = goal.opens + (goal.opens and goal.named)

    def run(number: int) -> str:
        options = {name: value for name, value in {**given, **stages[number]}.items() if value}
        return command("move_production" if target else "fail_back", **options)

    if planned.steps:
        return [f"Production can move to {there}.", f"To do it: {run(stage)}"]
    if not leaving:
        return _arrived(goal, site, target) if goal.done else [f"Production runs on {there}. Nothing to do."]
    if goal.opens:
        told = f"Clients reach {there}, which have the majority. The move can still be undone."
        return [told, f"To let {here} leave: {run(2)}"]
    told = f"Production now also runs on {', '.join(sorted(staying))}. Clients were not redirected."
    return [told, f"To redirect them: {run(1)}"]


def _arrived(goal: Goal, site: Site, target: str) -> list[str]:
    there, left = ", ".join(goal.hosts), ", ".join(sorted((goal.leaving or frozenset()) - goal.lost)) or "no host"
    unlabelled = any("" in one.datacenters for one in site.clusters.values() if one.name == site.production().cluster)
    labels = [f"Read-only mode needs data centre labels, which the nodes lack: {command('label_datacenters')}"]
    return [
        f"Production runs on {there}. The nodes that left stand by as DR nodes.",
        "The inventory needs these groups:",
        f"dsm_nodes: {there}",
        f"dsm_dr_nodes{' and dsm_home_nodes' if target else ''}: {left}",
        f"To change an inventory that discover wrote: {command('discover')}",
        f"Backups go where they went before. To change that, set dsm_backup and run {command('configure_backup')}",
        *(labels if unlabelled else ()),
    ]

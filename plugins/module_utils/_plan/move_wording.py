# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Says where a production that moves is now, and which command comes next. Pure."""

from __future__ import annotations

from .._base.playbooks import THIS_RUN, YOUR_NAME, command
from .effects import expected
from .goals import is_tied, joined, sides
from .site import Site
from .steps import Goal, Plan


def answer(goal: Goal, site: Site, planned: Plan, target: str) -> list[str]:
    """Return the result of a run, or in check mode the command that carries out the plan.

    :param target: the value of ``dsm_move_to``, empty on the way home
    """
    if goal.do == "fail_over":
        return _replaced_data(goal.host, site)
    if goal.do != "move":
        return _last_backups(site) if goal.do == "salvage" and not planned.steps else []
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
    runs, clients = f"Production also runs on {', '.join(sorted(staying))}.", _clients(site, staying)
    if goal.opens:
        told = f"{runs} These nodes have the majority. {clients} The move can still be undone."
        return [told, f"To let {here} leave: {run(2)}"]
    if len(staying) > len(leaving) and not site.balanced and site.service <= staying:
        return [f"{runs} {clients}", f"To let {here} leave: {run(2)}"]
    return [f"{runs} {clients} This run has not redirected them.", f"To redirect them: {run(1)}"]


def _replaced_data(host: str, site: Site) -> list[str]:
    """Say what follows if a host has the last backup of a former production, while the present one works."""
    here, production = site.on(host) if host in site.nodes else None, site.clusters.get(site.production().cluster)
    backup = site.backup(here.restored) if here else None
    if not backup or not backup.last or not production or not production.works:
        return []
    wipe = command("abort_recovery", dsm_confirm=host, dsm_attested_by=YOUR_NAME)
    return [
        f"{host} has the last backup of a former production, in isolation. Use its keys there, then wipe it: {wipe}"
    ]


def _last_backups(site: Site) -> list[str]:
    saved = [
        f"The store keeps {one.name} as the last backup of the former production." for one in site.backups if one.last
    ]
    return [
        *saved[-1:],
        "To reach the keys that only it has, restore it on an isolated node (docs/after-the-disaster.md).",
    ]


def _clients(site: Site, staying: frozenset[str]) -> str:
    """Say where clients are, as far as the run sees that."""
    if site.balanced:
        check = f"check that it uses {', '.join(sorted(staying))} before the other nodes leave"
        return f"Clients use a load balancer or a virtual address, whose choice of a node no run can see: {check}."
    return f"Clients reach {', '.join(sorted(site.service)) or 'no node'}."


def alarm(goal: Goal, site: Site, planned: Plan) -> str:
    """Return what a run says first if it ends before its next plan, while both sites have as many members."""
    is_tied_next = bool(planned.steps) and not planned.refusals and is_tied(goal, expected(planned.steps[0], site))
    if not is_tied(goal, site) and not is_tied_next:
        return ""
    are = "ARE" if is_tied(goal, site) else "MAY BE"
    again = command(THIS_RUN, dsm_open_service="true")
    return f"BOTH SITES {are} EQUAL: losing either one stops writes. Repair what has failed, and go on at once: {again}"


def _arrived(goal: Goal, site: Site, target: str) -> list[str]:
    there, left = ", ".join(goal.hosts), ", ".join(sorted((goal.leaving or frozenset()) - goal.lost)) or "no host"
    clients = "" if site.balanced else f" Clients reach {', '.join(sorted(site.service))}."
    return [
        f"Production runs on {there}.{clients} The nodes that left stand by as DR nodes.",
        "The inventory needs these groups:",
        f"dsm_nodes: {there}",
        f"dsm_dr_nodes{' and dsm_home_nodes' if target else ''}: {left}",
    ]

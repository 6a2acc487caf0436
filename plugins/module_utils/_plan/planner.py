# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans all steps to a goal, and collects all reasons against them. Pure.

The planner asks a goal for its next step, applies the expected effect of that step to the observation, and asks again.
"""

from __future__ import annotations

from . import losses, node_test, unseen
from .effects import expected
from .goals import holds_last_writes, is_tied, joined, next_step, recovery, serves, takes_backups
from .plan_wording import remedy
from .rules import (
    RULES,
    SETUP,
    can_be_called_off,
    correction,
    is_set_up,
    move_is_meant,
    names_are_free,
    recovery_is_current,
)
from .site import Site
from .steps import Goal, Plan, Refusal, Step, Way

MOST_STEPS = 100
SILENT = "NODE_UNREADABLE"
#: Steps that can do harm. Whoever carries out a plan observes again before each of them, and goes on only if a new plan
#: begins with the same step and has no new refusal.
GRAVE = frozenset({"reset", "remove", "accept", "connect", "redirect", "enrol", "ship", "prune", "lower"})
#: Goals that need to know for sure which cluster is production.
RELY_ON_PRODUCTION = frozenset({"prepare", "rehearse", "move", "replace", "salvage", "prune", "status"})


def plan(goal: Goal, site: Site) -> Plan:
    """Return all steps that lead to a goal, and all reasons against them that were not accepted."""
    planned = _plan_of_move(goal, site) if goal.do == "move" else _plan(goal, site)
    if planned.refusals:
        return planned._replace(warning=planned.warning or _unsaved(goal, site))
    if _goes_in_a_circle(goal, planned):
        return planned._replace(refusals=(unseen.refusal(goal.done[-1], site),))
    return planned._replace(warning=planned.warning or _without_backups(goal, site) or _unshipped(goal, planned, site))


def _unsaved(goal: Goal, site: Site) -> str:
    """Warn people whom a refusal may send to reinstall a host, and so to wipe it without this collection."""
    named = dict.fromkeys((goal.host, *goal.hosts))
    hosts = [name for name in named if name in site.nodes and holds_last_writes(name, goal, site)]
    if not hosts:
        return ""
    return (
        f"SAVE THE FORMER PRODUCTION FIRST: only its hosts have what clients wrote there last. Before you reinstall "
        f"{', '.join(hosts)}: {remedy(Way('salvage'))}"
    )


def _unshipped(goal: Goal, planned: Plan, site: Site) -> str:
    """Warn people who restore a backup while a newer one waits at the delivery host."""
    restores = next((int(one.what) for one in planned.steps if one.do == "restore"), 0)
    return losses.unshipped(goal, site, restores) if goal.do == "fail_over" else ""


def _goes_in_a_circle(goal: Goal, planned: Plan) -> bool:
    """Whether a plan begins with the step that was just carried out, or wipes the cluster that was just created."""
    if not goal.done or not planned.steps:
        return False
    last, following = goal.done[-1], planned.steps[0]
    # A rehearsal that has ended cleans up.
    return last == following or ((last.do, following.do) == ("create", "reset") and not goal.proved)


def _plan_of_move(goal: Goal, site: Site) -> Plan:
    planned = _plan(goal, site)
    if is_tied(goal, site) and planned.steps:
        # While both sites are equal, what speaks against later steps does not hold up those that end this.
        return _plan(goal, site, while_tied=True) if planned.refusals else planned
    if goal.opens and goal.named:
        return planned
    # A move does not begin if it could not end.
    whole = _plan(goal._replace(opens=True, named=True), site)
    refusals = planned.refusals if goal.done else whole.refusals
    return planned._replace(refusals=refusals, later=whole.steps[len(planned.steps) :])


def _plan(goal: Goal, site: Site, while_tied: bool = False) -> Plan:
    refusals, warning = _before(goal, site), _alive(goal, site)
    steps: list[Step] = []
    notes = [f"No response from {', '.join(sorted(site.silent))}: nothing changes there."] if site.silent else []
    if site.store is None and goal.do != node_test.GOAL:
        notes.append("The store does not respond. It may have newer backups.")
    notes += losses.advice(site, goal.host) if goal.do in ("prepare", "rehearse") else []
    if goal.do in ("fail_over", "open"):
        notes += [*losses.present(goal, site), *losses.unknown(site, goal.host), *losses.unproved(goal, site)]
    # It is not known which hosts or which cluster the steps would be about.
    blind = (SILENT, "NAME_TAKEN", "CLIENTS_ELSEWHERE" if goal.do == "move" else "")
    step = next_step(goal, site) if all(one.code not in blind for one in refusals) else None
    for _round in range(MOST_STEPS):
        if not step or (while_tied and not is_tied(goal, site)):
            break
        sure = all(one.harm for one in refusals if one.step)
        # After a hard reason, the steps are guesses, but what people have not set up would refuse them, too.
        for rule in (*RULES.get(step.do, ()), is_set_up):
            if sure or rule in SETUP:
                refusals += [refusal._replace(step=step) for refusal in rule(goal, step, site)]
        if sure:
            steps.append(step)
        if all(one.harm for one in refusals if one.step):
            notes += _notes(goal, step, site)
        site, goal = expected(step, site), after(goal, step)
        following = next_step(goal, site)
        step = following if following != step else None
    if any(one.code == "CLIENTS_ELSEWHERE" and not one.step for one in refusals):
        # A production that clients may have left must not be started.
        refusals = [one for one in refusals if not one.step or not one.way.do.startswith("start")]
    accepted = tuple(one for one in refusals if one.is_accepted(goal.accept))
    standing = {one.token: one for one in reversed(refusals) if one not in accepted}
    return Plan(tuple(steps), tuple(reversed(list(standing.values()))), tuple(notes), warning, accepted)


def after(goal: Goal, step: Step) -> Goal:
    """Return what is left of a goal after a step."""
    proved, over = goal.proved or step.do == "prove", goal.over and step.do != "create"
    return goal._replace(proved=proved, over=over, done=(*goal.done, step))


def _notes(goal: Goal, step: Step, site: Site) -> list[str]:
    """Return what people should know about a step."""
    if step.do == "restore":
        return list(losses.told(site, site.nodes[step.on], int(step.what), goal.wish))
    if step.do == "reset" and holds_last_writes(step.on, goal, site) and not goal.accepts("WRITES_MISSING"):
        return [
            f"The former production has no last backup yet. Keep its other nodes until it has: {remedy(Way('salvage'))}"
        ]
    if step.do in ("visit", "join"):
        return [f"With Secure Node Join, a system administrator has to approve {step.on} while it joins."]
    return []


def _alive(goal: Goal, site: Site) -> str:
    """Warn people who begin a recovery while production responds."""
    production = site.production()
    here = site.on(goal.host) if goal.host in site.nodes else None
    if goal.do not in ("fail_over", "open") or (here and here.name == production.cluster):
        return ""
    danger = "A recovery creates a second cluster with the same keys; nodes that are only down rejoin on reboot."
    members = (production.members - site.reused(production.cluster)) | site.listed
    if there := ", ".join(sorted(site.heard & members)):
        return f"PRODUCTION IS ALIVE: {there} responded. {danger}"
    return f"PRODUCTION MAY BE ALIVE: the service name responded. {danger}" if site.service_answers and not here else ""


def _without_backups(goal: Goal, site: Site) -> str:
    """Warn people who lead clients to a cluster whose backups the run does not switch on."""
    here = site.on(goal.host) if goal.host in site.nodes else None
    if goal.do != "open" or (here and here.delivers) or (goal.named and takes_backups(site)):
        return ""
    again = remedy(Way("open", goal.host))
    if not goal.named:
        return f"NO BACKUPS ARE MADE: nobody has accepted the cluster on {goal.host} as production. To do that: {again}"
    why = "does not respond" if site.store is None else f"cannot be used ({site.store.problem or 'it is empty'})"
    return f"NO BACKUPS ARE MADE: the store {why}, and has no record of this failover. When it works again: {again}"


def _before(goal: Goal, site: Site) -> list[Refusal]:
    """Return the reasons against every step: a host of the goal is silent, or clients do not use production."""
    named = {goal.host, goal.peer, *goal.hosts} - goal.lost - {""}
    silent = sorted(named - site.nodes.keys())
    if silent:
        return [Refusal(SILENT, name, f"{name} does not respond", _without_host(name, goal, site)) for name in silent]
    if refusals := [*can_be_called_off(goal, site), *recovery_is_current(goal, site)]:
        return refusals
    way = correction(site) if goal.do in RELY_ON_PRODUCTION or goal.peer else None
    production = site.clusters.get(site.production().cluster)
    if goal.do == "move" and production and production.works and not serves(production, site):
        way = way or Way("say", what=f"lead the service name to {joined(production.up)} only")
    why = "clients do not use the cluster that became production last"
    if way:
        return [Refusal("CLIENTS_ELSEWHERE", "service", why, way)]
    return list(names_are_free(goal, site)) or list(move_is_meant(goal, site))


def _without_host(host: str, goal: Goal, site: Site) -> Way:
    """Return how to go on while a host of the goal is silent. A recovery may have a majority on other hosts."""
    grown = recovery(site) if goal.do == "open" else None
    if grown and grown.works and host in grown.members:
        return Way("start_or_open", host, next(name for name in site.nodes if site.on(name) == grown))
    return Way("start_or_lose" if goal.do == "move" else "start", host)

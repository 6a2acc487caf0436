# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What a host is used for, and what each playbook would do with it. Pure."""

from __future__ import annotations

import typing as t

from .._base.playbooks import YOUR_NAME, command
from . import plan_wording
from .backups import best
from .effects import expected, without
from .goals import recovery, serves, unprepared
from .identities import reported_release
from .overview import is_led_to, is_left_behind
from .planner import plan
from .site import CANARY, REHEARSAL, Site
from .steps import Goal, Plan, Refusal, Way

PREPARING, RECOVERY, DRILL, REMOVED = "preparing", "recovery", "drill", "removed"
REFUSE = "refuse"
_KINDS = {
    "production": "a member of production",
    PREPARING: "a member of production while it is being prepared",
    "retired": "a host of the former production",
    "serving": "the recovered production",
    RECOVERY: "a recovery that is not open to clients yet",
    DRILL: "the remains of a rehearsal",
    REMOVED: "removed from production, not wiped yet",
    "stranded": "a node of production, whose other nodes do not respond",
    "standby": "a DR node with a backup that it can open",
    "empty": "empty, and no backup is known that it can open",
    "unknown": "it does not respond",
}
#: Reasons that say nothing against a failover before the disaster: a person says then that production is off, and a
#: backup waits at the delivery host between any two shipments.
_USUAL = frozenset({"IS_IT_OFF", "NEWER_BACKUP"})
_PLAYBOOKS = {
    "prepare": "prepare_dr_node",
    "rehearse": "rehearse",
    "fail_over": "fail_over",
    "expand": "expand_cluster",
}


def state(goal: Goal, site: Site, told: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Describe the host of a goal as role ``node_state`` returns it.

    :param told: results by module and host; ``silent`` has those of hosts that do not respond
    """
    node, here, kind = site.nodes.get(goal.host), None, _kind(goal.host, site)
    plans = {do: plan(goal._replace(do=do), site) for do in _PLAYBOOKS}
    found: dict[str, t.Any] = {"node": node.name if node else goal.host, "kind": kind, "why": _why(kind, goal, site)}
    if node:
        here = site.on(goal.host)
        found.update(
            fingerprint=node.cluster,
            platform_id=node.machine,
            version=reported_release(told["cluster_info"][goal.host]),
            restored=next((one.name for one in site.backups if here and one.content == here.restored), ""),
            proved=bool(here and here.proved),
            unprepared="" if here else unprepared(goal._replace(do="prepare"), site),
            did_not_open=[one.name for one in site.backups if node.seat.among(one.failed)],
        )
    else:
        found["silence"] = (
            str(told["silent"].get(goal.host, {}).get("msg") or "it was not queried").strip().split("\n", 1)[0]
        )
    outcomes = [
        plan_wording.outcome(_PLAYBOOKS[do], one) for do, one in plans.items() if do != "expand" or recovery(site)
    ]
    if here and is_left_behind(here, site):
        found["wipe"] = command("abort_recovery", dsm_confirm=goal.host, dsm_attested_by=YOUR_NAME)
        outcomes = [f"To wipe it: {found['wipe']}"]
    return {
        **found,
        "lost": _takeover(goal, site, found["node"]),
        "actions": {do: _action(kind, bool(node and node.cluster), one) for do, one in plans.items()},
        "reasons": {do: [plan_wording.reason(why).as_dict() for why in _in_use(one)] for do, one in plans.items()},
        "lines": [f"{found['node']}: {found['why']}", *outcomes],
    }


def _takeover(goal: Goal, site: Site, name: str) -> dict[str, t.Any]:
    """Plan the way from the restore to served clients, as if production were lost now.

    :returns: the ``reasons`` against it, those against the ``joins`` of other nodes afterwards, and ``lines``
    """
    lost, here = without(site, site.production().members), site.on(goal.host) if goal.host in site.nodes else None
    goal, wiped = goal._replace(do="open", named=True, accept=goal.accept | _USUAL), ""
    if here and name in site.production().members:
        why = f"{name} is a member of production, and would be lost with it"
        planned = Plan((), (Refusal("NODE_IN_USE", name, why, Way("other_host", goal.host)),))
    else:
        if here and (here.name == site.production().cluster or is_left_behind(here, site)):
            # What is left on the host is told with its kind, and is no step on this way.
            lost = lost._replace(nodes={**lost.nodes, goal.host: site.nodes[goal.host]._replace(cluster="")})
            wiped = ", once it is wiped"
        planned = plan(goal, lost)
        planned = planned._replace(refusals=tuple(_ahead_of_time(one, site) for one in planned.refusals))
    return {
        "reasons": [_reason(one) for one in planned.refusals],
        "joins": _joins(goal.host, planned, lost) if all(one.harm for one in planned.refusals) else {},
        "lines": [
            f"If production were lost now, {name} would take over like this{wiped}:",
            *plan_wording.lines(planned, site),
        ],
    }


def _ahead_of_time(refusal: Refusal, site: Site) -> Refusal:
    """Return a refusal with the remedy for now. While production works, an API key is repaired and not vouched for."""
    if refusal.code != "CANARY_NOT_PROVED" or not site.unproved:
        return refusal
    return refusal._replace(way=Way("say", what=f"Check {CANARY} now. {site.unproved[0].remedy}".strip()))


def _joins(host: str, takeover: Plan, site: Site) -> dict[str, list[dict[str, t.Any]]]:
    """Return why nodes could not join the cluster on a host after it has taken over."""
    for step in takeover.steps:
        site = expected(step, site)
    plans = {one.name: plan(Goal("expand", name, host), site) for name, one in site.nodes.items() if name != host}
    return {name: [_reason(one) for one in planned.refusals] for name, planned in plans.items() if planned.refusals}


def _reason(refusal: Refusal) -> dict[str, t.Any]:
    """Return a refusal as data. With a ``harm``, a person can take it on, if only by name."""
    return {**plan_wording.reason(refusal).as_dict(), "harm": refusal.harm}


def _why(kind: str, goal: Goal, site: Site) -> str:
    """Say what a host is used for. Only the service name tells that clients use it."""
    here = site.on(goal.host) if goal.host in site.nodes else None
    if not here:
        return _KINDS[kind]
    is_led = is_led_to(here.members, site)
    if is_left_behind(here, site):
        return "an abandoned recovery, made for a production that was replaced since"
    if kind == RECOVERY and is_led:
        return "a recovery that the service name leads to, and that nobody has accepted"
    if kind == "retired" and is_led:
        return f"{_KINDS[kind]}, which the service name leads to"
    if kind == "serving" and site.nodes[goal.host].isolated:
        return f"{_KINDS[kind]}, but still isolated from clients"
    if kind == "serving" and is_led and serves(here, site):
        return f"{_KINDS[kind]}, which serves clients"
    if kind == "serving" and not is_led and not site.assumed:
        return "recorded as production, but the service name does not lead there"
    return _KINDS[kind]


def _kind(host: str, site: Site) -> str:
    node, production = site.nodes.get(host), site.production().cluster
    if not node:
        return "unknown"
    here = site.on(host)
    if not here:
        return "standby" if best(site, node) else "empty"
    if here.purpose and not here.generation:
        return DRILL if here.purpose == REHEARSAL else RECOVERY
    if here.name != production:
        return "retired"
    if node.name not in here.members:
        return REMOVED
    if node.name in here.guests:
        return PREPARING
    if not here.works and len(here.members) == 1:
        return "stranded"
    return "serving" if here.purpose else "production"


def _in_use(planned: Plan) -> list[t.Any]:
    """Return the reasons that are about the host as it is now, and not about backups or variables."""
    return [one for one in planned.refusals if not one.step or one.step.do == "reset"]


def _action(kind: str, occupied: bool, planned: Plan) -> str:
    if _in_use(planned):
        return REFUSE
    if not planned.steps:
        return "nothing"
    if planned.steps[0].do == "reset":
        return {DRILL: "wipe", "retired": "retire"}.get(kind, "reset")
    return "resume" if occupied else "go"

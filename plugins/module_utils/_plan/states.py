# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What a host is used for, and what each playbook would do with it. Pure."""

from __future__ import annotations

import typing as t

from . import plan_wording
from .backups import best
from .effects import without
from .goals import recovery, unprepared
from .identities import reported_release
from .planner import plan
from .site import REHEARSAL, Site
from .steps import Goal, Plan

PREPARING, RECOVERY, DRILL, REMOVED = "preparing", "recovery", "drill", "removed"
REFUSE = "refuse"
_KINDS = {
    "production": "a member of production",
    PREPARING: "a member of production while it is being prepared",
    "retired": "a host of the former production",
    "serving": "the recovered production, which serves clients",
    RECOVERY: "a recovery that is not open to clients yet",
    DRILL: "the remains of a rehearsal",
    REMOVED: "removed from production, not wiped yet",
    "stranded": "a node of production, whose other nodes do not respond",
    "standby": "a DR node with a backup that it can open",
    "empty": "empty, and no backup is known that it can open",
    "unknown": "it does not respond",
}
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
    found: dict[str, t.Any] = {"node": node.name if node else goal.host, "kind": kind, "why": _KINDS[kind]}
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
    taken_over = plan(
        goal._replace(do="open", named=True, accept=goal.accept | {"IS_IT_OFF"}),
        without(site, site.production().members),
    )
    return {
        **found,
        "lost": {
            "reasons": [plan_wording.reason(why).as_dict() for why in taken_over.refusals],
            "lines": [
                f"If production were lost now, {found['node']} would take over like this:",
                *plan_wording.lines(taken_over, site),
            ],
        },
        "actions": {do: _action(kind, bool(node and node.cluster), one) for do, one in plans.items()},
        "reasons": {do: [plan_wording.reason(why).as_dict() for why in _in_use(one)] for do, one in plans.items()},
        "lines": [f"{found['node']}: {_KINDS[kind]}"]
        + [plan_wording.outcome(_PLAYBOOKS[do], one) for do, one in plans.items() if do != "expand" or recovery(site)],
    }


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

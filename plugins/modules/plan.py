#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: plan
short_description: (Building block) Plan steps to a goal
version_added: 0.2.0
description:
  - Returns the steps needed to reach a goal from the hosts' current state, and every reason to refuse them.
    The module does not change anything or connect to any host.
  - The playbook C(kmsops.fortanix_dsm.observe) must have run earlier in the same run, within the last two minutes and
    after the last change to a cluster.
  - Always runs on the controller.
options:
  goal:
    description:
      - V(prepare) - the host can decrypt production's backups.
      - V(rehearse) - the newest backup has been decrypted on the host, which is empty again.
      - V(test_node) - a cluster was created and inspected on the isolated host, which is empty again.
      - V(fail_over) - the host has the newest data that it can decrypt. Clients do not use it yet.
      - V(open) - the same, and clients use it as production.
      - V(abort) - no host has the recovery of O(host), or a rehearsal. If that recovery was accepted, the cluster
        that it replaced is production again.
      - V(expand) - the host is a member of the cluster on O(peer), by default of the recovery.
      - V(move) - production consists of O(hosts), as far as O(move) and C(dsm_accepted_by) allow.
      - V(replace) - the host is a member of production in place of O(broken).
      - V(declare) - the cluster on O(hosts), which clients use already, counts as production.
      - V(save_former) - the store has a final backup of each reachable former production cluster.
      - V(ship) - the store has all backups.
      - V(status) - clients can use production.
    type: str
    choices: [prepare, fail_over, open, rehearse, test_node, expand, move, replace, abort, save_former, ship, declare,
              status]
    required: true
  host:
    description: Inventory name of the host that the goal applies to.
    type: str
  peer:
    description: A host of the cluster that O(host) is to join.
    type: str
  broken:
    description: The node that O(host) replaces.
    type: str
  hosts:
    description: The intended members of production. With V(declare), any of its hosts.
    type: list
    elements: str
    default: []
  move:
    description:
      - With V(move), the hosts that are C(leaving), whether the move C(opens) the new site to clients, whether that is
        C(home), and its C(target) as entered.
    type: dict
    default: {}
  size:
    description: With V(expand) and without O(peer), the cluster size at which no more nodes are joined.
    type: int
    default: 3
  minimum_size:
    description: With V(prepare), the number of members that production must have besides O(host).
    type: int
    default: 0
  also_dead:
    description: Nodes that are permanently lost. The plan does not wait for them.
    type: list
    elements: str
    default: []
  again:
    description:
      - With V(prepare), whether a prepared host is prepared again.
      - With V(fail_over) and V(open), whether a recovery on the host is abandoned and restarted, even if it was
        accepted as production.
    type: bool
    default: false
  ended:
    description: With V(rehearse) and V(test_node), whether it is over, so that the host only has to be cleaned up.
    type: bool
    default: false
  keep:
    description:
      - With V(rehearse), whether the restored cluster stays on the host.
      - With V(open), whether the existing restored cluster serves clients without another restore.
    type: bool
    default: false
  asks_gate:
    description: For V(fail_over), also run the checks that precede client redirection. Private to the collection.
    type: bool
    default: false
  if_served:
    description: Whether V(expand) and V(open) only change a recovery that serves clients. Private to the collection.
    type: bool
    default: false
  tries:
    description:
      - Maximum number of backups that one run tries to restore. V(0) means all that may decrypt. A backup from a time
        when the host was a member is tried last in any case.
    type: int
    default: 0
  replaced:
    description:
      - With V(fail_over), whether another cluster has replaced the production in the inventory. A restore is then
        refused while that cluster responds.
    type: bool
    default: false
  production:
    description:
      - Production nodes other than those reported by the hosts and the store. M(kmsops.fortanix_dsm.health_info)
        must have queried them in this run.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the node., type: str}
      address: {description: Address of the node., type: str, required: true}
      port: {description: Port of the DSM API., type: int, default: 443}
      host: {description: Name in the certificate of the API., type: str}
  after:
    description:
      - RV(progress) of the plan whose first step has just been run. The hosts in its RV(ask) must have been
        queried again. If the new plan begins with the same step, that step had no effect, and RV(refusals) says so.
    type: dict
    default: {}
  backup:
    description:
      - The backup to restore. V(latest), the ID of a backup, or V(before:) and a time in UTC, such as
        V(before:2026-11-22T12:00:00Z), if later backups have corrupted data.
    type: str
    default: latest
  accept:
    description:
      - Codes of refusals to override, for example V(ONLY_COPY), or V(ONLY_COPY:oor-dsm1) for that host only.
        With a date, such as V(ONLY_COPY:oor-dsm1:2026-12-23), the override is valid on that day (UTC) and the next.
      - Hard refusals cannot be overridden.
    type: list
    elements: str
    default: []
  store:
    description: The host of the store, by default the first one of the group C(dsm_store).
    type: str
  seen:
    description: Tasks must not set it. The action plugin of this module collects what the hosts reported in this run.
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
attributes:
  diff_mode:
    support: N/A
    details: Nothing changes.
"""

EXAMPLES = r"""
# Import the playbook kmsops.fortanix_dsm.observe before this play.
- name: Plan a failover to oor-dsm1
  kmsops.fortanix_dsm.plan:
    goal: open
    host: oor-dsm1
  register: failover

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ failover.lines }}"
"""

RETURN = r"""
steps:
  description:
    - The steps in their order, each with its C(name), the host or node C(on), and C(what) it is about.
    - C(do) is a shorter name, which RV(done) has, too.
  returned: success
  type: list
  elements: dict
  sample: [{"name": "check_keys", "do": "prove", "on": "oor-dsm1", "what": ""}]
refusals:
  description:
    - The reasons to refuse the steps that were not accepted. C(code), C(about) (the host, cluster or variable),
      C(message), C(remedy), C(hard) (whether it always refuses), C(token) (what accepts it today), and C(harm).
    - C(harm) is the risk of overriding it. V(lost) is data, V(older) is the newest data for a while, V(time) is
      time.
  returned: success
  type: list
  elements: dict
notes:
  description: Other information for the operator, such as which hosts are not responding.
  returned: success
  type: list
  elements: str
outline:
  description: What to print before the refusals. The notes, and with V(move) the steps.
  returned: success
  type: list
  elements: str
news:
  description: The notes that the plans before this one did not have, according to O(after).
  returned: success
  type: list
  elements: str
lines:
  description: The whole plan as text.
  returned: success
  type: list
  elements: str
next:
  description: The first step, with the names that tasks need to carry it out. Empty if nothing is left to do.
  returned: success
  type: dict
ask:
  description:
    - What to query after the first step. C(hosts), and whether to query the C(api) and to read the C(store) again.
    - C(deliveries) says whether the store also looks at the delivery hosts.
    - C(spoken_for) names the member that can answer for a host.
  returned: success
  type: dict
tries:
  description: What to test before the first step, which could otherwise fail partway through.
  returned: success
  type: list
  elements: str
joins:
  description: The first join of the plan that was not tried yet, like RV(next).
  returned: success
  type: dict
restores:
  description: The restore of the plan, like RV(next).
  returned: success
  type: dict
host:
  description: The C(node), C(address), C(release) and the C(run_id) of the host that the plan is about, and the backup
    that is C(requested) for it.
  returned: success
  type: dict
production:
  description: The C(hosts) and C(nodes) of production, and how a healthy member describes it.
  returned: success
  type: dict
log:
  description:
    - C(cluster_id) of the event log of the store, or the C(fingerprint) of production if there is none yet. Empty if
      nothing can be recorded.
  returned: success
  type: dict
done:
  description: The steps that this run has carried out, according to O(after).
  returned: success
  type: list
  elements: str
progress:
  description: The value of O(after) for the plan after the first step.
  returned: success
  type: dict
previous:
  description: The given value of O(after).
  returned: success
  type: dict
members:
  description: The members of the cluster that the plan is about, as they should be after it.
  returned: success
  type: list
  elements: str
state:
  description:
    - What O(host) is used for (C(kind), C(why)), and with V(prepare), V(rehearse), V(fail_over) and V(expand) in
      C(actions) what a playbook would do with it, and in C(reasons) why that is refused.
    - C(lines) have this for people.
    - Without O(host), it has private data for the playbook C(cluster_status).
  returned: if O(goal=status)
  type: dict
answer:
  description: With V(move), where production is now, and the next command. With V(save_former) and V(fail_over), what
    to do with the last backup of a former production.
  returned: success
  type: list
  elements: str
alarm:
  description: What to say first if the run ends before its next plan. Empty unless both sites of a move are equal, or
    clients use a recovery whose backups are not enabled yet.
  returned: success
  type: str
around:
  description: Private data for the quorum watcher, the readiness report and the tasks around a plan.
  returned: success
  type: dict
restore_notes:
  description: Private data for the summary of a run.
  returned: success
  type: list
  elements: str
warning:
  description: Private. The one of RV(notes) that people should read first, or an empty text.
  returned: success
  type: str
  version_added: 0.4.0
refusal_notes:
  description: Private data for the role C(carry_out).
  returned: success
  type: list
  version_added: 0.3.0
  elements: str
standing:
  description: Private data for the playbook C(cluster_status).
  returned: success
  type: list
  version_added: 0.3.0
  elements: str
summary:
  description: Private data for the summary of a run.
  returned: success
  type: dict
  version_added: 0.3.0
round:
  description: Private data for the role C(carry_out).
  returned: success
  type: dict
reached:
  description: Whether nothing is left to do.
  returned: success
  type: bool
"""


from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused, refuse_unless_accepted
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import (
    ModuleContext,
    ModuleOutcome,
    build_accept_spec,
    run_module,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.reasons import Reason
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.goal_traits import GOAL_TRAITS
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.plan_options import check_names_and_times
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.plan_result import build_plan_result
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.planner_input import PlannerInput

_ENDPOINT = {
    "name": {"type": "str"},
    "address": {"type": "str", "required": True},
    "port": {"type": "int", "default": 443},
    "host": {"type": "str"},
}
ARGUMENT_SPEC = dict(
    build_accept_spec(),
    # What the retention policy deletes is not observed.
    goal={"type": "str", "choices": [name for name in GOAL_TRAITS if name != "prune"], "required": True},
    host={"type": "str"},
    peer={"type": "str"},
    broken={"type": "str"},
    hosts={"type": "list", "elements": "str", "default": []},
    move={"type": "dict", "default": {}},
    size={"type": "int", "default": 3},
    minimum_size={"type": "int", "default": 0},
    also_dead={"type": "list", "elements": "str", "default": []},
    again={"type": "bool", "default": False},
    ended={"type": "bool", "default": False},
    keep={"type": "bool", "default": False},
    asks_gate={"type": "bool", "default": False},
    if_served={"type": "bool", "default": False},
    tries={"type": "int", "default": 0},
    replaced={"type": "bool", "default": False},
    production={"type": "list", "elements": "dict", "default": [], "options": _ENDPOINT},
    after={"type": "dict", "default": {}},
    backup={"type": "str", "default": "latest"},
    store={"type": "str"},
    seen={"type": "dict"},
)
REQUIRED_IF = [("goal", goal, [traits.needs]) for goal, traits in GOAL_TRAITS.items() if traits.needs]


def run_planner(context: ModuleContext, seen: PlannerInput | None = None) -> ModuleOutcome:
    """Return the plan based on the hosts' reports, which only this module's action plugin can supply."""
    if not seen or not seen.hosts:
        raise Refused(
            "No host has been queried since the last change.",
            "NOT_OBSERVED",
            "Import the playbook kmsops.fortanix_dsm.observe before this play.",
        )
    params = context.params
    known = [host.name for host in seen.hosts]
    named = [name for name in (params["host"], params["peer"], *params["hosts"]) if name]
    remedy = f"choose one of {', '.join(known)}"
    unknown = [Reason("HOST_UNKNOWN", f"{name} is not in the inventory", remedy) for name in named if name not in known]
    refuse_unless_accepted(unknown + check_names_and_times(params["goal"], seen), (), "Nothing was planned.")
    return ModuleOutcome(False, **build_plan_result(params, seen))


def main() -> None:
    run_module(ARGUMENT_SPEC, run_planner, required_if=REQUIRED_IF)


if __name__ == "__main__":
    main()

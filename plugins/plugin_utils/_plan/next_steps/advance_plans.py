# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks a suggested command with the planner before offering it, assuming that its manual steps are complete.

No side effects.

Only hard refusals block a suggestion. Refusals that can be overridden are reported when the command is run.
"""

from __future__ import annotations

from ....module_utils._base.manual_steps import Action, ManualStep, When
from ....module_utils._base.problems import Problem, Way
from ....module_utils._cluster.parsers import versions
from ..facts.site_facts import predict_power_loss
from ..plan_types import Goal, Refusal, Rule, Step
from ..planner import build_plan
from ..rules import remedies, store_rules
from ..site import NONE, Site
from ..steps.store_steps import BACK_UP
from .command_goals import goals_of
from .situation import Situation
from .work import Groups

#: These playbooks refuse an inventory that lists a former production cluster.
NEED_CURRENT_INVENTORY = frozenset({"configure_backup", "prepare_dr_node", "rehearse", "replace_node", "test_dr_node"})
#: The playbooks that join hosts to production
_JOINING_PLAYBOOKS = frozenset({"expand_cluster", "fail_back", "move_production", "prepare_dr_node", "replace_node"})
#: The state of a host is unknown until it responds, so nothing can be planned after these actions.
_UNPREDICTABLE = frozenset({Action.START, Action.START_APART, Action.ADD_HOST, Action.REPAIR, Action.WAIT})
#: The rules of a playbook that do not depend on the hosts that it works on
_STANDING_RULES: dict[str, tuple[Rule, ...]] = {
    "prepare_dr_node": (store_rules.store_is_writable, store_rules.cluster_has_a_destination),
    "save_former_production": (store_rules.store_is_writable,),
}


def plan_way(way: Way, situation: Situation) -> Way:
    """Add the command's prerequisites to ``way``, along with any refusals that cannot be overridden."""
    # The run stops at a manual restore and offers to keep it, so the refusals of the wipe do not matter.
    keeps_manual_restore = way.condition is not None and way.condition.when is When.RESTORED_MANUALLY
    if not way.command or keeps_manual_restore:
        return way
    playbook = way.command.playbook
    if playbook in NEED_CURRENT_INVENTORY and situation.is_inventory_outdated:
        way = _add_first_steps(way, list_inventory_steps(situation))
    if playbook in _JOINING_PLAYBOOKS and (holders := _list_started_recovery_hosts(way, situation)):
        # That recovery would block the join. The next status will list the ways to resolve it. Other hosts stay off,
        # because without the join, that status may tell the operator to power them off again.
        return Way(condition=way.condition, first=(ManualStep(Action.START, holders),))
    if any(step.action in _UNPREDICTABLE for step in way.first):
        return _add_expected_installations(way, situation)._replace(blocked=_list_standing_blockers(way, situation))
    refusals = _list_hard_refusals(way, situation)
    if installations := _list_installations(refusals):
        way = _add_first_steps(way, installations)
        refusals = _list_hard_refusals(way, situation)
    return way._replace(blocked=tuple(dict.fromkeys(map(_build_blocker, refusals))))


def _list_standing_blockers(way: Way, situation: Situation) -> tuple[Problem, ...]:
    """Return the refusals that would make it pointless to start a replaced cluster's hosts, which is a risk."""
    starts_former_hosts = any(step.action is Action.START_APART for step in way.first)
    rules = _STANDING_RULES.get(way.command.playbook, ()) if way.command and starts_former_hosts else ()
    step = Step(BACK_UP, cluster=situation.production.name)
    return tuple(_build_blocker(refusal) for rule in rules for refusal in rule(Goal("ship"), step, situation.site))


def _list_started_recovery_hosts(way: Way, situation: Situation) -> tuple[str, ...]:
    """Return the hosts that ``way`` starts and that hold an unapproved recovery, according to the event log."""
    recovery = situation.site.store.recovery if situation.site.store else None
    started = [host for step in way.first if step.action in (Action.START, Action.START_APART) for host in step.hosts]
    holders = {*(recovery.members if recovery else ()), *situation.log.list_nodes_awaiting_restore()}
    # A host may be unreachable because the inventory gives it another node's address, so its own name counts too.
    return tuple(host for host in started if host in holders or situation.name_node(host) in holders)


def list_inventory_steps(situation: Situation) -> list[ManualStep]:
    """Return the DNS and inventory updates that complete a failover or a move.

    They are listed together because a run cannot check which nodes a load balancer uses.
    """
    update = ManualStep(Action.UPDATE_INVENTORY)
    # A DR node that is being prepared must not receive clients.
    missing = {host: own for host, own in situation.overview.without_clients.items() if situation.is_member(host)}
    if not missing:
        return [update]
    return [ManualStep(Action.ADD_TO_DNS, tuple(missing), addresses=tuple(missing.values())), update]


def _add_expected_installations(way: Way, situation: Situation) -> Way:
    """Add a DSM upgrade step to ``way`` if it starts and rejoins former production hosts that run another version."""
    production = situation.site.production_with_quorum()
    if not production or not way.command or way.command.playbook not in ("prepare_dr_node", "fail_back"):
        return way
    joining = [host for step in way.first if step.action is Action.START_APART for host in step.hosts]
    if way.condition and way.condition.when is When.WANTS_FAILBACK:
        joining = list(way.condition.hosts)
    outdated = [
        host for host in joining if versions.releases_differ(_find_last_release(host, situation), production.release)
    ]
    if not outdated:
        return way
    install = ManualStep(Action.INSTALL, tuple(outdated), production.release)
    return way._replace(first=tuple(dict.fromkeys([*way.first, install])))


def _find_last_release(host: str, situation: Situation) -> str:
    """Return a host's DSM version, or "" if it is unknown.

    If the host is unreachable, the version is taken from its cluster's backups.
    """
    if host in situation.site.nodes:
        return situation.site.nodes[host].release
    former = situation.find_former_production(host)
    releases = [backup.release for backup in situation.site.backups if former and backup.cluster == former.cluster]
    return next(filter(None, reversed(releases)), "")


def _add_first_steps(way: Way, steps: list[ManualStep]) -> Way:
    return way._replace(first=tuple(dict.fromkeys([*steps, *way.first])))


def _list_hard_refusals(way: Way, situation: Situation) -> list[Refusal]:
    """Return the hard refusals that would stop the command.

    A playbook with several goals succeeds if it can make progress on any of them.
    """
    site = situation.site
    groups = situation.groups
    for step in way.first:
        site = _predict_site(step, site, situation)
        groups = _predict_groups(step, groups)
    found: list[Refusal] = []
    for goal in goals_of(way.command, site, groups) if way.command else ():
        planned = build_plan(goal, _apply_goal_settings(goal, site))
        hard = [refusal for refusal in planned.refusals if refusal.is_hard]
        if planned.steps and not hard:
            return []
        found += hard
    return found


def _list_installations(refusals: list[Refusal]) -> list[ManualStep]:
    return [step for refusal in refusals for step in remedies.list_steps(refusal.ways, Action.INSTALL)]


def _predict_site(step: ManualStep, site: Site, situation: Situation) -> Site:
    """Predict the state of the site after a manual step."""
    nodes = frozenset(map(situation.name_node, step.hosts))
    if step.action in (Action.POWER_OFF, Action.KEEP_OFF):
        stopped = predict_power_loss(site, nodes)
        return stopped._replace(api_writes=site.api_writes - nodes, reached_by_store=site.reached_by_store - nodes)
    if step.action is Action.POINT_DNS:
        return site._replace(service=nodes, service_is_assumed=False, balancer_has_no_node=False)
    if step.action is Action.ADD_TO_DNS:
        return site._replace(service=site.service | nodes)
    if step.action is Action.INSTALL:
        upgraded = {host: site.nodes[host]._replace(release=step.detail) for host in step.hosts}
        return site._replace(nodes={**site.nodes, **upgraded})
    if step.action in (Action.LIST_AS_PRODUCTION, Action.UPDATE_INVENTORY):
        return site._replace(listed_as_production=NONE)
    return site


def _predict_groups(step: ManualStep, groups: Groups) -> Groups:
    return groups._replace(nodes=step.hosts) if step.action is Action.LIST_AS_PRODUCTION else groups


def _apply_goal_settings(goal: Goal, site: Site) -> Site:
    """Return the site, ignoring problems with the redirection commands if the goal is a move.

    A move may use different commands.
    """
    if goal.kind != "move":
        return site
    nodes = {}
    for host, node in site.nodes.items():
        nodes[host] = node._replace(inventory=node.inventory._replace(command_problems=()))
    return site._replace(nodes=nodes)


def _build_blocker(refusal: Refusal) -> Problem:
    is_printable = not any(map(_is_only_for_the_run, refusal.ways))
    return Problem(refusal.code, refusal.message, refusal.ways if is_printable else (), subject=refusal.subject)


def _is_only_for_the_run(way: Way) -> bool:
    """Return whether a fix reruns, overrides a refusal or powers off hosts. It is not printed in advance."""
    if way.command and (way.command.is_rerun or "dsm_accept" in way.command.variables):
        return True
    return bool(remedies.list_steps([way], Action.POWER_OFF))

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dangerous situations of the past. Each story ends well, and goes wrong without the rule that it needs."""

from __future__ import annotations

import re
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple
from unittest import mock

import pytest
from model import events, shipping, steps, story, truths
from model.answers import Tried, observation, observe
from model.harm import Finding
from model.protection import unprotected
from model.search import choosing_at_random, go_on, insist
from model.story import forget, tell
from model.world import (
    BALANCER,
    NO_BALANCER,
    REDIRECT_FAILS,
    RESTORE_FAILS,
    SELF_SIGNED,
    STANDBY,
    STRICT,
    World,
    beginning,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups import backup_time, stored_backups
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan import client_gate, planner, replica_count, site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution import next_observation
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts import backup_choice, last_copies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.goal_facts import MoveSides
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goal_traits import GOAL_TRAITS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals import (
    goal_rules,
    member_goals,
    move_goal,
    recovery_goals,
    standby_goals,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals.registry import GOALS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe import observed_service
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import (
    Goal,
    Plan,
    Refusal,
    Rule,
    Step,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import (
    join_rules,
    leave_rules,
    recovery_rules,
    remedies,
    service_rules,
    store_rules,
    wipe_rules,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Backup, Node, Site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.host_steps import RESET
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.member_steps import (
    AWAIT_QUORUM,
    JOIN,
    LOWER_COPIES,
    RAISE_COPIES,
    REMOVE,
    REPAIR,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS

#: Patches that bring an old rule back.
Old = list[Any]


class Known(NamedTuple):
    """A dangerous situation. ``wants``: the beginning of how the last command has to end."""

    case: str
    line: str
    old: Old
    wants: str = "refused"


# -- how the rules were -----------------------------------------------------------------------------------------------


def with_rules(**by_step: tuple[Rule, ...]) -> Old:
    """These steps had other rules."""
    return [mock.patch.dict(vars(STEP_KINDS[name]), rules=rules) for name, rules in by_step.items()]


def without(*gone: Rule) -> Old:
    """These rules did not exist."""
    return with_rules(
        **{name: tuple(rule for rule in kind.rules if rule not in gone) for name, kind in STEP_KINDS.items()}
    )


def with_traits(**traits: bool) -> Old:
    """All goals had these traits."""
    return [mock.patch.dict(GOAL_TRAITS, {kind: row._replace(**traits) for kind, row in GOAL_TRAITS.items()})]


def goal(**functions: Callable[[Goal, Site], Step | None]) -> Old:
    """Another function named the next step."""
    return [mock.patch.dict(GOALS, functions)]


def instead(name: str, function: Any, *modules: Any) -> Old:
    """A function or a constant was different."""
    folders = ("._plan.", "._store.backups.", "._store.retention.")
    of_planner = [module for path, module in sys.modules.items() if any(folder in path for folder in folders)]
    having = [module for module in modules or (*of_planner, story) if hasattr(module, name)]
    assert having, name
    return [mock.patch.object(module, name, function) for module in having]


def only_joined(goal: Goal, hosts: list[str], cluster: Any, site: Site) -> Step | None:
    """A new member did not get its copies of the data."""
    return next(filter(None, (member_goals.plan_membership(host, goal, cluster, site) for host in hosts)), None)


def hard(rule: Rule) -> Old:
    """Nobody could accept this reason against a wipe."""

    def refuses(goal: Goal, step: Step, site: Site) -> Iterator[Refusal]:
        yield from (replace(one, risk=None) for one in rule(goal, step, site))

    return with_rules(reset=tuple(refuses if other is rule else other for other in RESET.rules))


def never_connected(goal: Goal, site: Site) -> Step | None:
    step = recovery_goals.open_service(goal, site)
    if step and step.kind.name == "lift_isolation":
        nodes = {name: node._replace(isolated=False) for name, node in site.nodes.items()}
        return recovery_goals.open_service(goal, site._replace(nodes=nodes))
    return step


def abort_the_named_host_only(goal: Goal, site: Site) -> Step | None:
    return recovery_goals.abort_recovery(goal, site._replace(nodes={"d1": site.nodes["d1"]}))


def looked_at_the_next_step_only(goal: Goal, site: Site) -> Plan:
    planned = planner.build_plan(goal, site)
    return planned._replace(refusals=tuple(one for one in planned.refusals if one.step == planned.steps[0]))


def production_of_the_inventory(goal: Goal, site: Site) -> Step | None:
    there = site.clusters.get("c1")
    return None if there and there.has_quorum else Step(AWAIT_QUORUM, cluster="c1")


def production_of_the_log(goal: Goal, site: Site) -> Step | None:
    return production_of_the_inventory(goal, site) if site.store is None else None


def member_by_the_inventory(goal: Goal, step: Step, site: Site) -> Iterator[Refusal]:
    if goal.kind == "prepare" and goal.host.startswith("a"):
        yield Refusal("HOST_IN_BOTH_GROUPS", goal.host, "it is in dsm_nodes", remedies.WAIT)


def no_other_member_down(goal: Goal, step: Step, site: Site) -> Iterator[Refusal]:
    cluster = site.clusters[step.cluster]
    if cluster.members - cluster.up - {step.subject}:
        yield Refusal("OTHER_NODE_DOWN", step.subject, "another member is down", remedies.WAIT)


def newest_by_arrival(site: Site) -> list[Backup]:
    return sorted(site.backups, key=lambda one: one.number, reverse=True)


def only_verified(backup: Backup, node: Node) -> bool:
    return backup.release == node.release and not node.seal_target.is_in(backup.failed_on) and backup.verified is True


def any_release(stored: Any, node: Node, cluster: str) -> Backup | None:
    return next((one for one in stored if any(seat.machine == node.machine for seat in one.sealed_for)), None)


def only_golden(site: Site, node: Node, *_choice: Any) -> Backup | None:
    return next(
        (one for one in backup_choice.list_backups_newest_first(site) if node.seal_target in one.sealed_for), None
    )


def every_copy_is_new(catalogue: Any) -> list[Any]:
    return [{**one, "ids": [one["id"]]} for one in catalogue]


def by_arrival(arrivals: Any) -> dict[int, int]:
    return {one.number: one.number for one in arrivals}


def any_golden_backup(goal: Goal, site: Site) -> str:
    found = backup_choice.find_golden_backup(site.backups, site.nodes[goal.host], site.production().cluster)
    return "" if found else "there is none"


def rotated_for_ever(cluster: str, moment: Any, log: Any, rotated: Any) -> int:
    return int(bool(rotated and moment and moment.latest >= rotated.timestamp()))


def everything_is_proved(goal: Goal, site: Site) -> Step | None:
    node = site.nodes[goal.host]
    return standby_goals.rehearse_restore(
        goal._replace(rehearsal_ended=not node.cluster and backup_choice.choose_best_backup(site, node) is not None),
        site,
    )


def never_adopted(host: str, goal: Goal, cluster: site.Cluster, site: Site) -> Step | None:
    step = member(host, goal, cluster, site)
    return None if step and step.kind.name == "keep_member" else step


def labelled(whose: Callable[[Site], str]) -> Old:
    """The store recorded deliveries as backups of a cluster that responded, not of the one whose directory it was."""

    def mistaken(world: World, *more: str) -> World:
        landing = tuple(one._replace(cluster=whose(observe(world))) for one in world.landing)
        return shipped(world._replace(landing=landing), *more)

    return instead("shipped", mistaken, shipping)


def of_the_recovery(site: Site) -> str:
    return site.nodes["d1"].cluster or "c1"


def of_the_first_that_answers(site: Site) -> str:
    return next((node.cluster for _name, node in sorted(site.nodes.items()) if node.cluster), "c1")


def delivers_if_a_backup_exists(goal: Goal, site: Site) -> Step | None:
    step = recovery_goals.open_service(goal, site)
    mine = [one for one in site.backups if one.cluster == site.nodes[goal.host].cluster]
    return None if step and step.kind.name == "enable_backups" and mine else step


def recorded_once_is_there(goal: Goal, site: Site) -> Step | None:
    """A host on which a cluster was accepted counted as production for ever."""
    accepted = site.store.accepted if site.store else ()
    return None if any(one.generation > 1 for one in accepted) else recovery_goals.fail_over(goal, site)


def all_standby_hosts_respond(goal: Goal, site: Site) -> list[Refusal]:
    return [Refusal("NODE_UNREADABLE", one, "no response", remedies.WAIT) for one in site.silent & set(STANDBY)]


def never(*_unused: object, **_more: object) -> None:
    return None


def wiped_unless_it_works(goal: Goal, site: Site) -> Step | None:
    """A reset was what remained when a cluster did not work."""
    here = site.cluster_on(goal.host)
    return (
        Step(RESET, goal.host, cluster=here.name)
        if here and not here.has_quorum
        else recovery_goals.fail_over(goal, site)
    )


def balancer_is_production(self: observed_service.ObservedServiceName, site: Site, redirected: frozenset[str]) -> Site:
    """Whatever accepted connections under the service name counted as the nodes of production."""
    return added_to(self, site, redirected)._replace(api_responds=site.production().members)


def guests_are_disposable(goal: Goal, here: site.Cluster, node: Node, site: Site) -> bool:
    return (not here.has_quorum and node.name in here.guests) or is_disposable(goal, here, node, site)


def repaired_once(goal: Goal, cluster: site.Cluster) -> Step | None:
    return None if goal.did(REPAIR, since=(JOIN, RAISE_COPIES)) else Step(REPAIR, cluster=cluster.name)


def lacks_by_the_settings(self: replica_count.ReplicaLayout, node: str) -> bool:
    """As the percentage of ``nodetool status`` does, which is computed from the numbers in the keyspace."""
    return any(not one.named.get(self.datacenters[node]) for one in self.keyspaces)


def only_before_a_redirection(run: Any, planned: Plan) -> bool:
    """A move did not look for its clients unless it was going to redirect them."""
    redirects = any(step.kind.name == "redirect" for step in (*planned.steps, *planned.later))
    return (redirects or run.goal.kind != "move") and looks_for_clients(run, planned)


def only_finished_restores() -> Old:
    """A recovery whose restore had not succeeded was assumed to have no data."""
    return instead("RECOVERING", {site.Stage.RESTORED}, service_rules)


def only_with_the_same_backup(cluster: site.Cluster, site: Site) -> Iterator[tuple[str, site.Cluster]]:
    return ((host, other) for host, other in other_recoveries(cluster, site) if other.restored == cluster.restored)


looks_for_clients = next_observation._clients_have_to_be_found
other_recoveries = service_rules._list_other_running_recoveries
shipped, member = shipping.shipped, member_goals.plan_membership
added_to, is_disposable = observed_service.ObservedServiceName.added_to, wipe_rules._is_disposable

# -- the cases --------------------------------------------------------------------------------------------------------

OPEN = "open d1 accepting IS_IT_OFF:c1"
LOST = f"power lost at A; {OPEN}"
BOTH = "prepare d1; prepare d2"
SAVED = "write; backup of a1; ship"
MOVED_HOME = "move to a1,a2,a3 accepting RETIRED_MEMBER:a1,RETIRED_MEMBER:a2,RETIRED_MEMBER:a3"

BY_HAND = f"prepare d1; power lost at A; {RESTORE_FAILS}; fail_over d1; what failed is repaired; clients write to d1"

LED_BACK_AND_LOST = "power back at A; clients led to a1; power lost at A"
WENT_BACK_IN_TIME = "power lost at A; open d1 before 2 accepting IS_IT_OFF:c1"

LEFT_AS_IT_IS = "this DSM leaves replication as it is; prepare d1"
AWAY = "move to d1,d2,s1"

KNOWN = (
    Known(
        "an old inventory wipes a production node",
        "a3 dies; replace a3 by d1; prepare d1",
        with_rules(reset=(), remove=()),
    ),
    Known(
        "another backup was requested, and nothing is done",
        f"prepare d1; {SAVED}; power lost at A; fail_over d1; "
        "fail_over d1 with backup 1 accepting OTHER_BACKUP_RESTORED:d1",
        instead("has_another_backup", lambda *_unused: False),
        "done",
    ),
    Known("an accepted cluster stays isolated", f"prepare d1; {LOST}", goal(open=never_connected), "done"),
    Known(
        "after a false alarm, half of the recovery stays",
        "prepare d1; power lost at A; fail_over d1; expand s1 with d1; power back at A; abort",
        goal(abort=abort_the_named_host_only),
        "done",
    ),
    Known(
        "the cancellation wipes what the service name leads to",
        "prepare d1; power lost at A; fail_over d1; expand s1 with d1; clients led to s1; power back at A; "
        "abort accepting NOT_ATTESTED:s1",
        without(wipe_rules.serves_nobody, wipe_rules.a_token_names_the_recovery),
    ),
    Known(
        "one dead spare node stops the growth",
        f"prepare d1; d2 dies; {LOST}; expand s1 with d1",
        instead("check_goal", all_standby_hosts_respond),
        "done",
    ),
    Known(
        "the broken node leaves before it is known that the new one can join",
        "production upgraded; a3 dies; replace a3 by s1",
        instead("build_plan", looked_at_the_next_step_only, story),
    ),
    Known(
        "people are sent to start the old production",
        f"prepare d1; {LOST}; status",
        goal(status=production_of_the_inventory),
        "done",
    ),
    Known(
        "a DR node has the address of a production node",
        "prepare d1; d2 has the address of a3; prepare d2",
        with_rules(reset=(member_by_the_inventory,), remove=()),
    ),
    Known(
        "the second failover takes clients from the first",
        f"{BOTH}; {LOST}; write; open d2",
        with_rules(accept=(), lift_isolation=(), redirect=()),
    ),
    Known(
        "the newest backup is given up unread",
        "prepare d1; write; backup of a1; ship cut after ship; power lost at A; fail_over d1",
        [*instead("should_decrypt", only_verified), *instead("is_worth_a_try", only_verified)],
        "done",
    ),
    Known(
        "two of five are lost, and cannot be replaced",
        "move to a1,a2,a3,d2,s1; a3 dies; s1 dies; move to a1,a2,d2",
        with_rules(remove=(*REMOVE.rules, no_other_member_down)),
        "done",
    ),
    Known(
        "the latest backup is of the production that was replaced",
        f"{BOTH}; {SAVED}; {LOST}; write; backup of d1; ship; power back at A; backup of a1; ship; power lost at A; "
        "d1 burns; open d2 accepting IS_IT_OFF:c2,NEWER_BACKUP:00000006-20270115T080800Z:00000005",
        instead("list_backups_newest_first", newest_by_arrival),
        "done",
    ),
    Known(
        "retention deletes the backups of the accepted production",
        f"{BOTH}; {SAVED}; {LOST}; write; backup of d1; ship; power back at A; backup of a1; ship; prune",
        instead("list_backups_to_keep", lambda site: newest_by_arrival(site)[:1]),
        "done",
    ),
    Known(
        "the last living node of production is wiped",
        "prepare d1; replace a3 by d1; write; A burns; fail_over d1",
        without(wipe_rules.a_person_allows_it),
    ),
    Known(
        "the hosts of a former production can never be used again",
        f"prepare d1; {LOST}; power back at A; prepare a1 accepting RETIRED_MEMBER:a1",
        hard(wipe_rules.a_person_allows_it),
        "done",
    ),
    Known(
        "a DR node was upgraded after its preparation, and counts as ready",
        "prepare d1; production upgraded; upgrade d1; prepare d1",
        instead("find_golden_backup", any_release),
        "done",
    ),
    Known(
        "a DR node joins while a production node is down",
        "a3 dies; prepare d1",
        without(join_rules.all_members_up, leave_rules.copies_stay),
    ),
    Known(
        "copies push out the history",
        f"prepare d1; newest backup damaged; {SAVED}; old backup delivered again; ship; power lost at A; fail_over d1",
        instead("_merge_equal_backups", every_copy_is_new, stored_backups),
        "done",
    ),
    Known(
        "a backup that arrives late counts as the newest",
        f"prepare d1; write; backup of a1; a delivery is held up; {SAVED}; the delivery can be read again; "
        "ship; power lost at A; fail_over d1",
        instead("compute_backup_positions", by_arrival, backup_time),
        "done",
    ),
    Known(
        "scheduled backups are given up",
        f"prepare d1; {SAVED}; power lost at A; fail_over d1",
        instead("choose_best_backup", only_golden),
        "done",
    ),
    Known(
        "the recovery gets no backups",
        f"prepare d1; backup of a1; power lost at A; fail_over d1 accepting NEWER_BACKUP; ship; {OPEN},NEWER_BACKUP",
        labelled(of_the_recovery) + goal(open=delivers_if_a_backup_exists),
        "done",
    ),
    Known(
        "the backups of a false alarm count as old",
        f"prepare d1; power lost at A; fail_over d1; power back at A; {SAVED}; abort; power lost at A; fail_over d1",
        labelled(of_the_recovery),
        "done",
    ),
    Known(
        "after a rotation of the master key, retention leaves only what does not open",
        f"prepare d1; {SAVED}; key rotated; backup of a1; ship; prune",
        instead("count_key_rotations", lambda *_unused: 0),
        "done",
    ),
    Known(
        "production is declared home again, and the DR node stays blocked",
        f"prepare d1; {LOST}; power back at A; clients led to a1; declare a1; prepare d1 accepting RETIRED_MEMBER:d1",
        hard(wipe_rules.a_person_allows_it),
        "done",
    ),
    Known(
        "the last node of a recovery is wiped, because the event log does not have it",
        "prepare d1; prepare d2; power lost at A; open d1 accepting IS_IT_OFF:c1; write; expand d2 with d1; d1 burns; "
        "fail_over d2",
        without(
            wipe_rules.a_person_allows_it, wipe_rules.a_token_names_the_recovery, wipe_rules.recovery_writes_are_saved
        ),
    ),
    Known(
        "a node that became a member by a replacement is wiped",
        "prepare d2 cut after join_as_guest; a3 dies; replace a3 by d2; prepare d2",
        instead("plan_membership", never_adopted),
    ),
    Known(
        "a rehearsal that proved nothing is green",
        "prepare d1; rehearse d1",
        goal(rehearse=everything_is_proved),
        "done",
    ),
    Known(
        "a half changed inventory hides the new backups",
        f"{BOTH}; {SAVED}; {LOST}; write; backup of d1; power back at A; ship; backup of a1; ship; power lost at A; "
        "d1 burns; open d2 accepting IS_IT_OFF:c2,NEWER_BACKUP:00000006-20270115T080800Z:00000005",
        labelled(of_the_first_that_answers),
        "done",
    ),
    Known(
        "without the store, people are sent to start the old production",
        f"prepare d1; {LOST}; store dies; status",
        goal(status=production_of_the_log),
        "done",
    ),
    Known(
        "an old copy of the store takes clients to older data",
        f"{BOTH}; store copied; {LOST}; write; open d2 using copy accepting IS_IT_OFF:c1",
        [
            *with_rules(accept=(), lift_isolation=(), redirect=(), restore=()),
            mock.patch.object(goal_rules, "failover_is_still_needed", lambda goal, site: ()),
        ],
    ),
    Known(
        "the disk of the store is not mounted, and shipping is green",
        "prepare d1; store not mounted; ship",
        without(store_rules.store_can_record_members),
    ),
    Known(
        "a rotation of the lost production hides the new backups",
        f"{BOTH}; key rotated; backup of a1; ship; {LOST}; write; backup of d1; ship; d1 burns; "
        "open d2 accepting IS_IT_OFF:c2",
        instead("count_key_rotations", rotated_for_ever),
        "done",
    ),
    Known(
        "an old host is wiped while clients use it",
        f"prepare d1; {LOST}; power back at A; clients led to a1; prepare a1 accepting RETIRED_MEMBER:a1",
        [*with_rules(reset=(), remove=()), *with_traits(relies_on_production=False)],
    ),
    Known(
        "an accepted reason stays in the job template",
        "prepare d1; the job template keeps what is accepted; store not mounted; ship accepting OTHER_STORE:c1; "
        "store mounted; store not mounted; ship",
        instead("DATED", False),
    ),
    Known(
        "a failover stops before clients are redirected, because nobody had asked for the command",
        f"prepare d1; no command to redirect clients; {LOST}",
        instead("is_set_up", lambda *_unused: ()),
    ),
    Known(
        "a DR node without config.yaml is isolated, and then the run stops",
        "prepare d1; d1 has no config.yaml; power lost at A; fail_over d1",
        instead("is_set_up", lambda *_unused: ()) + instead("plan_config_copy", never),
    ),
    Known(
        "the old production is declared while clients use the new one",
        f"prepare d1; {LOST}; power back at A; declare a1",
        without(service_rules.declared_is_used, service_rules.nobody_else_serves),
    ),
    Known(
        "the second disaster restores nothing, because production was there before",
        f"{BOTH}; {LOST}; backup of d1; ship; power back at A; {MOVED_HOME}; {SAVED}; power lost at A; fail_over d1",
        goal(fail_over=recorded_once_is_there),
        "done",
    ),
    Known(
        "silence counts as off",
        "prepare d1; controller cut off from A; open d1",
        without(service_rules.nobody_else_serves),
    ),
    Known(
        "retention deletes the last backup that a DR node can open",
        f"prepare d1; production upgraded; {SAVED}; prune",
        instead("list_backups_to_keep", lambda site: backup_choice.list_backups_newest_first(site)[:1]),
        "done",
    ),
    Known(
        "the next failover brings the corrupted data back",
        f"{BOTH}; {SAVED}; power lost at A; open d1 before 2 accepting IS_IT_OFF:c1; d1 burns; "
        "open d2 accepting IS_IT_OFF:c2",
        without(service_rules.has_present_data),
    ),
    Known(
        "a cancelled recovery has the last copy of what production was restored without",
        f"prepare d1; prepare d2; {SAVED}; power lost at A; fail_over d2; newest backup damaged; "
        "open d1 before 2 accepting IS_IT_OFF:c1,NEWER_RECOVERY:d2; A burns; abort",
        without(wipe_rules.a_person_allows_it),
    ),
    Known(
        "production was upgraded, and the DR node is not prepared again",
        "prepare d1; production upgraded; prepare d1",
        instead("explain_needed_preparation", any_golden_backup),
    ),
    Known(
        "clients are led past a newer recovery",
        f"prepare d1; key rotated; prepare d2; {SAVED}; fail_over d2; {LOST}",
        without(service_rules.no_recovery_is_newer),
    ),
    Known(
        "clients are led to a recovery while the store has a newer backup, and is silent",
        f"prepare d1; fail_over d1; {SAVED}; store dies; power lost at A; open d1 accepting IS_IT_OFF:unknown",
        without(service_rules.no_backup_is_newer),
        "refused STORE_UNREADABLE:d1",
    ),
    Known(
        "the second store is weeks behind, and the first one is silent",
        f"prepare d1; store copied; weeks pass; {SAVED}; store dies; power lost at A; "
        "open d1 using copy accepting IS_IT_OFF:c1",
        instead("find_excessive_age", never, client_gate),
        "refused NEWER_BACKUP:age",
    ),
    Known(
        "going back to a time gives data of weeks before it",
        "prepare d1; write; weeks pass; power lost at A; open d1 before now accepting IS_IT_OFF:c1",
        instead("find_excessive_age", never, client_gate),
        "refused NEWER_BACKUP:age",
    ),
    Known(
        "leaving the time of the disaster out answers the question",
        f"{STRICT}; prepare d1; write; hours pass; power lost at A; open d1 at the disaster; "
        "open d1 accepting IS_IT_OFF:c1",
        instead("find_excessive_age", never, client_gate),
        "refused NEWER_BACKUP:age",
    ),
    Known(
        "starting over gives old data a new date",
        f"prepare d1; {SAVED}; power lost at A; open d1 before 2 accepting IS_IT_OFF:c1; power back at A; "
        "clients led to a1; power lost at A; start_over d1 accepting WAS_OPENED:c2",
        without(recovery_rules.old_data_gets_no_new_date),
        "refused NEWER_BACKUP:d1",
    ),
    Known(
        "a member is named as the new node",
        "a3 dies; replace a3 by a2",
        instead("replacement_keeps_the_size", lambda *_: (), goal_rules),
        "refused BELOW_MINIMUM",
    ),
    Known(
        "nodes have joined, and hold nothing",
        f"{LEFT_AS_IT_IS}; {AWAY}",
        instead("lacks", never, replica_count.ReplicaLayout),
        "done",
    ),
    Known(
        "the keyspace names the new site, whose nodes have not fetched the data",
        f"{LEFT_AS_IT_IS}; {AWAY} cut after join d1; copies named by hand; {AWAY}",
        instead("lacks", lacks_by_the_settings, replica_count.ReplicaLayout),
        "done",
    ),
    Known(
        "the copies came from a node that missed writes",
        f"{LEFT_AS_IT_IS}; {AWAY}",
        instead("plan_database_repair", never),
        "done",
    ),
    Known(
        "another run adds a node after the repair",
        "this DSM removes no node with a copy; prepare d1; "
        "move to a1,a2,d2 after check_service: move to a1,a2,a3,d2,s1",
        instead("plan_database_repair", repaired_once),
        "done",
    ),
    Known(
        "the keyspace names a site that is gone",
        f"{LEFT_AS_IT_IS}; {AWAY}",
        instead("plan_lowering_copies", never),
        "done",
    ),
    Known(
        "a node leaves although the keyspace needs its copy",
        f"{LEFT_AS_IT_IS}; {AWAY} cut after join d1; copies named by hand; replace a3 by d1",
        [
            *without(leave_rules.copies_stay, service_rules.new_site_has_the_data),
            *instead("plan_cluster_growth", only_joined),
        ],
        "done",
    ),
    Known(
        "the database lets no node leave while its copy counts",
        f"this DSM removes no node with a copy; prepare d1; {AWAY}",
        instead("plan_lowering_before_removal", never),
        "done",
    ),
    Known(
        "both sites stay equal because the store is down",
        f"prepare d1; {AWAY} cut after check_service; store dies; lead to d1,d2,s1",
        instead("find_move_sides", lambda *_unused: MoveSides(), planner),
        "done",
    ),
    Known(
        "nodes leave that open no backup",
        f"prepare d1; production upgraded; upgrade d1; upgrade d2; upgrade s1; {AWAY}",
        instead("_secure", never, move_goal._MoveStages),
        "done",
    ),
    Known(
        "the first DR node at home wipes the majority of the former production without its last backup",
        f"prepare d1; write; {LOST}; power back at A; a3 dies; new machine for a3; "
        "prepare a1 accepting RETIRED_MEMBER:a1; salvage",
        [*without(wipe_rules.last_writes_are_saved), *instead("is_former_member", lambda *_unused: False)],
        "done",
    ),
    Known(
        "a load balancer without nodes counts as the burnt production",
        f"{BALANCER}; prepare d1; A burns; {OPEN}",
        instead("added_to", balancer_is_production, observed_service.ObservedServiceName),
        "done",
    ),
    Known(
        "a recovery whose database restarts is wiped",
        "prepare d1; power lost at A; fail_over d1; database of d1 restarts; fail_over d1",
        goal(fail_over=wiped_unless_it_works) + without(wipe_rules.a_person_allows_it),
        "done",
    ),
    Known(
        "a new cluster is wiped, because its certificate is not trusted yet",
        f"{SELF_SIGNED}; prepare d1; power lost at A; fail_over d1",
        goal(fail_over=wiped_unless_it_works),
        "done",
    ),
    Known(
        "a DR node is wiped that was visiting production when that burnt",
        "prepare d1; prepare d1 again cut after join_as_guest; write; A burns; fail_over d1",
        instead("_is_disposable", guests_are_disposable),
        "refused STRANDED_MEMBER",
    ),
    Known(
        "an old command starts production over, because the load balancer does not answer",
        f"{BALANCER}; prepare d1; {LOST}; write; {NO_BALANCER}; start_over d1",
        instead("explain_wipe_token", lambda *_unused: ""),
        "refused WAS_OPENED:c2",
    ),
    Known(
        "a cancellation wipes production, because one read has reached the old site",
        f"{BALANCER}; prepare d1; {LOST}; write; power back at A; clients led to a1; abort d1 accepting WAS_OPENED",
        instead("ACCEPTED_BY_TOKEN", frozenset()),
        "refused WAS_OPENED:c2",
    ),
    Known(
        "a restore that was finished by hand is wiped as an empty one",
        f"{BY_HAND}; power back at A; clients led to a1; start_over d1",
        instead("explain_wipe_token", lambda *_unused: ""),
        "refused WAS_OPENED:c2",
    ),
    Known(
        "a restore that was finished by hand never becomes production",
        f"{BY_HAND}; {OPEN},HALF_DONE:c2; {OPEN}; expand s1 with d1",
        instead("is_said_to_be_restored", never),
        "done",
    ),
    Known(
        "an empty cluster that is said to be restored becomes production",
        f"prepare d1; power lost at A; fail_over d1 cut after create; {OPEN},HALF_DONE:c2; {OPEN}",
        without(service_rules.has_any_data, service_rules.no_backup_is_newer),
        "done",
    ),
    Known(
        "a cluster that was restored by hand is overwritten",
        f"{BALANCER}; prepare d1; power lost at A; fail_over d1 cut after create; d1 restored by hand; "
        f"clients write to d1; {NO_BALANCER}; fail_over d1",
        without(recovery_rules.nobody_uses_the_cluster),
        "refused WAS_OPENED:c2",
    ),
    Known(
        "a rehearsal that clients were led to is cleaned up",
        "prepare d1; rehearse d1 cut after restore; power lost at A; clients write to d1; fail_over d1",
        without(wipe_rules.serves_nobody, wipe_rules.a_token_names_the_recovery),
        "refused SERVICE_LEADS_HERE",
    ),
    Known(
        "the old site has served again after a failed redirection, and its backup is ignored",
        f"prepare d1; {REDIRECT_FAILS}; {LOST}; what failed is repaired; power back at A; write; backup of a1; {LOST}",
        without(service_rules.no_backup_is_newer),
        "refused NEWER_BACKUP",
    ),
    Known(
        "clients come in with the end of the isolation, while the old site runs",
        f"prepare d1; {LOST} cut after accept; power back at A; {BALANCER}; {OPEN} cut after lift_isolation",
        with_rules(lift_isolation=(), redirect=()),
        "refused NOT_FENCED",
    ),
    Known(
        "a cancellation that the store has missed is never recorded",
        f"prepare d1; {LOST}; power back at A; clients led to a1; store full; "
        "abort d1 accepting WAS_OPENED:c2,WRITES_MISSING:c2; "
        f"store has room; abort d1; {SAVED}; power lost at A; fail_over d1",
        [mock.patch.object(site.Store, "has_missed", lambda store, name: not store.knows(name))],
        "done",
    ),
    Known(
        "a rehearsal that clients use can never become production",
        "prepare d1; rehearse d1 cut after restore; power lost at A; clients write to d1; "
        f"declare d1 accepting CLIENTS_ELSEWHERE:d1; {OPEN}",
        instead("_may_be_used", never),
        "done",
    ),
    Known(
        "a cancellation overlooks the node that was down",
        f"prepare d1; {LOST}; expand s1 with d1; expand d2 with d1; power back at A; clients led to a1; s1 dies; "
        "abort d1 accepting WAS_OPENED:c2,MEMBER_SILENT; s1 returns; abort d1",
        instead("_list_taken_back_hosts", lambda _site: []),
        "refused RECOVERY_ELSEWHERE",
    ),
    Known(
        "an isolation that was lifted by hand stays so for the next cluster",
        "prepare d1; power lost at A; fail_over d1; isolation of d1 lifted by hand; "
        "start_over d1 accepting WAS_OPENED:c2",
        [mock.patch.object(Goal, "accepts", never)],
        "done",
    ),
    Known(
        "a last backup that was restored to fetch keys is served in the next disaster",
        f"prepare d1; {LOST}; write; power back at A; clients led to a1; abort d1 accepting WAS_OPENED:c2; {SAVED}; "
        f"fail_over d1 with backup 3; {LOST}",
        without(service_rules.has_present_data),
        "refused REPLACED_DATA",
    ),
    Known(
        "a cancellation wipes the recovery on another host",
        f"{BOTH}; fail_over d1; fail_over d2; abort d1; abort d1",
        instead("is_given_up", lambda goal, here, site: goal.kind == "abort" and bool(here.purpose)),
        "refused RECOVERY_ELSEWHERE",
    ),
    Known(
        "the last backup is from before the former production served again",
        f"prepare d1; {LOST}; power back at A; salvage; clients led to a1; write; clients led to d1; "
        "a3 dies; database of a1 restarts; prepare a1 accepting RETIRED_MEMBER:a1",
        instead("can_serve_again", never),
        "refused WRITES_MISSING",
    ),
    Known(
        "a move that only adds nodes succeeds while a silent load balancer points to the lost site",
        f"{BALANCER}; prepare d1; {LOST}; {LED_BACK_AND_LOST}; {NO_BALANCER}; move to d1,d2,s1",
        instead("_clients_have_to_be_found", only_before_a_redirection),
        "refused CLIENTS_ELSEWHERE",
    ),
    Known(
        "a member is removed although its replacement is down",
        f"prepare d1; ship; {LOST}; expand s1 with d1; expand d2 with d1; production upgraded; A burns; "
        "power back at A; upgrade A; move to a1,a2,a3,d2,s1; database of d2 restarts; replace a3 by d2",
        without(leave_rules.replacement_is_up),
        "refused NOT_SERVING:d2",
    ),
    Known(
        "a dead member is removed although its replacement is down",
        "move to a1,a2,a3,d2,s1; a3 dies; database of d2 restarts; replace a3 by d2",
        without(leave_rules.replacement_is_up),
        "refused NOT_SERVING:d2",
    ),
    Known(
        "clients are led past a newer recovery whose restore command failed at its end",
        f"{BOTH}; {SAVED}; {WENT_BACK_IN_TIME}; {LED_BACK_AND_LOST}; {RESTORE_FAILS}; fail_over d2; "
        f"{OPEN},NEWER_BACKUP",
        only_finished_restores(),
        "refused NEWER_RECOVERY:d2",
    ),
    Known(
        "clients have written to a recovery whose restore had failed, and are led to another one",
        f"prepare d2; {BY_HAND}; {LED_BACK_AND_LOST}; open d2 accepting IS_IT_OFF:c1",
        only_finished_restores(),
        "refused NEWER_RECOVERY:d1",
    ),
    Known(
        "clients have written to a recovery from an older backup, and are led to another one",
        f"{BOTH}; fail_over d1; backup of a1; ship; power lost at A; clients write to d1; {LED_BACK_AND_LOST}; "
        "open d2 accepting IS_IT_OFF:c1",
        instead("_list_other_running_recoveries", only_with_the_same_backup),
        "refused NEWER_RECOVERY:d1",
    ),
    Known(
        "a failed restore is wiped although its backup has been damaged since",
        f"prepare d1; {SAVED}; {RESTORE_FAILS}; fail_over d1; A burns; newest backup damaged; {OPEN}",
        instead("_check_backup_is_intact", lambda *_unused: ()),
        "refused ONLY_COPY:d1",
    ),
    Known(
        "a rehearsal is wiped although it has the last copy of a damaged backup",
        f"prepare d1; {SAVED}; rehearse d1 cut after restore; A burns; newest backup damaged; {OPEN}",
        instead("_check_backup_is_intact", lambda *_unused: ()),
        "refused ONLY_COPY:d1",
    ),
    Known(
        "a restore overwrites a manual restore that the canary cannot detect",
        f"prepare d1; {SAVED}; fail_over d1 cut after create; d1 restored by hand; API key rotated; A burns; "
        "newest backup damaged; fail_over d1 accepting CANARY_NOT_PROVED",
        instead("needs_copy_before_restore", never, steps),
        "done",
    ),
)


def test_nodes_get_their_copies_also_after_those_of_the_other_site_were_lowered() -> None:
    """Only a second run can bring that about, and the first one then stops, because clients have moved."""
    now = beginning()
    for text in f"{LEFT_AS_IT_IS}; {AWAY} cut after join d1".split("; "):
        now = tell(now, text).world or now
    lowered = story.COMMANDS[AWAY]._replace(done=(Step(LOWER_COPIES, "d1", datacenter="A", copies=2),))
    assert move_goal.move_production(lowered, observation(now, "store", Tried(copies=True)).site) == Step(
        RAISE_COPIES, node="d1", datacenter="B", copies=1
    )


def test_the_first_plan_of_a_failover_has_all_steps_that_the_run_takes() -> None:
    now = tell(tell(beginning(), "prepare d1").world, "power lost at A").world
    planned = planner.build_plan(Goal("open", "d1", accept=frozenset({"IS_IT_OFF"})), observe(now))
    assert [step.kind for step in planned.steps] == [step.kind for step in tell(now, OPEN).outcome.steps]


def wrong(known: Known) -> list[str]:
    """Play a story, and return what goes wrong."""
    now, result, found = beginning(), "", []
    for text in known.line.split("; "):
        told = tell(now, text)
        if told.world is None:
            return [f"impossible: {text}"]
        now = told.world
        if told.outcome:
            found += [one.sentence for one in told.outcome.findings]
            result = told.outcome.result + "".join(f" {one.token}" for one in told.outcome.refusals)
    return found + ([] if result.startswith(known.wants) else [f"it ends with {result}, not {known.wants}"])


def wrong_before(known: Known) -> list[str]:
    """Play a story with the rules as they were."""
    with ExitStack() as stack:
        for one in known.old:
            stack.enter_context(one)
        stack.callback(forget)
        forget()
        return wrong(known)


@pytest.mark.parametrize("known", KNOWN, ids=lambda known: known.case)
def test_it_ends_well_and_goes_wrong_without_its_rule(known: Known) -> None:
    assert wrong(known) == []
    then = wrong_before(known)
    assert then
    assert not then[0].startswith("impossible")


GROWN_AT_HOME = (
    "prepare d1; ship; power lost at A; open d1 accepting IS_IT_OFF:c1; power back at A; "
    "join at a1,a2,a3 accepting RETIRED_MEMBER:a1,RETIRED_MEMBER:a2,RETIRED_MEMBER:a3"
)


@pytest.mark.parametrize(
    ("line", "wants"),
    [
        # A member has joined a recovery long ago, and nothing that responds knows its backup.
        (
            (
                f"{GROWN_AT_HOME}; move to a1,a2,a3,d2,s1; power lost at A; start_over d1; store not mounted; "
                "expand d2 with d1"
            ),
            "refused",
        ),
        # The inventory has the name of one member with the address of another.
        (
            "move to a1,a2,a3,d2,s1; inventory without A; d2 has the address of a3; replace a3 by d2",
            "refused NAME_TAKEN",
        ),
        # A node that was prepared long ago is a member with another machine, or with another release.
        ("prepare d1; d1 burns; d1 returns; lead to d1,d2,s1; move to a1,a2,d2", "done"),
        ("prepare d1; move to d1,d2,s1; production upgraded; upgrade A; move to a1,a2,a3", "done"),
        # Backups that are shipped after an upgrade may be from before it.
        ("prepare d1; write; backup of a1; production upgraded; backup of a1; ship; prune", "done"),
        # A cancellation names no host, and people have pointed the load balancer to the recovery.
        (
            f"{BALANCER}; prepare d1; power lost at A; fail_over d1; power back at A; clients led to d1; abort",
            "refused SERVICE_LEADS_HERE",
        ),
        # Nothing but the cluster of somebody else responds.
        ("somebody uses d2; inventory without A; open d2", "refused"),
        # A node that was removed long ago returns with the release of that time.
        (
            "a3 dies; replace a3 by s1; move to d1,d2,s1; production upgraded; a3 returns; prepare a1",
            "refused VERSION",
        ),
        # The store has missed a failover, and people go back to the old production.
        (
            (
                "prepare d1; power lost at A; fail_over d1; store dies; open d1 accepting IS_IT_OFF,STORE_UNREADABLE; "
                "store returns; power back at A; clients led to a1; declare a1"
            ),
            "done",
        ),
        # The first store still has the DR node as a guest of the lost production.
        (
            (
                "prepare d1 cut after back_up; A burns; store copied; "
                "open d1 using copy accepting IS_IT_OFF:c1,STRANDED_MEMBER:d1; declare d1"
            ),
            "done",
        ),
        # Clients are led to a recovery while the run that starts it over reads the next backup.
        (
            f"{BALANCER}; prepare d1; fail_over d1; start_over d1 after verify: clients led to d1",
            "refused SERVICE_LEADS_HERE",
        ),
        # A cancellation wipes clusters that it does not name: a recovery whose restore has failed, and a rehearsal.
        (
            (
                f"{BALANCER}; prepare d1; the restore command fails at its end; fail_over d1; clients write to d1; "
                "abort accepting WAS_OPENED:c2"
            ),
            "refused SERVICE_LEADS_HERE",
        ),
        (
            f"{BALANCER}; prepare d1; rehearse d1 cut after restore; clients write to d1; abort",
            "refused SERVICE_LEADS_HERE",
        ),
        (
            (
                f"{BALANCER}; prepare d1; prepare d2; rehearse d1 cut after restore; fail_over d2; "
                "clients write to d1; abort d2"
            ),
            "refused SERVICE_LEADS_HERE",
        ),
        # Clients use the recovery that it names, and the rehearsal is wiped first.
        (
            (
                f"{BALANCER}; prepare d1; prepare d2; rehearse d1 cut after restore; fail_over d2; "
                "clients led to d2; abort d2 accepting WAS_OPENED:c3"
            ),
            "refused SERVICE_LEADS_HERE",
        ),
        # A second store has missed the failover.
        (
            (
                "prepare d1; store copied; power lost at A; open d1 accepting IS_IT_OFF:c1; declare d1 using copy; "
                "ship using copy"
            ),
            "done",
        ),
        # Nothing that responds knows the recovery, which serves under the service name.
        (
            f"prepare d1; store becomes read-only; {LOST}; inventory without d1 and s1; status",
            "refused NO_HEALTHY_MEMBER",
        ),
        # On the first day, only the cluster of somebody else responds.
        (
            f"{BALANCER}; power lost at A; somebody uses d2; replace a3 by d2 accepting IS_IT_OFF:unknown",
            "refused CLIENTS_ELSEWHERE",
        ),
        # The canary cannot be written on the host that people name, while the other members serve.
        (
            (
                f"{BALANCER}; prepare d1; {LOST}; expand s1 with d1; expand d2 with d1; power back at A; "
                "database of d2 restarts; start_over d2 accepting CANARY_NOT_PROVED,NODE_SERVES,ONLY_COPY"
            ),
            "refused NODE_SERVES",
        ),
        # Clients are back at the first production, and a person says that the second one is off.
        (
            (
                f"the store reaches no API; {BOTH}; {LOST}; power back at A; clients led to a1; d1 burns; "
                "controller cut off from A; open d2 accepting IS_IT_OFF:c2,REPLACED_DATA"
            ),
            "refused IS_IT_OFF:c1",
        ),
        # A copy of the store has missed that a guest stays.
        (
            (
                "prepare d1; prepare d2 cut after join_as_guest; store copied; "
                "move to a1,a2,d2; move to a1,a2,d2 using copy"
            ),
            "done",
        ),
        # The backup of one recovery was pruned, so that it cannot be compared with that of another.
        (
            (
                "prepare d1; prepare d2; write; backup of a1; ship; prepare d1 again; fail_over d1 with backup 1; "
                "fail_over d2; prune; power lost at A; open d1 accepting IS_IT_OFF:c1,NEWER_BACKUP"
            ),
            "refused NEWER_RECOVERY",
        ),
        # A recovery has lost its majority, and clients use production again.
        (
            (
                "prepare d1; power lost at A; fail_over d1; expand s1 with d1; power back at A; s1 dies; expand d2 "
                "with d1"
            ),
            "refused NO_HEALTHY_MEMBER",
        ),
        # The service name leads to a node that nothing knows, which looks like a load balancer.
        (
            (
                "prepare d1; power lost at A; fail_over d1; store not mounted; open d1 before 2 accepting "
                "IS_IT_OFF:unknown; power back at A; inventory without d1 and s1; replace a3 by d2"
            ),
            "done",
        ),
        # The newest backup is damaged during the run, so the one before it is restored.
        (
            f"prepare d1; {SAVED}; power lost at A; fail_over d1; start_over d1 after reset: newest backup damaged",
            "done",
        ),
        # Two recoveries have backups of different clusters, and the later cluster began with an old backup.
        (
            (
                "prepare d1; prepare d2; write; backup of a1; ship; power lost at A; open d1 before 2 accepting "
                "IS_IT_OFF:c1; power back at A; clients led to a1; power lost at A; fail_over d2; start_over d1 before "
                "now accepting NEWER_BACKUP:d1:c2,WAS_OPENED:c2; open d1 accepting IS_IT_OFF"
            ),
            "refused NEWER_RECOVERY:d2",
        ),
        # No run can see which cluster clients use, so the operator's token decides.
        (
            (
                f"{BALANCER}; prepare d1; fail_over d1; clients write to d1; {NO_BALANCER}; "
                "abort d1 accepting WAS_OPENED:c2"
            ),
            "done",
        ),
        # No run can see that the only node behind a load balancer is down.
        (
            (
                f"{BALANCER}; prepare d1; ship; power lost at A; open d1 accepting IS_IT_OFF:c1; expand s1 with "
                "d1; expand d2 with d1; the load balancer does not answer runs; database of d1 restarts; replace "
                "a3 by d2"
            ),
            "done",
        ),
        # A replacement would send clients to production, while a later recovery has newer data.
        (
            (
                f"{BALANCER}; prepare d1; prepare d2; write; backup of a1; ship; power lost at A; open d1 before 2"
                " accepting IS_IT_OFF:c1; power back at A; clients led to a1; power lost at A; start_over d2; "
                "replace a3 by s1 accepting IS_IT_OFF:c1"
            ),
            "refused NEWER_RECOVERY:d2",
        ),
        # A second run makes both sites equal just before a backup.
        (
            (
                "prepare d1; ship; power lost at A; open d1 accepting IS_IT_OFF:c1; expand d2 with d1; power back at "
                "A; join at a1,a2,a3 accepting RETIRED_MEMBER:a1,RETIRED_MEMBER:a2,RETIRED_MEMBER:a3; lead to "
                "a1,a2,a3; expand d2 with d1; move to a1,a2,a3 after repair: expand s1 with d1"
            ),
            "done",
        ),
    ],
)
def test_what_the_search_once_found_ends_well(line: str, wants: str) -> None:
    assert wrong(Known("", line, [], wants)) == []


@pytest.mark.parametrize(
    ("meanwhile", "restored"),
    [
        ("key rotated; replace a3 by s1; backup of a1", 2),
        ("key rotated; backup of a1; replace a3 by s1", 2),
        ("replace a3 by s1; key rotated; backup of a1", 1),
    ],
)
def test_a_replaced_node_gets_the_newest_backup_whose_master_key_it_had(meanwhile: str, restored: int) -> None:
    now = beginning()
    for text in f"prepare d1; write; {meanwhile}; ship; prune; d2 has the address of a3".split("; "):
        now = tell(now, text).world
    outcome = tell(now, "fail_over d2").outcome
    assert [step.backup for step in outcome.steps if step.kind.name == "restore"] == [restored]
    assert (outcome.result, outcome.findings) == ("done", ())


@pytest.mark.parametrize(
    ("first", "second", "wants"),
    [
        ("open d1 before 2 accepting IS_IT_OFF:c1 cut after accept", "start_over d2", "refused NEWER_RECOVERY"),
        ("open d1 before 2 accepting IS_IT_OFF:c1 cut after lift_isolation", "fail_over d2", "refused NEWER_RECOVERY"),
        ("open d1 accepting IS_IT_OFF:c1 cut after accept", "fail_over d2", "done"),
    ],
)
def test_an_interrupted_redirection_heeds_a_recovery_that_was_made_since(first: str, second: str, wants: str) -> None:
    lost = "prepare d1; prepare d2; write; backup of a1; ship; power lost at A"
    again = first.partition(" cut after")[0]
    assert wrong(Known("", f"{lost}; {first}; {second}; {again}", [], wants)) == []


@pytest.mark.parametrize(
    ("then", "wants"),
    [
        ("fail_over d2", "refused RESTORED_ELSEWHERE"),
        ("store becomes read-only; fail_over d2", "refused RESTORED_ELSEWHERE"),
        ("store becomes read-only; fail_over d1; fail_over d2", "done"),
    ],
)
def test_keys_are_checked_on_the_host_that_restored_them(then: str, wants: str) -> None:
    unchecked = "prepare d1; power lost at A; fail_over d1 cut after restore; expand d2 with d1"
    assert wrong(Known("", f"{unchecked}; {then}", [], wants)) == []


def test_a_run_does_not_restore_over_the_backup_that_a_second_run_has_chosen() -> None:
    world = tell(tell(beginning(), "prepare d1").world, "prepare d2").world
    outcome = tell(world, "start_over d1 before now after create: fail_over d1 with backup 1").outcome
    assert (outcome.why, outcome.findings) == ("ALREADY_RESTORED", ())
    # The first backup is not the newest, so clients get it only after a question.
    assert "NEWER_BACKUP" in {refusal.code for refusal in tell(outcome.world, "open d1").outcome.refusals}


def test_a_rehearsal_that_was_declared_production_keeps_its_emptied_member_on_record() -> None:
    line = (
        "prepare d1; ship; rehearse d1 with s1,d2 cut after join d2; clients led to d2; A burns; d2 burns; "
        "declare d1 accepting CLIENTS_ELSEWHERE:d1"
    )
    world = beginning()
    for text in line.split("; "):
        world = tell(world, text).world
    assert list(go_on(world)) == []


def test_a_move_that_plans_a_backup_while_both_sites_are_equal_is_found() -> None:
    never_equal = [mock.patch.object(MoveSides, "are_equal", False)]
    known = Known("", f"prepare d1; {AWAY} cut after back_up; {AWAY}", never_equal, "done")
    assert wrong(known) == []
    assert "a backup is waited for while both sites are equal" in wrong_before(known)


def test_home_nodes_with_their_old_file_get_their_destination_applied() -> None:
    def findings() -> list[Finding]:
        now = beginning()
        for text in f"{GROWN_AT_HOME}; move to a1,a2,a3; backups configured for A".split("; "):
            now = tell(now, text).world or now
        return list(unprotected(now))

    assert findings() == []
    with mock.patch.object(events, "has_to_be_applied", lambda changed, **_others: changed):
        assert "go elsewhere" in findings()[0].sentence


@pytest.mark.parametrize("site_has", ["", f"{BALANCER}; "])
@pytest.mark.parametrize(
    "joining",
    [
        f"{OPEN}; expand s1 with d1",
        f"expand s1 with d1 after isolate: {OPEN}; expand s1 with d1",
        f"expand s1 with d1 cut after isolate; {OPEN}; expand s1 with d1",
        f"{OPEN} after lift_isolation: expand s1 with d1",
    ],
)
def test_a_node_that_joins_during_or_after_the_redirection_is_not_isolated(site_has: str, joining: str) -> None:
    line = f"{site_has}prepare d1; power lost at A; fail_over d1; {joining}"
    assert wrong(Known("", line, [], "done")) == []


@pytest.mark.parametrize("site_has", ["", f"{BALANCER}; "])
def test_a_member_that_the_redirection_has_missed_does_not_stay_isolated(site_has: str) -> None:
    grown = f"{site_has}prepare d1; power lost at A; fail_over d1; expand d2 with d1; expand s1 with d1"
    line = f"{grown}; s1 dies; {OPEN}; s1 returns; expand s1 with d1"
    known = Known("", line, instead("_plan_reconnection", lambda *_arguments: None), "done")
    assert wrong(known) == []
    assert wrong_before(known) == ["s1 is still isolated"]


@pytest.mark.parametrize("newest", ["", "production upgraded; backup of a1; ship; "])
def test_the_gate_holds_whichever_backup_is_chosen(newest: str) -> None:
    known = Known("", f"{STRICT}; prepare d1; {SAVED}; {SAVED}; {SAVED}; {newest}{LOST}", [], "")
    breaches = []
    for salt in range(3):
        with choosing_at_random(salt):
            assert not [one for one in wrong(known) if "nobody was asked" in one]
            breaches += wrong_before(known._replace(old=without(service_rules.no_backup_is_newer)))
    assert any("nobody was asked" in one for one in breaches)


def test_an_accepted_loss_counts_for_all_members_of_the_recovery() -> None:
    restored = f"no command to redirect clients; {BOTH}; fail_over d1; expand d2 with d1; {SAVED}; power lost at A"
    world = beginning()
    for text in restored.split("; "):
        world = tell(world, text).world
    world = world._replace(service=frozenset({"a1", "d2"}))
    assert "NEWER_BACKUP" in [one.code for one in tell(world, OPEN).outcome.refusals]
    outcome = insist(world, "open d1")
    assert (outcome.result, outcome.findings) == ("done", ())


def test_a_cluster_is_declared_once_while_the_node_of_the_service_name_restarts() -> None:
    grown = f"prepare d1; {LOST}; expand s1 with d1; expand d2 with d1"
    line = f"{grown}; database of d1 restarts; declare d2 accepting CLIENTS_ELSEWHERE:d2"
    assert wrong(Known("", line, [], "done")) == []


def test_a_recovery_whose_isolation_nobody_sees_may_have_been_written_to() -> None:
    used = f"the store reaches no API; {BOTH}; power lost at A; fail_over d1; clients write to d1"
    line = f"{used}; power back at A; clients led to a1; power lost at A; open d2 accepting IS_IT_OFF:c1"
    assert wrong(Known("", line, [], "refused NEWER_RECOVERY")) == []


@pytest.mark.parametrize("step", ["isolate", "create", "restore", "accept", "redirect"])
def test_a_run_keeps_a_host_that_is_deleted_from_the_inventory_meanwhile(step: str) -> None:
    lost = tell(tell(beginning(), "prepare d1").world, "power lost at A").world
    outcome = tell(lost, f"{OPEN} after {step}: inventory without d1 and s1").outcome
    assert (outcome.result, outcome.findings) == ("done", ())
    assert "d1" not in outcome.world.inventory


def test_a_failover_cannot_know_of_a_cancellation_that_only_the_lost_site_has_recorded() -> None:
    used = f"prepare d1; {LOST}; write; backup of d1; ship; power back at A; clients led to a1"
    cancelled = f"{used}; store full; abort d1 accepting WAS_OPENED:c2,WRITES_MISSING:c2; store has room"
    line = f"{cancelled}; A burns; {OPEN}"
    known = Known("", line, instead("_is_cancelled_unseen", never, truths), "done")
    assert wrong(known) == []
    assert wrong_before(known) == ["people gave up [1], and clients get it again"]


def test_a_move_finds_the_clients_through_a_guest_if_no_permanent_member_can_be_reached() -> None:
    world = beginning()
    for text in (BALANCER, "prepare d1", "prepare d2 cut after join_as_guest", "controller cut off from A"):
        world = tell(world, text).world
    outcome = tell(world, "move to d1,d2,s1").outcome
    assert [refusal.code for refusal in outcome.refusals] == ["COPIES_UNKNOWN"]


@pytest.mark.parametrize(("meanwhile", "expires"), [("write", True), ("clients write to d1; clients led to a1", False)])
def test_the_copy_of_a_rehearsal_is_kept_forever_if_its_isolation_was_lifted(meanwhile: str, expires: bool) -> None:
    world = beginning()
    for text in f"prepare d1; rehearse d1 cut after restore; {meanwhile}".split("; "):
        world = tell(world, text).world
    seen = observe(world)
    assert last_copies.has_nothing_new(seen.cluster_on("d1"), seen) is expires


def test_stories_are_cut_after_a_step_that_they_name() -> None:
    """With a number, each new step would move the cut, and the story would fail with an unrelated code."""
    files = [Path(__file__), *Path(__file__).parents[1].glob("unit/plan/**/*.py")]
    cuts = {cut for path in files for cut in re.findall(r"cut after (\w+)", path.read_text("utf-8"))}
    assert len(cuts) > 5 and cuts <= set(STEP_KINDS)

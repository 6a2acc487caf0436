# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the work items for a production cluster that is unavailable to clients or has lost members. No side effects."""

from __future__ import annotations

from dataclasses import replace

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import AnsibleCommand, build_command
from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import Way, capitalise
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.parsers import versions
from ....module_utils._cluster.quorum import ENOUGH
from ..facts.backup_choice import choose_best_backup, list_backups_newest_first
from ..facts.cluster_overview import ABANDONED, BEGUN, CALLED_OFF, RECOVERED, ClusterOverview
from ..plan_types import Goal
from ..planner import build_plan
from ..rules import remedies
from ..site import Stage
from .absent_dr_nodes import has_wrong_address, list_absent_dr_nodes, list_steps_to_reach
from .advance_plans import plan_way
from .common_ways import (
    NEW_HOST,
    build_dns_step,
    build_going_back_way,
    build_replace_command,
    identify_host,
    join_hosts,
)
from .former_members import list_ways_on_former_member
from .recoveries import build_failover_way
from .replaced_cluster import CLIENTS_UNKNOWN
from .situation import Situation
from .work import Kind, Work, build_work


def build_restart_way(hosts: tuple[str, ...], when: When = When.MAY_RETURN) -> Way:
    start = ManualStep(Action.START, hosts)
    return Way(
        condition=Condition(when, hosts),
        first=(start,),
        command=build_command("recover_nodes"),
        text="wait for the nodes to rejoin",
    )


def build_outage_work(situation: Situation, has_failover_begun: bool, offers_failover: bool) -> Work:
    """Return the work item for a production cluster that cannot write.

    :param offers_failover: false if another item continues a failover
    """
    site = situation.site
    hosts = situation.production_hosts
    unreachable = tuple(filter(situation.is_unreachable, sorted(hosts))) or _list_unrecorded_members(situation)
    cautions = ["Do not remove any nodes."]
    when = When.FAILOVER_CANCELLED if has_failover_begun else When.MAY_RETURN
    if not site.store and not situation.production.name:
        when = When.NO_FAILOVER
        cautions.append(
            "Cannot tell whether a failover has happened. "
            f"The inventory lists {format_hosts(hosts)} as production, but it may be outdated. "
            "If a failover has moved clients to another cluster, DO NOT start these hosts."
        )
    ways = [build_restart_way(unreachable, when) if unreachable else _build_repair_way(hosts)]
    if offers_failover:
        failovers, on_former_member = list_failover_ways(situation), list_ways_on_former_member(situation)
        may_have_dr_node = bool(list_absent_dr_nodes(situation))
        ways += [*failovers, *on_former_member] if may_have_dr_node else [*on_former_member, *failovers]
    has_dr_node = any(host in site.nodes for host in situation.groups.dr_nodes)
    is_store_down = bool(situation.groups.store) and not site.store
    start_store = Way(first=(ManualStep(Action.START, (situation.groups.store,)),))
    if is_store_down and _may_have_unknown_members(situation):
        ways.insert(0, start_store._replace(condition=Condition(When.MAY_RETURN, (situation.groups.store,))))
    elif is_store_down and not has_dr_node:
        # Only the store can show that production has moved, or that a responding host can decrypt a backup.
        ways.append(start_store)
    finding = f"{capitalise(situation.production_name)} is not operational."
    return build_work(Kind.OUTAGE, Severity.NO_SERVICE, hosts, finding, ways, cautions)


def _may_have_unknown_members(situation: Situation) -> bool:
    """Return whether unreachable hosts may belong to a restored production cluster that cannot list its members."""
    production = situation.site.production_cluster()
    if not production or not production.purpose or production.listed:
        return False
    return any(map(situation.is_unreachable, (*situation.groups.nodes, *situation.groups.home_nodes)))


def _list_unrecorded_members(situation: Situation) -> tuple[str, ...]:
    """Return the inventory's unreachable production nodes if the store has never recorded the members.

    A node without a quorum cannot list the other members. Nothing has been restored, so they are safe to start.
    """
    site = situation.site
    is_new_store = site.store is not None and not site.store.accepted and not site.backups
    has_restored_cluster = any(cluster.purpose for cluster in site.clusters.values())
    if not is_new_store or has_restored_cluster:
        return ()
    return tuple(filter(situation.is_unreachable, sorted(situation.groups.nodes)))


def build_untrusted_api_work(situation: Situation, problem: str) -> Work:
    """Return the work item for a production cluster whose state is unknown because its certificate is not trusted."""
    finding = f"Cannot tell whether production is operational, because its certificate is not trusted: {problem}."
    trust = ManualStep(Action.REPAIR, detail=remedies.TRUST_CERTIFICATE.text)
    return build_work(Kind.OUTAGE, Severity.NO_SERVICE, situation.production_hosts, finding, Way(first=(trust,)))


def _build_repair_way(hosts: tuple[str, ...]) -> Way:
    look = f"find out why DSM is not running on {join_hosts(hosts)}"
    return build_restart_way(hosts)._replace(first=(ManualStep(Action.REPAIR, hosts, look),))


def list_failover_ways(situation: Situation) -> list[Way]:
    """Suggest a failover to the DR node that would lose the least data.

    If no responding host can decrypt a backup, a prepared node outside ``dsm_dr_nodes`` is offered too.
    """
    candidates = [host for host in situation.groups.dr_nodes if not situation.is_member(host)]
    if not any(_rank_backup(host, situation) >= 0 for host in candidates):
        candidates += [host for host in _list_unlisted_standby_hosts(situation) if _rank_backup(host, situation) >= 0]
    best = _build_best_failover_way(candidates, situation)
    if able := [host for host in candidates if _rank_backup(host, situation) >= 0]:
        # A host that can decrypt a backup is offered even if its failover is blocked, as the others may be useless.
        ways = list(dict.fromkeys([_build_best_failover_way(able, situation), best]))
        return _put_rollback_last(ways, able, situation)
    unlisted = [host for host in list_absent_dr_nodes(situation) if host not in candidates]
    if not unlisted:
        return [best, *_list_last_resort_ways(candidates, situation), *_list_shipping_ways(candidates, situation)]
    way = build_previewed_failover_way(unlisted[0], situation)
    return [best, way] if any(map(situation.is_unreachable, candidates)) else [way, best]


def _put_rollback_last(ways: list[Way], able: list[str], situation: Situation) -> list[Way]:
    """Prefer an unreachable DR node that has production's DSM version, if the ``able`` ones would roll it back."""
    log = situation.log
    would_roll_back = all(versions.releases_differ(situation.site.nodes[host].release, log.version) for host in able)
    joined_with = {host: log.find_last_join(situation.name_node(host)) for host in list_absent_dr_nodes(situation)}
    current = [host for host, join in joined_with.items() if versions.is_same_release(join.get("version"), log.version)]
    if not would_roll_back or not current:
        return ways
    on_current = build_previewed_failover_way(current[0], situation)
    down = on_current.condition.hosts if on_current.condition else ()
    only_without_it = Condition(When.STAYS_DOWN, (*down, current[0]))
    return [on_current, *(way._replace(condition=only_without_it) for way in ways if way != on_current)]


def _list_shipping_ways(dr_nodes: list[str], situation: Situation) -> list[Way]:
    """Suggest shipping if a prepared DR node has no usable backup left, but the delivery host may have one."""
    site = situation.site
    responding = [site.nodes[host].name for host in dr_nodes if host in site.nodes]
    is_any_prepared = any(map(situation.log.find_last_join, responding))
    may_have_backups = bool(site.unshipped or site.delivery_problems)
    if not is_any_prepared or not may_have_backups:
        return []
    return [Way("ship any backups that are waiting on the delivery host", build_command("ship_backups"))]


def _list_last_resort_ways(dr_nodes: list[str], situation: Situation) -> list[Way]:
    """Suggest a failover to an empty host in ``dsm_nodes`` if every DR node is unreachable.

    A member that was removed before the first backup may have a master key copy that no record shows.
    """
    are_all_unreachable = bool(dr_nodes) and all(map(situation.is_unreachable, dr_nodes))
    removed = [host for host in _list_unlisted_standby_hosts(situation) if host in situation.groups.nodes]
    if not are_all_unreachable or not removed or not situation.site.backups:
        return []
    way = build_previewed_failover_way(removed[0], situation)
    if way.blocked:
        return []
    down = way.condition.hosts if way.condition else ()
    return [way._replace(condition=Condition(When.STAYS_DOWN, (*down, *dr_nodes)))]


def _build_best_failover_way(candidates: list[str], situation: Situation) -> Way:
    if not candidates:
        return _build_support_way(situation)
    ways = {host: build_previewed_failover_way(host, situation) for host in candidates}

    prepared_absent = list_absent_dr_nodes(situation)

    def rank(host: str) -> tuple[bool, int, bool, bool]:
        # An unreachable DR node may be prepared, unlike a reachable one that can decrypt nothing.
        is_unreachable = situation.is_unreachable(host)
        return not ways[host].blocked, _rank_backup(host, situation), is_unreachable, host in prepared_absent

    if not situation.site.backups:
        return ways[max(candidates, key=lambda host: host in situation.site.nodes)]
    return ways[max(candidates, key=rank)]


def _build_support_way(situation: Situation) -> Way:
    """Return the advice for an outage without a DR node. During a move, the DR nodes may all be members."""
    hosts = situation.production_hosts
    support = "call Fortanix support, because the inventory has no DR node that could take over"
    has_survivor = any(host in situation.site.nodes for host in hosts)
    if situation.site.move and has_survivor:
        support += (
            ". As a last resort, you can wipe one surviving member and restore a backup on it "
            "(see docs/reference/moves.md#special-cases-of-a-failback)"
        )
    condition = Condition(When.STAYS_DOWN, tuple(filter(situation.is_unreachable, hosts)) or hosts)
    return Way(condition=condition, first=(ManualStep(Action.REPAIR, detail=support),))


def _list_unlisted_standby_hosts(situation: Situation) -> list[str]:
    """Return the empty hosts outside production.

    After a move, these hosts act as DR nodes even if the inventory has not been updated yet.
    """
    return [host for host in situation.site.nodes if situation.is_empty(host) and not situation.is_member(host)]


def build_previewed_failover_way(host: str, situation: Situation) -> Way:
    """Return the steps for a new failover to a host, after checking them with the planner."""
    way = build_failover_way(ClusterOverview(kind=BEGUN, hosts={host: ""}), situation)
    if has_wrong_address(host, situation):
        # Another machine has responded, so only the next status can tell whether this host is running.
        return Way(condition=way.condition, first=list_steps_to_reach(host, situation))
    if situation.is_unreachable(host):
        way = way._replace(
            first=(*list_steps_to_reach(host, situation), *_list_steps_to_reach_store(situation), *way.first)
        )
    preview = AnsibleCommand("fail_over", identify_host(host, situation), check=True)
    return plan_way(way._replace(preview=preview), situation)


def _list_steps_to_reach_store(situation: Situation) -> tuple[ManualStep, ...]:
    """Return the step that starts an unreachable store. No plan can report it while the DR node is unreachable too."""
    store = situation.groups.store
    is_store_down = bool(store) and situation.site.store is None and situation.site.store_access is None
    if not is_store_down or not situation.site.nodes:
        return ()
    return (
        ManualStep(Action.START, (store,), f"A failover requires the backup store {store}, which is also unreachable"),
    )


def _rank_backup(host: str, situation: Situation) -> int:
    """Rank a host by the newest backup that it can decrypt. Higher is newer; -1 means that it cannot decrypt any."""
    site = situation.site
    backup = choose_best_backup(site, site.nodes[host]) if host in site.nodes else None
    oldest_first = list_backups_newest_first(site)[::-1]
    return oldest_first.index(backup) if backup in oldest_first else -1


def find_missing_login(situation: Situation) -> Work | None:
    """Return a work item if production is operational but can be reached only through its API."""
    if situation.site.production_cluster():
        return None
    hosts = situation.production_hosts
    finding = "Production is operational, but this controller cannot log in to any of its nodes to check them."
    repair = ManualStep(Action.REPAIR, hosts, f"restore SSH access from this controller to {join_hosts(hosts)}")
    return build_work(Kind.OWN_CONNECTION, Severity.NO_MARGIN, hosts, finding, Way(first=(repair,)))


def find_misdirected_clients(situation: Situation) -> Work | None:
    """Return a work item if the service name points neither to production nor to another known cluster."""
    site = situation.site
    refusals = [refusal for refusal in build_plan(Goal("status"), site).refusals if refusal.code == "CLIENTS_ELSEWHERE"]
    if not refusals:
        return None
    ways = refusals[0].ways
    hosts = situation.production_hosts
    work = build_work(
        Kind.CLIENTS_ELSEWHERE, Severity.NO_SERVICE, hosts, f"Clients are not using {situation.production_name}."
    )
    production = site.production_with_quorum()
    running = situation.name_hosts(production.up - production.guests) if production else hosts
    # The inventory's address for an unreachable member may be wrong, so clients are not sent there.
    reached = [host for host in running if host in site.nodes]
    redirect = Way(first=(build_dns_step(reached or running, situation),))
    if serving := next((host for host in site.nodes if ways == remedies.declare(host)), ""):
        used = tuple(site.hosts_with(site.nodes[serving].cluster))
        loss = f"You will lose everything that exists only on {join_hosts(hosts)}."
        keep_used = build_going_back_way(Condition(When.KEEP_CLUSTER, used), situation, loss)
        keep_production = redirect._replace(condition=Condition(When.KEEP_CLUSTER, hosts))
        return replace(work, ways=(keep_production, keep_used), forbids_start=True)
    others = situation.overview.others
    may_reach_another_cluster = any(site.service_answers or not other.is_isolated for other in others)
    if situation.production.works and site.service_is_assumed and may_reach_another_cluster:
        # No run could see that a redirection has worked, so the item about the other cluster has the steps.
        return replace(work, cautions=(CLIENTS_UNKNOWN,))
    if situation.production.works:
        return replace(work, ways=(redirect,))
    if remedies.FIND_CLIENTS in ways:
        caution = "Before you start any node, find out which cluster clients are using."
        keeping_ways = _list_ways_to_keep_rehearsal(situation)
        severity = Severity.TWO_CLUSTERS if keeping_ways else work.severity
        return replace(work, severity=severity, cautions=(caution,), ways=keeping_ways)
    return None


def _list_ways_to_keep_rehearsal(situation: Situation) -> tuple[Way, ...]:
    """Return the way to keep a rehearsal's cluster that an operator has put into service during an outage."""
    site = situation.site
    loss = f"You will lose everything that exists only on {join_hosts(situation.production_hosts)}."
    named = [cluster for cluster in site.clusters.values() if cluster.has_quorum and site.service & cluster.up]
    return tuple(
        build_going_back_way(Condition(When.USED_AND_KEPT, tuple(site.hosts_with(cluster.name))), situation, loss)
        for cluster in named
        if cluster.stage is Stage.REHEARSAL
    )


def find_down_members(situation: Situation, handled: frozenset[str]) -> Work | None:
    """Return the work item for members that are down while production has a quorum.

    :param handled: nodes that are already being removed or rejoined by another work item
    """
    site = situation.site
    production = site.production_with_quorum()
    if not production:
        return None
    joining = {node.name for node in site.nodes.values() if node.is_joining}
    down = situation.name_hosts(production.members - production.up - joining - handled)
    if not down:
        return None
    unreachable = tuple(filter(situation.is_unreachable, down))
    ways = [build_restart_way(unreachable) if unreachable else _build_repair_way(down)]
    if not site.move:
        ways.append(build_replacement_way(unreachable or down, situation))
    leftovers = [other for other in situation.overview.others if other.kind in (ABANDONED, CALLED_OFF)]
    if all(any(host in leftover.hosts for leftover in leftovers) for host in down):
        # These hosts cannot rejoin while they hold another cluster, whose work item has the steps.
        ways = []
    working = len(production.up - production.guests)
    severity = Severity.TOO_FEW_NODES if working < ENOUGH else Severity.NO_MARGIN
    return build_work(Kind.MEMBER_DOWN, severity, down, f"Production is running without {format_hosts(down)}.", ways)


def build_replacement_way(lost: tuple[str, ...], situation: Situation) -> Way:
    """Return the steps to replace the first lost member."""
    broken = lost[0]
    also_dead = [host for host in lost if host != broken]
    way = Way(condition=Condition(When.BEYOND_REPAIR, lost), text=f"replace {broken}")
    production = situation.site.production_with_quorum()
    members = situation.name_hosts(production.up - production.guests) if production else ()
    working = [host for host in members if host not in lost and host in situation.site.nodes]
    if new := next(iter(_list_replacement_hosts(situation)), ""):
        is_listed = new in situation.overview.unjoined
        first = () if is_listed else (ManualStep(Action.ADD_TO_GROUP, (new,), "dsm_nodes"),)
        return way._replace(first=first, command=build_replace_command(broken, new, also_dead))
    if len(working) >= ENOUGH:
        return way._replace(command=build_replace_command(broken, working[0], also_dead), text=f"remove {broken}")
    add = ManualStep(Action.ADD_HOST, (NEW_HOST,), "dsm_nodes")
    return way._replace(first=(add,), command=build_replace_command(broken, NEW_HOST, also_dead))


def _list_replacement_hosts(situation: Situation) -> list[str]:
    """Return the empty hosts that may join production.

    Standby hosts qualify only while production runs in their region.
    """
    candidates = list(situation.overview.unjoined)
    if situation.production.kind == RECOVERED and not situation.has_moved:
        candidates += [*situation.groups.spare_nodes, *situation.groups.dr_nodes]
    return [host for host in candidates if situation.is_empty(host) and not situation.is_member(host)]

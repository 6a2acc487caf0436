# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before any step is planned: the hosts are reachable and the request is valid.

No side effects.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.names import may_be_same_node
from ....module_utils._base.output.playbook_commands import YOUR_NAME, AnsibleCommand, build_command, build_rerun
from ....module_utils._base.problems import DELAY, Fix, Way
from ....module_utils._cluster.quorum import ENOUGH
from ..facts.backup_choice import choose_best_backup, has_another_backup
from ..facts.client_facts import is_seen_to_serve
from ..facts.goal_facts import find_broken_member, find_move_sides, is_given_up, may_leave
from ..facts.site_facts import (
    find_current_recovery,
    find_replaced_production,
    has_production_backup,
    is_abandoned,
    list_recovery_hosts,
    serves_clients,
    was_taken_back,
)
from ..plan_types import Goal, Refusal, join_names
from ..rules import remedies
from ..rules.back_out_rules import backs_out_no_regular_member, removes_unreachable_guest
from ..rules.newer_data import build_loss_refusal, find_data_loss, omits_noted_choice
from ..rules.rehearsal_rules import rehearsal_cluster_is_healthy, spares_are_still_free
from ..site import RECOVERING, Cluster, Site, Stage
from ..steps.host_steps import RESET
from ..steps.recovery_steps import CREATE

#: The stages in which a running recovery may hold production's data. A failed restore may have been finished manually.
_MAY_HAVE_DATA = (Stage.RESTORED, Stage.FAILED)
_READ_THE_REPORT = "read the report at the end of this workflow"


def check_goal(goal: Goal, site: Site) -> list[Refusal]:
    """Return the refusals of the first rule that fails. Each rule assumes that the earlier rules hold."""
    rules = (
        hosts_respond,
        clients_have_come,
        clients_have_followed,
        nobody_has_ended_the_recovery,
        spares_are_still_free,
        rehearsal_cluster_is_healthy,
        can_be_cancelled,
        failover_is_still_needed,
        recovery_is_current,
        clients_use_production,
        names_are_free,
        backs_out_no_regular_member,
        move_is_meant,
        replacement_keeps_the_size,
    )
    for rule in rules:
        if refusals := list(rule(goal, site)):
            return refusals
    return []


def hosts_respond(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """Every host in the goal must be reachable. Only a move can continue without hosts that are declared dead."""
    if removes_unreachable_guest(goal, site):
        return
    named = {goal.host, goal.peer, *(set(goal.hosts) - goal.dead_nodes)} - {""}
    if not goal.rehearsal_ended:
        # A spare node that is down must not keep the other hosts from being cleaned up.
        named.update(goal.spares)
    silent = named - site.nodes.keys()
    for host in sorted(silent):
        remedy = (
            [remedies.start(join_names(silent), site), remedies.RERUN, remedies.give_up_hosts(join_names(silent))]
            if goal.kind == "move"
            else _advise_on_silent_host(host, goal, site)
        )
        yield Refusal("NODE_UNREADABLE", host, site.describe_absence(host), remedy)


def _advise_on_silent_host(host: str, goal: Goal, site: Site) -> Fix:
    """Return the fix for an unreachable host. A restored cluster may still have a quorum on its other hosts."""
    recovery = find_current_recovery(site) if goal.kind == "open" else None
    if recovery and recovery.has_quorum and host in recovery.members:
        other = site.hosts_with(recovery.name)[0]
        go_on = "alternatively, continue with the restored cluster's other nodes"
        return [remedies.start(host, site), remedies.RERUN, remedies.open_service(other, go_on, dsm_dr_host=other)]
    if goal.traits.is_failover:
        return [remedies.start(host, site), remedies.RERUN, *_list_ways_without_dr_node(host, goal, site)]
    return [remedies.start(host, site), remedies.RERUN]


def _list_ways_without_dr_node(host: str, goal: Goal, site: Site) -> list[Way]:
    """Return the alternatives to an unreachable DR node, which may have been production's only member."""
    prepared = [
        name for name, node in site.nodes.items() if not node.cluster and choose_best_backup(site, node, goal.choice)
    ]
    if prepared:
        preview = build_command("fail_over", dsm_confirm=prepared[0])._replace(check=True)
        return [Way("alternatively, use another DR node", preview)]
    production = site.production()
    has_replaced_another = production.generation > 1 and host in production.members
    if has_replaced_another and not site.production_cluster():
        if has_production_backup(site):
            restore = f"if {host} is permanently lost, check whether a former production node can restore its backup"
            return [Way(restore, build_command("cluster_status"))]
        go_back = (
            f"if {host} is permanently lost, only the former production cluster remains, without any client writes "
            "since the failover. Start that cluster's nodes, point the service name to them, and record it as "
            "production"
        )
        return [Way(go_back, remedies.DECLARE_COMMAND)]
    return []


def clients_have_come(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """Without approval, a run may only finish a failover that is already serving clients.

    Any other failover may have been cancelled.
    """
    if goal.kind == "open" and goal.only_if_served and not goal.done and not is_seen_to_serve(goal.host, site):
        why = (
            f"cannot confirm that clients are using a cluster on {goal.host}, and client redirection has not been "
            "approved"
        )
        yield Refusal("CLIENTS_ELSEWHERE", goal.host, why, _READ_THE_REPORT)


def clients_have_followed(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """Without a confirmation, a move may only continue if the service name points directly to the new site only.

    Both sites run the same cluster, so not even a canary value shows where a load balancer sends clients.
    """
    if goal.kind != "move" or not goal.only_if_served:
        return
    staying = find_move_sides(goal, site).staying
    has_hidden_targets = site.is_balanced or site.service_answers
    if has_hidden_targets or not site.service <= staying:
        why = f"cannot confirm that clients are using only {', '.join(goal.hosts)}, and no approver has said so"
        yield Refusal("CLIENTS_ELSEWHERE", "service", why, _READ_THE_REPORT)


def nobody_has_ended_the_recovery(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """The cluster that this run is working on must not have been cancelled or wiped by someone else.

    That was a deliberate decision, not a sign of a bad backup, so the run must not restore anything in its place.
    """
    if not _expects_cluster(goal, site):
        return
    cluster = site.cluster_on(goal.host)
    is_replaced = cluster is not None and cluster.is_of_another_run and cluster.name != goal.recovery
    if not cluster or cluster.is_called_off or is_replaced:
        why = f"someone else wiped {goal.host}, or began to wipe it, while this run was working on its cluster"
        remedy = remedies.check_status("find out who wiped it, and whether a recovery is still needed")
        yield Refusal("NODE_IN_USE", goal.host, why, remedy)


def _expects_cluster(goal: Goal, site: Site) -> bool:
    """Return whether this run's last step has left a recovery or a restored rehearsal on the host."""
    is_running = goal.traits.is_failover or (goal.kind == "rehearse" and not goal.rehearsal_ended)
    if not is_running or not goal.done:
        return False
    last = goal.done[-1]
    node = site.nodes[goal.host]
    # Several inventory names can refer to the same host.
    if last.kind is RESET and last.host in site.nodes and site.nodes[last.host].name == node.name:
        return False
    if last.kind is CREATE and goal.traits.is_failover:
        # An abort also removes the isolation. A host that is empty but isolated shows that the creation has failed.
        return bool(node.cluster) or not node.isolated
    return bool(goal.recovery) or goal.has_restored


def can_be_cancelled(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """An abort must specify a host of the recovery.

    A recovery that has become production can be aborted only in favour of the cluster that it replaced.
    """
    if goal.kind != "abort" or not goal.host:
        return
    # This run has already wiped the specified recovery, and must leave any other recovery alone.
    if goal.wiped and not site.nodes[goal.host].cluster:
        return
    cluster = site.cluster_on(goal.host)
    accepted = cluster if cluster and cluster.purpose and cluster.generation else None
    if accepted and _can_give_way(goal, accepted, site):
        return
    recoveries = list_recovery_hosts(site, RECOVERING) or ([] if cluster else _list_taken_back_hosts(site))
    if recoveries and goal.host not in recoveries and not (cluster and cluster.stage is Stage.REHEARSAL):
        why = f"the recovery is on {', '.join(recoveries)}, not on {goal.host}"
        yield Refusal("RECOVERY_ELSEWHERE", goal.host, why, remedies.abort(recoveries[0], dsm_dr_host=recoveries[0]))
    elif accepted:
        yield _refuse_cancelling_approved(goal.host, accepted, site)


def _list_taken_back_hosts(site: Site) -> list[str]:
    """Return the hosts that still hold an approved recovery whose predecessor has become production again."""
    taken_back = {cluster.name for cluster in site.clusters.values() if was_taken_back(cluster, site)}
    return [host for host, node in site.nodes.items() if node.cluster in taken_back]


def _can_give_way(goal: Goal, accepted: Cluster, site: Site) -> bool:
    """Return whether an approved recovery can be undone.

    It must not be seen serving clients, and its predecessor must have a quorum.
    """
    is_used = bool(site.service & accepted.members) and not site.service_is_assumed
    return not is_used and is_given_up(goal, accepted, site) and find_replaced_production(accepted, site) is not None


def _refuse_cancelling_approved(host: str, accepted: Cluster, site: Site) -> Refusal:
    if not site.is_production(accepted):
        why = f"the cluster on {host} is a former production cluster, not a recovery in progress"
        command = build_command("prepare_dr_node", dsm_confirm=host, dsm_attested_by=YOUR_NAME)
        way = Way(f"to wipe {host} and make it a DR node again", command)
    elif find_replaced_production(accepted, site):
        why = f"the cluster on {host} is production, and the service name points to it"
        way = remedies.lead_away(host)
    elif serves_clients(accepted, site):
        why = f"the cluster on {host} is production and is serving clients"
        way = Way(
            "leave the cluster as it is. If it has the wrong data, see docs/failover.md. To preview moving it to the "
            "home site",
            AnsibleCommand("fail_back", check=True),
        )
    else:
        why = f"the cluster on {host} is production, and the cluster that it replaced is not operational"
        command = build_command("fail_over", dsm_confirm=host, dsm_start_over="true", dsm_attested_by=YOUR_NAME)
        way = Way("start the former production cluster. To restore another backup instead", command)
    return Refusal("NOT_A_RECOVERY", host, why, way)


def failover_is_still_needed(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """No other recovery may have become an operational production cluster since this host was restored.

    Two operators may have started failovers at the same time. Any other refusals for the slower failover are then
    irrelevant.
    """
    recovery = site.cluster_on(goal.host)
    production = site.production_with_quorum()
    if not goal.traits.is_failover or goal.start_over or goal.choice.is_given or not recovery or not production:
        return
    responding = site.api_responds & production.members
    if recovery.stage is Stage.RESTORED and production.purpose and responding and is_abandoned(recovery, site):
        hosts = ", ".join(sorted(production.up))
        why = f"the failover is already complete: production is running on {hosts}"
        abort = remedies.abort(goal.host, f"the restored cluster on {goal.host} is no longer needed. To wipe it")
        # This way has no commands to paste, because it stops production.
        members = tuple(sorted(production.up))
        insist = Way(
            "rerun instead", condition=Condition(When.UNUSABLE, members), first=(ManualStep(Action.POWER_OFF, members),)
        )
        yield Refusal("PRODUCTION_RESTORED", goal.host, why, [abort, insist])


def recovery_is_current(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """If a rerun finds a restored cluster, that cluster must have the newest backup or an explicitly chosen one."""
    recovery = site.cluster_on(goal.host)
    if goal.kind != "fail_over" or not recovery or recovery.stage is not Stage.RESTORED or goal.done:
        return
    # If the operator requests another backup, the wipe rules explain what is required.
    if goal.start_over or has_another_backup(recovery, goal.choice, site) or serves_clients(recovery, site):
        return
    loss = find_data_loss(goal, goal.host, recovery, site)
    if loss and loss.newer and not omits_noted_choice(goal, recovery):
        yield build_loss_refusal(goal, goal.host, recovery, loss, site)


def clients_use_production(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """Clients must be using the most recent production cluster, if the goal relies on production."""
    if not goal.traits.relies_on_production and not goal.peer:
        return
    remedy = _advise_on_clients_elsewhere(site)
    production = site.production_with_quorum()
    if not remedy and production and not serves_clients(production, site):
        if goal.kind == "move":
            remedy = Way(f"point the service name to {join_names(production.up)} only")
        elif goal.kind == "replace" and _may_be_any_cluster(goal, production):
            remedy = remedies.FIND_CLIENTS
    if remedy:
        why = "clients are not using the most recent production cluster"
        yield Refusal("CLIENTS_ELSEWHERE", "service", why, remedy)


def _may_be_any_cluster(goal: Goal, production: Cluster) -> bool:
    """Return whether a cluster counts as production only because it responds.

    It is not recorded as production, and the broken node is not among its members.
    """
    has_the_broken_node = any(may_be_same_node(member, goal.broken_node) for member in production.members)
    return not production.generation and not has_the_broken_node and not goal.done


def _advise_on_clients_elsewhere(site: Site) -> Fix | None:
    """Return the fix if clients are, or may be, using a cluster other than production. Otherwise, return None."""
    production = site.production()
    if used := _find_serving_host(site):
        return None if site.nodes[used].cluster == production.cluster else remedies.declare(used)

    # A failover may have been interrupted between approving the new production cluster and redirecting clients.
    hosts = site.hosts_with(production.cluster)
    if any(site.nodes[host].isolated for host in hosts):
        return remedies.open_service(hosts[0])

    # An operator may have manually pointed a load balancer to a restored cluster.
    a_recovery_runs = any(cluster.has_quorum and cluster.stage in _MAY_HAVE_DATA for cluster in site.clusters.values())
    if site.service_answers and a_recovery_runs and not site.production_with_quorum():
        return remedies.FIND_CLIENTS

    # DR nodes that are being prepared belong to production, but only a cluster with a quorum can list them.
    unlisted = set() if site.production_with_quorum() else {site.nodes[host].name for host in hosts}
    if site.service <= production.members | unlisted or not production.members:
        return None
    working = site.production_with_quorum()
    empty = {node.name for node in site.nodes.values() if not node.cluster}
    if working and site.service <= empty:
        return (
            f"point the service name to {join_names(working.up)}. It currently points to {join_names(site.service)}, "
            "where no cluster is running"
        )
    # If the service name points to a known cluster that is not operational, clients should return to production.
    if hosts and site.service <= _list_known_nodes(site):
        return remedies.open_service(hosts[0])
    return remedies.FIND_CLIENTS


def _find_serving_host(site: Site) -> str:
    """Return a host of the cluster that clients use, preferably one that the service name points to, or ""."""
    for host in sorted(site.nodes, key=lambda name: site.nodes[name].name not in site.service):
        cluster = site.cluster_on(host)
        if cluster and serves_clients(cluster, site):
            return host
    return ""


def _list_known_nodes(site: Site) -> set[str]:
    """Return the nodes that are responding, and the members of all current and former production clusters."""
    responding = {node.name for node in site.nodes.values()}
    return responding.union(*(accepted.members for accepted in site.accepted()))


def names_are_free(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """No host in the goal may have the name of another running member, because it would be mistaken for that member."""
    production = site.production_with_quorum()
    for host in (goal.host, *goal.hosts, *goal.spares):
        node = site.nodes.get(host)
        if not node:
            continue
        if node.confused_with:
            why = (
                f"inventory host {host} has the node name of cluster member {node.confused_with}, but the address "
                f"of {node.name}"
            )
            yield Refusal("NAME_TAKEN", host, why, f"correct ansible_host or dsm_node_name for {host}")
        elif production and node.name in production.up and node.cluster != production.name:
            why = f"{host} has the same name as a running production node ({node.name})"
            yield Refusal("NAME_TAKEN", host, why, f"give {host} a different host name")


def move_is_meant(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """The operator must confirm every node that a move wipes, and at least three nodes must remain."""
    leaving = find_move_sides(goal, site).leaving
    if not leaving:
        return
    staying = {site.nodes[host].name for host in goal.hosts}
    if wiped := leaving - goal.dead_nodes:
        yield from _check_move_confirmation(goal, staying, wiped, site)
    if len(staying) < ENOUGH:
        remedy = Way(f"add hosts to {'dsm_move_to' if goal.move_to else 'dsm_home_nodes'}")
        yield Refusal("BELOW_MINIMUM", site.production().cluster, _describe_too_few(staying), remedy, DELAY)


def _check_move_confirmation(goal: Goal, staying: set[str], leaving: frozenset[str], site: Site) -> t.Iterator[Refusal]:
    wrongly_named = join_names(node for node in staying if goal.may_leave and may_leave(goal, node, site))
    not_named = join_names(node for node in leaving if not may_leave(goal, node, site))
    confirm = Way("confirm the nodes that will be removed and wiped", build_rerun(dsm_confirm=join_names(leaving)))
    if wrongly_named:
        yield Refusal(
            "CONFIRM_OTHER_HOST",
            "",
            f"dsm_confirm must list the nodes that are leaving, but production is moving to {wrongly_named}",
            confirm,
        )
    elif not_named:
        yield Refusal(
            "CONFIRM_MISSING", "", f"you have not confirmed that {not_named} will be removed and wiped", confirm
        )


def replacement_keeps_the_size(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """At least three members must remain if the replacement node is already a member, and therefore adds no node."""
    production = site.production_with_quorum()
    if goal.kind != "replace" or not production or goal.done:
        return
    node = site.nodes[goal.host]
    is_member = node.cluster == production.name and node.name in production.permanent_members
    staying = production.permanent_members - {find_broken_member(goal, production, site)}
    if is_member and len(staying) < ENOUGH:
        why = f"{goal.host} is already a member, so {_describe_too_few(staying)}"
        remedy = Way("add the new machine to the nodes in the inventory, and specify it with dsm_new_node")
        yield Refusal("BELOW_MINIMUM", production.name, why, remedy, DELAY)


def _describe_too_few(members: t.Iterable[str]) -> str:
    return (
        f"production would be left with only {join_names(members)}, but it needs three nodes to survive the loss of one"
    )

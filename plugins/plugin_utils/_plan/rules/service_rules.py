# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before a cluster becomes production, or clients are admitted to it. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.parsers.entered_times import TIME_FORM
from ....module_utils._base.problems import DATA_LOSS, OLDER_DATA, Way
from ..facts.backup_choice import is_newer_backup
from ..facts.client_facts import ClientUse, judge_client_use
from ..facts.node_regions import AWAY_STEPS
from ..facts.site_facts import any_cluster_serves_clients, list_read_only_survivors, serves_clients
from ..plan_types import Goal, Refusal, Step, join_names, name_origin
from ..site import NO_MAJORITY, NOT_RESTORED, PLANNED_CLUSTER, RECOVERING, Cluster, Site, Stage
from . import remedies
from .host_rules import commands_are_for_the_host
from .newer_data import check_data_loss
from .shared_refusals import advise_on_unusable_store, build_module_refusals

# -- no second cluster serves ------------------------------------------------------------------------------------------


def nobody_else_serves(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """No other production cluster may be responding, and an operator must confirm that it is powered off.

    The data of two clusters can never be merged.
    """
    cluster = site.cluster_on(step.host)
    if not cluster or serves_clients(cluster, site) or goal.kind == "abort":
        return
    rivals = _list_rival_nodes(cluster, site)
    responding = join_names(site.api_responds & rivals)
    if responding:
        why = f"another production cluster (on {responding}) is responding to the controller or the backup store"
        checks = [Way("if that cluster's other nodes will be back in time, wait for them: they rejoin automatically")]
        condition: Condition | None = remedies.OTHERWISE
        if _may_work(site.api_responds & rivals, site):
            checks, condition = _advise_before_switching_off(goal, step.host, responding, site)
        elif site.is_production(cluster) or cluster.backup_was_chosen:
            checks, condition = [], None
        ways = [*checks, remedies.power_off(responding, condition), remedies.RERUN]
        if _should_restore_first(goal, cluster, rivals, site):
            purpose = f"leave {responding} running in case clients can read there, and restore a backup first"
            ways = [*checks, remedies.fail_over(goal.host, purpose)._replace(condition=condition)]
        yield Refusal(_choose_rival_code(cluster, site), step.host, why, ways)
    elif site.served_elsewhere:
        why = "another cluster with production's keys is serving clients through the service name"
        checks, condition = _advise_before_switching_off(goal, step.host, "that cluster", site)
        behind = ManualStep(Action.POWER_OFF, ("the nodes behind the service name",))
        yield Refusal("NOT_FENCED", "service", why, [*checks, Way(condition=condition, first=(behind,))])
    # An operator who declares production has already stated which cluster clients use.
    if goal.kind != "declare":
        yield _ask_if_production_is_off(cluster, rivals, site)


def _should_restore_first(goal: Goal, cluster: Cluster, rivals: frozenset[str], site: Site) -> bool:
    """Return whether powering off production now would take away clients' read access for the whole restore."""
    is_first_restore = goal.kind == "open" and cluster.restore_is_planned and not goal.start_over
    return is_first_restore and bool(list_read_only_survivors(site) & rivals)


def _may_work(nodes: frozenset[str], site: Site) -> bool:
    """Return whether the nodes may belong to an operational cluster. Only a lost majority rules this out."""
    without_majority = [cluster.members for cluster in site.clusters.values() if cluster.state == NO_MAJORITY]
    return bool(nodes & site.api_writes) or bool(nodes.difference(*without_majority))


def _advise_before_switching_off(goal: Goal, host: str, rivals: str, site: Site) -> tuple[list[Way], Condition | None]:
    """Return the checks and the condition for powering off an operational cluster. This run may be the mistake."""
    if not goal.traits.is_failover:
        check = remedies.check_status("check which cluster clients are using")
        return [check, Way("if they are using that cluster, stop here")], remedies.OTHERWISE
    only_if = Condition(When.UNUSABLE, tuple(rivals.split(",")))
    cluster = site.cluster_on(host)
    is_only_planned = cluster is not None and cluster.name == PLANNED_CLUSTER
    if cluster and cluster.backup_was_chosen and not cluster.is_old and not is_only_planned:
        # The operator is deliberately restoring older data, and knows that production is running.
        return [], Condition(When.WANTS_EARLIER_DATA, (host,))
    if_healthy = "if that cluster is serving clients and its data is intact"
    if is_only_planned and not goal.start_over:
        stop = remedies.check_status(f"{if_healthy}, stop here: no failover is needed. To check")
    else:
        stop = remedies.abort(host, f"{if_healthy}, abort this recovery")
    return [stop, _advise_on_damaged_data(goal, host, site)], only_if


def _advise_on_damaged_data(goal: Goal, host: str, site: Site) -> Way:
    """Return the way that restores an earlier backup without admitting clients, so that production stays online."""
    if goal.choice.before_time:
        chosen = f"before:{goal.choice.before_time}"
    else:
        backup = site.find_backup_with(goal.choice.content)
        chosen = backup.name if backup else ""
    restore = "the chosen backup first" if chosen else "an earlier backup first. Enter the last good time, in UTC"
    return Way(
        f"leave production running, and restore {restore}",
        build_command("fail_over", dsm_confirm=host, dsm_backup_id=chosen or f"before:{TIME_FORM}"),
        condition=Condition(When.DATA_DAMAGED),
    )


def _list_rival_nodes(cluster: Cluster, site: Site) -> frozenset[str]:
    """Return the nodes outside a cluster that are serving clients or are listed as production in the records or
    inventory.
    """
    nodes = set(site.listed_as_production)
    for accepted in site.accepted():
        if accepted.cluster != cluster.name:
            nodes |= accepted.members
    for other in site.clusters.values():
        if other != cluster and serves_clients(other, site):
            nodes |= other.up
    return frozenset(nodes - cluster.members)


def _choose_rival_code(cluster: Cluster, site: Site) -> str:
    """Return the error code for a responding production cluster.

    The code shows whether it is unknown to the store, is the result of an earlier failover, or is the original cluster.
    """
    recorded = site.store.accepted if site.store else ()
    is_recorded = any(site.api_responds & accepted.members for accepted in recorded)
    is_listed = bool(site.api_responds & site.listed_as_production)
    if site.store and not is_recorded and not is_listed:
        return "PRODUCTION_ELSEWHERE"
    for accepted in site.accepted():
        if accepted.cluster != cluster.name and accepted.generation > 1 and site.api_responds & accepted.members:
            return "PRODUCTION_RESTORED"
    return "NOT_FENCED"


def _ask_if_production_is_off(cluster: Cluster, rivals: frozenset[str], site: Site) -> Refusal:
    """Return the refusal that asks an operator to confirm that production is off. A lack of response is no proof."""
    strangers = join_names(site.service - rivals - cluster.members)
    if strangers:
        subject = "unknown"
        why = f"the service name points to an unidentified cluster on {strangers}"
    else:
        others = [other for other in site.accepted() if other.cluster != cluster.name]
        # Operators may have redirected clients back to an earlier production cluster.
        led_to = [other for other in others if site.service & (other.members - cluster.members)]
        subject = next((other.cluster for other in (*led_to, *others)), "unknown")
        why = "production cannot be reached from here, but it may still be serving clients elsewhere"
    confirm = remedies.override_by_name("to confirm that production is powered off and stays off", "dsm_accepted_by")
    return Refusal("IS_IT_OFF", subject, why, [remedies.FIND_CLIENTS, confirm], OLDER_DATA)


def service_name_is_free(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """No unidentified cluster may be answering at the service name. It could be the old production cluster."""
    cluster = site.cluster_on(step.host)
    if goal.kind != "open" or not cluster or not site.service_answers:
        return
    is_known = site.served_elsewhere or bool(site.service & cluster.members)
    if not is_known:
        why = "an unidentified cluster is serving clients through the service name"
        remedy = "find out which nodes are behind the service name. Power off any old production nodes"
        yield Refusal("SERVICE_ANSWERS", "service", why, remedy, OLDER_DATA)


def service_name_is_free_while_isolated(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """While all restored nodes are isolated, no unidentified cluster may be answering at the service name.

    Once isolation has been removed, the answer could come from the restored cluster itself.
    """
    hosts = site.hosts_with(site.nodes[step.host].cluster)
    if all(site.nodes[host].isolated for host in hosts):
        yield from service_name_is_free(goal, step, site)


def declared_is_used(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Clients must already be using the cluster that is declared production. Any other case requires a failover."""
    cluster = site.cluster_on(step.host)
    if goal.kind != "declare" or (cluster and serves_clients(cluster, site)):
        return
    only_a_person_knows = cluster is not None and cluster.has_quorum and _may_be_used(cluster, site)
    why = f"cannot confirm that clients are using the cluster on {step.host}"
    ways = [remedies.open_service(step.host)]
    if only_a_person_knows:
        ways.append(remedies.override_by_name("if you know that clients are using that cluster", "dsm_attested_by"))
    yield Refusal("CLIENTS_ELSEWHERE", step.host, why, ways, OLDER_DATA if only_a_person_knows else None)


def _may_be_used(cluster: Cluster, site: Site) -> bool:
    """Return whether clients may be using a cluster despite an outdated isolation note, or through a load balancer."""
    if cluster.purpose and not cluster.restored:
        return False
    if judge_client_use(cluster, site) is ClientUse.YES:
        return site.service <= cluster.members
    return site.is_balanced and not any_cluster_serves_clients(site)


# -- clients get the newest data ---------------------------------------------------------------------------------------


def has_any_data(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A manually restored cluster must accept a canary write from production's app.

    No run has checked that cluster's keys.
    """
    cluster = site.cluster_on(step.host)
    if goal.kind != "open" or not cluster or cluster.stage not in NOT_RESTORED or site.took_canary & cluster.members:
        return
    why = f"cannot confirm that {step.host} holds production's data"
    remedy = [
        Way("check that dsm_api_key is correct and that the restore is complete"),
        remedies.vouch_for_keys(step.host),
    ]
    yield Refusal("CANARY_NOT_PROVED", step.host, why, remedy, DATA_LOSS, seen=(cluster.name,))


def has_present_data(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The restored backup must come from the current production cluster, or all later writes would be missing."""
    cluster = site.cluster_on(step.host)
    if not cluster or site.is_production(cluster) or serves_clients(cluster, site) or goal.kind == "abort":
        return
    production = site.production().cluster
    backup = site.find_backup_with(cluster.restored)
    if not backup or backup.cluster == production:
        return
    # An operator who requests an earlier backup expects to lose later data. Another cluster's final backup is not an
    # earlier state of production: it may be the newest backup, and still lack all of production's own keys.
    if goal.choice.is_given and not backup.is_last:
        return
    why = (
        f"{step.host} holds data from a former production cluster, so anything written to the later production "
        "cluster is missing"
    )
    remedy = remedies.choose_other_host(step.host)
    yield Refusal("REPLACED_DATA", backup.cluster, why, remedy, OLDER_DATA, seen=(production,))


def no_backup_is_newer(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Any data loss must pass the client gate. Once clients write, data that exists only in a newer backup is lost."""
    recovery = site.cluster_on(step.host)
    if not recovery or not _gets_clients(goal, recovery, site):
        return
    if refusal := check_data_loss(goal, step.host, recovery, site):
        yield refusal
    is_chosen = bool(goal.choice.content) or (goal.choice.is_given and recovery.backup_was_chosen)
    if site.store is None and not is_chosen:
        why = f"the store {site.store_absence}, and may hold a newer backup than the one restored on {step.host}"
        remedy = advise_on_unusable_store(site)
        yield Refusal("STORE_UNREADABLE", step.host, why, remedy, OLDER_DATA, seen=(name_origin(recovery, site),))


def _gets_clients(goal: Goal, cluster: Cluster, site: Site) -> bool:
    """Return whether this run redirects clients to a cluster that this collection created, or removes its isolation."""
    if not cluster.purpose or serves_clients(cluster, site):
        return False
    nodes = [site.nodes[host] for host in site.hosts_with(cluster.name)]
    is_cut_off = all(node.is_cut_off and node.name not in site.reached_despite_isolation for node in nodes)
    return goal.kind == "open" or is_cut_off


def no_recovery_is_newer(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """No other running recovery may have been restored from a newer backup, or from one that cannot be compared."""
    cluster = site.cluster_on(step.host)
    if not cluster:
        return
    for host, other in _list_other_running_recoveries(cluster, site):
        # A failed or interrupted restore may still have loaded all the data in its backup.
        content = other.content or other.noted_origin.content
        if not content or content == cluster.restored:
            continue
        # A recovery that was meant to replace this cluster is older, unless both derive from the previous production.
        backup = site.find_backup_with(content)
        gains_clients = goal.traits.is_failover or not serves_clients(cluster, site)
        is_alternative = gains_clients and backup is not None and backup.cluster != cluster.name
        if other.replaces >= cluster.generation and not is_alternative:
            continue

        own_backup = site.find_backup_with(cluster.restored)
        is_unknown = bool(cluster.restored) and not (own_backup and backup)
        remedy = remedies.open_service(host)
        if is_unknown or is_newer_backup(content, cluster.restored, site):
            is_certain = other.stage is Stage.RESTORED and not is_unknown
            why = f"the restored cluster on {host} {'has' if is_certain else 'may have'} newer data"
        elif _may_have_diverged(cluster, other, site):
            why = (
                f"the clusters on {step.host} and {host} were restored from backups of different production clusters, "
                "so each may hold data that is missing from the other"
            )
            remedy = remedy._replace(text=f"decide which data clients need. To use the data on {host} instead")
        else:
            continue
        yield Refusal("NEWER_RECOVERY", host, why, remedy, OLDER_DATA, seen=(other.name,))


def _may_have_diverged(recovery: Cluster, other: Cluster, site: Site) -> bool:
    """Return whether two recoveries from the same disaster were restored from backups of different clusters.

    The later cluster may itself have been restored from an old backup, so the order of the two backups proves nothing.
    """
    is_same_disaster = other.replaces == recovery.replaces
    sources = {site.find_origin_backup(cluster).cluster for cluster in (recovery, other)} - {""}
    return is_same_disaster and len(sources) == 2


def no_recovery_was_reached(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Every other recovery must be verifiably isolated, because it could hold client writes that are in no backup."""
    cluster = site.cluster_on(step.host)
    if goal.kind != "open" or not cluster or serves_clients(cluster, site):
        return
    for host, other in _list_other_running_recoveries(cluster, site):
        is_seen_isolated = site.nodes[host].name in site.seen_isolated - site.reached_despite_isolation
        if other.was_opened or not is_seen_isolated:
            why = f"{host} has another restored cluster, which clients may have written to"
            yield Refusal("NEWER_RECOVERY", host, why, remedies.open_service(host), OLDER_DATA, seen=(other.name,))


def _list_other_running_recoveries(cluster: Cluster, site: Site) -> t.Iterator[tuple[str, Cluster]]:
    """Yield each host of another recovery that has a quorum and is not production, together with that recovery.

    Unfinished restores count as well, because an operator may have completed them manually.
    """
    for host in site.nodes:
        other = site.cluster_on(host)
        if other and other != cluster and other.stage in RECOVERING and other.has_quorum:
            yield host, other


#: The rules for every step that may admit clients. Removing isolation may be all it takes for clients to connect.
BEFORE_CLIENTS_COME = (
    nobody_else_serves,
    has_any_data,
    has_present_data,
    no_backup_is_newer,
    no_recovery_is_newer,
    no_recovery_was_reached,
)


# -- clients arrive ----------------------------------------------------------------------------------------------------


def redirection_is_for_the_host(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The redirection commands must not refer to another host. In a move, they may refer to any target member."""
    for host in goal.hosts:
        if dict(site.nodes[host].inventory.command_problems).keys().isdisjoint(step.kind.needs):
            return
    yield from commands_are_for_the_host(goal, step, site)


def redirection_lets_the_run_finish(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The task files that add a node must not end the run. If they fail in any other way, the run only warns."""
    problems = site.nodes[step.host].inventory.command_problems
    endings = [reason for name, reason in problems if name == AWAY_STEPS and reason.code == "STEPS_END_RUN"]
    yield from build_module_refusals(step.host, endings)


def new_site_has_the_data(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Every node that clients are redirected to must hold a replica of the data."""
    cluster = site.cluster_on(step.host)
    if not cluster or not cluster.copies:
        return
    empty = join_names(filter(cluster.copies.is_empty, step.nodes))
    if empty:
        why = f"the cluster has no replica of the data on {empty}"
        yield Refusal("TOO_FEW_COPIES", step.host, why, remedies.CHANGE_COPIES)


def quorum_is_what_lacks(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster must lack a quorum. If it has one and clients cannot reach it, waiting will not help."""
    cluster = site.clusters.get(step.cluster)
    if cluster and cluster.has_quorum:
        remedy = Way(f"point the service name or its load balancer to {join_names(cluster.up)}")
        yield Refusal("CLIENTS_ELSEWHERE", "service", "the service name does not point to any production node", remedy)

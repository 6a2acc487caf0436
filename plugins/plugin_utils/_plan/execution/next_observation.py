# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the probes to run before a plan's first step, and the hosts to query after it. No side effects."""

from __future__ import annotations

import typing as t

from ..facts.expansion_facts import find_cluster_to_replicate
from ..facts.goal_facts import explain_wipe_token, is_given_up, needs_no_check_of_use
from ..observe.host_reports import list_reported_endpoints
from ..plan_types import ObservationScope, Plan, Step, StepKind
from ..rules.setup_rules import check_command_hosts
from ..site import CANARY, NONE, NOT_RESTORED, PLANNED_CLUSTER, UNACCEPTED, Cluster, Site
from ..steps.host_steps import LIFT_ISOLATION, RESET
from ..steps.member_steps import JOIN, JOIN_AS_GUEST, REMOVE
from ..steps.recovery_steps import AWAIT_START, CHECK_KEYS, CREATE, RESTORE
from ..steps.service_steps import ENABLE_BACKUPS, REDIRECT
from ..steps.store_steps import BACK_UP, TAKE_LAST_BACKUP, VERIFY
from .node_lists import list_firewalls_to_renew
from .run_facts import ObservedRun

#: Each probe's tasks are in ``roles/carry_out/tasks/probe/try_NAME.yml``.
ProbeName = t.Literal["firewall", "join", "copies", "canary", "secrets", "service", "isolation"]


class NextObservation(t.TypedDict):
    """The ``ask`` result of the ``plan`` module."""

    hosts: list[str]
    #: Maps a host to an earlier entry in ``hosts``, which reports for both if it is still a healthy member.
    spoken_for: dict[str, str]
    api: bool
    store: bool
    #: Whether the store also checks the delivery hosts for backups, which means waiting for unreachable hosts.
    deliveries: bool
    #: Whether the step is a restore, whose event already returns the store's contents
    follows_restore: bool


def plan_next_observation(run: ObservedRun, steps: t.Sequence[Step]) -> NextObservation:
    """Return what to query after the first step: anything that it changes or that the next step depends on."""
    next_step_observes = len(steps) > 1 and steps[1].kind.observe_before is not ObservationScope.NOTHING
    about = steps[:2] if next_step_observes else steps[:1]
    clusters = {run.site.production().cluster, *map(run.find_step_cluster, about)} - {""}
    named = set(map(run.find_step_host, about))
    # A spare node that has gone down must be noticed by a plan, because Ansible would end the run without a clean-up.
    named.update(run.goal.spares)
    isolated = {host for host, node in run.site.nodes.items() if node.isolated}
    # A join and a redirection may overlap. The one that finishes last must notice the other and remove the isolation.
    if steps[0].kind is REDIRECT:
        named |= isolated
    clients_may_come_meanwhile = steps[0].kind is JOIN and steps[0].host in isolated
    hosts = sorted(host for host, node in run.site.nodes.items() if host in named or node.cluster in clusters)
    # A busy member may have missed one query even though its cluster lists it as running.
    running = NONE.union(*(run.site.clusters[name].up for name in clusters if name in run.site.clusters))
    # A new cluster records which production cluster it replaces, and modules need an event log under two minutes old.
    creates_next = len(steps) > 1 and steps[1].kind is CREATE
    # A move counts the responding hosts at each site.
    everybody_answers = next_step_observes or clients_may_come_meanwhile or run.goal.kind == "move"
    # After a restore, the key check looks for deliveries. After a recovery's first backup, clients are already served.
    deliveries_matter = steps[0].kind.changes_backups and steps[0].kind not in (RESTORE, ENABLE_BACKUPS)
    return NextObservation(
        hosts=sorted({*hosts, *(run.site.silent & running)}),
        spoken_for={}
        if everybody_answers
        else _choose_speakers(run.site, [host for host in hosts if host not in named]),
        api=clients_may_come_meanwhile
        or any(step.kind.observe_before is ObservationScope.NODES_AND_CLIENTS for step in about),
        store=steps[0].kind.changes_backups or creates_next,
        deliveries=deliveries_matter,
        follows_restore=steps[0].kind is RESTORE,
    )


def _choose_speakers(site: Site, hosts: t.Sequence[str]) -> dict[str, str]:
    """Map each running member to the first running member of its cluster, which reports on its behalf."""
    first_of: dict[str, str] = {}
    found = {}
    for host in hosts:
        node = site.nodes[host]
        if node.name not in site.clusters[node.cluster].up:
            continue
        first = first_of.setdefault(node.cluster, host)
        if first != host:
            found[host] = first
    return found


def list_due_probes(run: ObservedRun, planned: Plan) -> list[ProbeName]:
    """Return the probes that must still run before the first step, so that no step fails half-way."""
    can_ask_dsm = not any(check_command_hosts([CANARY], run.site))
    is_due: dict[ProbeName, bool] = {
        "firewall": "firewall" not in run.given.tried and bool(list_firewalls_to_renew(run, planned)),
        "join": find_unchecked_join(run, planned) is not None,
        "copies": _copies_are_needed(run, planned),
        "canary": can_ask_dsm and _canary_will_be_written(run, planned),
        "secrets": _secrets_are_needed(run, planned),
        "service": can_ask_dsm and _clients_have_to_be_found(run, planned),
        "isolation": "isolation" not in run.given.tried and _step_relies_on_isolation(run, planned),
    }
    return [name for name, due in is_due.items() if due]


def service_was_silent(run: ObservedRun, planned: Plan) -> bool:
    """Return whether clients are waiting for redirection and no host could connect to the service name.

    If so, the ``service`` probe uses the same short timeout as those hosts. Before a wipe, it uses the full timeout.
    """
    if run.goal.kind != "open" or _has_step(planned, RESET):
        return False
    of_service = [endpoint for endpoint in list_reported_endpoints(run.reports) if endpoint["service"]]
    answers = [answer for endpoint in of_service for answer in endpoint["answers"].values()]
    return bool(answers) and not any(answer["connected"] for answer in answers)


def refuse_impossible_probes(run: ObservedRun, planned: Plan) -> Plan:
    """Return the plan, with refusals added if it needs a canary probe and no host can send requests to DSM."""
    impossible = list(check_command_hosts([CANARY], run.site))
    if not impossible or not (_canary_will_be_written(run, planned) or _clients_have_to_be_found(run, planned)):
        return planned
    said = {refusal.token for refusal in planned.refusals}
    new = [refusal for refusal in impossible if refusal.token not in said]
    return planned._replace(refusals=(*new, *planned.refusals))


def find_unchecked_join(run: ObservedRun, planned: Plan) -> Step | None:
    """Return the plan's first join that has not been checked yet and can be checked now."""
    steps = (*planned.steps, *planned.later)
    # An isolated host cannot reach any production member.
    not_now = {step.host for step in steps if step.kind is LIFT_ISOLATION}
    for step in steps:
        is_join = step.kind in (JOIN, JOIN_AS_GUEST) and step.cluster not in ("", PLANNED_CLUSTER)
        if is_join and step.host not in not_now and step.host not in run.reports["cluster_join"]:
            return step
    return None


def _copies_are_needed(run: ObservedRun, planned: Plan) -> bool:
    """Return whether the replica layout must be read, as for a move or before a running member is removed."""
    if run.goal.kind == "expand":
        return _expansion_needs_copies(run, planned)
    if run.reports.get("cluster_copies"):
        return False
    first = planned.steps[0] if planned.steps else None
    running_member_leaves = (
        first is not None and first.kind is REMOVE and first.node in run.site.clusters[first.cluster].up
    )
    return (running_member_leaves or run.goal.traits.exchanges_members) and bool(run.production()["member"])


def _expansion_needs_copies(run: ObservedRun, planned: Plan) -> bool:
    """Return whether an expansion has finished its other steps, and has not yet tried to read the replica layout."""
    cluster = find_cluster_to_replicate(run.goal, run.site)
    if not cluster or planned.steps or planned.refusals or "copies" in run.given.tried:
        return False
    answer = run.reports.get("cluster_copies", {}).get("", {}).get("copies") or {}
    return answer.get("cluster") != cluster.name and bool(choose_copies_member(run))


def choose_copies_member(run: ObservedRun) -> str:
    """Return the member on which the ``copies`` probe reads the replica layout, or ""."""
    cluster = find_cluster_to_replicate(run.goal, run.site)
    return run.healthy_member(run.site.hosts_with(cluster.name)) if cluster else run.production()["member"]


def _canary_will_be_written(run: ObservedRun, planned: Plan) -> bool:
    """Return whether a backup or rehearsal depends on production's canary, and the canary has not been tested."""
    relies_on_it = _has_step(planned, BACK_UP) or (run.goal.kind == "rehearse" and _has_step(planned, CREATE))
    canaries = run.reports.get("canary", {})
    # A move writes canary values anyway, to find out which cluster clients reach.
    was_tried = any(result.get("checked") for result in canaries.values()) or (run.goal.kind == "move" and canaries)
    return relies_on_it and run.given.has_api_key and not was_tried and bool(run.production()["address"])


def _step_relies_on_isolation(run: ObservedRun, planned: Plan) -> bool:
    can_go_on = bool(planned.steps) and not planned.refusals
    joins_rehearsal = can_go_on and planned.steps[0].kind is JOIN and run.goal.kind == "rehearse"
    return joins_rehearsal or _wipe_relies_on_isolation(run, planned)


def _wipe_relies_on_isolation(run: ObservedRun, planned: Plan) -> bool:
    """Return whether the first step wipes a cluster without a token, although only notes say that it is isolated.

    An operator may have removed the isolation manually, which leaves the notes in place.
    """
    if planned.refusals or not planned.steps or planned.steps[0].kind is not RESET:
        return False
    host = planned.steps[0].host
    cluster = run.site.cluster_on(host)
    if not cluster or needs_no_check_of_use(run.goal, cluster, run.site):
        return False
    is_seen_isolated = cluster.members <= run.site.seen_isolated
    return not is_seen_isolated and not explain_wipe_token(run.goal, host, run.site)


def _secrets_are_needed(run: ObservedRun, planned: Plan) -> bool:
    return (
        _has_step(planned, RESTORE) and run.given.restore_needs_secrets and run.goal.host not in run.reports["restore"]
    )


def choose_canary_address(run: ObservedRun, planned: Plan) -> str:
    """Return the address to which the ``service`` probe writes.

    The probe only shows whether clients use that cluster.
    """
    if run.goal.kind == "move" or _may_mistake_balancer_for_former_node(run):
        # A temporary member will do if the controller cannot log in to any permanent member.
        production = run.site.production_with_quorum()
        hosts = run.site.hosts_with(production.name) if production else []
        return run.address(run.production()["member"] or run.healthy_member(hosts))
    host = _choose_canary_host(run, planned)
    return run.host()["address"] if host == run.subject() else run.address(host)


def _may_mistake_balancer_for_former_node(run: ObservedRun) -> bool:
    """Return whether the goal relies on production, and only old records say that clients are using other nodes.

    A load balancer may have been given the address of a former production node.
    """
    site = run.site
    present = site.production().members | site.silent | {node.name for node in site.nodes.values()}
    leads_to_former_nodes = bool(site.service) and site.service.isdisjoint(present)
    return run.goal.traits.relies_on_production and leads_to_former_nodes


def _choose_canary_host(run: ObservedRun, planned: Plan) -> str:
    """Return the goal's host.

    If a cancellation is about to wipe a host in a different cluster, return that host instead.
    """
    named = run.subject()
    if run.goal.kind != "abort" or not planned.steps or planned.steps[0].kind is not RESET:
        return named
    wiped = planned.steps[0].host
    return named if run.site.cluster_on(wiped) == run.site.cluster_on(named) else wiped


def _has_tried_to_write(run: ObservedRun, planned: Plan) -> bool:
    """Return whether the run has tried to write a canary value. A cancellation needs one attempt per cluster."""
    tried = {address for address, result in run.reports.get("canary", {}).items() if result.get("wrote")}
    return choose_canary_address(run, planned) in tried if run.goal.kind == "abort" else bool(tried)


def _clients_have_to_be_found(run: ObservedRun, planned: Plan) -> bool:
    """Return whether the run must write a canary value and read it as a client, to see if clients reach a cluster."""
    # If the service and the node have the same address, the read result has overwritten the write result.
    is_known = _has_tried_to_write(run, planned) and not _wipes_after_a_long_step(run, planned)
    if is_known or "service" in run.given.tried or not run.given.has_api_key:
        return False
    if _may_mistake_balancer_for_former_node(run):
        return bool(choose_canary_address(run, planned))
    if run.goal.kind == "move":
        # Even a move that does not redirect clients must confirm that they use production. An address that looks like
        # a load balancer may still point to the former production cluster, or to nothing.
        return run.site.is_balanced and bool(choose_canary_address(run, planned))
    cluster = run.site.cluster_on(_choose_canary_host(run, planned))
    gives_up_a_production = (
        cluster is not None and bool(cluster.generation) and is_given_up(run.goal, cluster, run.site)
    )
    is_about_clients = run.goal.traits.accepts_cluster or gives_up_a_production
    if not is_about_clients and not any(_has_step(planned, kind) for kind in (REDIRECT, RESET, RESTORE)):
        return False
    # Production does not need this check unless clients are being redirected to it or away from it.
    if not cluster or (run.site.is_production(cluster) and not is_about_clients):
        return False
    return cluster.has_quorum and not _is_too_early(cluster, planned)


def _is_too_early(cluster: Cluster, planned: Plan) -> bool:
    """Return whether a canary value cannot be written yet, or would be outdated by the time a step needs it."""
    # Apps cannot log in before the restore, unless an operator has restored the cluster manually.
    may_be_restored_by_hand = not cluster.is_own and cluster.stage in NOT_RESTORED
    has_no_apps = not cluster.restored and not may_be_restored_by_hand
    # The key check needs the canary exactly as it is in the backup.
    checks_keys_next = bool(planned.steps) and planned.steps[0].kind is CHECK_KEYS
    keys_are_unchecked = cluster.stage in UNACCEPTED and (has_no_apps or checks_keys_next)
    return keys_are_unchecked or _has_step(planned, AWAIT_START)


def _wipes_after_a_long_step(run: ObservedRun, planned: Plan) -> bool:
    """Return whether a restored cluster is about to be wiped after a backup was verified or taken.

    Those steps take a long time, during which clients may have started to use the cluster.
    """
    was_long = bool(run.goal.done) and run.goal.done[-1].kind in (VERIFY, TAKE_LAST_BACKUP)
    return was_long and run.goal.traits.gives_up_recovery and _has_step(planned, RESET)


def _has_step(planned: Plan, kind: StepKind) -> bool:
    return any(step.kind is kind for step in (*planned.steps, *planned.later))

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the arguments for a step's tasks: its host, a helper member and the event log data. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.settings.appliance import ASSUMED
from ..client_gate import list_newer_backups
from ..facts import last_copies
from ..facts.client_facts import is_seen_to_serve, never_had_clients
from ..facts.expansion_facts import copies_can_wait
from ..facts.goal_facts import find_move_sides, is_said_not_to_decrypt
from ..facts.member_serials import list_member_serials
from ..facts.new_members import is_half_joined
from ..facts.site_facts import store_takes_backups
from ..notes import data_loss
from ..observe import move_record
from ..observe.host_reports import (
    ReportedMarker,
    ReportedMember,
    read_cluster_marker,
    read_cluster_view,
    read_first_address,
    read_restore_journal,
)
from ..observe.observed_backups import index_backup_digests
from ..plan_types import Goal, Step, StepKind
from ..rules.newer_data import check_rehearsal_fallback
from ..site import LAST_BACKUP, REHEARSAL, UNACCEPTED, Backup, Cluster, Move, Node, Purpose, Site, Stage
from ..steps.host_steps import DERIVE_CONFIG, ISOLATE, LIFT_ISOLATION, RESET
from ..steps.member_steps import AWAIT_PODS, JOIN, LOWER_COPIES, RAISE_COPIES, REMOVE, REPAIR
from ..steps.recovery_steps import CHECK_KEYS, CREATE, RESTORE
from ..steps.service_steps import ACCEPT, ANNOUNCE, ENABLE_BACKUPS, REDIRECT
from ..steps.store_steps import CATCH_UP, RECORD_DEPARTURE, RECORD_JOIN, RECORD_MEMBERS, RECORD_MOVE, TAKE_LAST_BACKUP
from . import node_lists
from .membership_events import BACKED_OUT, build_departure_record_arguments, build_join_record_arguments
from .run_facts import ObservedRun

Data = dict[str, t.Any]


class TaskArguments(t.TypedDict):
    """The values that every step's tasks receive in ``__carry_out_step``."""

    # Fields of the step
    name: str
    listed_node: str  # the step's ``node``
    backup_id: str
    generation: int
    purpose: Purpose | None
    source: str
    copies: int
    copies_in: str  # the step's ``datacenter``
    # The step's host
    host: str  # the inventory name
    node: str  # the Kubernetes name
    address: str
    machine: str
    release: str
    datacenter: str  # the label to give the node
    # The step's cluster
    cluster: str
    others: list[str]  # the cluster's other hosts
    member: str  # the first healthy host in ``others``
    member_node: str
    peer: str  # that member's address
    marker: ReportedMarker  # that member's marker
    nodes: list[str]  # addresses and names of all members
    down: list[str]
    version: str
    leaving: list[str]  # addresses of the members that are leaving in a move
    gets_clients: bool  # a redirection brings clients from another cluster, not just between members
    for_event: Data  # information on the goal for the event that records a join or removal


def build_task_arguments(run: ObservedRun, step: Step) -> Data:
    """Return a step's :class:`TaskArguments`, plus the arguments specific to its kind."""
    own = _OF_KIND.get(step.kind)
    return {**_build_common_arguments(run, step), **(own(run, step) if own else {})}


def _build_common_arguments(run: ObservedRun, step: Step) -> TaskArguments:
    site = run.site
    host = run.find_step_host(step)
    node = site.nodes.get(host) or Node(step.node, machine="")
    cluster = run.find_step_cluster(step)
    # In a move, production must work without the leaving nodes, so prefer the other members as helpers.
    others = sorted(set(site.hosts_with(cluster)) - {host}, key=lambda other: (other not in run.goal.hosts, other))
    member = run.healthy_member(others)
    view = read_cluster_view(run.report(member or host))
    listed = view.get("nodes") or []
    backup = site.find_numbered_backup(step.backup)
    leaving = find_move_sides(run.goal, site).leaving
    return TaskArguments(
        name=step.kind.name,
        listed_node=step.node,
        backup_id=backup.name if backup else "",
        generation=step.generation,
        purpose=step.purpose,
        source=step.source,
        copies=step.copies,
        copies_in=step.datacenter,
        host=host,
        node=node.name,
        address=run.address(host),
        machine=node.machine,
        release=node.release,
        datacenter=_choose_datacenter_label(node, listed),
        cluster=cluster,
        others=others,
        member=member,
        member_node=site.nodes[member].name if member else "",
        peer=run.address(member),
        marker=read_cluster_marker(run.report(member)),
        nodes=_list_addresses_and_names(listed),
        down=[str(other["name"]) for other in listed if other.get("up") is False],
        version=str(view.get("version") or ""),
        leaving=[run.address(other) for other in others if site.nodes[other].name in leaving],
        gets_clients=run.goal.kind != "move",
        for_event=BACKED_OUT if run.goal.kind == "back_out" else _describe_replacement(run.goal),
    )


def _describe_replacement(goal: Goal) -> Data:
    if goal.kind != "replace":
        return {}
    return {"replacement": {"broken": goal.broken_node, "new": goal.host, "dead": sorted(goal.dead_nodes)}}


def _choose_datacenter_label(node: Node, members: t.Iterable[ReportedMember]) -> str:
    """Return a node's data centre label if all other members have one. Partial labelling breaks local quorums."""
    all_have_one = all(member.get("datacenter") for member in members if member["name"] != node.name)
    return node.inventory.datacenter if all_have_one else ""


def _list_addresses_and_names(members: t.Iterable[ReportedMember]) -> list[str]:
    found = []
    for member in members:
        found += [*(member.get("addresses") or ()), member["name"]]
    return [str(text) for text in found]


# -- members -----------------------------------------------------------------------------------------------------------


def _build_removal_arguments(run: ObservedRun, step: Step) -> Data:
    can_lower_copies = run.goal.traits.exchanges_members and "dsm_replication_steps" not in run.site.unset
    found: Data = {
        # Removing a guest restores production's original size, and a move's size is checked before it starts.
        "minimum_size": int(run.goal.traits.judges_size),
        # If the removal fails, the next plan lowers the replica count and tries once more.
        "may_fail": can_lower_copies and step not in run.goal.done,
    }
    node = run.site.nodes.get(run.find_step_host(step))
    if node and node.cluster != step.cluster:
        # If the host has lost the cluster's state, the member may have been a different machine.
        found["machine"] = f"former {node.name}"
    if node and is_half_joined(node, run.site.clusters[step.cluster]):
        # The host may never have received the master key, so the backups taken meanwhile must not count for it.
        found["machine"] = f"former {node.name}"
        found["minimum_size"] = 1
    if run.goal.kind == "back_out" and step.node not in run.site.clusters[step.cluster].working:
        # DSM does not work on the host, so nothing shows that it has received the master key.
        found["machine"] = f"former {step.node}"
    return found


def _build_replication_arguments(run: ObservedRun, _step: Step) -> Data:
    return {"may_fail": copies_can_wait(run.goal, run.site)}


def _build_join_arguments(run: ObservedRun, _step: Step) -> Data:
    """Return the endpoints that a node must be unable to reach before it joins a rehearsal."""
    return {"probed": _list_probed_endpoints(run) if run.goal.kind == "rehearse" else []}


def _list_probed_endpoints(run: ObservedRun) -> list[Data]:
    return [{**endpoint, "name": endpoint["address"]} for endpoint in _list_production_endpoints(run)]


def _build_waiting_arguments(_run: ObservedRun, step: Step) -> Data:
    return {"awaited": sorted(step.nodes)}


def _build_member_record_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the description of production for the event log."""
    view = read_cluster_view(run.report(run.healthy_member(run.site.hosts_with(step.cluster))))
    observed = {
        "fingerprint": view.get("fingerprint") or "",
        "uid": view.get("uid") or "",
        "version": view.get("version") or "",
        "generation": int(view.get("generation") or 1),
        "members": view["nodes"],
        "machines": list_member_serials(step.cluster, run.site),
    }
    if run.goal.kind == "replace" and step.kind is RECORD_MEMBERS:
        observed["ends_replacement"] = run.log.replacement.get("sequence")
    return {"observed": observed}


def _build_wanted_move(goal: Goal, site: Site) -> Move:
    """Return the move that a run is about to begin."""
    nodes = [site.nodes[host] for host in goal.hosts]
    known_before = site.move.machines if site.move else frozenset()
    return Move(
        hosts=goal.hosts,
        target=goal.move_to,
        leaving=find_move_sides(goal, site).leaving,
        dead=goal.dead_nodes,
        machines=known_before.union(node.seal_target for node in nodes if node.reports_release),
    )


def _build_move_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the event that records the start or end of a move."""
    return {"moving": _build_move_event(run, _build_wanted_move(run.goal, run.site) if step.nodes else None)}


def _build_move_event(run: ObservedRun, move: Move | None) -> Data:
    production = run.site.production().cluster
    observed = _build_member_record_arguments(run, Step(RECORD_MEMBERS, cluster=production))["observed"]
    data = {**observed, "move": move_record.build_move_record(move)}
    return {"kind": "observed_members", "subject": production[:16], "data": data}


def _build_derived_config_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the path of the recovery config.yaml, the address to replace and its replacement."""
    configs = run.site.nodes[step.host].configs
    old = configs.find_address_to_replace(run.site.nodes[step.source].configs.of_node)
    return {"path": configs.recovery_path, "old_address": old, "new_address": configs.address}


def _build_wipe_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the events for a wipe, plus details of which data on the host also exists elsewhere."""
    cluster = run.site.cluster_on(step.host)
    return {
        **_build_wipe_events(run, step),
        "last_backup": last_copies.find_last_backup(run.goal, cluster, run.site) if cluster else "",
        "has_nothing_new": cluster is not None and last_copies.has_nothing_new(cluster, run.site),
        "spare_backups": last_copies.match_spare_backups(_read_staged_note(run, step.host), cluster, run.site),
        "probed": _list_endpoints_outside(run, cluster) if cluster and cluster.purpose else [],
    }


def _list_endpoints_outside(run: ObservedRun, cluster: Cluster) -> list[Data]:
    """Return the production endpoints that a cluster's hosts cannot reach while they are isolated."""
    own = {name for host in run.site.hosts_with(cluster.name) for name in (host, run.address(host))}
    return [endpoint for endpoint in _list_probed_endpoints(run) if endpoint["address"] not in own]


def _build_wipe_events(run: ObservedRun, step: Step) -> Data:
    """Return the events that are recorded ``before`` and ``after`` a wipe. Both may be empty."""
    node = run.site.nodes[step.host]
    cluster = run.site.cluster_on(step.host)
    if cluster and cluster.stage is Stage.RESTORED and run.goal.kind == "abort":
        # Recorded before the wipe, so that an interrupted cancellation can be completed.
        data = {"fingerprint": cluster.name, "called_off": True, "by": run.given.attested_by}
        data.update(_build_idle_backup_record(run, cluster))
        return {"before": {"kind": "trial_reset", "subject": run.goal.host or node.name, "data": data}, "after": {}}
    return {"before": {}, "after": _build_event_after_wipe(run, step.host, cluster) if cluster else {}}


def _build_idle_backup_record(run: ObservedRun, cluster: Cluster) -> Data:
    """Return the last backup of a restored cluster that never served clients.

    This can be determined only at the first wipe, while all of the cluster's nodes still exist.
    """
    backup = last_copies.find_last_backup(run.goal, cluster, run.site)
    is_idle = cluster.name not in run.goal.wiped and never_had_clients(cluster, run.site)
    return {"idle_backup": backup} if backup and is_idle else {}


def _build_event_after_wipe(run: ObservedRun, host: str, cluster: Cluster) -> Data:
    node = run.site.nodes[host]
    # As in the removal event, a host whose join failed is not recorded as the machine that was a member.
    machine = {"platform_id": f"former {node.name}" if node.join_failure else node.machine, "version": node.release}
    if run.goal.kind == "abort" and read_cluster_marker(run.report(host)).get("purpose") != "drill":
        return {}
    if cluster.stage in UNACCEPTED:
        journal = read_restore_journal(run.report(host))
        command_says_so = cluster.has_failed and journal.get("key_opens") is False
        key_did_not_open = command_says_so or is_said_not_to_decrypt(run.goal, cluster)
        backup = journal.get("candidate") if key_did_not_open else ""
        data = {"fingerprint": cluster.name, "did_not_open": backup or "", **machine}
        return {"kind": "trial_reset", "data": {**data, **_build_idle_backup_record(run, cluster)}}
    if run.goal.kind == "back_out":
        return {"kind": "set_aside", "data": BACKED_OUT}
    if run.goal.kind == "move" and host not in run.goal.hosts:
        return {"kind": "set_aside", "data": {**machine, "moved": True, "home": run.given.at_home}}
    return {"kind": "set_aside", "data": machine} if run.goal.kind == "prepare" else {}


# -- isolation ---------------------------------------------------------------------------------------------------------


def _build_isolation_arguments(run: ObservedRun, step: Step) -> Data:
    uses_firewall = run.site.nodes[step.host].inventory.uses_firewall
    return {
        "for_tasks": node_lists.build_isolation_nodes(run, step.host),
        "firewall": node_lists.build_firewall_arguments(run, step.host) if uses_firewall else {},
        "is_trial": run.goal.traits.is_trial,
        "production": _list_production_endpoints(run) if run.goal.traits.is_trial else [],
    }


def _build_lifting_arguments(run: ObservedRun, step: Step) -> Data:
    reports_blocked = run.goal.traits.is_trial
    return {
        "for_tasks": node_lists.build_isolation_nodes(run, step.host),
        "has_firewall": bool(run.site.nodes[step.host].firewall),
        "reports_blocked": reports_blocked,
        "probed": [*_list_production_endpoints(run), *_list_former_endpoints(run)] if reports_blocked else [],
    }


def _list_former_endpoints(run: ObservedRun) -> list[Data]:
    """Return the endpoints of the other recorded clusters, which an isolated host must never be allowed to reach."""
    addresses = (read_first_address(member) for _name, members in run.log.list_other_clusters() for member in members)
    return [{"address": address, "port": run.given.api_port or ASSUMED.api_port} for address in addresses if address]


# -- recoveries --------------------------------------------------------------------------------------------------------


def _build_recovery_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the ``production`` endpoints, the ``backup``, the host's ``note`` and the data for two events."""
    node = run.site.nodes[step.host]
    cluster = run.site.cluster_on(step.host)
    content = cluster.restored if cluster else ""
    backup = run.site.find_numbered_backup(step.backup) or run.site.find_backup_with(content)
    event = _build_restore_event(run, step.host, backup.name if backup else content)
    found: Data = {
        "production": _list_production_endpoints(run),
        "proved": {**event, "platform_id": node.machine, "version": node.release},
        "note": _build_restore_note(run, step, cluster) if cluster else {},
    }
    if backup:
        found["backup"] = _choose_catalogue_entry(run, step.host, backup)
        found["staged"] = {"cluster": backup.cluster, "taken": list(backup.taken or ())}
        found["is_staged"] = bool(backup.staged_on)
        found["restored"] = {**event, **data_loss.build_loss_record(run.site, node, backup, run.goal.choice)}
    return found


def _choose_catalogue_entry(run: ObservedRun, host: str, backup: Backup) -> Data:
    """Return the copy of a backup to use. If there are several, an interrupted restore resumes with the same one."""
    if backup.staged_on:
        return dict(_read_staged_note(run, backup.staged_on)["copy"])
    catalogue = run.reports["backup_info"][run.given.store]["backups"]
    cluster = run.site.cluster_on(host)
    begun = str(read_restore_journal(run.report(host)).get("candidate") or "")
    goes_on = bool(cluster and cluster.restoring) and index_backup_digests(catalogue).get(begun) == backup.content
    entry = {entry["id"]: entry for entry in catalogue}[begun if goes_on else backup.name]
    names = ("id", "version", "snapshot_started", "sealed_for", "verified", "cluster_id")
    return {name: entry.get(name) for name in names}


def _read_staged_note(run: ObservedRun, host: str) -> Data:
    """Return the record that ``copy_backup.yml`` wrote on a host, or {}."""
    return dict(run.report(host).get("staged") or {})


def _build_restore_event(run: ObservedRun, host: str, backup: str) -> Data:
    cluster = run.site.cluster_on(host)
    return {
        "backup": backup,
        "fingerprint": cluster.name if cluster else "",
        "drill": cluster is not None and cluster.purpose == REHEARSAL,
        "addresses": [run.address(host)],
    }


def _build_restore_note(run: ObservedRun, step: Step, cluster: Cluster) -> Data:
    """Return the restore record kept on the node, which lets a recovery continue without the store."""
    return {
        "fingerprint": cluster.name,
        **_build_choice_note(run, step, cluster),
        "proved": step.kind is CHECK_KEYS,
        "replaces": cluster.replaces or run.site.production().generation,
    }


def _build_choice_note(run: ObservedRun, step: Step, cluster: Cluster) -> Data:
    """Return how the backup was chosen and what was known at the time. A resumed run keeps the existing record."""
    choice = run.goal.choice
    backup = run.site.find_numbered_backup(step.backup)
    if not backup or (cluster.restoring and not choice.is_given):
        journal = read_restore_journal(run.report(cluster.restored_on))
        return {
            "chosen": cluster.backup_was_chosen,
            "before": journal.get("before"),
            "newest_known": journal.get("newest_known"),
        }
    newer = list_newer_backups(cluster._replace(restored=backup.content), run.site)
    return {
        "chosen": bool(choice.before_time) or choice.content == backup.content,
        "before": choice.before_time,
        "newest_known": max((other.taken.latest for other in newer if other.taken), default=None),
    }


def _build_key_check_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the restore arguments, plus any reason for a rehearsal to fail even though its keys work."""
    cluster = run.site.cluster_on(step.host)
    is_rehearsal = run.goal.kind == "rehearse"
    problems = check_rehearsal_fallback(run.goal, cluster, run.site) if cluster and is_rehearsal else []
    too_old = [problem.as_dict() for problem in problems]
    for_tasks = node_lists.build_isolation_nodes(run, step.host)
    return {**_build_recovery_arguments(run, step), "too_old": too_old, "for_tasks": for_tasks}


def _list_production_endpoints(run: ObservedRun) -> list[Data]:
    """Return the endpoints that an isolated host must not reach."""
    site = run.site
    members = site.production().members
    # After a recovery has been started over, its other nodes are empty. If only the host itself is left, it is still
    # listed, but does not count as reachable from itself.
    emptied = {node.name for node in site.nodes.values() if not node.cluster}
    itself = {node.name for host, node in site.nodes.items() if host == run.goal.host}
    members = (members - emptied) or (members & itself) or members

    recorded = {str(member["name"]): read_first_address(member) for member in run.log.members()}
    living = {node.name: run.address(host) for host, node in site.nodes.items()}
    addresses = [living.get(name) or recorded.get(name, "") for name in sorted(members)]
    port = run.given.api_port or ASSUMED.api_port
    known = [{"address": address.partition("/")[0], "port": port} for address in addresses if address]
    listed = [{"address": endpoint["address"], "port": endpoint["port"]} for endpoint in run.given.production]
    if not site.store:
        known = known or list(_read_staged_note(run, run.goal.host).get("production") or ())
    return known + [endpoint for endpoint in listed if endpoint not in known]


def _build_last_backup_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the reason for pinning the backup, and whether its cluster is a recovery that needs a destination."""
    cluster = run.site.clusters[step.cluster]
    is_on_this_host = bool(step.source) and step.source == run.goal.host
    can_probe_isolation = cluster.stage is Stage.RESTORED and run.site.production_with_quorum() is not None
    production = _list_production_endpoints(run) if can_probe_isolation else []
    return {
        "why": LAST_BACKUP,
        "of_recovery": bool(step.source),
        # Its config.yaml has production's destination, where its backup could be mistaken for a production backup.
        "needs_destination": is_on_this_host and not cluster.makes_backups,
        # The endpoints that its nodes cannot reach while they are isolated
        "production": [{**endpoint, "name": endpoint["address"]} for endpoint in production],
    }


# -- clients -----------------------------------------------------------------------------------------------------------


def _build_approval_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the events for a cluster that becomes production or receives clients. Each may be empty."""
    cluster = run.site.cluster_on(step.host)
    if not cluster:
        return {}
    declares = run.goal.traits.declares
    fenced = _build_fence_event(run, cluster) if run.goal.traits.records_fence else {}
    has_accepted = any(done.kind is ACCEPT for done in run.goal.done)
    is_just_recorded = has_accepted and fenced and run.log.generation(fenced["data"]["fingerprint"]).get("fenced")
    return {
        "declares": declares,
        "home_commands": run.given.at_home,
        "store_responds": run.site.store is not None,
        "fenced": {} if is_just_recorded else fenced,
        "accepted": _build_approval_event(run, step, cluster, run.given.accepted_by or run.given.attested_by, declares),
    }


def _build_redirection_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the approval events, plus an event that records a move's redirection.

    The event is needed because a redirection behind a load balancer cannot be observed.
    """
    move = run.site.move if run.goal.kind == "move" else None
    followed = _build_move_event(run, move._replace(redirected=True)) if move and not move.redirected else {}
    return {
        **_build_approval_arguments(run, step),
        "moving": followed,
        "is_repeated": bool(move and move.redirected),
        "has_clients": _clients_have_arrived(run, step),
        "for_tasks": node_lists.build_redirection_nodes(run, step),
        "dns": {
            "addresses": [list(entry) for entry in run.site.service_addresses],
            "known": [[run.address(host), host] for host in sorted({*run.site.nodes, *run.site.silent})],
        },
    }


def _clients_have_arrived(run: ObservedRun, step: Step) -> bool:
    """Return whether clients already use the target of a redirection.

    During a move, this is always false if there is a load balancer.
    """
    if run.goal.kind == "move":
        return not run.site.is_balanced and bool(run.site.service) and run.site.service <= step.nodes
    return run.goal.kind == "open" and is_seen_to_serve(step.host, run.site)


def _build_first_backup_arguments(run: ObservedRun, _step: Step) -> Data:
    return {"writes_canary": not run.site.canary_problems, "store_takes_it": store_takes_backups(run.site)}


def _build_announcement_arguments(run: ObservedRun, step: Step) -> Data:
    return {"home_commands": run.given.at_home, "for_tasks": node_lists.build_redirection_nodes(run, step)}


def _build_approval_event(run: ObservedRun, step: Step, cluster: Cluster, by: str, is_declared: bool) -> Data:
    """Return the event that makes a cluster production."""
    data: Data = {"fingerprint": cluster.name, "by": by, "generation": step.generation}
    if run.given.at_home:
        data["home"] = True
    # The event log has no restore event for a cluster that was restored manually.
    if is_declared or (cluster.purpose and not cluster.restored):
        data["declared"] = True
        data["after"] = str((run.ledger.get("head") or {}).get("sequence") or 0)
    return {"kind": "accepted", "subject": cluster.name[:16], "data": data}


def _build_fence_event(run: ObservedRun, cluster: Cluster) -> Data:
    """Return the evidence that the previous production cluster, if there was one, is stopped."""
    old = next((accepted for accepted in run.site.accepted() if accepted.cluster != cluster.name), None)
    if not old:
        return {}
    data = {
        "fingerprint": old.cluster,
        "probed": sorted(old.members | run.site.listed_as_production),
        "probed_from": sorted(run.reports["health_info"]),
        "attested": run.given.fence_attested,
    }
    return {"kind": "fenced", "subject": old.cluster[:16], "data": data}


# -- missed events -----------------------------------------------------------------------------------------------------


def _build_catch_up_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the ``events`` to record, in order."""
    cluster = run.site.clusters.get(step.cluster)
    if not cluster:
        data = {"fingerprint": step.cluster, "called_off": True}
        return {"events": [{"kind": "trial_reset", "subject": step.node, "data": data}]}
    events = [_build_missed_restore_event(run, step)] if cluster.restore_is_unrecorded else []
    if step.generation:
        events += _build_missed_approval_events(run, step, cluster)
    return {"events": events}


def _build_missed_restore_event(run: ObservedRun, step: Step) -> Data:
    of_recovery = _build_recovery_arguments(run, step)
    # This store may not have the backup.
    data = of_recovery.get("restored") or _build_restore_event(run, step.host, run.site.clusters[step.cluster].restored)
    return {"kind": "restored", "subject": run.site.nodes[step.host].name, "data": data}


def _build_missed_approval_events(run: ObservedRun, step: Step, cluster: Cluster) -> list[Data]:
    """Return the events for a cluster that has become production.

    The approver is known only to the failover that approved the cluster.
    """
    is_opening = run.goal.kind == "open"
    was_production_before = run.site.store is not None and run.site.store.knows(cluster.name)
    by = run.given.accepted_by if is_opening else ""
    accepted = _build_approval_event(run, step, cluster, by, is_declared=was_production_before)
    members = {
        "kind": "observed_members",
        "subject": cluster.name[:16],
        "data": _build_member_record_arguments(run, step)["observed"],
    }
    fenced = _build_fence_event(run, cluster) if is_opening else {}
    return [event for event in (fenced, accepted, members) if event]


_OF_KIND: dict[StepKind, t.Callable[[ObservedRun, Step], Data]] = {
    AWAIT_PODS: _build_waiting_arguments,
    REMOVE: _build_removal_arguments,
    RAISE_COPIES: _build_replication_arguments,
    LOWER_COPIES: _build_replication_arguments,
    REPAIR: _build_replication_arguments,
    RECORD_MEMBERS: _build_member_record_arguments,
    RECORD_JOIN: build_join_record_arguments,
    RECORD_DEPARTURE: build_departure_record_arguments,
    RECORD_MOVE: _build_move_arguments,
    JOIN: _build_join_arguments,
    RESET: _build_wipe_arguments,
    ISOLATE: _build_isolation_arguments,
    LIFT_ISOLATION: _build_lifting_arguments,
    DERIVE_CONFIG: _build_derived_config_arguments,
    CREATE: _build_recovery_arguments,
    RESTORE: _build_recovery_arguments,
    CHECK_KEYS: _build_key_check_arguments,
    CATCH_UP: _build_catch_up_arguments,
    ACCEPT: _build_approval_arguments,
    REDIRECT: _build_redirection_arguments,
    ANNOUNCE: _build_announcement_arguments,
    ENABLE_BACKUPS: _build_first_backup_arguments,
    TAKE_LAST_BACKUP: _build_last_backup_arguments,
}

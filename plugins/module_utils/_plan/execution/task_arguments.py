# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values that the tasks of a step get: its host, a member that helps, and what the event log notes. Pure."""

from __future__ import annotations

import typing as t

from ..._base.settings.appliance import ASSUMED
from ..client_gate import list_newer_backups
from ..facts import last_copies, move_record
from ..facts.backup_requests import contents
from ..facts.goal_facts import is_said_not_to_open, sides
from ..facts.newer_data import judge_fallback
from ..messages import data_loss
from ..observe.host_reports import Marker, Member, first_address, journal_of, marker_of, view_of
from ..plan_types import Step, StepKind
from ..site import LAST_BACKUP, REHEARSAL, UNACCEPTED, Backup, Cluster, Move, Node, Purpose, Stage
from ..steps.host_steps import DERIVE_CONFIG, ISOLATE, LIFT_ISOLATION, RESET
from ..steps.member_steps import REMOVE
from ..steps.recovery_steps import CHECK_KEYS, CREATE, RESTORE
from ..steps.service_steps import ACCEPT, ANNOUNCE, ENABLE_BACKUPS, REDIRECT
from ..steps.store_steps import CATCH_UP, RECORD_MEMBERS, RECORD_MOVE, TAKE_LAST_BACKUP
from . import node_lists
from .run_facts import Run

Data = t.Dict[str, t.Any]


class TaskArguments(t.TypedDict):
    """What the tasks of every step get as ``__carry_out_step``."""

    # Fields of the step
    name: str
    listed_node: str  # its ``node``
    backup_id: str
    generation: int
    purpose: Purpose | None
    source: str
    copies: int
    copies_in: str  # its ``datacenter``
    # Its host
    host: str  # as the inventory calls it
    node: str  # as Kubernetes does
    address: str
    machine: str
    release: str
    datacenter: str  # the label that it gets
    # Its cluster
    cluster: str
    others: list[str]  # the other hosts that have it
    member: str  # the first of them that is healthy
    member_node: str
    peer: str  # the address of that member
    marker: Marker  # of that member
    nodes: list[str]  # addresses and names of all members
    down: list[str]
    version: str
    leaving: list[str]  # addresses of the members that a move leaves behind
    gets_clients: bool  # a redirection brings them from another cluster, and not only to other members of this one


def task_arguments(run: Run, step: Step) -> Data:
    """Return the :class:`TaskArguments` of a step, and those that only its kind has."""
    own = _OF_KIND.get(step.kind)
    return {**_of_every_step(run, step), **(own(run, step) if own else {})}


def _of_every_step(run: Run, step: Step) -> TaskArguments:
    site = run.site
    host = run.host_of(step)
    node = site.nodes.get(host) or Node(step.node, machine="")
    cluster = run.cluster_of(step)
    # A production that moves must work without the nodes that leave, so the others help.
    others = sorted(set(site.hosts_with(cluster)) - {host}, key=lambda other: (other not in run.goal.hosts, other))
    member = run.healthy_member(others)
    view = view_of(run.report(member or host))
    listed = view.get("nodes") or []
    backup = site.backup_number(step.backup)
    leaving = sides(run.goal, site).leaving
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
        datacenter=_label(node, listed),
        cluster=cluster,
        others=others,
        member=member,
        member_node=site.nodes[member].name if member else "",
        peer=run.address(member),
        marker=marker_of(run.report(member)),
        nodes=_addresses_and_names(listed),
        down=[str(other["name"]) for other in listed if other.get("up") is False],
        version=str(view.get("version") or ""),
        leaving=[run.address(other) for other in others if site.nodes[other].name in leaving],
        gets_clients=run.goal.kind != "move",
    )


def _label(node: Node, members: t.Iterable[Member]) -> str:
    """Return the label of a node if all others have one. A mixture breaks local quorums."""
    all_have_one = all(member.get("datacenter") for member in members if member["name"] != node.name)
    return node.datacenter if all_have_one else ""


def _addresses_and_names(members: t.Iterable[Member]) -> list[str]:
    found = []
    for member in members:
        found += [*(member.get("addresses") or ()), member["name"]]
    return [str(text) for text in found]


# -- members -----------------------------------------------------------------------------------------------------------


def _of_removal(run: Run, step: Step) -> Data:
    can_lower_copies = run.goal.kind in ("move", "replace") and "dsm_replication_steps" not in run.site.unset
    found: Data = {
        # A guest leaves production as large as it was, and the size of a move is judged before it begins.
        "minimum_size": int(run.goal.kind in ("prepare", "move")),
        # After a removal that fails, the next plan lowers the copies and tries once more.
        "may_fail": can_lower_copies and step not in run.goal.done,
    }
    node = run.site.nodes.get(run.host_of(step))
    if node and node.cluster != step.cluster:
        # A member whose host has lost its state may have been another machine.
        found["machine"] = f"former {node.name}"
    return found


def _of_recording(run: Run, step: Step) -> Data:
    """Return what the event log notes about production."""
    view = view_of(run.report(run.healthy_member(run.site.hosts_with(step.cluster))))
    observed = {
        "fingerprint": view.get("fingerprint") or "",
        "uid": view.get("uid") or "",
        "version": view.get("version") or "",
        "generation": int(view.get("generation") or 1),
        "members": view["nodes"],
    }
    return {"observed": observed}


def _of_move(run: Run, step: Step) -> Data:
    """Return the event that says that a move begins, or that it is over."""
    return {"moving": _move_event(run, move_record.wanted(run.goal, run.site) if step.nodes else None)}


def _move_event(run: Run, move: Move | None) -> Data:
    production = run.site.production().cluster
    observed = _of_recording(run, Step(RECORD_MEMBERS, cluster=production))["observed"]
    data = {**observed, "move": move_record.written(move)}
    return {"kind": "observed_members", "subject": production[:16], "data": data}


def _of_derivation(run: Run, step: Step) -> Data:
    """Return where the config.yaml of a recovery is written, and which address takes the place of which."""
    configs = run.site.nodes[step.host].configs
    old = configs.to_replace(run.site.nodes[step.source].configs.of_node)
    return {"path": configs.recovery_path, "old_address": old, "new_address": configs.address}


def _of_wipe(run: Run, step: Step) -> Data:
    """Return the events of a wipe, and which of the data on its host exists elsewhere."""
    cluster = run.site.cluster_on(step.host)
    return {
        **_wipe_events(run, step),
        "last_backup": last_copies.find_last_backup(run.goal, cluster, run.site) if cluster else "",
        "has_nothing_new": cluster is not None and last_copies.has_nothing_new(cluster, run.site),
        "spare_backups": last_copies.match_spare_backups(_staged_note(run, step.host), cluster, run.site),
    }


def _wipe_events(run: Run, step: Step) -> Data:
    """Return the events that are recorded ``before`` and ``after`` a wipe. Both may be empty."""
    node = run.site.nodes[step.host]
    cluster = run.site.cluster_on(step.host)
    if cluster and cluster.stage is Stage.RESTORED and run.goal.kind == "abort":
        # Noted first, so that an interrupted cancellation can be completed.
        data = {"fingerprint": cluster.name, "called_off": True, "by": run.given.attested_by}
        return {"before": {"kind": "trial_reset", "subject": run.goal.host or node.name, "data": data}, "after": {}}
    return {"before": {}, "after": _after_a_wipe(run, step.host, cluster) if cluster else {}}


def _after_a_wipe(run: Run, host: str, cluster: Cluster) -> Data:
    node = run.site.nodes[host]
    machine = {"platform_id": node.machine, "version": node.release}
    if run.goal.kind == "abort" and marker_of(run.report(host)).get("purpose") != "drill":
        return {}
    if cluster.stage in UNACCEPTED:
        journal = journal_of(run.report(host))
        command_says_so = cluster.has_failed and journal.get("key_opens") is False
        key_did_not_open = command_says_so or is_said_not_to_open(run.goal, cluster)
        backup = journal.get("candidate") if key_did_not_open else ""
        return {"kind": "trial_reset", "data": {"fingerprint": cluster.name, "did_not_open": backup or "", **machine}}
    if run.goal.kind == "move" and host not in run.goal.hosts:
        return {"kind": "set_aside", "data": {**machine, "moved": True, "home": run.given.at_home}}
    return {"kind": "set_aside", "data": machine} if run.goal.kind == "prepare" else {}


# -- isolation ---------------------------------------------------------------------------------------------------------


def _is_trial(run: Run) -> bool:
    return run.goal.kind in ("rehearse", "test_node")


def _of_isolation(run: Run, step: Step) -> Data:
    uses_firewall = run.site.nodes[step.host].uses_firewall
    return {
        "for_tasks": node_lists.of_host(run, step.host),
        "firewall": node_lists.firewall(run, step.host) if uses_firewall else {},
        "is_trial": _is_trial(run),
        "production": _endpoints_of_production(run) if _is_trial(run) else [],
    }


def _of_lifting(run: Run, step: Step) -> Data:
    reports_blocked = _is_trial(run)
    return {
        "for_tasks": node_lists.of_host(run, step.host),
        "has_firewall": bool(run.site.nodes[step.host].firewall),
        "reports_blocked": reports_blocked,
        "probed": _endpoints_of_production(run) if reports_blocked else [],
    }


# -- recoveries --------------------------------------------------------------------------------------------------------


def _of_recovery(run: Run, step: Step) -> Data:
    """Return the endpoints of ``production``, the ``backup``, the ``note`` for the host, and the data of two events."""
    node = run.site.nodes[step.host]
    cluster = run.site.cluster_on(step.host)
    content = cluster.restored if cluster else ""
    backup = run.site.backup_number(step.backup) or run.site.backup_with(content)
    event = _restore_event(run, step.host, backup.name if backup else content)
    found: Data = {
        "production": _endpoints_of_production(run),
        "proved": {**event, "platform_id": node.machine, "version": node.release},
        "note": _note(run, step, cluster) if cluster else {},
    }
    if backup:
        found["backup"] = _catalogue_entry(run, step.host, backup)
        found["staged"] = {"cluster": backup.cluster, "taken": list(backup.taken or ())}
        found["is_staged"] = bool(backup.staged_on)
        found["restored"] = {**event, **data_loss.record(run.site, node, backup, run.goal.choice)}
    return found


def _catalogue_entry(run: Run, host: str, backup: Backup) -> Data:
    """Return the copy of a backup to use. If the store has it twice, an interrupted restore goes on with the same."""
    if backup.staged_on:
        return dict(_staged_note(run, backup.staged_on)["copy"])
    catalogue = run.reports["backup_info"][run.given.store]["backups"]
    cluster = run.site.cluster_on(host)
    begun = str(journal_of(run.report(host)).get("candidate") or "")
    goes_on = bool(cluster and cluster.restoring) and contents(catalogue).get(begun) == backup.content
    entry = {entry["id"]: entry for entry in catalogue}[begun if goes_on else backup.name]
    names = ("id", "version", "snapshot_started", "sealed_for", "verified", "cluster_id")
    return {name: entry.get(name) for name in names}


def _staged_note(run: Run, host: str) -> Data:
    """Return what ``copy_first.yml`` has noted on a host, or nothing."""
    return dict(run.report(host).get("staged") or {})


def _restore_event(run: Run, host: str, backup: str) -> Data:
    cluster = run.site.cluster_on(host)
    return {
        "backup": backup,
        "fingerprint": cluster.name if cluster else "",
        "drill": cluster is not None and cluster.purpose == REHEARSAL,
        "addresses": [run.address(host)],
    }


def _note(run: Run, step: Step, cluster: Cluster) -> Data:
    """Return what the node notes about its restore, so that a recovery goes on without the store."""
    return {
        "fingerprint": cluster.name,
        **_describe_choice(run, step, cluster),
        "proved": step.kind is CHECK_KEYS,
        "replaces": cluster.replaces or run.site.production().generation,
    }


def _describe_choice(run: Run, step: Step, cluster: Cluster) -> Data:
    """Return how the backup was chosen, and what was known then. A run that only goes on leaves that as it is."""
    choice = run.goal.choice
    backup = run.site.backup_number(step.backup)
    if not backup or (cluster.restoring and not choice.is_given):
        journal = journal_of(run.report(cluster.restored_on))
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


def _of_key_check(run: Run, step: Step) -> Data:
    """Return the same as for a restore, and why a rehearsal fails although its keys work."""
    cluster = run.site.cluster_on(step.host)
    is_rehearsal = run.goal.kind == "rehearse"
    too_old = judge_fallback(run.goal, cluster, run.site) if cluster and is_rehearsal else ""
    return {**_of_recovery(run, step), "too_old": too_old}


def _endpoints_of_production(run: Run) -> list[Data]:
    """Return the endpoints that an isolated host must not reach."""
    site = run.site
    members = site.production().members
    # After a recovery was started over, its other nodes are empty. If the host itself is all that is left, it is
    # named all the same, and does not count as reachable from itself.
    emptied = {node.name for node in site.nodes.values() if not node.cluster}
    members = (members - emptied) or (members & {site.nodes[run.goal.host].name}) or members

    recorded = {str(member["name"]): first_address(member) for member in run.log.members()}
    living = {node.name: run.address(host) for host, node in site.nodes.items()}
    addresses = [living.get(name) or recorded.get(name, "") for name in sorted(members)]
    port = run.given.api_port or ASSUMED.api_port
    known = [{"address": address.partition("/")[0], "port": port} for address in addresses if address]
    listed = [{"address": endpoint["address"], "port": endpoint["port"]} for endpoint in run.given.production]
    if not site.store:
        known = known or list(_staged_note(run, run.goal.host).get("production") or ())
    return known + [endpoint for endpoint in listed if endpoint not in known]


def _of_last_backup(run: Run, step: Step) -> Data:
    """Return why it is pinned, and whether it is of a recovery, which may lack a destination."""
    cluster = run.site.clusters[step.cluster]
    is_on_this_host = bool(step.source) and step.source == run.goal.host
    return {
        "why": LAST_BACKUP,
        "of_recovery": bool(step.source),
        # Its config.yaml has the destination of production, where its backup could be taken for one of production's.
        "needs_destination": is_on_this_host and not cluster.makes_backups,
    }


# -- clients -----------------------------------------------------------------------------------------------------------


def _of_opening(run: Run, step: Step) -> Data:
    """Return the events of a cluster that becomes production or gets the clients. Each may be empty."""
    cluster = run.site.cluster_on(step.host)
    if not cluster:
        return {}
    declares = run.goal.kind in ("declare", "abort")
    fenced = {} if run.goal.kind in ("move", "abort") else _fence_event(run, cluster)
    has_accepted = any(done.kind is ACCEPT for done in run.goal.done)
    is_just_recorded = has_accepted and fenced and run.log.generation(fenced["data"]["fingerprint"]).get("fenced")
    return {
        "declares": declares,
        "home_commands": run.given.home_commands,
        "store_responds": run.site.store is not None,
        "fenced": {} if is_just_recorded else fenced,
        "accepted": _acceptance(run, step, cluster, run.given.accepted_by or run.given.attested_by, declares),
    }


def _of_redirection(run: Run, step: Step) -> Data:
    """Return those events, and the one that says that clients have followed a move. No run sees that in a balancer."""
    move = run.site.move if run.goal.kind == "move" else None
    followed = _move_event(run, move._replace(redirected=True)) if move and not move.redirected else {}
    return {
        **_of_opening(run, step),
        "moving": followed,
        "is_repeated": bool(move and move.redirected),
        "for_tasks": node_lists.of_redirection(run, step),
    }


def _of_announcement(run: Run, step: Step) -> Data:
    return {"home_commands": run.given.home_commands, "for_tasks": node_lists.of_redirection(run, step)}


def _acceptance(run: Run, step: Step, cluster: Cluster, by: str, is_declared: bool) -> Data:
    """Return the event that makes a cluster production."""
    data: Data = {"fingerprint": cluster.name, "by": by, "generation": step.generation}
    if run.given.at_home:
        data["home"] = True
    # The event log has no restore of a cluster that people have restored by hand.
    if is_declared or (cluster.purpose and not cluster.restored):
        data["declared"] = True
        data["after"] = str((run.ledger.get("head") or {}).get("sequence") or 0)
    return {"kind": "accepted", "subject": cluster.name[:16], "data": data}


def _fence_event(run: Run, cluster: Cluster) -> Data:
    """Return the evidence that the production before a cluster is stopped, if there was one."""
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


# -- what the store has missed -----------------------------------------------------------------------------------------


def _of_catching_up(run: Run, step: Step) -> Data:
    """Return the ``events`` to record, in their order."""
    cluster = run.site.clusters.get(step.cluster)
    if not cluster:
        data = {"fingerprint": step.cluster, "called_off": True}
        return {"events": [{"kind": "trial_reset", "subject": step.node, "data": data}]}
    events = [_missed_restore(run, step)] if cluster.restore_is_unrecorded else []
    if step.generation:
        events += _missed_acceptance(run, step, cluster)
    return {"events": events}


def _missed_restore(run: Run, step: Step) -> Data:
    of_recovery = _of_recovery(run, step)
    # This store may not have the backup.
    data = of_recovery.get("restored") or _restore_event(run, step.host, run.site.clusters[step.cluster].restored)
    return {"kind": "restored", "subject": run.site.nodes[step.host].name, "data": data}


def _missed_acceptance(run: Run, step: Step, cluster: Cluster) -> list[Data]:
    """Return the events of a cluster that has become production. Only its own failover knows who said so."""
    is_opening = run.goal.kind == "open"
    was_production_before = run.site.store is not None and run.site.store.knows(cluster.name)
    by = run.given.accepted_by if is_opening else ""
    accepted = _acceptance(run, step, cluster, by, is_declared=was_production_before)
    members = {"kind": "observed_members", "subject": cluster.name[:16], "data": _of_recording(run, step)["observed"]}
    fenced = _fence_event(run, cluster) if is_opening else {}
    return [event for event in (fenced, accepted, members) if event]


_OF_KIND: dict[StepKind, t.Callable[[Run, Step], Data]] = {
    REMOVE: _of_removal,
    RECORD_MEMBERS: _of_recording,
    RECORD_MOVE: _of_move,
    RESET: _of_wipe,
    ISOLATE: _of_isolation,
    LIFT_ISOLATION: _of_lifting,
    DERIVE_CONFIG: _of_derivation,
    CREATE: _of_recovery,
    RESTORE: _of_recovery,
    CHECK_KEYS: _of_key_check,
    CATCH_UP: _of_catching_up,
    ACCEPT: _of_opening,
    REDIRECT: _of_redirection,
    ANNOUNCE: _of_announcement,
    ENABLE_BACKUPS: lambda run, _step: {"writes_canary": not run.site.canary_problems},
    TAKE_LAST_BACKUP: _of_last_backup,
}

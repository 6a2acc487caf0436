# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What a module checks on its host before it joins, removes or resets a node, or creates a cluster. Pure.

Playbooks of this collection reset ``because: planned``, so that the rules of ``_plan`` decide. The other causes are for
playbooks without a plan: the caller states why a reset is safe, and these checks verify that statement. Every function
returns all reasons at once; an empty list means yes.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from .._base.appliance import named
from .._base.names import alike, spellings
from .._base.reasons import Reason, Reasons
from .._cluster import quorum, versions
from .._cluster.event_log import EventLog
from .._cluster.kubeadm import TOKEN
from .._cluster.model import Cluster, Member, Party
from .._cluster.own_membership import MEMBER, UNKNOWN
from .._cluster.peers import HostReport, Observations

#: Inventory roles of hosts that may be reset after their removal, and on which a cluster may be created.
SET_ASIDE_ROLES = ("dr", "spare", "rollback", "retired")
NEW_CLUSTER_ROLES = ("dr", "spare", "rollback")

#: etcd changes its members only while a majority of them works: https://etcd.io/docs/latest/op-guide/runtime-configuration
IF_NODETOOL_FAILS = (
    f"If the database is up, check {named('database_pods', 'database_container', 'nodetool', 'nodetool_login')}."
)
NO_REMOVAL_WITHOUT_QUORUM = (
    "Removing a node changes etcd, the database of Kubernetes, which needs more than half of its members for that. "
    "Start other nodes first: they rejoin on reboot. If they are permanently lost, leave the read-only data centre "
    "serving, and fail over (docs/disaster-runbook.md) or call the vendor (Installation Guide, section 8)."
)

_REMOVE_THERE = (
    "Remove it on another member of that cluster first, or switch that cluster off if it was replaced. If this is the "
    "wrong host, correct the inventory."
)


# -- reset (safety rule "never reset a member") ------------------------------------------------------------------------


@dataclass(frozen=True)
class ResetCase:
    """The facts that decide whether a host may be reset."""

    #: this host
    subject: Party
    host_role: str
    membership: str
    membership_why: str
    #: of the cluster on this host; None if it cannot be read
    fingerprint: str | None
    #: says that this collection created the cluster on this host; None if there is none
    marker: dict[str, t.Any] | None
    #: whether clients were redirected to that cluster
    opened: bool
    #: the members that the control plane of this host lists
    own_listed: tuple[Party, ...]
    #: the DR, spare and rollback hosts of the inventory
    declared_hosts: tuple[str, ...]
    approval: dict[str, t.Any] | None
    observations: Observations
    #: whether the journal of this host says that a restore into this cluster succeeded
    restored: bool = False

    @property
    def approved(self) -> bool:
        """Whether a person gave a name and a reason."""
        return bool((self.approval or {}).get("by")) and bool((self.approval or {}).get("reason"))


def reset_reasons(because: str, case: ResetCase) -> list[Reason]:
    """Return the reasons against resetting this host for the given cause."""
    table = {
        "planned": _reset_planned,
        "removed": _reset_removed,
        "own_trial": _reset_unaccepted,
        "retired": _reset_retired,
    }
    if because not in table:
        message = f"{because!r} is not a valid reason for a reset."
        return Reasons.of("CAUSE_UNKNOWN", message, f"Use one of {', '.join(table)}.")
    return table[because](case)


def _is_planned(do: str, node: str, observations: Observations) -> bool:
    """Whether this step on this node comes next in the last plan of this run."""
    return observations.planned.get("do") == do and alike(str(observations.planned.get("node")), node)


def _reset_planned(case: ResetCase) -> list[Reason]:
    """Return a reason unless the plan wipes this cluster next. Another run may have put another one here since."""
    if not _is_planned("reset", case.subject.name, case.observations):
        message = "the last plan in this run does not wipe this host next."
        return Reasons.of("NOT_PLANNED", message, "Run module plan in this play, and carry out its first step.")
    if case.fingerprint and case.fingerprint != case.observations.planned.get("what"):
        message = "the cluster on this host is not the one that was planned to be wiped."
        return Reasons.of("OTHER_CLUSTER", message, "Run the playbook again, which plans anew.")
    return []


def _reset_removed(case: ResetCase) -> list[Reason]:
    """Return the reasons against wiping a host that is said to have been removed from its cluster."""
    reasons = Reasons()
    observations = case.observations
    cluster = _left_cluster(case)
    removal_is_recorded = observations.log.has_left(spellings((case.subject.name,)))
    reasons += _role(case.host_role, SET_ASIDE_ROLES)
    silent = [] if removal_is_recorded else _silent_production(case, cluster)
    if silent:
        reasons.add(
            "STRANDED_MEMBER",
            f"this host is still a node of production, and none of the other nodes can be reached from "
            f"{' and '.join(silent)}. Its database may hold newer data than any backup.",
            "Copy its database directory to a safe place or ask the vendor. Accept this if a backup is to replace it.",
            hard=False,
        )
    elif case.membership == MEMBER:
        reasons.add(
            "STILL_MEMBER", f"this host is a member: {case.membership_why}.", "Remove it on another member first."
        )
    elif case.membership == UNKNOWN:
        reasons.append(_undetermined(case.membership_why, hard=not removal_is_recorded))
    if observations.ledger is None:
        reasons.add(
            "LEDGER_MISSING",
            "the recorded member list was not read in this run, so only the lists that members reported are used.",
            "Run module ledger with state: read on the store, in this play.",
            hard=False,
        )
    if not silent:
        reasons += _majority_reasons(case.subject, observations, cluster, removal_is_recorded)
    for report in observations.members_of(None):
        # The host's own report no longer counts if its cluster was wiped later in this run.
        is_own_old_report = report.outdated and report.party.is_same_as(case.subject)
        if report.lists(case.subject) and not is_own_old_report:
            reasons.add(
                "STILL_LISTED",
                f"{report.host} still lists this host as a node of its cluster.",
                "Remove it on another member, and wait until it is gone from Kubernetes and from the database ring.",
            )
    if case.fingerprint and cluster and case.fingerprint != cluster:
        reasons.add(
            "OTHER_CLUSTER",
            "the data on this host belongs to another cluster than the members that were queried.",
            "If it is a trial of this collection, reset it because of own_trial.",
        )
    return reasons


def _left_cluster(case: ResetCase) -> str | None:
    """Return the fingerprint of the cluster that this host was a node of: production, or an unaccepted recovery."""
    observations = case.observations
    if case.fingerprint and case.fingerprint == observations.log.newest:
        return case.fingerprint
    return observations.log.production or _common_fingerprint(observations)


def _silent_production(case: ResetCase, cluster: str | None) -> list[str]:
    """Return the hosts that reached no other recorded node of production; empty if there are fewer than two.

    If this host is the only recorded node, it is the one that must not respond.
    """
    if not cluster or case.fingerprint != cluster or case.observations.members_of(cluster):
        return []
    recorded = case.observations.recorded_members(cluster)
    others = [member for member in recorded if not member.is_same_as(case.subject)]
    places = case.observations.silent_from(others or recorded) if recorded else []
    return places if len(places) > 1 else []


def _majority_reasons(subject: Party, observations: Observations, cluster: str | None, removed: bool) -> list[Reason]:
    """Return a reason if less than a majority of the recorded members reported their state in this run.

    Without a recorded list, all members that the queried hosts list are used. The subject itself is not counted: its
    own state does not matter, and its removal is often recorded only after the reset. The reason is soft if the removal
    is recorded, because production may be gone by then.
    """
    reports = observations.members_of(cluster) if cluster else []
    members = observations.recorded_members(cluster) or _listed_by(reports)
    others = [member for member in members if not member.is_same_as(subject)]
    silent = [member.name for member in others if not _has_reported(member, reports)]
    reported = len(others) - len(silent)
    if quorum.is_majority(reported, len(others)):
        return []
    message = (
        f"{reported} of {len(others)} recorded members reported their state in this run; a majority "
        f"({quorum.needed(len(others))}) is required"
    )
    if silent:
        message += f"; no response: {', '.join(silent)}"
    if observations.unusable:
        message += f"; invalid response: {', '.join(observations.unusable)}"
    return Reasons.of(
        "TOO_FEW_WITNESSES",
        f"{message}.",
        "Run cluster_info on all members in this play, at most two minutes earlier, and record the member list "
        "in the event log after a removal.",
        hard=not removed,
    )


def _listed_by(reports: t.Iterable[HostReport]) -> list[Party]:
    """Return the nodes that the reports list. A node that an earlier report lists is not repeated."""
    nodes: list[Party] = []
    for report in reports:
        new = [node for node in report.listed if not any(map(node.is_same_as, nodes))]
        nodes += new
    return nodes


def _has_reported(member: Party, reports: t.Iterable[HostReport]) -> bool:
    return any(member.is_same_as(report.party) for report in reports)


def _common_fingerprint(observations: Observations) -> str | None:
    """Return the cluster of the queried members, if all of them belong to the same one."""
    found = {report.fingerprint for report in observations.members_of(None) if report.fingerprint}
    return found.pop() if len(found) == 1 else None


def _reset_unaccepted(case: ResetCase) -> list[Reason]:
    """Return the reasons against wiping a cluster that this collection created, and that clients never used."""
    return [
        *_role(case.host_role, NEW_CLUSTER_ROLES),
        *_marker_reasons(case),
        *_production_reasons(case),
        *_opened_reasons(case),
        *_other_cluster_reasons(case),
        *_recovery_reasons(case),
        *_undeclared_member_reasons(case),
    ]


def _production_reasons(case: ResetCase) -> list[Reason]:
    """Return a reason if the cluster on this host is production, or if nothing says which cluster is production."""
    marker = case.marker or {}
    production = {case.observations.log.production, marker.get("production_fingerprint")} - {None, ""}
    if not production:
        return Reasons.of(
            "LEDGER_MISSING",
            "production's fingerprint is not known here, so this cluster could be production.",
            "Run module ledger with state: read on the store in this play. If the store is lost, accept this.",
            hard=False,
        )
    if case.fingerprint in production:
        message = "the cluster on this host has production's fingerprint."
        return Reasons.of("IS_PRODUCTION", message, "Remove the node first.")
    return []


def _opened_reasons(case: ResetCase) -> list[Reason]:
    """Return reasons if the cluster was opened to clients, or if the host that would know has not reported."""
    reasons = Reasons()
    marker = case.marker or {}
    reports = case.observations.reports
    creator = marker.get("created_on")
    creator_has_reported = any(report.party.name == creator for report in reports)
    if creator and not creator_has_reported:
        reasons.add(
            "CREATOR_SILENT",
            f"{creator}, on which this trial was created, did not report its state in this run. The trial may have "
            "been opened to clients.",
            "Run cluster_info on it in this play.",
            hard=False,
        )
    same_cluster = [report for report in reports if case.fingerprint and report.fingerprint == case.fingerprint]
    opened_elsewhere = any(report.marker and report.marker.get("opened") for report in same_cluster)
    opened_here = case.opened or marker.get("opened")
    if opened_here or opened_elsewhere:
        reasons.add(
            "WAS_OPENED",
            "the cluster on this host was opened to clients, so it is production now.",
            "It has the only copy of what clients wrote since then. Retire it only after a newer one was accepted.",
        )
    return reasons


def _other_cluster_reasons(case: ResetCase) -> list[Reason]:
    """Return a reason for each member of another cluster that lists this host as a node."""
    return [
        Reason("STILL_LISTED", f"{report.host} lists this host as a node of its cluster.", _REMOVE_THERE)
        for report in case.observations.members_of(None)
        if report.fingerprint != case.fingerprint and report.lists(case.subject)
    ]


def _recovery_reasons(case: ResetCase) -> list[Reason]:
    """Return a reason if the cluster is a recovery, and no person has approved to wipe it."""
    if not _holds_recovery(case) or case.approved:
        return []
    return Reasons.of(
        "IS_RECOVERY",
        "the cluster on this host is a recovery with restored data, not a rehearsal. Clients may already use it.",
        "Run fail_over to continue it, or abort_recovery to cancel it. To wipe it anyway, set approval (by, "
        "reason) with the name of a person who knows that no client wrote to it.",
    )


def _undeclared_member_reasons(case: ResetCase) -> list[Reason]:
    """Return a reason if the cluster has members that the inventory does not declare as DR, spare or rollback hosts."""
    declared = spellings((case.subject.name, *case.declared_hosts))
    undeclared = sorted(member.name for member in _listed_members(case) if declared.isdisjoint(member.names))
    if not undeclared:
        return []
    return Reasons.of(
        "NOT_A_TRIAL_HOST",
        f"the trial has members that are not declared for trials: {', '.join(undeclared)}.",
        "Name only DR, spare and rollback hosts in trial_hosts.",
    )


def _holds_recovery(case: ResetCase) -> bool:
    """Whether this cluster holds restored data and is not known to belong to a rehearsal."""
    log = case.observations.log
    if log.generation(case.fingerprint).get("backup"):
        return not log.is_called_off(case.fingerprint)
    drill = log.is_drill(case.fingerprint)
    if drill is None:
        drill = (case.marker or {}).get("purpose") == "drill"
    return case.restored and not drill


def _marker_reasons(case: ResetCase) -> list[Reason]:
    """Return reasons unless a marker shows that this collection created this cluster, on this host."""
    marker = case.marker
    if marker is None:
        message = "this host has no marker of a trial created by this collection."
        return Reasons.of("NOT_OUR_TRIAL", message, "Use another cause.")
    reasons = Reasons()
    if not marker.get("run_id"):
        reasons.add("MARKER_INVALID", "the marker of the trial names no run.", "Check it manually.")
    if marker.get("host") != case.subject.name:
        reasons.add(
            "MARKER_FOREIGN",
            f"the marker was written for {marker.get('host')!r}, not for this host.",
            "Check whether this host was renamed, or its disk copied from another host, before you wipe anything.",
        )
    made = marker.get("fingerprint")
    if made and case.fingerprint and made != case.fingerprint:
        reasons.add(
            "OTHER_CLUSTER",
            "the cluster on this host is not the one that the marker was written for.",
            "This host has joined or created another cluster since. Find out who did that.",
        )
    return reasons


def _listed_members(case: ResetCase) -> list[Party]:
    """Return the members of the cluster on this host, as this host and the others in that cluster list them."""
    found = list(case.own_listed)
    if case.fingerprint:
        for report in case.observations.members_of(case.fingerprint):
            found += report.listed
    return found


def _reset_retired(case: ResetCase) -> list[Reason]:
    """Return the reasons against wiping a node of an old production, which a newer generation has replaced."""
    reasons = Reasons(_role(case.host_role, ("retired",)))
    log = case.observations.log
    if case.observations.ledger is None:
        reasons.add(
            "LEDGER_MISSING",
            "the event log was not read in this run.",
            "Run module ledger with state: read on the store.",
        )
    own = log.generation(case.fingerprint)
    if not own or case.fingerprint == log.newest:
        reasons.add(
            "NOT_SUPERSEDED",
            "the event log does not show that the cluster on this host was superseded by a newer one.",
            "If it was, record this in the event log (an event 'restored' of the newer one). Otherwise it is "
            "production.",
        )
    elif not own.get("fenced"):
        reasons.add("NOT_FENCED", "the event log does not show that the old generation was fenced.", "Fence it first.")
    reasons += _successor_reasons(case)
    if not case.approved:
        reasons.add(
            "NOT_APPROVED",
            "no approval is recorded.",
            "Set approval (by, reason) with the name of the person who decided this.",
        )
    return reasons


def _successor_reasons(case: ResetCase) -> list[Reason]:
    """Return reasons unless the newest generation is accepted, healthy and backed up, and does without this host."""
    reasons = Reasons()
    log = case.observations.log
    newest = log.newest
    if not log.generation(newest).get("accepted"):
        reasons.add("NOT_ACCEPTED", "the event log does not show that the newer generation was accepted.", "Accept it.")
    reports = case.observations.members_of(newest) if newest else []
    healthy = max((len(report.up) for report in reports), default=0)
    if healthy < 3:
        reasons.add(
            "SUCCESSOR_THIN",
            f"the newer generation shows {healthy} healthy nodes in this run, 3 are needed.",
            "Run cluster_info on its members in this play; expand it first.",
        )
    if not _has_verified_backup(log, newest):
        reasons.add("NO_VERIFIED_BACKUP", "the newer generation has no verified backup.", "Pull and verify one first.")
    if any(report.lists(case.subject) for report in reports):
        reasons.add("STILL_LISTED", "the newer generation lists this host as a node.", _REMOVE_THERE)
    return reasons


def _has_verified_backup(log: EventLog, fingerprint: str | None) -> bool:
    """Whether the event log records a verified backup of this cluster."""
    backups = log.folded.get("backups")
    if not isinstance(backups, dict):
        return False
    return any(entry.get("verdict") == "ok" and entry.get("fingerprint") == fingerprint for entry in backups.values())


def _undetermined(why: str, hard: bool = True) -> Reason:
    remedy = "Find out why its control plane neither responds nor refuses connections."
    return Reason("MEMBERSHIP_UNKNOWN", f"cannot determine whether this host is a cluster member: {why}.", remedy, hard)


def _role(role: str, allowed: t.Sequence[str]) -> list[Reason]:
    """Return a reason unless the inventory gives the host one of the allowed roles."""
    if role in allowed:
        return []
    return Reasons.of(
        "ROLE_FORBIDS",
        f"the inventory declares this host as {role}; this is only done to {', '.join(allowed)} hosts.",
        "Check the inventory groups of this host. Do not change them just to avoid this refusal.",
    )


# -- removal -----------------------------------------------------------------------------------------------------------


def removal_reasons(
    cluster: Cluster,
    target: Member,
    here: Party,
    also_dead: t.Sequence[str],
    minimum_size: int,
    observations: Observations,
) -> list[Reason]:
    """Return the reasons why ``target`` may not leave ``cluster`` now, as seen by the member ``here``."""
    reasons = Reasons()
    others = [member for member in cluster.members if member is not target]
    others_up = sum(member.up(cluster.ring_known) for member in others)
    size = len(cluster.members)
    target_is_up = target.up(cluster.ring_known)
    # The node that leaves only counts for the quorum of its own removal if the planner has chosen this step.
    target_votes = target_is_up and _is_planned("remove", target.name, observations)
    if target.answers_to(here.names):
        reasons.add("SELF_REMOVAL", f"{target.name} is this host itself.", "Run this on another member.")
    if not others:
        reasons.add(
            "LAST_NODE",
            f"{target.name} is the only node of this cluster.",
            "The last node cannot be removed. To end a trial, run cluster_reset with because: own_trial.",
        )
    elif not quorum.survives_removal(size, others_up, target_votes):
        reasons.add(
            "QUORUM_LOST",
            f"{others_up} of the {len(others)} other nodes are up; the quorum of {size} nodes is "
            f"{quorum.needed(size)} and that of {size - 1} is {quorum.needed(size - 1)}.",
            NO_REMOVAL_WITHOUT_QUORUM,
        )
    if not cluster.ring_known:
        reasons.add(
            "RING_UNKNOWN",
            f"the database ring could not be read: {cluster.ring_problem or 'no pod could be queried'}.",
            f"Without it, the existing replicas are unknown. {IF_NODETOOL_FAILS}",
        )
    reasons += _dead_node_reasons(others, also_dead, cluster.ring_known)
    for member in others:
        if member.ring is not None and member.ring.is_changing:
            reasons.add(
                "CHANGE_IN_PROGRESS",
                f"{member.name} is {member.ring.code} in the database ring: another change is in progress.",
                "Wait until every node is normal. One change at a time.",
            )
    if target_is_up and len(others) < minimum_size:
        reasons.add(
            "BELOW_MINIMUM",
            f"{target.name} is healthy, and without it {len(others)} nodes are left of at least {minimum_size}.",
            "Add a node first.",
            hard=False,
        )
    reasons += _view_reasons(cluster, observations)
    return reasons


def _dead_node_reasons(others: t.Sequence[Member], also_dead: t.Sequence[str], ring_known: bool) -> list[Reason]:
    """Return reasons unless ``also_dead`` names all other nodes that are down, and none that is up."""
    reasons = Reasons()
    declared_dead = [member for member in others if _is_named(member, also_dead)]
    down = [member.name for member in others if not member.up(ring_known) and member not in declared_dead]
    if down:
        all_dead = ",".join([member.name for member in declared_dead] + down)
        reasons.add(
            "OTHER_NODE_DOWN",
            f"{', '.join(down)}: not healthy either.",
            f"Repair it first: it rejoins when it boots. If it is permanently lost, add -e dsm_also_dead={all_dead} "
            "(option also_dead of module cluster_remove).",
        )
    alive = [member.name for member in declared_dead if member.up(ring_known)]
    if alive:
        reasons.add("ALSO_DEAD_ALIVE", f"{', '.join(alive)}: named in also_dead, but up.", "Remove it from also_dead.")
    return reasons


def _is_named(member: Member, names: t.Sequence[str]) -> bool:
    """Whether one of the names is a name, address or host id of the member, or its name with another domain."""
    return member.answers_to(names) or any(alike(member.name, name) for name in names)


def _view_reasons(cluster: Cluster, observations: Observations) -> list[Reason]:
    """Return a reason for each member that lists other nodes, unless it reported before the last change."""
    reasons = Reasons()
    mine = {member.name for member in cluster.members}
    for report in observations.members_of(cluster.fingerprint) if cluster.fingerprint else []:
        theirs = {entry.name for entry in report.listed}
        if theirs != mine and not report.outdated:
            reasons.add(
                "VIEWS_DIFFER",
                f"{report.host} lists different nodes than this member: {', '.join(sorted(theirs ^ mine))}.",
                "Wait until all members agree, then run this again.",
            )
    return reasons


# -- joining -----------------------------------------------------------------------------------------------------------


def join_input_reasons(
    token: str | None, peer: str, own_names: t.Iterable[str], members: t.Sequence[str] = ()
) -> list[Reason]:
    """Return the reasons against a join that follow from its arguments alone; they never contain the token.

    :param token: None if there is none yet
    :param members: names and addresses of the cluster's nodes, if they are known
    """
    reasons = Reasons()
    if token is not None and not TOKEN.match(token):
        reasons.add(
            "TOKEN_MALFORMED",
            "the token is not 6 plus 16 characters of a-z and 0-9 with a dot between.",
            "Use the token from join_token. The example in the vendor's article is not a valid token.",
        )
    if not re.match(r"^[A-Za-z0-9][A-Za-z0-9.:-]{0,252}\Z", peer):
        reasons.add("PEER_MALFORMED", f"{peer!a} is neither an address nor a name.", "Set it to one address.")
    if peer in set(own_names):
        reasons.add("PEER_IS_SELF", "the peer is this host itself.", "Name a member of the cluster.")
    elif members and peer not in members:
        reasons.add(
            "PEER_NOT_MEMBER",
            f"{peer!a} is not a node of the cluster, which has {', '.join(members)}.",
            "Name one of those. If it is an address that they share, accept this.",
            hard=False,
        )
    return reasons


def token_reasons(expires: float | None, now: float) -> list[Reason]:
    """Return a reason if the token has expired by this host's clock; soft, because the cluster's clock decides.

    :param expires: seconds since the epoch, None if unknown
    """
    if expires is None or now < expires:
        return []
    return Reasons.of(
        "TOKEN_EXPIRED",
        f"the token expired {now - expires:.0f} s ago by the clock of this host.",
        "Create a new one with join_token and start again. This attempt left nothing behind.",
        hard=False,
    )


def version_reasons(own: str | None, cluster: str | None) -> list[Reason]:
    """Return reasons if the host or the cluster is too old for disaster recovery, or if their releases differ."""
    reasons = Reasons()
    for whose, version in (("this host", own), ("the cluster", cluster)):
        if version and versions.too_old(version):
            reasons.add(
                "DSM_TOO_OLD",
                f"{whose} runs DSM {version}; disaster recovery needs 3.15 or newer.",
                "Upgrade it with the vendor's procedure first.",
            )
    if versions.differ(own, cluster):
        reasons.add(
            "VERSION",
            f"this host runs DSM {own}, the cluster runs {cluster}; the key copy is sealed for one release.",
            "Install the cluster's release on this host.",
            hard=False,
        )
    return reasons


# -- creating ----------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class CreateCase:
    """The facts that decide whether a cluster may be created on a host."""

    subject: Party
    host_role: str
    membership: str
    membership_why: str
    state_paths: tuple[str, ...]
    marker: dict[str, t.Any] | None
    run_id: str
    fingerprint: str | None
    observations: Observations


def create_reasons(case: CreateCase) -> list[Reason]:
    """Return the reasons against creating a cluster here. An interrupted creation of the same run may continue."""
    reasons = Reasons()
    marker = case.marker or {}
    # An earlier attempt of this run has left what is on this host.
    same_run = marker.get("host") == case.subject.name and marker.get("run_id") == case.run_id
    reasons += _role(case.host_role, NEW_CLUSTER_ROLES)
    if case.fingerprint and case.fingerprint == case.observations.log.production:
        reasons.add("IS_PRODUCTION", "the state on this host belongs to production.", "Check it manually.")
    if case.membership == MEMBER and not same_run:
        reasons.add(
            "ALREADY_MEMBER",
            f"this host is in a cluster: {case.membership_why}.",
            "If that is production, this is the wrong host: correct the inventory. If it is an earlier trial of "
            "this collection, reset it because of own_trial first.",
        )
    elif case.membership == UNKNOWN and not same_run:
        reasons.append(_undetermined(case.membership_why))
    if case.state_paths and not same_run and case.membership != MEMBER:
        reasons.add(
            "DATA_PRESENT",
            f"this host holds state that is not of this run: {', '.join(case.state_paths)}.",
            "Reset it first: because of own_trial for an earlier run, because of removed for a former member.",
        )
    for report in case.observations.members_of(None):
        is_of_this_run = same_run and report.fingerprint == case.fingerprint
        if report.lists(case.subject) and not is_of_this_run:
            reasons.add("STILL_LISTED", f"{report.host} lists this host as a node of its cluster.", _REMOVE_THERE)
    return reasons

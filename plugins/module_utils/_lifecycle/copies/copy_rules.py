# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides whether to copy a database before a wipe or restore, and whether the copy may expire. No side effects."""

from __future__ import annotations

import typing as t

from ..._cluster.cluster_model import NodeIdentity
from ..._cluster.own_membership import MEMBER
from ..._cluster.peer_results import HostReport
from ..._cluster.quorum import is_majority
from ..guards.common import ResetCase


def needs_a_copy(
    *, created_by_this_run: bool, isolated: bool, opened: bool, listed: bool, members: int, confirming: int
) -> bool:
    """Return whether a node's database must be copied before it is wiped. If in doubt, a copy is required.

    :param created_by_this_run: the process that is wiping the cluster also created it on this node, or joined the
        node to its own rehearsal
    :param isolated: the node has the isolation marker
    :param opened: the node's marker shows that clients were redirected to it
    :param listed: the node or any member of its cluster reports that the node is a member
    :param members: the number of other cluster members, whether or not they respond
    :param confirming: the number of members that have confirmed the node's removal since the last change
    """
    never_had_clients = created_by_this_run and isolated and not opened
    was_removed = not listed and is_majority(confirming, members)
    return not (never_had_clients or was_removed)


def needs_copy_before_reset(case: ResetCase, isolated: bool) -> bool:
    """Evaluate :func:`needs_a_copy` using this node's state and the other nodes' reports."""
    of_its_cluster = case.observations.list_member_reports(case.fingerprint) if case.fingerprint else []
    # A report from before the last change may also predate this node's join.
    reports = [report for report in of_its_cluster if not report.outdated]
    members = _list_other_members(case, reports)
    confirming = [report.party for report in reports if report.ring_known]
    return needs_a_copy(
        created_by_this_run=is_created_by_this_run(case) or _has_joined_own_rehearsal(case),
        isolated=isolated,
        opened=case.opened,
        listed=case.membership == MEMBER or any(report.lists(case.subject) for report in reports),
        members=len(members),
        confirming=sum(any(map(member.is_same_as, confirming)) for member in members),
    )


def may_copy_expire(case: ResetCase, because: str) -> bool:
    """Return whether all of a database's keys are known to exist elsewhere.

    Otherwise, the copy is kept until an operator deletes it.
    """
    if because == "planned":
        planned = case.observations.planned
        return bool(planned.last_backup) or (planned.has_nothing_new and not case.opened)
    return because == "own_trial" and (case.marker or {}).get("purpose") == "drill"


def needs_copy_before_restore(marker: t.Mapping[str, t.Any], process: str) -> bool:
    """Return whether to copy the database before a restore. An operator may have restored it manually between runs."""
    is_of_this_process = bool(process) and marker.get("process") == process
    return not is_of_this_process or bool(marker.get("opened"))


def is_created_by_this_run(case: ResetCase) -> bool:
    """Return whether this Ansible process wrote the marker, and the marker describes this node's current cluster."""
    marker = case.marker or {}
    is_of_this_process = bool(case.observations.process) and marker.get("process") == case.observations.process
    # A joined node only has a copy of the creator's marker. If creation failed, the marker has no fingerprint.
    is_the_creator = marker.get("host") == case.subject.name and not marker.get("created_on")
    return is_of_this_process and is_the_creator and marker.get("fingerprint") in (None, case.fingerprint)


def _has_joined_own_rehearsal(case: ResetCase) -> bool:
    """Return whether this node has joined a rehearsal's cluster that this Ansible process created on another node."""
    marker = case.marker or {}
    is_of_this_process = bool(case.observations.process) and marker.get("process") == case.observations.process
    is_of_this_node = marker.get("host") == case.subject.name
    is_of_this_cluster = bool(case.fingerprint) and marker.get("fingerprint") == case.fingerprint
    return marker.get("purpose") == "drill" and is_of_this_process and is_of_this_node and is_of_this_cluster


def _list_other_members(case: ResetCase, reports: list[HostReport]) -> list[NodeIdentity]:
    """Return the other nodes known to members or to the event log, so that a few survivors cannot form a majority."""
    log = case.observations.log
    is_recorded = case.fingerprint in (log.production, log.newest)
    named = case.observations.recorded_members(case.fingerprint) if is_recorded else []
    named += [party for report in reports for party in report.listed]
    members: list[NodeIdentity] = []
    for party in named:
        if not any(map(party.is_same_as, [case.subject, *members])):
            members.append(party)
    return members

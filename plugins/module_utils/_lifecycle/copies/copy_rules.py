# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides whether a database is copied before a wipe or a restore, and whether that copy may expire. Pure."""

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
    """Return whether the database of a node is put aside before it is wiped. What is in doubt needs a copy.

    :param created_by_this_run: the process that wipes the cluster has also created it, on this node
    :param isolated: the node has the note of its isolation
    :param opened: the node has the note that clients were redirected to it
    :param listed: the node itself, or any member of its cluster, says that it is a member
    :param members: the number of the other members of its cluster, whether or not they respond
    :param confirming: how many of them have said since the last change that the node is no member
    """
    never_had_clients = created_by_this_run and isolated and not opened
    was_removed = not listed and is_majority(confirming, members)
    return not (never_had_clients or was_removed)


def needs_copy_before_reset(case: ResetCase, isolated: bool) -> bool:
    """Return :func:`needs_a_copy` for what the module has found on its node, and what other nodes have reported."""
    of_its_cluster = case.observations.list_member_reports(case.fingerprint) if case.fingerprint else []
    # A report from before the last change may also be from before the node has joined.
    reports = [report for report in of_its_cluster if not report.outdated]
    members = _list_other_members(case, reports)
    confirming = [report.party for report in reports if report.ring_known]
    return needs_a_copy(
        created_by_this_run=is_created_by_this_run(case),
        isolated=isolated,
        opened=case.opened,
        listed=case.membership == MEMBER or any(report.lists(case.subject) for report in reports),
        members=len(members),
        confirming=sum(any(map(member.is_same_as, confirming)) for member in members),
    )


def may_copy_expire(case: ResetCase, because: str) -> bool:
    """Return whether all keys of a database are known to exist elsewhere. Otherwise only a person deletes its copy."""
    if because == "planned":
        planned = case.observations.planned
        return bool(planned.last_backup) or (planned.has_nothing_new and not case.opened)
    return because == "own_trial" and (case.marker or {}).get("purpose") == "drill"


def needs_copy_before_restore(marker: t.Mapping[str, t.Any], process: str) -> bool:
    """Return whether a restore puts the database aside first. Between two runs, people may have restored it by hand."""
    is_of_this_process = bool(process) and marker.get("process") == process
    return not is_of_this_process or bool(marker.get("opened"))


def is_created_by_this_run(case: ResetCase) -> bool:
    """Return whether the marker is from this process of Ansible, and is about the cluster that this node has now."""
    marker = case.marker or {}
    is_of_this_process = bool(case.observations.process) and marker.get("process") == case.observations.process
    # A node that has joined has a copy of the marker. One whose creation has failed has no fingerprint in it.
    is_the_creator = marker.get("host") == case.subject.name and not marker.get("created_on")
    return is_of_this_process and is_the_creator and marker.get("fingerprint") in (None, case.fingerprint)


def _list_other_members(case: ResetCase, reports: list[HostReport]) -> list[NodeIdentity]:
    """Return the other nodes that members list or that the event log has, so that a remnant is no majority."""
    log = case.observations.log
    is_recorded = case.fingerprint in (log.production, log.newest)
    named = case.observations.recorded_members(case.fingerprint) if is_recorded else []
    named += [party for report in reports for party in report.listed]
    members: list[NodeIdentity] = []
    for party in named:
        if not any(map(party.is_same_as, [case.subject, *members])):
            members.append(party)
    return members

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the members whose join is missing from the event log, because a run was interrupted. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._cluster.event_log import EventLog, find_membership_at
from .host_reports import ReportedMember


def list_unrecorded_joins(
    members: t.Mapping[str, ReportedMember], guests: t.Container[str], log: EventLog
) -> frozenset[str]:
    """Return the members for which the event log has neither a ``joined`` nor an ``expanded`` event.

    Both events contain the time at which Kubernetes created the node, which identifies the join.
    """
    created = {name: member["created"] for name, member in members.items() if member.get("created")}
    found = set()
    for name, time in created.items():
        if name in guests:
            is_missing = log.find_last_join(name).get("joined_at") != time
        else:
            may_have_created_the_cluster = time == min(created.values())
            is_missing = not may_have_created_the_cluster and not _explains_membership(log, name, time)
        if is_missing:
            found.add(name)
    return frozenset(found)


def _explains_membership(log: EventLog, node: str, joined_at: str) -> bool:
    """Return whether a node's join is recorded, or is older than the event log."""
    membership = find_membership_at(log.list_memberships(node), joined_at)
    if not membership:
        return False
    # After a failover, an earlier membership may be in the lost cluster, from which nobody has removed the node.
    has_had_one_cluster = len(log.generations) == 1
    return has_had_one_cluster or membership["since"] == joined_at

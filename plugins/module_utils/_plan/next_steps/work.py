# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines work items, which describe a problem with a site, its severity and the ways to resolve it. No side effects.

The texts in these types are for display only. Decisions are based on the enumerations, the hosts and the command.
"""

from __future__ import annotations

import enum
import typing as t

from ..._base.harm import Harm
from ..._base.manual_steps import Condition, When
from ..._base.problems import Way


class Kind(enum.IntEnum):
    """The subject of a work item. Items with the same harm are listed in this order."""

    OWN_CONNECTION = enum.auto()  # the controller may be offline, so nothing else is certain
    URGENT = enum.auto()  # the text of ``cluster_status_urgent``
    NODE_FAULT = enum.auto()  # a member is running, but something on it is failing
    REPLACED_CLUSTER = enum.auto()  # hosts of a former production cluster are running
    UNSAVED_CLUSTER = enum.auto()  # the same, and the backup store lacks that cluster's last backup
    OPEN_RECOVERY = enum.auto()  # a restored cluster has been neither approved nor cancelled
    BEGUN_RECOVERY = enum.auto()  # a failover has begun, but has not restored a backup
    LEFTOVER_RECOVERY = enum.auto()  # a restored cluster is no longer needed
    OUTAGE = enum.auto()  # production cannot write
    CLIENTS_ELSEWHERE = enum.auto()  # the service name does not point to production
    UNFINISHED_FAILOVER = enum.auto()
    UNFINISHED_REPLACEMENT = enum.auto()
    EMPTIED_MEMBER = enum.auto()  # a member has lost its data
    MEMBER_DOWN = enum.auto()
    UNFINISHED_MOVE = enum.auto()
    UNFINISHED_PREPARATION = enum.auto()
    REMOVED_MEMBER = enum.auto()  # a removed member still holds its database
    STORE_UNUSABLE = enum.auto()
    BACKUPS_DISABLED = enum.auto()
    BACKUPS_MISSING = enum.auto()
    TOO_FEW_NODES = enum.auto()
    OUTDATED_INVENTORY = enum.auto()
    NO_DR_NODE = enum.auto()
    RUNNING_REHEARSAL = enum.auto()
    LEFTOVER_REHEARSAL = enum.auto()
    LEFTOVER_ISOLATION = enum.auto()
    UNDETERMINED = enum.auto()  # this run cannot list the site's work
    READINESS_FINDING = enum.auto()  # any other finding of the readiness report


class Work(t.NamedTuple):
    """An item of outstanding work.

    The operator follows the first entry in ``ways`` that is not blocked and whose condition holds.
    """

    kind: Kind
    harm: Harm
    hosts: tuple[str, ...] = ()
    #: Sentences that state the problem
    findings: tuple[str, ...] = ()
    ways: tuple[Way, ...] = ()
    #: Sentences that state what the operator must not do
    cautions: tuple[str, ...] = ()
    #: Whether starting production's nodes is harmful or pointless until this item is resolved
    forbids_start: bool = False

    def without_inventory_steps(self) -> Work:
        """Return a copy of the item without the inventory update steps."""
        return self._replace(ways=tuple(way.without_inventory_steps() for way in self.ways))

    @property
    def has_command(self) -> bool:
        """Whether one of the item's commands can run now.

        Always false if the fallback (the last entry in ``ways``) is blocked.
        """
        return any(way.can_run for way in self.ways) and not self.ways[-1].blocked

    @property
    def is_emergency(self) -> bool:
        return self.harm <= Harm.NO_SERVICE


class Groups(t.NamedTuple):
    """The hosts in the inventory's groups."""

    nodes: t.Sequence[str] = ()
    dr_nodes: t.Sequence[str] = ()
    spare_nodes: t.Sequence[str] = ()
    home_nodes: t.Sequence[str] = ()
    #: The backup store that this run uses, or "" if the inventory has none
    store: str = ""


def sort_by_harm(items: t.Iterable[Work]) -> list[Work]:
    """Sort work items by harm and then by kind. All summaries use this order."""
    return sorted(items, key=lambda work: (work.harm, work.kind))


def select_next_work(items: t.Sequence[Work]) -> list[Work]:
    """Return the items whose steps a summary prints.

    All emergencies are included. Other items are included up to the first one with a runnable command. A blocked item
    therefore never hides another item.
    """
    selected = []
    has_command = False
    for work in items:
        if has_command and not work.is_emergency:
            break
        selected.append(work)
        has_command = has_command or work.has_command
    return selected


def list_next_ways(items: t.Iterable[Work]) -> list[Way]:
    """Return the entries for the ``Next`` field. Every way after an item's first is an alternative to it."""
    ways = []
    has_updated_inventory = False
    for work in items:
        for position, way in enumerate(work.ways):
            remaining = way.without_inventory_steps() if has_updated_inventory else way
            is_fallback = position > 0 and not way.condition
            ways.append(remaining._replace(condition=Condition(When.OTHERWISE)) if is_fallback else remaining)
        has_updated_inventory = has_updated_inventory or work.kind is Kind.OUTDATED_INVENTORY
    return list(dict.fromkeys(ways))

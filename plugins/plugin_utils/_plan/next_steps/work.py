# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Sorts the problems in a site's assessment, and selects the next steps from them. No side effects.

The operator follows a problem's first way that is not blocked and whose condition holds.
"""

from __future__ import annotations

import dataclasses
import enum
import typing as t

from ....module_utils._base.manual_steps import Condition, When
from ....module_utils._base.problems import Data, Fix, Problem, Way, list_ways
from ....module_utils._base.severity import Severity

AnyProblem = t.TypeVar("AnyProblem", bound=Problem)


class Kind(str, enum.Enum):
    """The codes of work items. Problems of equal severity are listed in this order, before other codes."""

    @staticmethod
    def _generate_next_value_(name: str, *_unused: t.Any) -> str:
        return name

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
    UNFINISHED_UPGRADE = enum.auto()  # production's members run different DSM versions
    NO_DR_NODE = enum.auto()
    RUNNING_REHEARSAL = enum.auto()
    LEFTOVER_REHEARSAL = enum.auto()
    LEFTOVER_ISOLATION = enum.auto()
    UNDETERMINED = enum.auto()  # this run cannot list the site's work


#: The work items that say which members are down
NODES_DOWN = (Kind.OUTAGE, Kind.MEMBER_DOWN)
#: The work items whose steps also deal with the members that are down
MEMBERSHIP_CHANGES = (Kind.UNFINISHED_REPLACEMENT, Kind.EMPTIED_MEMBER, Kind.UNFINISHED_MOVE)


@dataclasses.dataclass(frozen=True)
class Work(Problem):
    """A problem in the site's assessment that also restricts what the operator may do."""

    severity: Severity
    #: Sentences that state what the operator must not do
    cautions: tuple[str, ...] = ()
    #: Whether starting production's nodes is harmful or pointless until this item is resolved
    forbids_start: bool = False

    @classmethod
    def from_dict(cls, data: Data) -> Work:
        """Build a work item from any problem's data."""
        fields = vars(Problem.from_dict(data))
        return cls(**fields, cautions=tuple(data.get("cautions") or ()), forbids_start=bool(data.get("forbids_start")))

    def as_dict(self) -> dict[str, t.Any]:
        return {**super().as_dict(), "cautions": list(self.cautions), "forbids_start": self.forbids_start}


def build_work(
    code: str,
    severity: Severity,
    hosts: t.Iterable[str],
    message: str,
    ways: Fix = (),
    cautions: t.Iterable[str] = (),
    forbids_start: bool = False,
) -> Work:
    """Return a work item. Its message may be empty if its ways say everything."""
    plain_code = code.value if isinstance(code, Kind) else code
    return Work(
        plain_code, message, list_ways(ways), ",".join(hosts), None, "", severity, tuple(cautions), forbids_start
    )


class Groups(t.NamedTuple):
    """The hosts in the inventory's groups."""

    nodes: t.Sequence[str] = ()
    dr_nodes: t.Sequence[str] = ()
    spare_nodes: t.Sequence[str] = ()
    home_nodes: t.Sequence[str] = ()
    #: The backup store that this run uses, or "" if the inventory has none
    store: str = ""


def list_hosts(problem: Problem) -> tuple[str, ...]:
    """Return the hosts in a problem's subject."""
    return tuple(filter(None, problem.subject.split(",")))


def list_cautions(problems: t.Iterable[Problem]) -> list[str]:
    return [caution for problem in problems if isinstance(problem, Work) for caution in problem.cautions]


def is_start_forbidden(problems: t.Iterable[Problem]) -> bool:
    return any(isinstance(problem, Work) and problem.forbids_start for problem in problems)


def is_emergency(problem: Problem) -> bool:
    return problem.severity in (Severity.TWO_CLUSTERS, Severity.NO_SERVICE)


def has_command(problem: Problem) -> bool:
    """Return whether one of a problem's commands can run now. Always false if its last way is blocked."""
    return any(way.can_run for way in problem.ways) and not problem.ways[-1].blocked


def sort_by_severity(problems: t.Iterable[AnyProblem]) -> list[AnyProblem]:
    """Sort problems by severity and then by kind. All summaries use this order."""
    order = {kind.value: position for position, kind in enumerate(Kind)}
    return sorted(
        problems, key=lambda problem: (problem.severity or Severity.CHORE, order.get(problem.code, len(order)))
    )


def select_next_work(problems: t.Sequence[AnyProblem]) -> list[AnyProblem]:
    """Return the problems whose steps a summary prints.

    All emergencies are included. Other problems are included up to the first one with a runnable command. A blocked
    problem therefore never hides another problem.
    """
    selected: list[AnyProblem] = []
    for problem in problems:
        if any(map(has_command, selected)) and not is_emergency(problem):
            break
        selected.append(problem)
    return selected


def list_next_ways(problems: t.Iterable[Problem]) -> list[Way]:
    """Return the entries for the ``Next`` field. Every way after a work item's first is an alternative to it."""
    ways = []
    has_updated_inventory = False
    for problem in problems:
        for position, way in enumerate(problem.ways):
            remaining = way.without_inventory_steps() if has_updated_inventory else way
            is_fallback = isinstance(problem, Work) and position > 0 and not way.condition
            ways.append(remaining._replace(condition=Condition(When.OTHERWISE)) if is_fallback else remaining)
        has_updated_inventory = has_updated_inventory or problem.code == Kind.OUTDATED_INVENTORY
    return list(dict.fromkeys(ways))

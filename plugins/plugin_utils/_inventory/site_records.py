# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""What the opening plays have found out about the site, for the later plays of a run. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from .._plan.observe.host_reports import Result


@dataclass(frozen=True)
class CurrentProduction:
    """The comparison of the inventory with the event log."""

    #: The production nodes. This is None if the event log was not read.
    hosts: t.Sequence[str] | None = None
    endpoints: t.Sequence[Result] = ()
    #: Whether the inventory still lists a former production cluster
    is_outdated: bool = False
    #: The hosts that the node groups should have. It is empty if the inventory is correct.
    groups: t.Mapping[str, t.Sequence[str]] = field(default_factory=dict)
    #: The endpoints of replaced production clusters, and of the recorded nodes that are not in the inventory
    replaced: t.Sequence[Result] = ()
    unlisted: t.Sequence[Result] = ()
    #: Sentences about an outdated inventory or an unreadable event log
    compared: t.Sequence[str] = ()
    has_failed_back: bool = False


@dataclass(frozen=True)
class FirstStatus:
    """The nodes whose state the first answer has left uncertain, and the members that will query them."""

    ask_again: t.Sequence[str] = ()
    ask_from: t.Sequence[str] = ()


@dataclass(frozen=True)
class SiteStatus:
    """What the status knows about the site before it queries production's nodes."""

    #: Production's members, and those of them that the status queries
    members: t.Sequence[str] = ()
    hosts: t.Sequence[str] = ()
    is_operational: bool = False
    #: The planner's open work, and its next steps
    work: t.Sequence[Result] = ()
    next: t.Sequence[Result | str] = ()
    #: The standby nodes that have responded. They show that the controller is online.
    responding: t.Sequence[str] = ()
    #: The problems in the store's readiness report, which include the open work
    readiness: t.Sequence[Result] = ()

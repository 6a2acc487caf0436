# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes the hosts that stand by for a recovery, and the backup that each DR node would restore. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.manual_steps import Action, ManualStep
from ...module_utils._base.output.playbook_commands import AnsibleCommand, build_prepare_command
from ...module_utils._base.problems import UNCHECKED, Problem, Way
from ...module_utils._cluster.parsers import versions
from .._plan.facts.backup_choice import SkippedBackup
from .._plan.site import Backup, Node

Result = t.Mapping[str, t.Any]

_PREVIEW = Way("preview a failover", AnsibleCommand("fail_over", check=True))


class StandbyHost(t.NamedTuple):
    """A host that is not a member of production, such as a DR node or a spare."""

    name: str
    role: str
    datacenter: str = ""
    #: The result of the ``node_state`` role. It is empty if the host did not respond, and ``silence`` says why.
    state: Result = {}
    silence: str = ""
    #: The fix if the host is reachable but could not be queried
    remedy: str = ""

    @property
    def release(self) -> str:
        return str(self.state.get("version") or "")

    @property
    def refusals(self) -> list[Problem]:
        """The planner's reasons for refusing a failover to this host, at any step from restore to serving clients."""
        return [_read_refusal(reason) for reason in (self.state.get("lost") or {}).get("reasons") or ()]

    def list_join_refusals(self, spare: StandbyHost) -> list[Problem]:
        """Return the planner's reasons why a spare node could not join a cluster that is restored on this host."""
        joins = (self.state.get("lost") or {}).get("joins") or {}
        return [_read_refusal(reason) for reason in joins.get(spare.state.get("node")) or ()]


def _read_refusal(reason: Result) -> Problem:
    """Return a refusal from a host's state. If it has a ``harm``, an operator can override it, if only with a name."""
    problem = Problem.from_dict(reason)
    ways = tuple(way for way in problem.ways if not _changes_the_failover(way))
    return replace(problem, risk=reason.get("harm") or problem.risk, ways=ways or (_PREVIEW,))


def _changes_the_failover(way: Way) -> bool:
    """Return whether a way repeats the failover with other options. A report would offer its own run instead."""
    return way.is_override or bool(way.command and way.command.is_rerun and way.command.variables)


class DrNodeCandidate(t.NamedTuple):
    """A DR node, the backup that it would restore, and the newer backups that it would skip."""

    host: StandbyHost
    node: Node
    backup: Backup | None
    skipped: tuple[SkippedBackup, ...]
    #: The DSM version that production is running, or "" if it is unknown
    production_release: str = ""
    #: Whether a restore has shown that the node can decrypt only golden backups
    is_golden_only: bool = False
    #: Whether the backup that the node would restore meets the RPO target
    meets_target: bool = False

    @property
    def relies_on_golden_backup(self) -> bool:
        """Whether the node needs no scheduled backup, because it is prepared often enough to meet the RPO target."""
        return self.is_golden_only and self.meets_target

    @property
    def refusals(self) -> list[Problem]:
        """The host's refusals that apply to the backups in this report."""
        found = self.host.refusals
        if any(refusal.code == "STORE_UNREADABLE" for refusal in found):
            # This report comes from the second store, which has the backups that the plan has missed.
            return [replace(refusal, risk=UNCHECKED) for refusal in found if refusal.code != "NO_BACKUP"]
        # The findings about its backups say why it cannot decrypt any.
        return [refusal for refusal in found if self.backup or refusal.code != "NO_BACKUP"]

    @property
    def unfit(self) -> list[SkippedBackup]:
        """Newer intact backups that the node needs but cannot decrypt. Damaged and suspect backups are not counted."""
        ignored = ("DAMAGED", "KEY_DID_NOT_OPEN") if self.relies_on_golden_backup else ("DAMAGED",)
        return [skipped for skipped in self.skipped if skipped.code not in ignored and not skipped.backup.suspect]

    @property
    def can_recover(self) -> bool:
        """Whether the node can decrypt a backup and no refusal rules it out."""
        return self.backup is not None and not any(refusal.is_hard for refusal in self.refusals)

    @property
    def can_recover_newest(self) -> bool:
        """Whether the node can recover from the newest intact backup."""
        return self.can_recover and not self.unfit

    @property
    def preparation(self) -> list[Way]:
        """The fix that lets the node decrypt new backups. Preparing a node does not change its DSM version."""
        name = self.host.name
        prepare = Way(f"prepare {name}", build_prepare_command(name))
        newest = next(iter(self.unfit), None)
        # The node must match production, which may have been upgraded since its newest backup.
        needed = self.production_release or (newest.backup.release if newest and newest.code == "VERSION" else "")
        if versions.releases_differ(needed, self.node.release):
            return [Way(first=(ManualStep(Action.INSTALL, (name,), needed),)), prepare]
        return [prepare]


def name_hosts_in_ways(ways: t.Sequence[Way], hosts: t.Sequence[str]) -> list[Way]:
    """Return ways that say which hosts they apply to, because a summary prints them apart from their finding."""
    if not ways or not ways[0].text:
        # Manual steps name their hosts themselves.
        return list(ways)
    return [ways[0]._replace(text=f"for {', '.join(hosts)}: {ways[0].text}"), *ways[1:]]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Resolves the nodes in the event log to their Kubernetes names, machines and DSM versions. No side effects."""

from __future__ import annotations

import typing as t

from .._base.names import normalise_name, normalise_names
from .event_log import EventLog, find_membership_at
from .log_records import MembershipRecord
from .parsers import versions


class SealTarget(t.NamedTuple):
    """The machine (by serial number) and the DSM version for which a copy of the master key is sealed."""

    machine: str
    release: str = ""

    def is_in(self, targets: frozenset[SealTarget]) -> bool:
        """Return whether this target is among ``targets``. An unknown DSM version matches any version."""
        if self in targets:
            return True
        for other in targets:
            if other.machine == self.machine and not versions.releases_differ(other.release, self.release):
                return True
        return False


class RecordedNodes:
    """An index of nodes. The planner extends it with what the hosts report."""

    def __init__(self, log: EventLog) -> None:
        self._log = log
        self._by_alias: dict[str, str] = {}
        self._seal_targets: dict[str, SealTarget] = {}
        #: The nodes whose host reports that it is a member of production
        self._confirmed_members: set[str] = set()

    @staticmethod
    def from_log(log: EventLog) -> RecordedNodes:
        """Return the index for a run that has not queried any host."""
        known = RecordedNodes(log)
        known._learn_recorded(frozenset())
        known._learn_former_addresses({}, frozenset(known._by_alias.values()))
        return known

    def _learn_recorded(self, shared: frozenset[str]) -> None:
        """Register nodes from the event log. Old entries list all of a host's addresses, including bridge addresses."""
        listed = set(self._by_alias.values())
        for node in [*self._log.members(), *self._log.members(self._log.newest)]:
            name = str(node["name"])
            addresses = [
                address for address in node.get("addresses") or () if normalise_name(str(address)) not in shared
            ]
            is_superseded = name in listed and len(addresses) > 1
            self._learn(name, *([] if is_superseded else addresses))

    def _learn_former_addresses(self, holders: t.Mapping[str, set[str]], located: t.Container[str]) -> None:
        """Register the addresses of former production nodes, which may be running even if the inventory lacks them.

        Addresses and names get reused. This method runs last, so that their present owners keep them.

        :param holders: the present nodes that have each address
        :param located: the present nodes
        """
        for _cluster, members in reversed(self._log.list_other_clusters()):
            for member in members:
                name = self.name(member["name"])
                for address in normalise_names(member.get("addresses") or ()):
                    if address not in holders:
                        # A present node that has the same name at another address is a different node.
                        self._by_alias.setdefault(address, f"former {name}" if name in located else name)
                    elif holders[address] == {name}:
                        self._by_alias.setdefault(address, name)

    def _learn(self, name: str, *aliases: str) -> None:
        for alias in filter(None, (name, *aliases)):
            self._by_alias.setdefault(normalise_name(str(alias)), name)

    def name(self, *texts: str) -> str:
        """Return the Kubernetes name of the node that has one of these names or addresses.

        For an unknown node, return the first argument, normalised as a Kubernetes name.
        """
        given = [normalise_name(text) for text in texts if text]
        return next((self._by_alias[text] for text in given if text in self._by_alias), given[0])

    def seal_target(self, node: str, machine: str = "", release: str = "") -> SealTarget:
        """Return a node's machine and DSM version, from the arguments, its report or the event log, in that order.

        If no serial number is known, the node name identifies the machine.
        """
        name = self.name(node)
        reported = self._seal_targets.get(name, SealTarget(""))
        recorded = self._log.find_last_join(node) or self._log.find_last_removal(node)
        return SealTarget(
            machine or reported.machine or str(recorded.get("platform_id") or name),
            release or reported.release or str(recorded.get("version") or ""),
        )

    def find_member_machine(self, node: str, time: str) -> str:
        """Return the machine that was a member under a node's name at the given time (UTC).

        The host that has the name today may be a replacement, which has no copy of the master key. If the machine is
        unknown, the result is therefore a description that matches no host. Retention still protects its backups.
        """
        membership = find_membership_at(self._log.list_memberships(node), time)
        if machine := membership.get("platform_id"):
            return machine
        is_still_a_member = membership == self._find_open_membership(node) and node in self._confirmed_members
        return self.seal_target(node).machine if membership and is_still_a_member else f"member {node}"

    def _find_open_membership(self, node: str) -> MembershipRecord:
        """Return a node's latest membership if it has not ended, or an empty record."""
        memberships = self._log.list_memberships(node)
        return memberships[-1] if memberships and not memberships[-1]["until"] else {}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the inventory with the production that the store remembers, before any host is asked. Pure.

The inventory may still list a production that was replaced or has moved.
"""

from __future__ import annotations

import typing as t
from collections import Counter

from ...module_utils._base import host_access
from ...module_utils._base.names import normalise_name, normalise_names
from ...module_utils._base.output.playbook_commands import YOUR_NAME, format_command
from ...module_utils._base.reasons import Reason
from ...module_utils._cluster.event_log import EventLog, list_node_aliases
from ...module_utils._cluster.log_records import GenerationRecord
from ...module_utils._plan.observe.host_reports import Result, read_first_address
from ...module_utils._plan.observe.observed_site import build_site_from_store

Answer = t.Dict[str, t.Any]
#: The other names and addresses of each host
Names = t.Mapping[str, t.Iterable[str]]
Groups = t.Sequence[t.Tuple[str, t.Sequence[str]]]
#: What a playbook may do if the inventory is outdated, and what it says then
_GOING_ON = {
    "refuse": "",
    "follow": "This playbook follows the event log.",
    "report": "This report is about the current production.",
}
DISCOVER = f"To change an inventory that discover wrote: {format_command('discover')}"
_SAVE = f"Once they run where no client reaches them, keep their last keys: {format_command('save_former_production')}"


def find_production_hosts(ledger: Result, groups: Groups, names: Names, then: str) -> Answer:
    """Find the hosts of production. Lists of nodes that only differ do not make an inventory outdated.

    :param ledger: result of module ``ledger``, empty if there is no store
    :param groups: name and hosts of the groups of production, DR nodes, spare nodes and home nodes
    :param then: what the playbook does if the inventory is outdated
    :returns: the ``hosts``; whether the inventory is ``outdated``, and then the ``endpoints`` of production, and
        what to change (``regrouping``; ``inventory`` has commands, too); the ``groups`` as they should be, if they
        differ; ``reasons`` to refuse; sentences for people (``told``; if it is outdated also ``told_briefly``,
        without who has decided and when)
    """
    comparison = _InventoryComparison(EventLog(ledger.get("folded")), groups, names)
    if comparison.is_outdated():
        return comparison.if_outdated(then)
    return {**comparison.if_current(), "told": _explain_unread_log(ledger)}


class _InventoryComparison:
    """The group of production in the inventory, and production in the event log."""

    def __init__(self, log: EventLog, groups: Groups, names: Names) -> None:
        self._log = log
        self._groups = groups
        self._names = names
        self._group, self._listed = groups[0]
        production = build_site_from_store(log.folded, ()).production()
        members = [member for member in log.members() if member["name"] in production.members]
        self._endpoints = list_member_endpoints(members, names)
        self._in_inventory = [endpoint["name"] for endpoint in self._endpoints if endpoint["name"] in names]
        self._record = log.generation(production.cluster)
        #: A recovery or a declaration has made it production.
        self._is_successor = bool(self._endpoints and (self._record.get("backup") or self._record.get("since")))
        self._removals = {name: entry for name, entry in log.removals.items() if entry.get("out")}

    def is_outdated(self) -> bool:
        """Return whether production was replaced or has moved, and the group has none of its members."""
        inventory_has_all = bool(self._endpoints and self._listed) and len(self._in_inventory) == len(self._endpoints)
        return (self._is_successor or inventory_has_all) and set(self._in_inventory).isdisjoint(self._listed)

    def if_current(self) -> Answer:
        """Return the hosts of the group that still belong to production, and those that have joined it."""
        gone = self._gone()
        hosts = list(dict.fromkeys([*(host for host in self._listed if host not in gone), *self._in_inventory]))
        found = {"hosts": hosts, "outdated": False, "endpoints": [], "inventory": [], "regrouping": [], "reasons": []}
        if self._listed and set(hosts) != set(self._listed):
            standing_by = [host for host in self._wiped() if host in gone]
            return {**found, "groups": _build_wanted_groups(self._groups, hosts, standing_by, partly=True)}
        return found

    def _gone(self) -> set[str]:
        """Return the hosts that were removed, or belong to a former production. People may leave them in the group."""
        # A node may have joined again without this collection.
        removed = [{**entry, "name": name} for name, entry in self._removals.items() if not entry.get("seen_since")]
        gone = self._hosts(removed) - set(self._in_inventory)
        if self._is_successor:
            for _cluster, members in self._log.list_other_clusters():
                gone |= self._hosts(members)
        return gone

    def _wiped(self) -> list[str]:
        """Return the hosts of the group that have left a living cluster. They were wiped, and stand by."""
        set_aside = [{**entry, "name": name} for name, entry in self._removals.items() if entry["kind"] == "set_aside"]
        wiped = self._hosts(set_aside)
        return [host for host in self._listed if host in wiped]

    def _hosts(self, nodes: t.Sequence[Result]) -> set[str]:
        return {endpoint["name"] for endpoint in list_member_endpoints(nodes, self._names)}

    def if_outdated(self, then: str) -> Answer:
        """Return production as the event log has it, and what people have to change."""
        wanted = _build_wanted_groups(self._groups, [endpoint["name"] for endpoint in self._endpoints], self._wiped())
        lines = [f"{name}: {', '.join(hosts) or 'no host'}" for name, hosts in wanted.items()]
        production = ", ".join(wanted[self._group]) + (_describe_approval(self._record) if self._holds_former() else "")
        regrouping = [
            f"Production is {production}.",
            "Change the groups of the inventory once it has three nodes. Until then, most changes to it are refused.",
            *lines,
        ]
        if self._holds_former() and self._listed:
            regrouping.append(f"Do not start: {', '.join(self._listed)}. Their cluster would run beside production.")
        # Some inventories have no production hosts, such as that of a timer on the store, or one written in a disaster.
        refuses = then == "refuse" and bool(self._listed)
        watcher = f"Then let the watcher follow, if you use it: {format_command('quorum_watch')}"
        return {
            "hosts": self._in_inventory,
            "outdated": True,
            "groups": wanted,
            "endpoints": [endpoint for endpoint in self._endpoints if endpoint["address"]],
            "regrouping": [*regrouping, _SAVE] if self._holds_former() else regrouping,
            "inventory": [*regrouping, DISCOVER, watcher],
            "reasons": [self._refusal(production, lines).as_dict()] if refuses else [],
            "told": [] if refuses else self._sentences(production, then),
            "told_briefly": [] if refuses else self._sentences(", ".join(wanted[self._group]), then),
        }

    def _holds_former(self) -> bool:
        """Return whether the hosts of the group still have the cluster that was replaced."""
        return self._is_successor and not self._wiped()

    def _refusal(self, production: str, groups: t.Sequence[str]) -> Reason:
        former = ", ".join(self._listed)
        return Reason(
            "INVENTORY_OUTDATED",
            f"production is {production}, and {self._group} in the inventory has the former production ({former})",
            f"change the groups of the inventory to {'; '.join(groups)}. {DISCOVER}. "
            f"Only if the event log is wrong: {format_command('declare_production', dsm_attested_by=YOUR_NAME)}",
        )

    def _sentences(self, production: str, then: str) -> list[str]:
        sentences = [f"Production is {production}."]
        if self._listed:
            former = ", ".join(self._listed)
            warning = " Do not start its nodes." if self._holds_former() else ""
            sentences.append(
                f"The inventory is outdated: {former} is the former production.{warning} {_GOING_ON[then]}"
            )
        if self._listed and then == "report":
            sentences.append(DISCOVER)
        return sentences


def _build_wanted_groups(
    groups: Groups, members: list[str], left: t.Sequence[str], partly: bool = False
) -> dict[str, list[str]]:
    """Return the groups as they should be. Home is where production came from, until it is back there.

    :param left: hosts that have become DR nodes
    :param partly: whether some members have stayed, so that production has not left its site
    """
    (production, listed), (dr_nodes, _prepared), _spares, (home, at_home) = groups
    wanted = {}
    for name, hosts in groups:
        wanted[name] = [host for host in hosts if host not in members]
    if partly:
        is_at_home = set(members) <= set(at_home)
        returns_to = at_home
    else:
        is_at_home = not set(members).isdisjoint(at_home)
        returns_to = at_home or listed
    wanted[production] = members
    wanted[dr_nodes] = list(dict.fromkeys([*wanted[dr_nodes], *left]))
    wanted[home] = [] if is_at_home else list(returns_to)
    return wanted


def list_member_endpoints(members: t.Sequence[Result], names: Names) -> list[Answer]:
    """Return the endpoints of recorded nodes, with their names in the inventory if it has them.

    Addresses that several nodes have, such as that of ``docker0``, identify none.
    """
    held: Counter[str] = Counter()
    for member in members:
        held.update(list_node_aliases(member))
    aliases = {host: normalise_names(filter(None, (host, *others))) for host, others in names.items()}
    found = []
    for member in members:
        name = str(member["name"])
        own = {alias for alias in list_node_aliases(member) if held[alias] == 1}
        hosts = [host for host, known in aliases.items() if normalise_name(name) in known]
        hosts += [host for host, known in aliases.items() if not own.isdisjoint(known)]
        found.append({"name": hosts[0] if hosts else name, "address": read_first_address(member), "port": 443})
    return found


def _describe_approval(record: GenerationRecord) -> str:
    when = f" since {record['accepted_at']}" if record.get("accepted_at") else ""
    return when + (f" (decided by {record['accepted_by']})" if record.get("accepted_by") else "")


def _explain_unread_log(ledger: Result) -> list[str]:
    """Return a sentence that says why the inventory is used, if the event log could not be read."""
    if ledger.get("no_response"):
        problem = host_access.diagnose_result(ledger)
        absence = "does not respond" if problem and problem.is_silence else "could not be asked"
        return [f"The store {absence}, so the inventory says which hosts are production."]
    if not ledger or "known" in ledger or ledger.get("skipped") or host_access.is_new_store(ledger):
        return []
    why = str(ledger.get("msg") or "no response").strip().split("\n", 1)[0]
    return [f"The event log of the store cannot be read, so the inventory says which hosts are production: {why}"]

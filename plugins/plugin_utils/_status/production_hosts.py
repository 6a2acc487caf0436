# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the production hosts that a run queries, from the inventory and the event log. No side effects.

The inventory may still list a production cluster that was replaced or has moved. Only the site's assessment advises
the operator about this, because it has queried the nodes.
"""

from __future__ import annotations

import typing as t
from collections import Counter

from ...module_utils._base.names import normalise_name, normalise_names
from ...module_utils._base.output.playbook_commands import YOUR_NAME, build_command
from ...module_utils._base.problems import Problem, Way
from ...module_utils._cluster.event_log import EventLog, list_node_aliases
from ...module_utils._cluster.log_records import GenerationRecord
from .._common import host_access
from .._plan.facts.membership import is_group_outdated
from .._plan.observe.host_reports import Result, read_first_address
from .._plan.observe.observed_site import build_site_from_store

Answer = dict[str, t.Any]
#: The other names and addresses of each host
Names = t.Mapping[str, t.Iterable[str]]
Groups = t.Sequence[tuple[str, t.Sequence[str]]]


def find_production_hosts(ledger: Result, groups: Groups, names: Names, then: str) -> Answer:
    """Find the production hosts. The inventory is not considered outdated if only some of its nodes differ.

    :param ledger: the ``ledger`` module's result; empty if there is no store
    :param groups: the name and hosts of the production, DR, spare and home groups
    :param then: ``refuse`` if the playbook cannot work with an outdated inventory
    :returns: the ``hosts``, whether the inventory is ``outdated``, the corrected ``groups`` if they differ, any
        ``reasons`` to refuse, and the operator messages (``told``). If the inventory is outdated, the result also has
        production's ``endpoints``. ``has_failed_back`` is true once a restored cluster has finished moving to the home
        site.
    """
    comparison = _InventoryComparison(EventLog(ledger.get("folded")), groups, names)
    if comparison.is_outdated():
        found = comparison.if_outdated(then)
    else:
        found = {**comparison.if_current(), "told": _explain_unread_log(ledger)}
    return {**found, "has_failed_back": comparison.has_failed_back()}


class _InventoryComparison:
    """Compares the inventory's production group with the production cluster in the event log."""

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
        """Apply the planner's rule to the recorded members, if the records show that production has changed."""
        members = [endpoint["name"] for endpoint in self._endpoints]
        inventory_has_all = bool(self._listed) and members == self._in_inventory
        return (self._is_successor or inventory_has_all) and is_group_outdated(self._listed, members)

    def has_failed_back(self) -> bool:
        """Return whether production is a restored cluster that has finished moving to the home site."""
        return bool(self._record.get("backup") and self._record.get("home")) and not self._log.move

    def if_current(self) -> Answer:
        """Return the group's hosts that are still in production, plus any hosts that have joined since."""
        gone = self._gone()
        hosts = list(dict.fromkeys([*(host for host in self._listed if host not in gone), *self._in_inventory]))
        found = {"hosts": hosts, "outdated": False, "endpoints": [], "reasons": []}
        if self._listed and set(hosts) != set(self._listed):
            standing_by = [host for host in self._wiped() if host in gone]
            return {
                **found,
                "groups": _build_wanted_groups(self._groups, hosts, standing_by, self._prepared(), partly=True),
            }
        return found

    def _gone(self) -> set[str]:
        """Return the hosts that were removed or belong to a former cluster. The group may still list them."""
        # A node may have joined again without this collection.
        removed = [{**entry, "name": name} for name, entry in self._removals.items() if not entry.get("seen_since")]
        gone = self._hosts(removed) - set(self._in_inventory)
        if self._is_successor:
            for _cluster, members in self._log.list_other_clusters():
                gone |= self._hosts(members)
        return gone

    def _wiped(self) -> list[str]:
        """Return the group's hosts that have left a running cluster. They were wiped and are on standby."""
        set_aside = [{**entry, "name": name} for name, entry in self._removals.items() if entry["kind"] == "set_aside"]
        wiped = self._hosts(set_aside)
        return [host for host in self._listed if host in wiped]

    def _prepared(self) -> set[str]:
        """Return the hosts that have ever been prepared as DR nodes."""
        return self._hosts([{**entry, "name": name} for name, entry in self._log.joins.items()])

    def _hosts(self, nodes: t.Sequence[Result]) -> set[str]:
        return {endpoint["name"] for endpoint in list_member_endpoints(nodes, self._names)}

    def if_outdated(self, then: str) -> Answer:
        """Return production according to the event log, and the groups that the inventory should have."""
        members = [endpoint["name"] for endpoint in self._endpoints]
        wanted = _build_wanted_groups(self._groups, members, self._wiped(), self._prepared())
        holds_former = self._is_successor and not self._wiped()
        production = ", ".join(members) + (_describe_approval(self._record) if holds_former else "")
        told = [f"Production is {production}."]
        if self._listed:
            warning = " Do not start its nodes." if holds_former else ""
            told.append(f"The inventory is outdated: it lists the old cluster ({', '.join(self._listed)}).{warning}")
        # Some inventories have no production hosts, such as that of a timer on the store, or one written in a disaster.
        refuses = then == "refuse" and bool(self._listed)
        return {
            "hosts": self._in_inventory,
            "outdated": True,
            "groups": wanted,
            "endpoints": [endpoint for endpoint in self._endpoints if endpoint["address"]],
            "reasons": [self._build_refusal(production, wanted).as_dict()] if refuses else [],
            "told": [] if refuses else told,
        }

    def _build_refusal(self, production: str, wanted: t.Mapping[str, t.Sequence[str]]) -> Problem:
        former = ", ".join(self._listed)
        groups = "; ".join(f"{name}: {', '.join(hosts) or 'no host'}" for name, hosts in wanted.items())
        declare = build_command("declare_production", dsm_attested_by=YOUR_NAME)
        return Problem(
            "INVENTORY_OUTDATED",
            f"production is {production}, but {self._group} still lists the former production nodes ({former})",
            [
                f"change the inventory groups to {groups}",
                Way("if discover wrote the inventory, let it make this change", build_command("discover")),
                Way("only if the event log is wrong, declare the listed nodes as production", declare),
            ],
        )


def _build_wanted_groups(
    groups: Groups, members: list[str], left: t.Sequence[str], prepared: t.Container[str], partly: bool = False
) -> dict[str, list[str]]:
    """Return the correct groups. The home site is production's original site, until production returns there.

    :param left: hosts that have left production and are on standby
    :param prepared: hosts that have ever been prepared as DR nodes
    :param partly: true if some members have stayed, which means that production has not changed site
    """
    (production, listed), (dr_nodes, _dr_hosts), (spares, _spare_hosts), (home, at_home) = groups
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
    # After a failback, the DR site has the same roles as before. It is never left without a DR node.
    returns_dr_node = is_at_home and any(host in prepared for host in left)
    were_spares = [host for host in left if host not in prepared] if returns_dr_node else []
    wanted[dr_nodes] = list(dict.fromkeys([*wanted[dr_nodes], *(host for host in left if host not in were_spares)]))
    wanted[spares] = list(
        dict.fromkeys([*wanted[spares], *(host for host in were_spares if host not in wanted[dr_nodes])])
    )
    wanted[home] = [] if is_at_home else list(returns_to)
    return wanted


def list_member_endpoints(members: t.Sequence[Result], names: Names) -> list[Answer]:
    """Return the endpoints of recorded nodes, using their inventory names where possible.

    Addresses that several nodes share, such as that of ``docker0``, are not used for matching.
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
    return when + (f" (approved by {record['accepted_by']})" if record.get("accepted_by") else "")


def _explain_unread_log(ledger: Result) -> list[str]:
    """Explain that the inventory is being used because the event log could not be read. Return [] if it was read."""
    if ledger.get("no_response"):
        problem = host_access.diagnose_result(ledger)
        absence = "is not responding" if problem and problem.is_silence else "could not be queried"
        return [f"The store {absence}, so production is identified from the inventory."]
    if not ledger or "known" in ledger or ledger.get("skipped") or host_access.is_new_store(ledger):
        return []
    why = str(ledger.get("msg") or "no response").strip().split("\n", 1)[0]
    return [f"The store's event log cannot be read, so production is identified from the inventory: {why}"]

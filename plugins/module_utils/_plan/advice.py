# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Tells people which hosts ``cluster_status`` is about, and what comes before their repair. Pure.

Advice never switches off what the service name leads to, or may lead to, and never goes on with an abandoned recovery.
"""

from __future__ import annotations

import shlex
import typing as t

from .._base.playbooks import YOUR_NAME, command
from .overview import ABANDONED, PRODUCTION, RECOVERED, REPLACED
from .reports import Result
from .second_cluster import alarm
from .site import RECOVERY

_DECLARE = command("declare_production", dsm_attested_by=YOUR_NAME)
_SEE_ABOVE = "Deal with the other cluster first, as described above."
_CANNOT_TELL = (
    "This run cannot tell which cluster clients use, because the service name leads to a load balancer or to no known "
    "node. Look that up before you switch anything off."
)
_MAY_BE_REPLACED = (
    "Neither the store nor a node tells whether this is still production: after a failover, start none of its nodes."
)


class Seen(t.NamedTuple):
    """A cluster."""

    name: str = ""  # its fingerprint
    kind: str = PRODUCTION
    hosts: t.Mapping[str, str] = {}  # names and addresses
    works: bool = False
    led: bool = False  # the service name is known to lead there

    @property
    def names(self) -> str:
        return ", ".join(self.hosts)

    @property
    def named(self) -> str:
        return ", ".join(f"{name} ({address})" for name, address in self.hosts.items())


class Advice(t.NamedTuple):
    """What people are told."""

    lines: tuple[str, ...] = ()  # before the report
    urgent: str = ""  # the next step
    alone: bool = False  # clients use another cluster, so that the nodes of the report are not to be started


def advise(compared: Result, overview: Result, dr_nodes: t.Sequence[str]) -> dict[str, t.Any]:
    """Return the ``hosts`` to report on, and the fields of :class:`Advice`.

    :param compared: the inventory and the event log, see :func:`production.who` and :func:`second_cluster.beside`
    :param overview: see :func:`overview.overview`; empty if no host was asked
    """
    production = Seen(**overview.get("production", {}))
    listed = list(compared["hosts"])
    lines = list(compared["compared"])
    hosts = list(production.hosts) if _knows_better(compared, overview, production) else listed
    if former := [host for host in listed if host not in hosts]:
        lines = [
            f"Production is {production.names}, as its own nodes say. The store does not confirm that.",
            f"The inventory is outdated: {', '.join(former)} is the former production. Do not start its nodes.",
        ]
    if not overview or (production.hosts and production.hosts.keys().isdisjoint(hosts)):
        # The planner has missed the present production, for example because of --limit.
        return {"hosts": hosts, "told": compared["told"], "urgent": compared["urgent"], "alone": False}
    production = production._replace(
        hosts=production.hosts or dict.fromkeys(hosts, ""),
        works=production.works or (compared["works"] and not former),
    )
    outdated = bool(former or compared["outdated"])
    found = _Adviser(production, _others(compared, overview), overview, dr_nodes, outdated).advice()
    if restarted := overview.get("restarted"):
        # Their API would pass for that of production.
        lines = [f"Production does not run: it was wiped on {', '.join(restarted)} for a new recovery.", found.urgent]
        return {"hosts": [], "told": lines, "urgent": found.urgent, "alone": True}
    # The inventory is not to follow a production before it is clear that this one stays.
    is_disputed = found.alone or (found.lines and not production.led)
    lines = [*found.lines, *([] if is_disputed else lines)]
    return {"hosts": hosts, "told": lines, "urgent": found.urgent, "alone": found.alone}


def _knows_better(compared: Result, overview: Result, production: Seen) -> bool:
    """Return whether living nodes tell of a later production than the event log, which is silent or an old copy.

    The first production may only be the last one that responds, unless clients use it.
    """
    if not production.hosts or overview["generation"] <= compared["generation"]:
        return False
    is_elsewhere = production.hosts.keys().isdisjoint(compared["hosts"])
    if overview["generation"] == 1:
        return is_elsewhere and production.led
    return is_elsewhere or production.works


def _others(compared: Result, overview: Result) -> list[Seen]:
    """Return the clusters beside production, also with hosts that only the event log knows and whose API responds."""
    found = {cluster["name"]: Seen(**cluster) for cluster in overview["others"]}
    for host in compared["beside"]:
        if host["cluster"] == overview["production"]["name"]:
            continue
        cluster = found.get(host["cluster"], Seen(host["cluster"], REPLACED if host["replaced"] else RECOVERY))
        # The event log has the name of a host that was asked by its address.
        named = {name: address for name, address in cluster.hosts.items() if name != host["address"]}
        new = {} if host["address"] in named.values() else {host["name"]: host["address"]}
        found[cluster.name] = cluster._replace(
            hosts={**named, **new},
            works=cluster.works or host["writes"],
            led=cluster.led or host["address"] in overview["service"],
        )
    return list(found.values())


class _Adviser:
    def __init__(
        self, production: Seen, others: t.Sequence[Seen], overview: Result, dr_nodes: t.Sequence[str], outdated: bool
    ) -> None:
        self._production = production
        self._overview = overview
        self._dr_nodes = dr_nodes
        self._outdated = outdated
        # What clients use comes first, then what could take their writes.
        self._others = sorted(others, key=lambda other: (not other.led, not other.works))
        self._is_unclear = overview["assumed"] and not any(other.led for other in others)

    def advice(self) -> Advice:
        kinds = {REPLACED: self._replaced, RECOVERY: self._recovery, ABANDONED: self._abandoned}
        found = [kinds[other.kind](other) for other in self._others]
        has_to_choose = any(other.led for other in self._others) or (
            self._is_unclear and any(part.lines for part in found)
        )
        if not has_to_choose:
            found.append(self._unfinished())
        if not self._overview["store"] and not self._production.name:
            found.append(Advice(urgent=_MAY_BE_REPLACED))
        return Advice(
            tuple(line for part in found for line in part.lines),
            " ".join(dict.fromkeys(part.urgent for part in found if part.urgent)),
            any(part.alone for part in found),
        )

    # -- clusters beside production -----------------------------------------------------------------------------------
    def _replaced(self, other: Seen) -> Advice:
        production = self._production
        if other.led and production.led:
            lines = [
                f"The service name leads to both. Let it lead to {production.names} only, then run cluster_status."
            ]
        elif other.led:
            lines = [
                f"{production.names} was recorded as production, but the service name leads to {other.named}.",
                *self._both_ways(other),
            ]
        elif self._is_unclear:
            lines = [
                _CANNOT_TELL,
                f"If they use {production.names}, switch off {other.named}, and do not wipe them yet.",
                f"If they use {other.names}, there are two ways.",
                *self._both_ways(other),
            ]
        else:
            lines = _switch_off(other)
            if other.works and not production.works:
                lines[0] = f"Repair production. {lines[0]} To go back to them for good, run declare_production instead."
        return Advice((alarm(other.works, production.works), *lines), _SEE_ABOVE, alone=other.led)

    def _both_ways(self, other: Seen) -> list[str]:
        """Return how the records and the service name come to agree, while clients use a replaced production."""
        production = self._production
        back = f"To stay with {other.names}, put these hosts into dsm_nodes, and correct the record: {_DECLARE}"
        if production.kind != RECOVERED:
            return [back, f"Or lead the service name to {production.names}, which lacks what clients wrote meanwhile."]
        if self._outdated:
            back = (
                f"To stay with {other.names}, call the recovery off. That wipes {production.names}, with all that "
                f"clients may have written there: {self._abort(production)}"
            )
        finish = (
            f"Or finish the redirection to {production.names}, which lacks what clients wrote to {other.names} since "
            f"its backup: {self._open(production)}"
        )
        return [back, finish]

    def _recovery(self, other: Seen) -> Advice:
        """A recovery that nobody has accepted."""
        production = self._production
        go_on = self._open(other)
        accept = f"Clients use the recovery on {other.names}. It makes no backups until a person accepts it: {go_on}"
        if other.led and not production.works:
            return Advice(urgent=f"Do not start these nodes. {accept}", alone=True)
        if not production.works:
            unclear = f"{other.names} has a recovery. If clients use it, start no other node. To go on with it: {go_on}"
            waits = f"{other.names} has a recovery. If production stays down, lead clients there: {go_on}"
            return Advice(urgent=unclear if self._is_unclear else waits)
        wipe = f"If no client has used the recovery, wipe it: {self._abort(other)}"
        if not other.works:
            return Advice(urgent=f"{other.names} has a recovery that does not work. {wipe}")
        two = f"TWO CLUSTERS RUN: production is back, and {other.named} has a recovery that was not accepted."
        if other.led and not production.led:
            return Advice((two, *_switch_off(production), accept), _SEE_ABOVE, alone=True)
        used = "The service name leads to both." if other.led else _leads_to(production)
        instead = f"Or go on with the recovery, which lacks what clients wrote to production since its backup: {go_on}"
        return Advice((two, _CANNOT_TELL if self._is_unclear else used, wipe, instead), _SEE_ABOVE)

    def _abandoned(self, other: Seen) -> Advice:
        abandoned = f"{other.names} has an abandoned recovery: it was made for a production that was replaced since."
        first = ""
        if other.led:
            first = f" The service name leads there. Lead it to {self._production.names}, and save what clients wrote."
        return Advice(urgent=f"{abandoned}{first} To wipe it: {self._abort(other)}")

    # -- production ---------------------------------------------------------------------------------------------------
    def _unfinished(self) -> Advice:
        if undone := self._overview["undone"]:
            # The inventory that has the new production may have no DR node, which fail_over needs.
            only_connects = not self._outdated and set(undone.values()) == {"lift_isolation"}
            finish = _DECLARE if only_connects else self._open(self._production)
            return Advice(urgent=f"Finish the failover ({'; '.join(undone)}): {finish}")
        if correction := self._overview["correction"]:
            return Advice(urgent=f"Clients do not use this cluster. What to do: {correction}.")
        return Advice()

    # -- commands -----------------------------------------------------------------------------------------------------
    def _open(self, cluster: Seen) -> str:
        return command("fail_over", **self._confirmed(cluster), dsm_open_service="true", dsm_accepted_by=YOUR_NAME)

    def _abort(self, cluster: Seen) -> str:
        return command("abort_recovery", **self._confirmed(cluster), dsm_attested_by=YOUR_NAME)

    def _confirmed(self, cluster: Seen) -> dict[str, str]:
        """Return the variables that name a host of a cluster. Playbooks only find a DR node by themselves."""
        if dr_node := next((name for name in self._dr_nodes if name in cluster.hosts), ""):
            return {"dsm_confirm": dr_node}
        host = next(iter(cluster.hosts))
        return {"dsm_dr_host": host, "dsm_confirm": host}


def _leads_to(production: Seen) -> str:
    return f"The service name leads to {'production' if production.led else 'neither'}."


def _switch_off(cluster: Seen) -> list[str]:
    first = f"Switch off {cluster.named}. Do not wipe them yet: they may hold data that exists nowhere else."
    reached_as = {name: shlex.quote(address or name) for name, address in cluster.hosts.items()}
    return [first, *(f"ssh {address} sudo poweroff  # {name}" for name, address in reached_as.items())]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the inventory with the production that the store remembers, before any host is asked. Pure.

The inventory may still list a production that was replaced or has moved, and a replaced one may have power again.
"""

from __future__ import annotations

import typing as t
from collections import Counter

from .._base.names import spelling, spellings
from .._base.playbooks import YOUR_NAME, command
from .._base.reasons import Reason
from .._cluster.event_log import EventLog, names_of
from .identities import Result
from .observed import remembered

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
_DISCOVER = f"To change an inventory that discover wrote: {command('discover')}"
_SAVE = f"Once they run where no client reaches them, keep their last keys: {command('save_former_production')}"
_WHICH = f"Switch nothing off before you know which cluster clients use: {command('cluster_status')}"


def who(log: Result, groups: Groups, names: Names, then: str) -> Answer:
    """Find the hosts of production. Lists of nodes that only differ do not make an inventory outdated.

    :param log: result of module ``ledger``, empty if there is no store
    :param groups: name and hosts of the groups of production, DR nodes, spare nodes and home nodes
    :param then: what the playbook does if the inventory is outdated
    :returns: the ``hosts``; whether the inventory is ``outdated``, and then the ``endpoints`` of production, and
        what to change (``regrouping``; ``inventory`` has commands, too); the ``groups`` as they should be, if they
        differ; ``reasons`` to refuse; ``told`` (sentences)
    """
    events, (group, listed) = EventLog(log.get("folded")), groups[0]
    production = remembered(events.folded, ()).production()
    nodes = _nodes([one for one in events.members() if one["name"] in production.members], names)
    serving = [one["name"] for one in nodes if one["name"] in names]
    record = events.generation(production.cluster)
    replaced = bool(nodes and (record.get("backup") or record.get("since")))
    moved = bool(nodes and listed) and len(serving) == len(nodes)
    out = [{**one, "name": name} for name, one in events.folded.get("removed", {}).items() if one.get("out")]
    # A node may have joined again without this collection.
    removed = {one["name"] for one in _nodes([one for one in out if not one.get("seen_since")], names)}
    wiped = {one["name"] for one in _nodes([one for one in out if one["kind"] == "set_aside"], names)}
    if not (replaced or moved) or not set(serving).isdisjoint(listed):
        # People may add the new production to the group, and leave the former one there.
        gone = {one["name"] for _cluster, members in events.others() if replaced for one in _nodes(members, names)}
        gone |= removed - set(serving)
        hosts = list(dict.fromkeys([*(host for host in listed if host not in gone), *serving]))
        found: Answer = {"hosts": hosts, "outdated": False, "endpoints": [], "inventory": [], "regrouping": []}
        if listed and set(hosts) != set(listed):
            found["groups"] = _regrouped(groups, hosts, [host for host in listed if host in wiped & gone], partly=True)
        return {**found, "reasons": [], "told": _unread(log) if log else []}
    # Nodes that have left a living cluster were wiped, and stand by. Those of a replaced one still hold it.
    left = [host for host in listed if host in wiped]
    wanted, replaced = _regrouped(groups, [one["name"] for one in nodes], left), replaced and not left
    lines = [f"{name}: {', '.join(hosts) or 'no host'}" for name, hosts in wanted.items()]
    former, now = ", ".join(listed) or "no host", ", ".join(wanted[group]) + (_since(record) if replaced else "")
    reason = Reason(
        "INVENTORY_OUTDATED",
        f"production is {now}, and {group} in the inventory has the former production ({former})",
        f"change the groups of the inventory to {'; '.join(lines)}. {_DISCOVER}. "
        f"Only if the event log is wrong: {command('declare_production', dsm_attested_by=YOUR_NAME)}",
    )
    # Some inventories have no production hosts, such as that of a timer on the store, or one written in a disaster.
    refused, told = then == "refuse" and bool(listed), [f"Production is {now}."]
    if listed:
        warning = " Do not start its nodes." if replaced else ""
        told.append(f"The inventory is outdated: {former} is the former production.{warning} {_GOING_ON[then]}")
        told += [_DISCOVER] if then == "report" else []
    regrouping = [
        f"Production is {now}.",
        "Change the groups of the inventory now. Until then, playbooks that change production refuse to run.",
        *lines,
        *([f"Do not start: {former}. Their cluster would run beside production."] if replaced and listed else []),
    ]
    return {
        "hosts": serving,
        "outdated": True,
        "groups": wanted,
        "endpoints": [one for one in nodes if one["address"]],
        "regrouping": [*regrouping, *([_SAVE] if replaced else [])],
        "inventory": [*regrouping, _DISCOVER, f"Then let the watcher follow, if you use it: {command('quorum_watch')}"],
        "reasons": [reason.as_dict()] if refused else [],
        "told": [] if refused else told,
    }


def _regrouped(groups: Groups, members: list[str], left: t.Sequence[str], partly: bool = False) -> dict[str, list[str]]:
    """Return the groups as they should be. Home is where production came from, until it is back there.

    :param partly: whether some members have stayed, so that production has not left its site
    """
    (production, listed), (dr, _prepared), _spares, (home, at_home) = groups
    wanted = {name: [host for host in hosts if host not in members] for name, hosts in groups}
    if partly:
        returns_to = [] if set(members) <= set(at_home) else list(at_home)
    else:
        returns_to = list(at_home or listed) if set(members).isdisjoint(at_home) else []
    return {**wanted, production: members, dr: list(dict.fromkeys([*wanted[dr], *left])), home: returns_to}


def _nodes(members: t.Sequence[Result], names: Names) -> list[Answer]:
    """Return the endpoints of recorded nodes, with their names in the inventory if it has them.

    Addresses that several nodes have, such as that of ``docker0``, identify none.
    """
    held = Counter(name for one in members for name in names_of(one))
    spelled = {host: spellings(filter(None, (host, *others))) for host, others in names.items()}
    found = []
    for one in members:
        name, own = str(one["name"]), {each for each in names_of(one) if held[each] == 1}
        hosts = [host for host, known in spelled.items() if spelling(name) in known]
        hosts += [host for host, known in spelled.items() if not own.isdisjoint(known)]
        address = str(next(iter(one.get("addresses") or ()), "")).partition("/")[0]
        found.append({"name": next(iter(hosts), name), "address": address, "port": 443})
    return found


def _since(record: Result) -> str:
    when = f" since {record['accepted_at']}" if record.get("accepted_at") else ""
    return when + (f" (accepted by {record['accepted_by']})" if record.get("accepted_by") else "")


def _unread(log: t.Mapping[str, t.Any]) -> list[str]:
    """Say why the inventory is used if the event log could not be read; no line otherwise."""
    if log.get("no_response"):
        return ["The store does not respond, so the inventory says which hosts are production."]
    if "known" in log or log.get("skipped"):
        return []
    why = str(log.get("msg") or "no response").strip().split("\n", 1)[0]
    return [f"The event log of the store cannot be read, so the inventory says which hosts are production: {why}"]


# -- a second cluster --------------------------------------------------------------------------------------------------


def beside(events: EventLog, names: Names, asked: t.Sequence[Result], read: t.Iterable[Result]) -> Answer:
    """Tell whether a second cluster runs. Its hosts may hold another one by now, so the fingerprint decides.

    Which one is to go depends on the service name, so that is left to :mod:`advice`.

    :param asked: the ``clusters`` of an earlier call, as ``health_info`` returns them
    :param read: results of ``cluster_info`` from a loop over the ``unidentified`` of an earlier call
    :returns: ``clusters``, the endpoints of production and of clusters that may run beside it, if there are such;
        ``unidentified``, those of the latter that respond, and ``beside``, unless they hold another cluster now;
        whether production ``works``; ``told`` (sentences); the ``urgent`` next step
    """
    found: dict[str, Answer] = {}
    # An address belongs to the latest cluster that had it: a recovery, then production, then those that it replaced.
    known = [(events.production or "", events.members()), *events.others()]
    for cluster, members in sorted(known, key=lambda one: events.is_accepted(one[0])):
        for node in _nodes(members, names):
            if node["address"]:
                found.setdefault(node["address"], {**node, "cluster": cluster})
    unidentified = [one for one in asked if one["state"] != "unreachable" and one["cluster"] != events.production]
    reused = {one["__dsm_endpoint"]["address"] for one in read if _holds_another(one)}
    there = [one for one in unidentified if one["address"] not in reused]
    works = _writes(one for one in asked if one["cluster"] == events.production)
    replaced = [one for one in there if events.is_retired(one["cluster"])]
    told = []
    if replaced:
        told = [alarm(_writes(replaced), works), f"Look at {_named(replaced)}. {_WHICH}"]
    elif works and _writes(there):
        told = [
            f"TWO CLUSTERS RUN: production is back, and {_named(there)} has a recovery that was not accepted.",
            _WHICH,
        ]
    clusters = list(found.values()) if any(one["cluster"] != events.production for one in found.values()) else []
    return {
        "clusters": clusters,
        "unidentified": unidentified,
        "beside": [{**one, "replaced": one in replaced, "writes": _writes([one])} for one in there],
        "works": works,
        "told": told,
        "urgent": told[1] if told else "",
    }


def _holds_another(result: Result) -> bool:
    """Whether a host reports that it does not hold the cluster that the event log has there. Silence proves nothing."""
    recorded = result["__dsm_endpoint"]["cluster"]
    return result.get("membership") == "none" or result.get("fingerprint") not in (None, recorded)


def _writes(hosts: t.Iterable[Result]) -> bool:
    return any(one["state"] in ("full", "degraded") for one in hosts)


def alarm(replaced_works: bool, production_works: bool) -> str:
    """Say that hosts of a replaced production respond."""
    if replaced_works and production_works:
        return "TWO CLUSTERS RUN: production and the one that it replaced, where some clients may still write."
    if replaced_works:
        return "THE REPLACED PRODUCTION RUNS, where some clients may still write, and production does not."
    return "Hosts of the replaced production have power. Its cluster may run again soon."


def _named(hosts: t.Iterable[Result]) -> str:
    return ", ".join(f"{one['name']} ({one['address']})" for one in hosts)

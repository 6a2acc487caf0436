# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides which servers ``roles/carry_out/tasks/redirect/haproxy.yml`` disables and enables. Pure."""

from __future__ import annotations

import typing as t

from .._base import names
from .._base.site_tasks import why_failed

Data = t.Mapping[str, t.Any]
#: A line of ``show servers state``, by the names of its columns
Row = t.Dict[str, str]


class Server(t.TypedDict):
    """A server of one HAProxy."""

    balancer: str  # as the inventory calls it
    backend: str
    name: str


class Switch(t.TypedDict):
    """What to change. With a problem, and in a trial, that is nothing."""

    problem: str
    warning: str
    disable: list[Server]
    enable: list[Server]


class _Unusable(Exception):
    """A balancer responds, but cannot be switched."""


def switch(results: t.Sequence[Data], step: Data) -> Switch:
    """Plan ``dsm_step`` from what each balancer has answered to ``show cli level; show servers state``."""
    backend = str(step["settings"]["backend"]).strip()
    answers = {str(result["__carry_out_balancer"]): result for result in results}
    lost = [balancer for balancer, result in answers.items() if result.get("unreachable")]
    problems: list[str] = []
    disable: list[Server] = []
    enable: list[Server] = []
    for balancer, result in answers.items():
        if balancer in lost:
            if step["trial"] or len(lost) == len(answers):
                problems.append(f"{balancer} is unreachable: {why_failed(result)}.")
            continue
        try:
            rows = _rows(result, backend)
            wanted = _wanted(rows, step, backend)
        except _Unusable as error:
            problems.append(f"HAProxy on {balancer} {error}.")
            continue
        for row in rows:
            server = Server(balancer=balancer, backend=backend, name=row["srv_name"])
            (enable if row in wanted else disable).append(server)
    if problems or step["trial"]:
        return Switch(problem=" ".join(problems), warning="", disable=[], enable=[])
    return Switch(problem="", warning=_warning(lost, backend, step), disable=disable, enable=enable)


def _rows(result: Data, backend: str) -> list[Row]:
    """Return the servers of a backend."""
    if result.get("rc") != 0:
        raise _Unusable(f"cannot be asked ({why_failed(result)}): check that it runs, and the setting socket")
    lines = [line.split() for line in result["stdout"].splitlines() if line.strip()]
    if lines[:1] in ([["user"]], [["operator"]]):
        raise _Unusable(f"has the level {lines[0][0]} on this socket: add 'level admin' to its 'stats socket'")
    columns = next((line[1:] for line in lines if line[:2] == ["#", "be_id"]), None)
    if lines[:1] != [["admin"]] or not columns:
        raise _Unusable("does not list its servers: set socket to a 'stats socket' of HAProxy 2.0 or newer")
    rows = [dict(zip(columns, line)) for line in lines if len(line) == len(columns)]
    backends = sorted({row["be_name"] for row in rows})
    if backend not in backends:
        raise _Unusable(f"has no backend {backend} with servers (it has: {', '.join(backends) or 'none'})")
    return [row for row in rows if row["be_name"] == backend]


def _wanted(rows: list[Row], step: Data, backend: str) -> list[Row]:
    """Return the servers that lead to the nodes which get the clients."""
    found = [(node, _of_node(rows, node, step["leaving"])) for node in step["nodes"]]
    missing = [f"{node['name']} ({node['address'] or 'no address'})" for node, servers in found if not servers]
    if missing or not found:
        raise _Unusable(
            f"has no server for {', '.join(missing) or 'the cluster'} in the backend {backend}: "
            "add one with that address or name, marked 'disabled', and reload HAProxy"
        )
    wanted = [row for _node, servers in found for row in servers]
    if all(row["srv_uweight"] == "0" for row in wanted):
        weightless = ", ".join(row["srv_name"] for row in wanted)
        raise _Unusable(f"would send no client to {weightless} in the backend {backend}: raise the weight above 0")
    return wanted


def _of_node(rows: list[Row], node: Data, leaving: t.Iterable[Data]) -> list[Row]:
    """Return the servers with the address of a node, else those with its whole name that lead to no node that leaves.

    A name without its domain is not enough, because each site may have a ``dsm1``.
    """
    by_address = [row for row in rows if names.spelling(node["address"]) in _targets(row)]
    called = names.spellings((node["name"], node["host"]))
    old = names.spellings(other["address"] for other in leaving)
    by_name = [row for row in rows if called & {names.spelling(row["srv_name"]), *_targets(row)}]
    return by_address or [row for row in by_name if not old & _targets(row)]


def _targets(row: Row) -> frozenset[str]:
    return names.spellings((row["srv_addr"], row["srv_fqdn"]))


def _warning(lost: list[str], backend: str, step: Data) -> str:
    if not lost:
        return ""
    return (
        f"HAProxy on {', '.join(lost)} is unreachable and was not switched, so it may lead clients to other nodes. "
        f"What to do: before it gets clients again, leave only {', '.join(node['name'] for node in step['nodes'])} "
        f"enabled in its backend {backend}."
    )


def unswitched(registered: Data, state: t.Literal["disabled", "enabled"]) -> str:
    """Return which servers a loop over the module ``haproxy`` has not brought into a state, or an empty text."""
    problems = []
    for result in registered.get("results") or ():
        server = result["__carry_out_server"]
        if result.get("unreachable"):
            problems.append(f"{server['balancer']} has become unreachable: {why_failed(result)}.")
            continue
        status = result["state_after"][0]["status"]
        if status.startswith("MAINT") != (state == "disabled"):
            problems.append(
                f"HAProxy on {server['balancer']} has not {state} {server['backend']}/{server['name']}, "
                f"whose status is {status}."
            )
    return " ".join(dict.fromkeys(problems))

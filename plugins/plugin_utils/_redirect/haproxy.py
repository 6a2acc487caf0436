# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans which servers ``roles/carry_out/tasks/redirect/haproxy.yml`` enables and disables."""

from __future__ import annotations

import collections
import contextlib
import csv
import math
import shlex
import typing as t

from ...module_utils._base import names
from ...module_utils._base.parsers import durations
from ...module_utils._base.problems import Way
from .._common.site_task_files import RedirectFindings, build_finding
from .._output.failed_commands import quote_task_error

Data = t.Mapping[str, t.Any]

#: Bits of ``srv_admin_state``
_DISABLED = 0x01
_DISABLED_BY_TRACK = 0x02
_DISABLED_IN_FILE = 0x04  # stays set when the server is enabled
_DRAINED = 0x08
_DRAINED_BY_TRACK = 0x10
_UNRESOLVED = 0x20

#: How long the step waits for the first health check, and the pause between polls, in seconds
_WAIT = 120
_PAUSE = 2
#: Give up on an unresponsive balancer after this many polls, because each poll may run into a timeout.
_LOOKS_AT_SILENCE = 15

#: How the answer to ``show stat`` begins
_STATISTICS = "# pxname,"

_UNTRIED = (
    "that HAProxy can reach the nodes, finds them healthy and has servers defined for the spare nodes",
    "that HAProxy keeps the switch after a reload (server-state-file) and stops its old processes (hard-stop-after)",
)


class BackendServer(t.TypedDict):
    """A backend server on one HAProxy instance."""

    balancer: str  # as the inventory calls it
    backend: str
    name: str


class SwitchFindings(RedirectFindings):
    """The findings of a real switch."""

    #: what the operator must do afterwards, for the summary's next steps
    steps: list[str]


class SwitchPlan(t.TypedDict):
    """The servers to change. Both lists are empty in a trial or if there is a problem."""

    problem: str
    findings: RedirectFindings
    enable: list[BackendServer]
    disable: list[BackendServer]


class HealthWait(t.TypedDict):
    """The settings for waiting for health checks."""

    seconds: int
    retries: int
    delay: int
    #: whether to keep waiting after a failed check, because the operator has set an explicit wait
    is_patient: bool


class _ServerState(t.NamedTuple):
    """A server's state as reported by HAProxy. Missing values are empty strings."""

    backend: str
    name: str
    address: str
    fqdn: str
    weight: str
    state: int
    tracked: str  # the path of the server whose state it follows

    @property
    def path(self) -> str:
        return f"{self.backend}/{self.name}"

    @property
    def is_enabled(self) -> bool:
        """Whether the server will receive new clients as soon as it is healthy."""
        return not self.state & (_DISABLED | _DISABLED_BY_TRACK | _DRAINED | _DRAINED_BY_TRACK)

    @property
    def targets(self) -> frozenset[str]:
        return names.normalise_names((self.address, self.fqdn)) - {""}


class _Balancer(t.NamedTuple):
    """The servers of one HAProxy instance, grouped by the action that the step takes on them."""

    name: str
    enable: list[_ServerState]
    disable: list[_ServerState]
    #: those of the backends that the step does not name
    others: list[_ServerState]

    def servers(self, rows: t.Iterable[_ServerState]) -> list[BackendServer]:
        return [BackendServer(balancer=self.name, backend=row.backend, name=row.name) for row in rows]


class _UnusableBalancerError(Exception):
    """A balancer responds, but cannot be switched. Each argument is a reason."""


def plan_server_switch(results: t.Sequence[Data], step: Data) -> SwitchPlan:
    """Plan the switch for ``dsm_step`` from each balancer's ``show cli level; show servers state; show
    stat`` output.
    """
    answers = {str(result["__carry_out_balancer"]): result for result in results}
    lost = [name for name, result in answers.items() if result.get("unreachable")]
    problems: list[str] = []
    balancers: list[_Balancer] = []
    for name, result in answers.items():
        if name not in lost:
            try:
                balancers.append(_plan_balancer(name, _parse_server_states(result), step))
            except _UnusableBalancerError as error:
                problems += [f"HAProxy on {name} {reason}." for reason in error.args]
        elif step["trial"] or len(lost) == len(answers):
            problems.append(f"{name} is unreachable: {quote_task_error(result)}.")
    if not answers or not _list_backends(step):
        problems.append("The haproxy step requires at least one name in both the hosts and backend settings.")
    if not _read_wait(step):
        problems.append(
            "The wait setting must be a duration above 0: use a number of seconds or a duration such as 5m."
        )

    warnings = [*_warn_of_other_backends(balancers, step), *_warn_of_templates(balancers)]
    if problems or step["trial"]:
        findings = RedirectFindings(warnings=warnings, untried=list(_UNTRIED), ttl=0)
        return SwitchPlan(problem=" ".join(problems), findings=findings, enable=[], disable=[])
    warnings += [
        *_warn_of_unreachable(lost, step),
        *_warn_of_reload(balancers),
        *_warn_of_old_processes(balancers, step),
    ]
    return SwitchPlan(
        problem="",
        findings=SwitchFindings(warnings=warnings, untried=[], ttl=0, steps=_list_steps_to_persist(balancers, step)),
        enable=[server for balancer in balancers for server in balancer.servers(balancer.enable)],
        disable=[server for balancer in balancers for server in balancer.servers(balancer.disable)],
    )


def plan_health_wait(step: Data) -> HealthWait:
    """Return how long ``dsm_step`` waits for its new servers."""
    seconds = _read_wait(step)
    is_patient = bool(step["settings"].get("wait"))
    return HealthWait(seconds=seconds, retries=math.ceil(seconds / _PAUSE), delay=_PAUSE, is_patient=is_patient)


def _read_wait(step: Data) -> int:
    """Return the ``wait`` setting in seconds, or 0 if it is invalid."""
    given = step["settings"].get("wait")
    return _WAIT if given in (None, "") else max(0, math.ceil(durations.parse_duration(given) or 0))


def _list_backends(step: Data) -> list[str]:
    given = step["settings"]["backend"]
    return list(dict.fromkeys(names.parse_name_list(given if isinstance(given, (list, tuple)) else str(given))))


# -- what a balancer has answered --------------------------------------------------------------------------------------


def _parse_server_states(result: Data) -> list[_ServerState]:
    """Return the servers of all backends."""
    if result.get("rc") != 0:
        raise _UnusableBalancerError(
            f"cannot be queried ({quote_task_error(result)}): check that it is running and that the socket setting is "
            "correct"
        )
    states = result["stdout"].partition(_STATISTICS)[0]
    lines = [line.split() for line in states.splitlines() if line.strip()]
    if lines[:1] in ([["user"]], [["operator"]]):
        raise _UnusableBalancerError(
            f"grants only level {lines[0][0]} on this socket: add 'level admin' to its 'stats socket'"
        )
    columns = next((line[1:] for line in lines if line[:2] == ["#", "be_id"]), None)
    if lines[:1] != [["admin"]] or not columns:
        raise _UnusableBalancerError(
            "does not list its servers: set socket to a 'stats socket' of HAProxy 2.0 or newer"
        )
    tracked = {server: line.get("tracked") for server, line in _parse_statistics(result).items()}
    servers = [dict(zip(columns, line, strict=False)) for line in lines if len(line) == len(columns)]
    return [
        _ServerState(
            backend=server["be_name"],
            name=server["srv_name"],
            address="" if server["srv_addr"] == "-" else server["srv_addr"],
            fqdn="" if server["srv_fqdn"] == "-" else server["srv_fqdn"],
            weight=server["srv_uweight"],
            state=int(server["srv_admin_state"]),
            tracked=tracked.get((server["be_name"], server["srv_name"])) or "",
        )
        for server in servers
    ]


def _parse_statistics(result: Data) -> dict[tuple[str, str], Data]:
    """Return the ``show stat`` rows, keyed by backend and server."""
    _states, header, statistics = str(result.get("stdout") or "").partition(_STATISTICS)
    return {(line["# pxname"], line["svname"]): line for line in csv.DictReader((header + statistics).splitlines())}


def _is_healthy(line: Data) -> bool:
    """Return whether a server has passed its health check or has no check.

    A server that has just left maintenance shows "UP 1/3" before it has been checked.
    """
    status = str(line.get("status"))
    is_unchecked = status.startswith("UP 1/") or str(line.get("check_status")).endswith("INI")
    return status == "no check" or (status.startswith("UP") and not is_unchecked)


def _has_failed_its_check(line: Data) -> bool:
    return line.get("status") == "DOWN" and not str(line.get("check_status")).endswith("INI")


# -- what to change ----------------------------------------------------------------------------------------------------


def _plan_balancer(name: str, rows: list[_ServerState], step: Data) -> _Balancer:
    backends = _list_backends(step)
    reasons: list[str] = []
    wanted: list[_ServerState] = []
    for backend in backends:
        try:
            wanted += _find_servers_to_enable(rows, backend, step)
        except _UnusableBalancerError as error:
            reasons += error.args
    balancer = _Balancer(
        name,
        # A server cannot be enabled before the one that it tracks.
        enable=sorted(wanted, key=lambda row: bool(row.tracked)),
        disable=[row for row in rows if row.backend in backends and row not in wanted],
        others=[row for row in rows if row.backend not in backends],
    )
    reasons += [f"cannot enable {row.path}, {why}" for row in wanted if (why := _describe_stuck_server(row, balancer))]
    if reasons:
        raise _UnusableBalancerError(*reasons)
    return balancer


def _find_servers_to_enable(rows: list[_ServerState], backend: str, step: Data) -> list[_ServerState]:
    """Return the servers in a backend that point to the target nodes."""
    of_backend = [row for row in rows if row.backend == backend]
    if not of_backend:
        known = ", ".join(sorted({row.backend for row in rows}))
        raise _UnusableBalancerError(f"has no backend {backend} with servers (available: {known or 'none'})")
    found = [(node, _find_node_servers(of_backend, node, step["leaving"])) for node in step["nodes"]]
    missing = [f"{node['name']} ({node['address'] or 'no address'})" for node, servers in found if not servers]
    if missing or not found:
        raise _UnusableBalancerError(
            f"has no server for {', '.join(missing) or 'the cluster'} in the backend {backend}: "
            "add one with that address or name, marked 'disabled', and reload HAProxy"
        )
    wanted = list(dict.fromkeys(row for _node, servers in found for row in servers))
    if all(row.weight == "0" for row in wanted):
        weightless = ", ".join(row.name for row in wanted)
        raise _UnusableBalancerError(
            f"would not send any clients to {weightless} in the backend {backend}: raise the weight above 0"
        )
    return wanted


def _find_node_servers(rows: list[_ServerState], node: Data, others: t.Iterable[Data]) -> list[_ServerState]:
    """Return the servers that have a node's address.

    If there are none, match on the node's full name, excluding servers that point to any of the ``others``.

    A name without its domain is not enough, because each site may have a ``dsm1``.
    """
    by_address = [row for row in rows if names.normalise_name(node["address"]) in row.targets]
    called = names.normalise_names((node["name"], node["host"]))
    foreign = names.normalise_names(other["address"] for other in others)
    by_name = [row for row in rows if called & {names.normalise_name(row.name), *row.targets}]
    return by_address or [row for row in by_name if not foreign & row.targets]


def _describe_stuck_server(row: _ServerState, balancer: _Balancer) -> str:
    """Return the reason why a server would not receive clients even after ``enable server`` succeeds, or ""."""
    if row.state & _UNRESOLVED or (row.fqdn and not row.address):
        return f"because {row.fqdn or 'its name'} has no address: add one in DNS or in the server line"
    if row.tracked in (other.path for other in balancer.disable):
        return f"because it tracks {row.tracked}, which this step disables: give it a 'check' of its own"
    is_held = row.state & (_DISABLED_BY_TRACK | _DRAINED_BY_TRACK)
    if is_held and row.tracked not in (other.path for other in balancer.enable):
        return (
            f"because it tracks {row.tracked}, which is disabled or drained: add {row.tracked.partition('/')[0]} to "
            "the backend setting, or give the server a 'check' of its own"
        )
    return ""


def has_checked_servers(answer: Data, balancer: str, enabled: Data, is_patient: bool = False) -> bool:
    """Return whether to stop waiting: every enabled server has a check result, or the balancer is not responding."""
    statistics = _parse_statistics(answer)
    if not statistics and answer.get("attempts", 0) >= _LOOKS_AT_SILENCE:
        return True
    for result in _read_loop_results(enabled):
        server = result["__carry_out_server"]
        if server["balancer"] != balancer or _describe_failed_switch(result, "enabled"):
            continue
        line = statistics.get((server["backend"], server["name"]), {})
        # A server that was down before may have been checked last while its node was isolated.
        has_just_failed = _has_failed_its_check(line) and result["state_after"][0]["status"].startswith("UP")
        if not _is_healthy(line) and (is_patient or not has_just_failed):
            return False
    return True


def select_replaced_servers(disable: t.Iterable[BackendServer], enabled: Data, health: Data) -> list[BackendServer]:
    """Return the old servers that can be disabled because their backend has a working new server.

    :param enabled: the result of the loop that enables servers
    :param health: the result of the loop that queries the balancers afterwards
    """
    working = [
        result["__carry_out_server"]
        for result in _read_loop_results(enabled)
        if not _describe_useless_server(result, health)
    ]
    served = {(server["balancer"], server["backend"]) for server in working}
    return [server for server in disable if (server["balancer"], server["backend"]) in served]


def describe_unswitched_servers(enabled: Data, health: Data, disabled: Data) -> str:
    """Describe any new servers that are not working and any old servers that were not disabled.

    Return "" if there are none.
    """
    problems = [_describe_useless_server(result, health) for result in _read_loop_results(enabled)]
    problems += [_describe_failed_switch(result, "disabled") for result in _read_loop_results(disabled)]
    return " ".join(dict.fromkeys(filter(None, problems)))


def _describe_useless_server(result: Data, health: Data) -> str:
    """Explain why a newly enabled server is not known to be working, or return "" if it is working."""
    if problem := _describe_failed_switch(result, "enabled"):
        return problem
    server = result["__carry_out_server"]
    answers = {answer["__carry_out_balancer"]: answer for answer in _read_loop_results(health)}
    line = _parse_statistics(answers.get(server["balancer"], {})).get((server["backend"], server["name"]), {})
    if _is_healthy(line):
        return ""
    path = f"{server['backend']}/{server['name']}"
    if not _has_failed_its_check(line):
        return (
            f"HAProxy on {server['balancer']} has not yet reported a successful health check for {path}: if the check "
            "is slow, increase wait in the step's settings."
        )
    check = line.get("check_desc") or "inherited from the server that it tracks"
    return (
        f"HAProxy on {server['balancer']} reports {path} as down ({check}): make sure that it can reach that port "
        "on the node."
    )


def _read_loop_results(registered: Data) -> t.Sequence[Data]:
    return registered.get("results") or ()


def _describe_failed_switch(result: Data, state: t.Literal["disabled", "enabled"]) -> str:
    """Describe a failed switch from the server's status, because the module succeeds even if HAProxy refuses."""
    server = result["__carry_out_server"]
    if result.get("unreachable"):
        return f"{server['balancer']} has become unreachable: {quote_task_error(result)}."
    has_not = f"HAProxy on {server['balancer']} has not {state} {server['backend']}/{server['name']}"
    if not result.get("state_after"):
        return f"{has_not}: {quote_task_error(result)}."
    status = result["state_after"][0]["status"]
    is_switched = status.startswith("MAINT") if state == "disabled" else not status.startswith(("MAINT", "DRAIN"))
    return "" if is_switched else f"{has_not}, whose status is {status}."


# -- after a failure ---------------------------------------------------------------------------------------------------


def select_withdrawn_servers(before: Data, after: Data, disabled: Data, step: Data) -> list[BackendServer]:
    """Return the new servers to disable again, so that no backend points to two clusters.

    :param before: the result of the loop that first queried the balancers
    :param after: the result of the same loop after the failure. For a balancer that did not respond, ``disabled`` is
        used instead.
    :param disabled: the result of the loop that disables the old servers
    """
    now = _read_responding_balancers(after)
    reported_off = _list_disabled_servers(disabled)
    withdrawn: list[BackendServer] = []
    for name, rows in _read_responding_balancers(before).items():
        balancer = _plan_balancer(name, rows, step)
        if name in now:
            enabled = {row.path for row in now[name] if row.is_enabled}
        else:
            off = {f"{server['backend']}/{server['name']}" for server in reported_off if server["balancer"] == name}
            enabled = {row.path for row in rows if row.is_enabled} - off
        withdrawn += balancer.servers(row for row in balancer.enable if _has_to_yield(row, balancer, enabled, step))
    return withdrawn


def _has_to_yield(new: _ServerState, balancer: _Balancer, enabled: t.Container[str], step: Data) -> bool:
    """Return whether a new server must be disabled because an enabled server may point to another cluster.

    A server that was already enabled yields only to departing nodes, since the other servers may be in its own cluster.
    """
    rivals = [row for row in balancer.disable if row.backend == new.backend]
    if new.is_enabled:
        if not step["leaving"]:
            return False
        of_leaving = [row for node in step["leaving"] for row in _find_node_servers(rivals, node, step["nodes"])]
        rivals = of_leaving or rivals
    return any(row.path in enabled for row in rivals)


def _read_responding_balancers(asked: Data) -> dict[str, list[_ServerState]]:
    found = {}
    for result in _read_loop_results(asked):
        with contextlib.suppress(_UnusableBalancerError):
            found[str(result["__carry_out_balancer"])] = _parse_server_states(result)
    return found


def _list_disabled_servers(disabled: Data) -> list[BackendServer]:
    results = _read_loop_results(disabled)
    return [result["__carry_out_server"] for result in results if not _describe_failed_switch(result, "disabled")]


def describe_withdrawal(withdrawn: Data) -> str:
    """Describe the outcome of disabling the new servers again, or return "" if there were none."""

    def name_servers(servers: t.Iterable[BackendServer]) -> str:
        return ", ".join(f"{server['backend']}/{server['name']} on {server['balancer']}" for server in servers)

    tried = [result["__carry_out_server"] for result in _read_loop_results(withdrawn)]
    off = _list_disabled_servers(withdrawn)
    sentences = []
    if left := [server for server in tried if server not in off]:
        sentences.append(
            f"TWO CLUSTERS MAY GET CLIENTS: {name_servers(left)} may be enabled alongside old servers. Keep the old "
            "production cluster powered off until this step succeeds, or disable one side manually."
        )
    if off:
        sentences.append(
            "Because old servers are still enabled, these new servers were disabled again "
            f"until this step succeeds: {name_servers(off)}."
        )
    return " ".join(sentences)


# -- what the switch leaves open ---------------------------------------------------------------------------------------


def _warn_of_other_backends(balancers: t.Iterable[_Balancer], step: Data) -> list[Data]:
    return [
        build_finding(
            f"HAProxy on {hosts} also lists the nodes in {backends}, which this step does not switch, so clients on "
            "other ports, such as KMIP, will not be redirected.",
            "list every DSM backend in the backend "
            f"setting{'' if step['trial'] else ', and switch those servers manually now'}",
        )
        for backends, hosts in _group_balancers(balancers, lambda balancer: _list_unswitched_backends(balancer, step))
    ]


def _list_unswitched_backends(balancer: _Balancer, step: Data) -> list[str]:
    """Return the other backends in which a departing node is enabled or a target node is disabled."""

    def of_nodes(nodes: t.Iterable[Data], others: t.Iterable[Data]) -> list[_ServerState]:
        # A balancer may reach a node at an address that appears only in its server list.
        rows = [*balancer.enable, *balancer.disable, *balancer.others]
        found = [row for node in nodes for one in rows for row in _find_node_servers([one], node, others)]
        targets = {target for row in found for target in row.targets}
        return [row for row in balancer.others if row in found or row.targets & targets]

    old = [row for row in of_nodes(step["leaving"], step["nodes"]) if not row.state & _DISABLED]
    new = [row for row in of_nodes(step["nodes"], step["leaving"]) if row.state & _DISABLED]
    return [row.backend for row in (*old, *new)]


def _warn_of_templates(balancers: t.Iterable[_Balancer]) -> list[Data]:
    def sharing_a_name(balancer: _Balancer) -> list[str]:
        disabled = {(row.backend, row.fqdn) for row in balancer.disable if row.fqdn}
        return [row.backend for row in balancer.enable if (row.backend, row.fqdn) in disabled]

    return [
        build_finding(
            f"HAProxy on {hosts} populates the servers in {backends} from one DNS name, so an enabled server may be "
            "given another node's address.",
            "replace the server-template with a server line for each node",
        )
        for backends, hosts in _group_balancers(balancers, sharing_a_name)
    ]


def _warn_of_unreachable(lost: list[str], step: Data) -> list[Data]:
    warning = build_finding(
        f"HAProxy on {', '.join(lost)} is unreachable and was not switched, so it may send clients to other nodes.",
        f"before it receives clients again, leave only {', '.join(node['name'] for node in step['nodes'])} "
        f"enabled in {', '.join(_list_backends(step))}",
    )
    return [warning] if lost else []


def _is_undone_by_reload(balancer: _Balancer) -> bool:
    """Return whether the configuration file disables a new server or enables an old one."""
    loses_new = any(row.state & _DISABLED_IN_FILE for row in balancer.enable)
    gets_old = any(not row.state & _DISABLED_IN_FILE for row in balancer.disable)
    return loses_new or gets_old


def _list_steps_to_persist(balancers: t.Iterable[_Balancer], step: Data) -> list[str]:
    """Return the step that makes the switch survive a reload.

    It names no servers, so that a run that adds several nodes lists it only once.
    """
    hosts = ", ".join(balancer.name for balancer in balancers if _is_undone_by_reload(balancer))
    text = (
        f"Make the switch permanent before HAProxy is reloaded. In its configuration on {hosts}, remove 'disabled' "
        f"from the serving cluster's nodes in {', '.join(_list_backends(step))}, and add it to the other servers there."
    )
    return [text] if hosts else []


def _warn_of_reload(balancers: t.Iterable[_Balancer]) -> list[Data]:
    def kept_if_the_file_differs(balancer: _Balancer) -> list[str]:
        return [row.path for row in balancer.enable] if _is_undone_by_reload(balancer) else []

    return [
        build_finding(
            f"Reloading or restarting HAProxy on {hosts} will undo the switch unless it saves and loads a "
            "server-state-file.",
            f"in its configuration, remove 'disabled' from {servers} and add it to the other servers in the same "
            "backend",
        )
        for servers, hosts in _group_balancers(balancers, kept_if_the_file_differs)
    ]


def _warn_of_old_processes(balancers: t.Iterable[_Balancer], step: Data) -> list[Data]:
    """Warn about old HAProxy processes. The socket reaches only the newest process, which cannot see the others."""

    def destinations(balancer: _Balancer) -> list[str]:
        addresses = [row.address for row in balancer.disable if row.address and step["leaving"]]
        return [f"dst [{address}]" if ":" in address else f"dst {address}" for address in addresses]

    return [
        build_finding(
            f"HAProxy processes on {hosts} that predate a reload will keep their clients on the old nodes until "
            "hard-stop-after expires.",
            Way(
                "on that host, stop each haproxy process that this command lists, except the newest",
                shell=(f"sudo ss -tnp {shlex.quote(condition)}",),
            ),
        )
        for condition, hosts in _group_balancers(balancers, destinations, " or ")
    ]


def _group_balancers(
    balancers: t.Iterable[_Balancer], find: t.Callable[[_Balancer], list[str]], separator: str = ", "
) -> list[tuple[str, str]]:
    """Group the balancers by finding, so that balancers with the same finding share one warning."""
    hosts = collections.defaultdict(list)
    for balancer in balancers:
        if found := find(balancer):
            hosts[separator.join(dict.fromkeys(found))].append(balancer.name)
    return [(listed, ", ".join(having)) for listed, having in hosts.items()]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step ``haproxy`` against real balancers. Each node is a socket on its own loopback address."""

from __future__ import annotations

import re
import socket
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from ready_files import Controller, Played, closed_port, free_port, node, running

OLD1, OLD2 = node("old1", "127.0.0.11"), node("old2", "127.0.0.12")
DR1, SPARE = node("dr1", "127.0.0.21"), node("spare1", "192.0.2.22")
#: That of dr1 has another name than its node, and that of spare1 another address.
SERVERS = {"old1": "127.0.0.11", "old2": "127.0.0.12", "standby": "127.0.0.21", "spare1": "127.0.0.22"}
PRODUCTION = ["dsm/old1", "dsm/old2", "web/old1", "kmip/old1"]
CONFIGURATION = """
global
    maxconn 32
    nbthread 1
    stats socket {directory}/admin level admin
    stats socket {directory}/operator level operator
defaults
    mode tcp
    timeout connect 5s
    timeout client 1h
    timeout server 1h
frontend service
    bind 127.0.0.1:{port}
    default_backend dsm
backend dsm
    server old1 {old1}
    server old2 {old2}
    server standby {standby} disabled
    server spare1 {spare1} disabled
backend web
    server old1 {old1}
backend kmip
    server old1 {old1}
    server standby {standby} disabled backup
"""
#: Each has a fault, or depends on another backend.
DIFFICULT = """
backend health
    server old1 {old1} check
    server standby {standby} check disabled
backend tracking
    server old1 {old1} track health/old1
    server standby {standby} track health/standby
backend copied
    server old1 {old1} check
    server standby {standby} track copied/old1 disabled
backend unresolved
    server old1 {old1}
    server dr1 dr1.example.test:443 init-addr none disabled
backend weightless
    server old1 {old1}
    server standby {standby} weight 0 disabled
backend template
    server old1 {old1}
    server-template dr 2 dsm.example.test:443 init-addr none
"""


@dataclass
class Balancer:
    directory: Path
    port: int

    def ask(self, command: str) -> str:
        with socket.socket(socket.AF_UNIX) as client:
            client.connect(str(self.directory / "admin"))
            client.sendall(f"{command}\n".encode())
            return client.makefile().read()

    def enabled(self) -> list[str]:
        rows = [line.split(",") for line in self.ask("show stat -1 4 -1").splitlines()[1:] if line]
        return [f"{row[0]}/{row[1]}" for row in rows if not row[17].startswith(("MAINT", "DRAIN"))]

    def connect(self) -> socket.socket:
        return socket.create_connection(("127.0.0.1", self.port), timeout=30)


@dataclass
class Site:
    controller: Controller
    balancers: dict[str, Balancer]
    listeners: dict[str, socket.socket]
    closed_port: int

    def play(self, nodes: list[Any], leaving: list[Any], trial: bool = False, **settings: Any) -> Played:
        """The balancers share this machine, so each runs its tasks in the directory with its sockets."""
        hosts: dict[str, Any] = {"lost": {"ansible_host": "127.0.0.1", "ansible_port": self.closed_port}}
        for name, balancer in self.balancers.items():
            python = str(balancer.directory / "python")
            hosts[name] = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": python}
        step = {"tasks": "haproxy", "settings": {"hosts": ["lb1"], "backend": "dsm", "socket": "admin", **settings}}
        return self.controller.play(step, nodes, leaving, trial=trial, hosts=hosts)

    def enabled(self) -> list[list[str]]:
        return [balancer.enabled() for balancer in self.balancers.values()]


@pytest.fixture
def site(controller: Controller, request: pytest.FixtureRequest) -> Iterator[Site]:
    """A parameter is added to the configuration of lb2."""
    with ExitStack() as stack:
        listeners = {name: stack.enter_context(socket.create_server((at, 0))) for name, at in SERVERS.items()}
        servers = {name: "{}:{}".format(*listener.getsockname()) for name, listener in listeners.items()}
        balancers = {"lb1": start(stack, servers), "lb2": start(stack, servers, getattr(request, "param", ""))}
        yield Site(controller, balancers, listeners, stack.enter_context(closed_port()))


def start(stack: ExitStack, servers: dict[str, str], more: str = "") -> Balancer:
    # The path of a socket must be short.
    directory, port = Path(stack.enter_context(tempfile.TemporaryDirectory())), free_port()
    (directory / "haproxy.cfg").write_text((CONFIGURATION + more).format(directory=directory, port=port, **servers))
    (directory / "python").write_text(f'#!/bin/sh\ncd {directory} && exec {sys.executable} "$@"\n')
    (directory / "python").chmod(0o755)
    argv = ["haproxy", "-db", "-f", str(directory / "haproxy.cfg")]
    stack.enter_context(running(argv, directory / "log", (directory / "operator").exists))
    return Balancer(directory, port)


def test_clients_move_on_each_balancer_and_a_lost_one_gets_a_warning(site: Site) -> None:
    with site.balancers["lb1"].connect() as earlier, site.listeners["old1"].accept()[0] as served:
        served.sendall(b"old")
        assert earlier.recv(3) == b"old"
        site.balancers["lb2"].ask("set server dsm/standby state drain")
        played = site.play([DR1], [OLD1, OLD2], hosts="lost, lb1, lb2", backend=["dsm", "kmip"])
        assert played.problem == ""
        assert earlier.recv(1) == b""
    assert site.enabled() == [["dsm/standby", "web/old1", "kmip/standby"]] * 2
    assert "HAProxy on lb1, lb2 also lists the nodes in web, which this step does not switch" in played.output
    assert "HAProxy on lb1, lb2 will undo the switch" in played.output
    assert "Make the switch permanent" in played.output
    assert "sudo ss -tnp 'dst 127.0.0.11 or dst 127.0.0.12 or dst 127.0.0.22'" in played.output
    assert "HAProxy on lost is unreachable and was not switched" in played.output
    site.listeners["standby"].settimeout(30)
    with site.balancers["lb2"].connect() as later, site.listeners["standby"].accept()[0] as served:
        served.sendall(b"new")
        assert later.recv(3) == b"new"


def test_a_trial_changes_nothing(site: Site) -> None:
    played = site.play([DR1], [OLD1, OLD2], trial=True)
    assert (played.problem, played.changed) == ("", False)
    assert site.enabled() == [PRODUCTION] * 2
    assert "HAProxy on lb1 also lists the nodes in web, kmip" in played.output
    assert "Not tested: that HAProxy can reach the nodes" in played.output


@pytest.mark.parametrize("site", [DIFFICULT], indirect=True, ids=["difficult"])
def test_a_trial_finds_each_server_that_would_get_no_client(site: Site) -> None:
    backends = "tracking, copied, unresolved, weightless, template"
    problem = site.play([DR1], [OLD1], trial=True, hosts=["lb1", "lb2"], backend=backends).problem
    assert "HAProxy on lb1 has no backend tracking" in problem
    assert "lb2 cannot enable tracking/standby, because it tracks health/standby, which is disabled" in problem
    assert "lb2 cannot enable copied/standby, because it tracks copied/old1, which this step disables" in problem
    assert "lb2 cannot enable unresolved/dr1, because dr1.example.test has no address" in problem
    assert "lb2 would not send any clients to standby in the backend weightless" in problem
    assert "lb2 cannot enable template/dr1, because dsm.example.test has no address" in problem


@pytest.mark.slow(reason="runs plain Ansible against a real server")
@pytest.mark.parametrize("site", [DIFFICULT], indirect=True, ids=["difficult"])
def test_a_server_is_enabled_together_with_the_one_that_it_tracks(site: Site) -> None:
    assert site.play([DR1], [OLD1], hosts="lb2", backend="tracking, health").problem == ""
    enabled = site.balancers["lb2"].enabled()
    assert [path for path in enabled if path.startswith(("health", "tracking"))] == [
        "health/standby",
        "tracking/standby",
    ]


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_a_balancer_that_fails_to_enable_keeps_its_old_servers_and_the_other_one_is_switched(site: Site) -> None:
    python = site.balancers["lb2"].directory / "python"
    # It answers the first task only.
    python.write_text(python.read_text().replace("&& exec", "&& mkdir asked && exec"))
    problem = site.play([DR1], [OLD1, OLD2], hosts=["lb2", "lb1"]).problem
    assert "HAProxy on lb2 has not enabled dsm/standby" in problem and "dsm/standby on lb2 may be enabled" in problem
    assert site.enabled() == [["dsm/standby", "web/old1", "kmip/old1"], PRODUCTION]


@pytest.mark.slow(reason="runs plain Ansible against a real server; test_ready_files.py has the rule")
@pytest.mark.parametrize("site", [DIFFICULT], indirect=True, ids=["difficult"])
def test_a_backend_whose_new_server_is_down_keeps_the_old_one(site: Site) -> None:
    address = site.listeners["standby"].getsockname()
    site.listeners["standby"].close()
    problem = site.play([DR1], [OLD1], hosts="lb2", backend="tracking, health").problem
    assert "health/standby as down (Layer4 connection problem)" in problem
    assert "tracking/standby as down" in problem
    enabled = site.balancers["lb2"].enabled()
    assert [path for path in enabled if path.startswith(("health", "tracking"))] == ["health/old1", "tracking/old1"]

    # The node comes up after its first check, and before the end of the wait.
    def listen_once_down() -> socket.socket:
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            if re.search("^health,standby,.*,DOWN,", site.balancers["lb2"].ask("show stat"), re.MULTILINE):
                break
            time.sleep(0.2)
        return socket.create_server(address)

    with ThreadPoolExecutor() as pool:
        late = pool.submit(listen_once_down)
        problem = site.play([DR1], [OLD1], hosts="lb2", backend="health", wait="1m").problem
    late.result().close()
    assert problem == ""


def test_a_trial_names_all_that_is_wrong(site: Site) -> None:
    problem = site.play([DR1], [OLD1, OLD2], trial=True, hosts=["lost", "lb1"], socket="operator").problem
    assert "lost is unreachable" in problem
    assert "HAProxy on lb1 grants only level operator on this socket" in problem


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_it_can_be_repeated_adds_members_and_leads_home(site: Site) -> None:
    assert site.play([DR1], [OLD1, OLD2]).changed
    repeated = site.play([DR1], [OLD1, OLD2])
    assert (repeated.problem, repeated.changed) == ("", False)
    assert "will undo the switch" in repeated.output
    assert site.play([DR1, SPARE], []).problem == ""
    assert site.balancers["lb1"].enabled() == ["dsm/standby", "dsm/spare1", "web/old1", "kmip/old1"]
    home = site.play([OLD1, OLD2], [DR1, SPARE])
    assert home.problem == ""
    assert "will undo the switch" not in home.output
    assert site.balancers["lb1"].enabled() == PRODUCTION


@pytest.mark.slow(reason="runs plain Ansible against a real server")
@pytest.mark.parametrize("trial", [True, False])
@pytest.mark.parametrize(
    ("nodes", "settings", "said"),
    [
        ([DR1, node("dr9", "192.0.2.9")], {}, "has no server for dr9 (192.0.2.9) in the backend dsm"),
        ([DR1], {"backend": "kms"}, "has no backend kms with servers (available: dsm, kmip, web)"),
        ([DR1], {"socket": "missing"}, "No such file or directory): check that it is running and that the socket"),
        ([DR1], {"socket": "operator"}, "add 'level admin'"),
        ([DR1], {"hosts": ["lost"]}, "lost is unreachable"),
    ],
)
def test_no_server_is_disabled_if_the_switch_cannot_work(
    site: Site, nodes: list[Any], settings: dict[str, Any], said: str, trial: bool
) -> None:
    assert said in site.play(nodes, [OLD1, OLD2], trial, **settings).problem
    assert site.enabled() == [PRODUCTION] * 2

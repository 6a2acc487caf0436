# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node with a pod and its neighbours, in network namespaces that have no link to this machine.

The kernel and the programs of the firewall are real. ``systemctl`` is simulated: the lab has the real one.
"""

from __future__ import annotations

import ctypes
import json
import os
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

ROOT = Path(__file__).resolve().parents[3]
NODE, POD = {4: "192.0.2.1", 6: "2001:db8::1"}, {4: "10.244.0.2", 6: "fd00::2"}
#: The last part of the address of each neighbour
NEIGHBOURS = {"controller": 10, "client": 11, "production": 12, "peer": 13, "hsm": 14}
#: Starts and stops the service as its unit says.
SYSTEMCTL = """#!/bin/sh
echo "$1" >>/var/lib/systemctl.log
[ "$1" = restart ] || exit 0
kill "$(cat /var/lib/guard.pid)" 2>/dev/null
unit=/etc/systemd/system/$2
$(sed -n 's/^ExecStartPre=//p' "$unit") || exit 1
$(sed -n 's/^ExecStart=//p' "$unit") >/dev/null 2>&1 </dev/null &
echo $! >/var/lib/guard.pid
"""


def address_of(neighbour: str, version: int) -> str:
    return f"{NODE[version][:-1]}{NEIGHBOURS[neighbour]}"


class Place:
    """A network namespace with mounts of its own. It ends with the process that holds it."""

    def __init__(self) -> None:
        holding = ["unshare", "--net", "--mount", "sh", "-c", "echo; exec cat"]
        self._holder = subprocess.Popen(holding, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self._holder.stdout.readline()
        self.pid = self._holder.pid
        self._programs: list[subprocess.Popen[bytes]] = []
        self.sh("ip link set lo up; sysctl -qw net.ipv6.conf.default.accept_dad=0")

    def sh(self, script: str, stdin: str = "") -> str:
        argv = ["nsenter", f"--target={self.pid}", "--net", "--mount", "sh", "-ec", script]
        done = subprocess.run(argv, input=stdin, capture_output=True, text=True, check=False)
        assert done.returncode == 0 or done.stdout.strip().startswith("{"), done.stdout + done.stderr
        return done.stdout

    def start(self, *argv: str) -> None:
        """Start a program, which ends with this place."""
        self._programs.append(subprocess.Popen(["nsenter", f"--target={self.pid}", "--net", "--mount", *argv]))

    def socket(self, version: int, kind: int = socket.SOCK_STREAM, protocol: int = 0) -> socket.socket:
        def inside() -> socket.socket:
            with open(f"/proc/{self.pid}/ns/net", "rb") as namespace:
                assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0
            return socket.socket(socket.AF_INET if version == 4 else socket.AF_INET6, kind, protocol)

        with ThreadPoolExecutor(1) as thread:
            made = thread.submit(inside).result()
        made.settimeout(1.5)
        return made

    def end(self) -> None:
        for program in self._programs:
            program.terminate()
        for program in self._programs:
            program.wait()
        self._holder.communicate()


class Site:
    """The node has the address translation of Kubernetes: its port 443 leads to the pod, which it masquerades."""

    def __init__(self, program: str) -> None:
        self.node, self.pod, self.outside = Place(), Place(), Place()
        self.program = program
        self._sockets: list[socket.socket] = []
        back_end = "legacy" if program == "iptables-legacy" else "nft"
        self.iptables = {4: f"iptables-{back_end}", 6: f"ip6tables-{back_end}"}
        self._install(program, back_end)
        self._connect()

    def _install(self, program: str, back_end: str) -> None:
        self.node.sh("""
            mount -t tmpfs none /run; mkdir /run/etc /run/work
            mount -t overlay none -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work /etc""")
        self.node.sh("for path in /var/lib /etc/systemd/system /usr/local/sbin; do mount -t tmpfs none $path; done")
        self.node.sh("cat >/usr/local/sbin/systemctl; chmod +x /usr/local/sbin/systemctl", SYSTEMCTL)
        self.node.sh(f"ln -s /usr/sbin/iptables-{back_end} /usr/local/sbin/iptables")
        if program != "nft":
            self.node.sh("ln -s /bin/false /usr/local/sbin/nft")

    def _connect(self) -> None:
        self.node.sh(f"""
            ip link add eth0 type veth peer name eth0 netns {self.outside.pid}
            ip link add cni0 type veth peer name eth0 netns {self.pod.pid}
            ip addr add {NODE[4]}/24 dev eth0; ip addr add {NODE[6]}/64 dev eth0; ip link set eth0 up
            ip addr add 10.244.0.1/24 dev cni0; ip addr add fd00::1/64 dev cni0; ip link set cni0 up
            sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1""")
        self.pod.sh(f"""
            ip addr add {POD[4]}/24 dev eth0; ip addr add {POD[6]}/64 dev eth0; ip link set eth0 up
            ip route add default via 10.244.0.1; ip route add default via fd00::1""")
        addresses = [f"{address_of(name, 4)}/24" for name in NEIGHBOURS]
        addresses += [f"{address_of(name, 6)}/64" for name in NEIGHBOURS]
        self.outside.sh("".join(f"ip addr add {address} dev eth0;" for address in addresses) + "ip link set eth0 up")
        for version, target in ((4, f"{POD[4]}:8443"), (6, f"[{POD[6]}]:8443")):
            self.node.sh(f"""
                {self.iptables[version]} -w -t nat -A PREROUTING -i eth0 -p tcp --dport 443 -j DNAT --to {target}
                {self.iptables[version]} -w -t nat -A POSTROUTING -o eth0 -j MASQUERADE
                {self.iptables[version]} -w -t mangle -A PREROUTING -m conntrack --ctstate ESTABLISHED -j ACCEPT""")

    def module(self, **arguments: Any) -> dict[str, Any]:
        """Run ``node_firewall`` on the node, and return its result."""
        module = "ansible_collections.kmsops.fortanix_dsm.plugins.modules.node_firewall"
        script = f"PYTHONPATH={ROOT}/build/collections {sys.executable} -m {module}"
        return json.loads(self.node.sh(script, json.dumps({"ANSIBLE_MODULE_ARGS": arguments})))

    def isolate(self, **more: Any) -> dict[str, Any]:
        def both(name: str) -> list[str]:
            return [address_of(name, 4), address_of(name, 6)]

        allowed = [f"{address_of('hsm', 4)}:1792", f"https://[{address_of('hsm', 6)}]:1792/keys"]
        usual = {"address": NODE[4], "peers": both("peer"), "checkers": both("controller"), "allowed": allowed}
        return self.module(state="present", **{**usual, **more})

    def rules(self) -> str:
        """Return all rules of the node, without the counters of packets."""
        saved = "; ".join(f"{program}-save | grep -v '^[#:]'" for program in self.iptables.values())
        return self.node.sh(f"{saved}; /usr/sbin/nft list tables")

    def listen(self, place: Place, version: int, port: int) -> socket.socket:
        listener = self._kept(place.socket(version))
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        listener.bind(("0.0.0.0" if version == 4 else "::", port))
        listener.listen(64)
        return listener

    def connection(self, source: str, target: str, port: int, version: int) -> socket.socket:
        """Connect from the ``node``, the ``pod`` or a neighbour, to one of them."""
        own = {"node": self.node, "pod": self.pod}
        client = self._kept(own.get(source, self.outside).socket(version))
        if source not in own:
            client.bind((address_of(source, version), 0))
        client.connect(
            ({"node": NODE, "pod": POD}[target][version] if target in own else address_of(target, version), port)
        )
        return client

    def passes(self, source: str, target: str, port: int, version: int = 4) -> bool:
        """Return whether a connection is accepted or refused, and not dropped."""
        try:
            self.connection(source, target, port, version)
        except ConnectionRefusedError:
            return True
        except TimeoutError:
            return False
        return True

    def _kept(self, made: socket.socket) -> socket.socket:
        self._sockets.append(made)
        return made

    def end(self) -> None:
        for made in self._sockets:
            made.close()
        self.node.sh("kill $(cat /var/lib/guard.pid) || true")
        for place in (self.node, self.pod, self.outside):
            place.end()


@pytest.fixture
def site_with() -> Iterator[Callable[[str], Site]]:
    if os.geteuid():
        pytest.skip("network namespaces need root")
    sites: list[Site] = []

    def build(program: str) -> Site:
        sites.append(Site(program))
        return sites[-1]

    yield build
    for site in sites:
        site.end()


@pytest.fixture(params=["nft", "iptables-nft", "iptables-legacy"])
def site(request: pytest.FixtureRequest, site_with: Callable[[str], Site]) -> Site:
    return site_with(request.param)

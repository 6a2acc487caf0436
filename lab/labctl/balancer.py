# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The load balancer of a profile that has one: this machine's HAProxy, in a network namespace of the lab.

It has the service address, terminates TLS, and answers 503 if none of its nodes is healthy. It knows all DSM hosts,
and its runtime socket enables those that it is to use. A second port, that of KMIP, has a backend of its own, which
passes TLS through. The stand-in speaks no KMIP, so that port leads to its API, too.
"""

from __future__ import annotations

import csv
import socket
from collections.abc import Collection
from pathlib import Path

from labctl import namespaces, paths, tls
from labctl.errors import LabError
from labctl.process import patience, run
from labctl.topology import BALANCER_NAMESPACE, SERVICE_ADDRESS, SERVICE_NAME, Host, Topology

SOCKET = "haproxy.sock"
#: The load balancer has no SSH server, so the store has its directory here, with the socket.
ON_THE_STORE = "/run/haproxy"
API_BACKEND = "dsm"
KMIP_BACKEND = "kmip"
BACKENDS = (API_BACKEND, KMIP_BACKEND)
_KMIP_PORT = 5696
_DISABLED = "MAINT"


def directory() -> Path:
    return paths.STATE / "balancer"


def prepare(authority: tls.Authority) -> None:
    """Issue its certificate. HAProxy looks for the key under the name of the certificate, with .key appended."""
    place = directory()
    place.mkdir()
    authority.issue(SERVICE_NAME, [SERVICE_NAME], [SERVICE_ADDRESS], place / "service.crt", place / "service.crt.key")


def configuration(topology: Topology) -> str:
    """The configuration of HAProxy, in which only the members of production are enabled."""
    servers = "\n".join(
        f"    server {host.name} {host.address}:443 {'enabled' if host in topology.members else 'disabled'}"
        for host in topology.dsm_hosts
    )
    return f"""\
global
    maxconn 256
    nbthread 1
    stats socket unix@{directory() / SOCKET} mode 600 level admin

defaults
    mode http
    option redispatch
    timeout connect 5s
    timeout check 10s
    timeout client 60s
    timeout server 60s

frontend service
    bind {SERVICE_ADDRESS}:443 ssl crt {directory() / "service.crt"}
    default_backend {API_BACKEND}

backend {API_BACKEND}
    balance roundrobin
    option httpchk GET /sys/v1/health
    http-check expect status 204
    default-server ssl verify required ca-file {paths.STATE / "tls" / "ca.crt"} verifyhost {SERVICE_NAME}
    default-server check inter 2s fall 3 rise 1
{servers}

listen {KMIP_BACKEND}
    mode tcp
    bind {SERVICE_ADDRESS}:{_KMIP_PORT}
    default-server check inter 2s fall 3 rise 1
{servers}
"""


def start(topology: Topology) -> None:
    """Start HAProxy as a daemon. It listens when this returns."""
    file = directory() / "haproxy.cfg"
    file.write_text(configuration(topology), encoding="utf-8")
    run(namespaces.command(BALANCER_NAMESPACE, "haproxy", "-D", "-f", str(file)))


def stop() -> None:
    """End HAProxy, if it runs. It is found by its namespace, because an interrupted `up` could not note its ID."""
    namespaces.end_processes(BALANCER_NAMESPACE)


def use(topology: Topology, chosen: Collection[Host]) -> None:
    """Send clients to the healthy ones of these hosts, and to no others."""
    # The others go first, so that clients are never spread over two clusters.
    others = [host for host in topology.dsm_hosts if host not in chosen]
    commands = [f"disable server {backend}/{host.name}" for backend in BACKENDS for host in others]
    commands += [f"enable server {backend}/{host.name}" for backend in BACKENDS for host in chosen]
    refusal = _ask("; ".join(commands))
    if refusal:
        raise LabError(f"the load balancer did not change its nodes: {refusal}", "lab/lab down, then lab/lab up")


def nodes(backend: str = API_BACKEND) -> dict[str, bool]:
    """The names of the hosts that a backend uses, and whether it takes each for healthy."""
    rows = csv.DictReader(_ask("show stat").splitlines())
    servers = [row for row in rows if row["# pxname"] == backend and row["svname"] not in ("FRONTEND", "BACKEND")]
    return {row["svname"]: row["status"].startswith("UP") for row in servers if row["status"] != _DISABLED}


def _ask(command: str) -> str:
    """Send a line to the runtime socket, and return the answer."""
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(patience(10))
            connection.connect(str(directory() / SOCKET))
            connection.sendall(f"{command}\n".encode())
            with connection.makefile(encoding="utf-8") as answer:
                return answer.read().strip()
    except OSError as error:
        raise LabError(f"the load balancer does not answer: {error}", "lab/lab down, then lab/lab up") from error

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the production cluster with the commands of an operator: create, token, joins, and a wait for its health.

Two faults of the stand-in save time meanwhile: new Node objects already have their label, and the first database of
each data centre does not stream, as there is no data yet.
"""

from __future__ import annotations

import http.client
import ssl

from labctl import balancer, contrary, faults, inventory, namespaces, network, paths
from labctl.errors import LabError
from labctl.podman import in_container
from labctl.process import await_condition, each
from labctl.progress import Progress
from labctl.topology import CONTROLLER_NAMESPACE, PREFIX, Host, Topology

KUBECONFIG = "/etc/kubernetes/admin.conf"
KUBE = ("env", f"KUBECONFIG={KUBECONFIG}")
BORN_LABELLED, NO_BOOTSTRAP = "birth-label", "no-bootstrap"


def form(topology: Topology, progress: Progress) -> None:
    openers = {host.site: host for host in reversed(topology.members)}
    for host in topology.members:
        faults.set_fault([host], BORN_LABELLED, {"datacenter": host.site.name})
    faults.set_fault(openers.values(), NO_BOOTSTRAP, {})
    try:
        _form(topology, list(openers.values()), progress)
    finally:
        for knob in (BORN_LABELLED, NO_BOOTSTRAP):
            faults.clear(topology.members, knob)


def _form(topology: Topology, openers: list[Host], progress: Progress) -> None:
    """``openers``: the first member of each data centre. They join in parallel, all others one by one."""
    first = topology.members[0]
    progress.say(f"{first.name}: sdkms-cluster create")
    create = ["sdkms-cluster", "create", f"--self={first.address}/{PREFIX}", "--config", inventory.config_path(first)]
    in_container(first.container, _as_run_on(first, create), timeout=180)
    if first.contrary:
        in_container(first.container, contrary.INSTALL_CERTIFICATE)
    await_health([first], "plain", timeout=60)
    others = topology.members[1:]
    if others:
        progress.say(f"{first.name} serves; {', '.join(host.name for host in others)}: sdkms-cluster join")
    each([host for host in others if host in openers], lambda host: join(first, host, alone=False))
    for host in others:
        if host not in openers:
            join(first, host, alone=False)
    serve(topology, progress)


def serve(topology: Topology, progress: Progress) -> None:
    """Route the service address to the first member, unless a load balancer has it, and that of each site to its first
    member. Wait until all members are healthy."""
    if not topology.balancer:
        network.lead_service_to(topology, topology.members[0])
    for site, host in {host.site: host for host in reversed(topology.members)}.items():
        network.lead_service_to(topology, host, site.service_address)
    await_health(topology.members, "all", timeout=120)
    progress.say("every member answers healthy for all")
    if topology.balancer:
        await_condition("every member in the load balancer", lambda: all(balancer.nodes().values()), timeout=30)
        progress.say("the load balancer uses every member")


def join(first: Host, host: Host, *, alone: bool = True) -> None:
    """Join a host to the cluster of ``first`` with a new token. Its Node object is created with its label.

    ``alone`` is False if the caller sets the fault for this.
    """
    token = in_container(first.container, [*KUBE, "kubeadm", "token", "create"]).stdout.strip()
    argv = ["sdkms-cluster", "join", f"--peer={first.address}", f"--token={token}"]
    if alone:
        faults.set_fault([host], BORN_LABELLED, {"datacenter": host.site.name})
    try:
        in_container(host.container, _as_run_on(host, argv), timeout=300, secrets=[token])
    finally:
        if alone:
            faults.clear([host], BORN_LABELLED)


def _as_run_on(host: Host, argv: list[str]) -> list[str]:
    """Return a command line of ``sdkms-cluster`` with what the appliance of a host needs."""
    return contrary.command(argv, host.address, PREFIX) if host.contrary else argv


def standin(host: Host, module: str, *argv: str, timeout: float = 60.0) -> str:
    """Run a module of the stand-in on a host as root, and return its output."""
    command = ["env", "PYTHONPATH=/opt/standin", "python3", "-m", f"standin.{module}", *argv]
    return in_container(host.container, command, timeout=timeout).stdout


def tool(host: Host, name: str, *argv: str, timeout: float = 60.0) -> str:
    """Run one of the stand-in's tools on a host as root, and return its output."""
    return in_container(host.container, [f"{inventory.TOOLS}/{name}", *argv], timeout=timeout).stdout


def healthy_member(topology: Topology) -> Host:
    """The first member whose plain health check succeeds. Raises LabError if there is none."""
    for host in topology.members:
        if health(host, "plain") == 204:
            return host
    raise LabError("no member of production is healthy", "look with lab/lab status")


def health(host: Host, question: str, *, timeout: float = 3.0) -> int | None:
    """The status code of a health check (plain, quorum or all) from the controller, or None without a response."""
    return health_at(host.address, question, timeout=timeout, port=contrary.API_PORT if host.contrary else 443)


def health_at(address: str, question: str, *, timeout: float = 3.0, port: int = 443) -> int | None:
    """The same for any address of the lab."""
    query = "" if question == "plain" else f"?consistency={question}"

    def ask() -> int | None:
        context = ssl.create_default_context(cafile=str(paths.STATE / "tls" / "ca.crt"))
        connection = http.client.HTTPSConnection(address, port, timeout=timeout, context=context)
        try:
            connection.request("GET", f"/sys/v1/health{query}")
            return connection.getresponse().status
        except OSError, http.client.HTTPException:
            return None
        finally:
            connection.close()

    return namespaces.inside(CONTROLLER_NAMESPACE, ask)


def await_health(members: tuple[Host, ...] | list[Host], question: str, *, timeout: float) -> None:
    """Wait until the health check of all ``members`` returns 204."""

    def one(host: Host) -> None:
        seen: list[int | None] = [None]

        def healthy() -> bool:
            seen[0] = health(host, question)
            if seen[0] != 204:
                raise LabError(f"{host.name} answers {seen[0] or 'nothing'}")
            return True

        await_condition(f"health ({question}) of {host.name}", healthy, timeout=timeout, interval=0.3)

    each(members, one)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who reaches whom on a simulated site: names, ports, SSH, HTTPS and buckets."""

from __future__ import annotations

import errno
import json
import os
import re
import socket
import ssl
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any
from unittest import mock

import site_firewall
from ansible.errors import AnsibleConnectionFailure
from site_api import api, trusted, unverified
from site_constants import BACKUP, BALANCER_ADDRESS, DOMAIN, SERVICE, SERVICE_ADDRESS, STORE_HOST
from site_files import TOP, Files, RemoteFiles
from site_world import Cluster, Host, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import client
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import endpoint, password_delivery

#: Replaces ``ssl.SSLContext``: a module that looks at an untrusted certificate gets an empty one.
TLS_CONTEXT = mock.MagicMock(
    **{"return_value.wrap_socket.return_value.__enter__.return_value.getpeercert": lambda **_form: b""}
)


class Network:
    """The network of the site, as the host ``here`` sees it."""

    def __init__(self, world: World, here: Host) -> None:
        self._world, self._here = world, here

    @property
    def permissions(self) -> list[str]:
        """Permissions of the canary's app."""
        return self._world.permissions

    def patches(self) -> Iterator[Any]:
        """Yield patches for the functions that open connections."""
        yield mock.patch.object(socket, "create_connection", lambda to, *_rest, **_more: self._open(*to))
        yield mock.patch.object(socket, "getaddrinfo", self.resolve)
        yield mock.patch.object(socket, "gethostname", self._read_hostname)
        yield mock.patch.object(client, "_build_tls_context", lambda ca_path, ca_pem: ca_path or ca_pem)
        yield mock.patch.object(ssl, "SSLContext", TLS_CONTEXT)
        yield mock.patch.object(endpoint.SftpEndpoint, "connect", lambda there: self._sftp(there.host))
        yield mock.patch.object(password_delivery, "open_password_session", self._log_in)
        yield mock.patch.object(client, "_Connection", lambda to, ca, _timeout: Connection(self, to, ca))

    def _read_hostname(self) -> str:
        return self._here.hostname.upper() if self._here.has_capitals else self._here.hostname

    def reach(self, address: str, port: int) -> Host:
        """Return the host that answers there, or raise the error of a socket."""
        there, controller = self._at(address), self._here.name in self._world.controllers
        if self._world.has_jump_host and self._here.name == "localhost":
            raise OSError(errno.ENETUNREACH, os.strerror(errno.ENETUNREACH))
        if there is None:
            raise TimeoutError("timed out")
        is_api = port == self._world.appliance.port
        if is_api and self._here.name == STORE_HOST and not self._world.store_reaches_api:
            raise ConnectionRefusedError("refused") if self._world.rejecting else TimeoutError("timed out")
        if site_firewall.drops(self._here, there, port):
            raise TimeoutError("timed out")
        by_the_site = [host for host in (there, self._here) if host.isolated and not host.rules]
        isolated = there.production != self._here.production and bool(by_the_site)
        # Only controllers reach port 443 of an isolated node. Hosts of its region reach its other ports.
        isolated = isolated or (there in by_the_site and is_api and there is not self._here)
        if isolated and not controller and self._world.rejecting:
            raise ConnectionRefusedError("refused")
        hidden = there.production and address not in (SERVICE, SERVICE_ADDRESS) and self._world.behind_balancer
        hidden = hidden or (there.production and controller and self._world.cut_off)
        if not there.alive or hidden or (isolated and not controller):
            raise TimeoutError("timed out")
        is_other_api = port in (443, 8443) and not is_api
        if is_other_api or (port != 22 and self._world.cluster_of(there) is None):
            raise ConnectionRefusedError("refused")
        return there

    def is_balancer(self, address: str) -> bool:
        """Whether this name or address belongs to the load balancer."""
        return self._world.balancer and address in (SERVICE, BALANCER_ADDRESS)

    def node_at(self, endpoint: client.ApiEndpoint) -> Host | None:
        """The node that gets the requests for an endpoint; None if that is a load balancer without a working node."""
        if self.is_balancer(endpoint.address):
            return self._world.node_for_clients()
        return self.reach(endpoint.address, endpoint.port)

    def cluster_at(self, endpoint: client.ApiEndpoint) -> Cluster | None:
        """The cluster whose API answers there; None if that is a load balancer without a working node."""
        there = self.node_at(endpoint)
        if there is None:
            return None
        cluster = self._world.clusters[there.cluster]
        cluster.release = there.release
        return cluster

    def responds(self, cluster: Cluster, here: Host, path: str) -> bool:
        """Whether enough databases of a cluster are running for this node to answer a request."""
        places = {name: cluster.datacenters.get(name, "dc1") for name in cluster.nodes}
        running = [name for name in places if self._world.runs(name, cluster)]
        near = [place for place in places.values() if place == places.get(here.name)]
        if "/health" not in path and not path.endswith("/version"):
            local = sum(places[name] == places.get(here.name) for name in running)
            return local > len(near) // 2 or len(running) > len(places) // 2
        needed = {"quorum": len(places) // 2 + 1, "all": len(places)}.get(path.partition("consistency=")[2], 0)
        return here.database and len(running) >= needed

    def _at(self, address: str) -> Host | None:
        if address in (SERVICE, SERVICE_ADDRESS):
            if self._world.balancer_target and not self._world.balancer:
                return self._world.hosts[self._world.balancer_target]
            return next(iter(self._world.members(self._world.service)), None)
        return self._world.host_at(address)

    def _sftp(self, address: str) -> Files:
        if self._world.delivers_as_configured:
            try:
                return RemoteFiles(TOP / "hosts" / self.reach(address, 22).name)
            except OSError as error:
                remedy = "Start that host if it is down, or check its name, the route and the firewall from the store."
                raise Refused(f"{address!r} cannot be reached: {error}.", "SSH_UNREACHABLE", remedy) from None
        # The landing host is a directory on the store host.
        return Files(
            TOP / "hosts" / (STORE_HOST if address == BACKUP["scp"]["server_ip"] else self.reach(address, 22).name)
        )

    @contextmanager
    def _log_in(self, target: Any, password: str) -> Iterator[Files]:
        """Replaces a login with a password. Each one is noted in the file ``logins``."""
        files = self._sftp(target.host)
        there = self._world.host_at(target.host)
        with open(TOP / "logins", "a", encoding="utf-8") as log:
            log.write(f"{target.label}\n")
        if self._world.delivers_as_configured and (there is None or password != there.scp_password):
            raise password_delivery.UndeliverableError(password_delivery.PASSWORD, "the login is refused")
        yield files

    def _open(self, address: str, port: int) -> Any:
        if not self.is_balancer(address):
            self.reach(address, port)
        elif port != 443:
            raise ConnectionRefusedError("refused")
        return mock.MagicMock()

    def resolve(self, name: str, *_unused: Any, **_more: Any) -> list[Any]:
        if self._world.has_jump_host and self._here.name == "localhost":
            raise socket.gaierror(f"{name} is not known")
        if self.is_balancer(name):
            return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (BALANCER_ADDRESS, 0))]
        there = (
            None if name == SERVICE and (self._world.behind_balancer or self._world.virtual_address) else self._at(name)
        )
        if there is None and name not in (SERVICE, SERVICE_ADDRESS):
            raise socket.gaierror(f"{name} is not known")
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (there.address if there else SERVICE_ADDRESS, 0))]


class Connection:
    """Replaces an HTTPS connection to the DSM API."""

    length = 0
    connected = False

    def __init__(self, network: Network, endpoint: client.ApiEndpoint, authority: str | None) -> None:
        self._network, self._endpoint, self._authority = network, endpoint, authority
        self.status, self._body = 0, b""

    def request(self, method: str, path: str, body: bytes | None, headers: Mapping[str, str]) -> None:
        node, cluster = self._network.node_at(self._endpoint), self._network.cluster_at(self._endpoint)
        # The load balancer has a certificate of its own.
        if cluster and cluster.self_signed and not self._network.is_balancer(self._endpoint.address):
            raise unverified(18, "self-signed certificate")
        if not trusted(self._authority):
            raise unverified(20, "unable to get local issuer certificate")
        if node is None or cluster is None or node.starts_in:
            self.status, self._body = 503, b"<html><body><h1>503 Service Unavailable</h1></body></html>"
            return
        self.status, answer = api(cluster, method, path, json.loads(body or b"{}"), headers)
        if not self._network.responds(cluster, node, path):
            self.status = 503
        if path.startswith("/sys/v1/apps/"):
            answer = {"default_group": "g1", "groups": {"g1": self._network.permissions}}
        self._body = json.dumps(answer).encode()

    def getresponse(self) -> Connection:
        return self

    def getheader(self, _name: str) -> None:
        """Return no header, because there is neither a cache nor a proxy."""

    def read(self, _limit: int) -> bytes:
        return self._body

    def close(self) -> None:
        """Nothing to close."""


def real_buckets(network: Network, args: Mapping[str, Any]) -> Iterator[Any]:
    """Yield patches that let a module reach its buckets, if a test runs them on loopback."""
    sources = [*(args.get("sources") or ()), *(args.get("skipped_sources") or ())]
    endpoints = [str(source["bucket"].get("endpoint")) for source in sources if isinstance(source.get("bucket"), dict)]
    ports = re.findall(r"http://127\.0\.0\.1:(\d+)", " ".join(endpoints))

    def resolve(name: str, port: Any = 0, *_unused: Any, **_more: Any) -> list[Any]:
        if name == "127.0.0.1" and str(port) in ports:
            return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (name, port))]
        return network.resolve(name)

    if ports:
        yield mock.patch.dict(os.environ, SITE_BUCKET_PORTS=" ".join(ports))
        yield mock.patch.object(socket, "getaddrinfo", resolve)


def connect(world: World, where: str) -> Host:
    """Return the host with this name or address, or fail as SSH does if the controller cannot reach it."""
    # Unless a site has a host of that name, landing is a directory on the store host.
    names = (where.lower().removesuffix(DOMAIN), STORE_HOST if where == "landing" and where not in world.hosts else "")
    here = next(host for host in world.hosts.values() if host.name in names or host.address == where)
    if not here.alive or (here.production and (world.behind_balancer or world.cut_off)):
        why = f"ssh: connect to host {here.address} port 22: Connection timed out"
        if world.has_jump_host:
            why = "Connection timed out during banner exchange\r\nConnection to UNKNOWN port 65535 timed out"
        raise AnsibleConnectionFailure(f"Failed to connect to the host via ssh: {why}")
    return here

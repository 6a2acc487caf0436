# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs modules on the hosts of a simulated site (:mod:`playbook_site`).

Each module runs in the process of Ansible. Its paths lead into the directory of its host, its connections to other
simulated hosts. The site answers its commands, and waiting takes no time.
"""

from __future__ import annotations

import builtins
import errno
import importlib
import io
import json
import multiprocessing
import os
import pickle
import platform
import re
import shlex
import shutil
import socket
import ssl
import subprocess
import sys
import time
from base64 import b64encode
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, redirect_stdout
from dataclasses import replace
from functools import partialmethod
from itertools import chain
from pathlib import Path
from signal import SIGKILL
from types import SimpleNamespace
from typing import Any
from unittest import mock

import fake_node
import module_run
import site_clock
import site_firewall
import yaml
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.executor import task_executor
from ansible.module_utils import basic
from ansible.plugins.action import ActionBase
from playbook_site import (
    API_CA,
    API_KEY,
    BACKUP,
    BALANCER_ADDRESS,
    DROP,
    NODES,
    OUT_OF_REGION,
    ROOT,
    SERVICE,
    SERVICE_ADDRESS,
    STORE,
    STORE_HOST,
    TLS,
    Cluster,
    Host,
    World,
    deliver,
    opened,
)
from site_appliance import DOCKER0

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import client
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused, TimedOut
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import (
    CompletedCommand,
    OperationResult,
    Runner,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.firewall import node_firewall
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan import plan_result
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import endpoint, password_delivery
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import staged_names
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.staging import (
    build_staged_result,
    read_published_file,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import controller_probe
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.observation_cache import ObservationCache

HOST_PYTHON = "3.8.10"
#: The directory of the site. In practice, commands can begin in any directory.
TOP = Path(os.environ.get("DSM_PRACTICE_SITE") or Path.cwd())
KUBECONFIG = "/etc/kubernetes/admin.conf"
#: Paths that every host has for itself, except those below :data:`SHARED`.
OWN = re.compile("/(data|etc|home|mnt|opt|root|run|srv|var)(/|$)")
SHARED = (str(TOP), str(ROOT), sys.prefix, sys.base_prefix)
OURS = sorted(path.stem for path in (ROOT / "plugins" / "modules").glob("*.py"))
TABLES = "Keyspace: public\n\t\tTable: keys\n\t\tSpace used (live): 9\n\t\tMemtable data size: 0\n----------------\n"
BUILTIN = ("copy", "file", "find", "lineinfile", "ping", "slurp", "stat", "tempfile")
#: Replaces ``ssl.SSLContext``: a module that looks at an untrusted certificate gets an empty one.
TLS_CONTEXT = mock.MagicMock(
    **{"return_value.wrap_socket.return_value.__enter__.return_value.getpeercert": lambda **_form: b""}
)


# -- files ------------------------------------------------------------------------------------------------------------


def disk(root: Path) -> Iterator[Any]:
    """Yield patches that redirect the paths of a host to ``root``."""

    def placed(path: Any) -> Any:
        text = os.fsdecode(path) if isinstance(path, (str, bytes, os.PathLike)) else ""
        if not OWN.match(text) or text.startswith(SHARED):
            return path
        return os.fsencode(f"{root}{text}") if isinstance(path, bytes) else f"{root}{text}"

    def one(function: Callable[..., Any]) -> Callable[..., Any]:
        return lambda path, *rest, **more: function(placed(path), *rest, **more)

    def two(function: Callable[..., Any]) -> Callable[..., Any]:
        return lambda old, new, *rest, **more: function(placed(old), placed(new), *rest, **more)

    yield mock.patch.object(builtins, "open", one(builtins.open))
    yield mock.patch.object(io, "open", one(io.open))
    for name in (
        "access", "chmod", "getxattr", "listdir", "listxattr", "lstat", "mkdir", "open", "readlink", "remove", "rmdir",
        "scandir", "setxattr", "stat", "statvfs", "unlink", "utime",
    ):  # fmt: skip
        if hasattr(os, name):  # macOS has no extended attributes here
            yield mock.patch.object(os, name, one(getattr(os, name)))
    for name in ("link", "rename", "replace", "symlink"):
        yield mock.patch.object(os, name, two(getattr(os, name)))
    yield mock.patch.object(os, "chown", lambda *_unused, **_more: None)


def read_only(top: str) -> Iterator[Any]:
    """Yield patches that let everything below ``top`` behave as a file system that is mounted read-only."""

    def inside(path: Any, directory: int | None = None) -> bool:
        if isinstance(path, int):
            return False
        start = os.getcwd() if directory is None else os.readlink(f"/proc/self/fd/{directory}")
        return Path(start, os.fsdecode(path)).is_relative_to(top)

    def guarded(owner: Any, name: str, writes: Callable[..., Any], position: int = 0) -> Any:
        function = getattr(owner, name)

        def call(*given: Any, **more: Any) -> Any:
            if inside(given[position], more.get("dir_fd", more.get("dst_dir_fd"))) and writes(*given, **more):
                raise OSError(errno.EROFS, os.strerror(errno.EROFS), os.fspath(given[position]))
            return function(*given, **more)

        return mock.patch.object(owner, name, call)

    def always(*_given: Any, **_more: Any) -> bool:
        return True

    def access(path: Any, mode: int, **more: Any) -> bool:
        return not (mode & os.W_OK and inside(path)) and allowed(path, mode, **more)

    def statvfs(path: Any) -> os.statvfs_result:
        found = measured(path)
        return os.statvfs_result((*found[:8], found.f_flag | os.ST_RDONLY, found.f_namemax)) if inside(path) else found

    allowed, measured = os.access, os.statvfs
    for owner in (builtins, io):
        yield guarded(owner, "open", lambda _path, mode="r", *_rest, **_more: set(mode) & set("wax+"))
    yield guarded(os, "open", lambda _path, flags, *_rest, **_more: flags & (os.O_WRONLY | os.O_RDWR | os.O_TRUNC))
    yield guarded(os, "mkdir", lambda path, *_rest, **_more: not os.path.lexists(path))
    for name in ("chmod", "remove", "rmdir", "setxattr", "unlink", "utime"):
        yield guarded(os, name, always)
    for name in ("link", "rename", "replace", "symlink"):
        yield guarded(os, name, always, position=1)
    yield mock.patch.object(os, "access", access)
    yield mock.patch.object(os, "statvfs", statvfs)


def files_of(world: World, name: str) -> Iterator[Any]:
    """Yield all patches for the files of a host. Each has to be entered before the next one is asked for."""
    root = TOP / "hosts" / name
    if OWN.match(str(TOP)):
        # A module that creates a directory of the site looks for its parents, such as /home, on its own host.
        Path(f"{root}{TOP.parent}").mkdir(parents=True, exist_ok=True)
    if name == STORE_HOST and world.store_read_only:
        yield from read_only(f"{root}{STORE}")
    yield from disk(root)
    if world.delivers_as_configured:
        # The real one asks the kernel for the path of an open file, which is not the path that the host knows.
        yield mock.patch.object(
            endpoint.LocalSession, "fetch", lambda _session, following: Files(root).fetch(following)
        )


# -- network ----------------------------------------------------------------------------------------------------------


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
        yield mock.patch.object(socket, "gethostname", lambda: self._here.name)
        yield mock.patch.object(client, "_build_tls_context", lambda ca_path, ca_pem: ca_path or ca_pem)
        yield mock.patch.object(ssl, "SSLContext", TLS_CONTEXT)
        yield mock.patch.object(endpoint.SftpEndpoint, "connect", lambda there: self._sftp(there.host))
        yield mock.patch.object(password_delivery, "open_password_session", self._log_in)
        yield mock.patch.object(client, "_Connection", lambda to, ca, _timeout: Connection(self, to, ca))

    def reach(self, address: str, port: int) -> Host:
        """Return the host that answers there, or raise the error of a socket."""
        there, controller = self._at(address), self._here.name in self._world.controllers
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
        if self.is_balancer(name):
            return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (BALANCER_ADDRESS, 0))]
        there = (
            None if name == SERVICE and (self._world.behind_balancer or self._world.virtual_address) else self._at(name)
        )
        if there is None and name not in (SERVICE, SERVICE_ADDRESS):
            raise socket.gaierror(f"{name} is not known")
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (there.address if there else SERVICE_ADDRESS, 0))]


class Files(endpoint.LocalSession):
    """Replaces an SFTP session with the host whose root directory is ``root``."""

    def __init__(self, root: Path) -> None:
        self._root = root

    def lstat(self, path: str) -> Any:
        return super().lstat(self._placed(path))

    def listdir(self, path: str) -> Any:
        return super().listdir(self._placed(path))

    def realpath(self, path: str) -> str:
        return super().realpath(self._placed(path)).removeprefix(str(self._root)) or "/"

    def read(self, path: str, limit: int) -> bytes:
        return super().read(self._placed(path), limit)

    def fetch(self, following: Callable[[int], Any]) -> Iterator[tuple[Any, bytes]]:
        while (piece := following(endpoint.LONGEST)) is not None:
            yield piece, Path(self._placed(piece.path)).read_bytes()[piece.start : piece.end]

    def write(self, path: str, pieces: Sequence[bytes]) -> None:
        Path(self._placed(path)).write_bytes(b"".join(pieces))

    def remove(self, path: str) -> None:
        os.unlink(self._placed(path))

    def space(self, _path: str) -> None:
        """The disks of the site have no size."""

    def _placed(self, path: str) -> str:
        return path if path.startswith(str(self._root)) else f"{self._root}{path}"


class RemoteFiles(Files):
    """Tells only what SFTP does: it has no time of the last change of a file's inode."""

    def lstat(self, path: str) -> Any:
        return endpoint.FileAttributes(*super().lstat(path)[:3])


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


def unverified(code: int, message: str) -> ssl.SSLCertVerificationError:
    """Return the error of a TLS handshake with this code and message of OpenSSL."""
    error = ssl.SSLCertVerificationError("certificate verify failed")
    error.verify_code, error.verify_message = code, message
    return error


def trusted(authority: str | None) -> bool:
    """Whether ``authority``, a path or PEM text, is the CA of the API's certificate."""
    certificate = (authority or "").strip()
    if certificate.startswith(str(TOP)):
        certificate = Path(certificate).read_text("ascii").strip()
    return certificate == API_CA or (certificate.startswith("-----BEGIN") and certificate in TLS.read_text("ascii"))


def api(cluster: Cluster, method: str, path: str, body: dict[str, Any], headers: Mapping[str, str]) -> tuple[int, Any]:
    """Return the status and body of the DSM API. Encryption does not change texts, and the ID of a key is its name."""
    what = path.rsplit("/", 1)[-1]
    if not cluster.opens or cluster.starting:
        cluster.starting = max(0, cluster.starting - 1)
        return 503, {}
    if what.startswith("health") or what == "terminate":
        return 204, {}
    if what == "version":
        return 200, {"version": cluster.release, "server_mode": cluster.server_mode}
    if what == "auth":
        known = cluster.has_apps and headers["Authorization"] == f"Basic {cluster.api_key}"
        return (200, {"access_token": "t"}) if known else (401, {})
    if what.startswith("app?"):
        return 200, {}
    if method == "PATCH":
        cluster.keys[what].update(body)
        return 200, {}
    if what.startswith("keys?with_metadata=true"):
        return 200, {"metadata": {"total_count": len(cluster.keys)}, "items": []}
    if what.startswith("keys?custom_metadata."):
        field, _, value = what.partition(".")[2].partition("=")
        return 200, [key for key in cluster.keys.values() if key.get("custom_metadata", {}).get(field) == value]
    key = body.get("key", body)
    name = key.get("name") or key["kid"]
    if what == "keys":
        cluster.keys[name] = {"kid": name}
    if name not in cluster.keys:
        return 404, {}
    text = body.get("plain", body.get("cipher", body.get("data")))
    used = {
        "encrypt": {"cipher": text, "iv": "aXY=", "tag": "dGFn"},
        "decrypt": {"plain": text},
        "mac": {"mac": text},
        "macverify": {"result": text == body.get("mac")},
        "sign": {"signature": text},
        "verify": {"result": text == body.get("signature")},
    }
    return 200, used.get(what, cluster.keys[name])


# -- commands ---------------------------------------------------------------------------------------------------------


class Commands(module_run.FakeRunner):
    """Answers the commands of a host according to the current state of the site."""

    def __init__(self, world: World, here: Host) -> None:
        super().__init__()
        self._world, self._here = world, here

    def run(self, argv: Sequence[str], **more: Any) -> CompletedCommand:
        """Run ``ssh-keygen`` for real, because keys and signatures must be valid."""
        for text, seconds in self._here.slow_commands.items():
            if text in " ".join(argv) and more.get("timeout", 60) < seconds:
                raise TimedOut(f"{argv[0]} did not finish in time and was stopped.", "COMMAND_TIMED_OUT")
        self._input = more.get("stdin") or ""
        return Runner().run(argv, **more) if argv[0] == "ssh-keygen" else super().run(argv, **more)

    def _answer(self, words: list[str]) -> tuple[int, str, str]:
        here, cluster = self._here, self._world.cluster_of(self._here)
        if words[0] in ("nft", "systemctl"):
            return site_firewall.answer(here, words, self._input)
        if words[:4] == ["env", "-u", "TZ", "date"]:
            return 0, time.strftime("%Y%m%d%H%M", time.gmtime(time.time() + 12 * 3600)), ""
        if cluster is None and words[0] == "kubectl":
            return 1, "", "The connection to the server was refused - did you specify the right host or port?"
        addresses = {name: self._world.hosts[name].address for name in (cluster.nodes if cluster else [here.name])}
        self.answers = fake_node.commands(here.name, addresses, f"SN-{here.machine}")
        self.answers["dsm-release",] = command(self._world, ["dsm-release"])
        self.answers.update(self._of_appliance(cluster))
        if cluster is not None:
            self.answers.update(cluster.tokens.commands())
            self.answers["kubectl", "label", "node"] = cluster.label
            nodes = json.loads(self.answers["kubectl", "get", "nodes"])
            for node in nodes["items"]:
                name = node["metadata"]["name"]
                node["metadata"]["creationTimestamp"] = cluster.nodes[name]
                node["metadata"]["labels"].update(cluster.marks.get(name, {}))
                if name in cluster.labels:
                    node["metadata"]["labels"]["datacenter"] = cluster.labels[name]
            for named in (("nodes",), ("--raw", "/api/v1/nodes?resourceVersion=0")):
                self.answers[("kubectl", "get", *named)] = json.dumps(nodes)
            ring = ("kubectl", "exec", "-n", "default", "cassandra-0", "--", "nodetool", "status")
            self.answers[ring] = self._ring(cluster, addresses)
            copies = cluster.copies or Counter(cluster.datacenters.get(name, "dc1") for name in addresses)
            named = ", ".join(f"{place}={count}" for place, count in copies.items() if count)
            keyspace = f"Keyspaces:\n\tpublic -> Replication class: NetworkTopologyStrategy {{{named}}}\n"
            self.answers[(*ring[:-1], "describecluster")] += keyspace
            self.answers[(*ring[:-1], "tablestats")] = TABLES
            self.answers[(*ring[:-1], "flush")] = self._flush
        usual = self._world.appliance.in_pod(words)
        if isinstance(usual, tuple):
            return usual
        return super()._answer([re.sub("^cassandra-[0-9]+$", "cassandra-0", word) for word in usual])

    def _flush(self, _argv: list[str]) -> str | tuple[int, str, str]:
        if not self._here.database:
            return 1, "", "nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused'."
        write_database(self._world, self._here, flushed=True)
        return ""

    def _of_appliance(self, cluster: Cluster | None) -> dict[tuple[str, ...], Any]:
        """Return the answers that depend on the kind of appliance."""
        appliance, here = self._world.appliance, self._here
        if here.name not in {*NODES, *OUT_OF_REGION} - {STORE_HOST} and cluster is None:
            return {}
        addresses = ("ip", "-o", "addr", "show")
        virtual = f"2: eth0    inet {here.holds}/32 scope global eth0\n" if here.holds else ""
        pods = appliance.pods(self.answers["kubectl", "get", "pods"], cluster is None or cluster.has_apps)
        return {
            addresses: self.answers[addresses] + virtual + DOCKER0,
            ("sh", "-c", "command -v sdkms-cluster"): "/usr/bin/sdkms-cluster\n",
            ("sh", "-c", "umask"): "0022\n" if appliance.contrary else "0077\n",
            ("sdkms-cluster",): appliance.help,
            ("openssl", "s_client"): TLS.read_text("ascii"),
            ("kubectl", "get", "pods"): pods,
            ("kubectl", "get", "--raw", "/api/v1/pods?resourceVersion=0"): pods,
        }

    def _ring(self, cluster: Cluster, addresses: Mapping[str, str]) -> str:
        """Return ``nodetool status`` for all data centres. Databases that are not running are down."""
        found = ""
        for datacenter in sorted({cluster.datacenters.get(name, "dc1") for name in addresses}):
            here = {name: to for name, to in addresses.items() if cluster.datacenters.get(name, "dc1") == datacenter}
            found += fake_node.nodetool_status(here, datacenter)
        for name, address in addresses.items():
            if not self._world.runs(name, cluster):
                found = found.replace(f"UN  {address} ", f"DN  {address} ")
        return found


class Operations(module_run.FakeOperations):
    """Fake detached commands. Each result is reported only once."""

    #: returns why a command of the vendor fails, or an empty text
    complaint: Callable[[Sequence[str]], str]
    #: returns the error with which a restore ends, or an empty text
    restore_error: Callable[[], str]

    def start_or_attach(self, name: str, argv: Sequence[str], *, wait: bool = True, **more: Any) -> OperationResult:
        if argv[0] == "sdkms-cluster" and (complaint := self.complaint(argv)):
            # A command that nobody waits for has not failed yet when its module returns.
            self.records[name] = OperationResult(2 if wait else None, complaint, self.now, False, 0.0, not wait, wait)
            return self.records[name]
        result = super().start_or_attach(name, argv, wait=wait, **more)
        if name == "join" and wait and self.effect is not None:
            self.effect("joined", list(argv))
        if name.startswith("restore") and (error := self.restore_error()):
            result = replace(result, rc=1, output_tail=error)
        self.records[name] = replace(result, reported=wait)
        return result


def complaint_of(world: World, operations: Operations, argv: Sequence[str]) -> str:
    """Return why the appliance refuses a command of the vendor."""
    is_down = argv[1] == "remove" and not world.hosts[argv[3]].alive
    return world.appliance.complaint(argv, operations.surroundings, is_down)


def restore_error(world: World, here: Host) -> str:
    """Return the error with which the restore command ends, or an empty text."""
    if world.checks_key and not world.clusters[here.cluster].opens:
        return "SEALED"
    return "the last table has timed out" if world.restore_fails else ""


def end_failing_join(here: Host) -> None:
    """Let a join that is going to fail do so, because time has passed since its module ran."""
    join = here.operations.get("join")
    if join is not None and join.running:
        here.operations["join"] = replace(join, running=False, rc=2)


def write_database(world: World, here: Host, flushed: bool) -> None:
    """Put the keys of a host's cluster on its disk. Only a reset reads them there, so they are written for it alone."""
    if here.cluster in world.clusters:
        cluster = world.clusters[here.cluster]
        world.appliance.write_database(
            TOP / "hosts" / here.name, json.dumps([cluster.keys, cluster.sealed_for]), flushed
        )


def take_up_config(world: World, here: Host, path: str) -> None:
    """Let the cluster of a host make its backups as this ``config.yaml`` says."""
    if world.delivers_as_configured:
        world.clusters[here.cluster].backup = yaml.safe_load(Path(path).read_text()).get("backup") or {}


def operate(world: World, here: Host, name: str, argv: Sequence[str]) -> None:
    """Apply the effect of a detached command to the site."""
    root = TOP / "hosts" / here.name
    if name == "create":
        world.join(here, world.found(), root)
        world.clusters[here.cluster].has_apps = False
        world.clusters[here.cluster].self_signed = world.self_signed
        if world.appliance.contrary and SERVICE_ADDRESS in Path(argv[4]).read_text():
            here.holds = SERVICE_ADDRESS
        take_up_config(world, here, argv[4])
    elif name == "apply-config":
        take_up_config(world, here, argv[-1])
    elif name == "join":
        peer = Network(world, here).reach(argv[2].partition("=")[2], 6443)
        world.join(here, peer.cluster, root)
        world.clusters[peer.cluster].joining.add(here.name)
    elif name == "joined":
        world.clusters[here.cluster].joining.discard(here.name)
    elif name == "remove":
        cluster = world.clusters[here.cluster]
        if world.decommissions and sum((cluster.copies or {}).values()) >= len(cluster.nodes):
            return
        del cluster.nodes[argv[3]]
        cluster.marks.pop(argv[3], None)
        if world.purges:
            cluster.sealed_for = [one for one in cluster.sealed_for if one.partition("#")[0] != argv[3]]
    elif name == "replicate":
        world.clusters[here.cluster].copies[argv[1]] = int(argv[2])
    elif name == "reset":
        here.cluster = ""
        if here.starts_in:
            here.starts_in, here.database = 0.0, True
        os.unlink(KUBECONFIG)
        here.holds = ""
        world.appliance.wipe(root)
    elif argv[0] == "restore-secrets":
        world.clusters[here.cluster].secrets = Path(argv[1]).read_text().strip()
    elif name.startswith("restore"):
        cluster, usual = world.clusters[here.cluster], {"by": here.release, "under": {}}
        cluster.keys, cluster.sealed_for, made = [*json.loads(Path(argv[1]).read_text()), usual][:3]
        releases = {made["by"], made["under"].get(here.name, here.release)}
        has_secrets = world.secrets in ("", cluster.secrets)
        cluster.opens = here.machine in cluster.sealed_for and releases == {here.release} and has_secrets
        cluster.starting, cluster.has_apps = world.slow_start, True
        cluster.api_key, cluster.self_signed = made.get("api_key", API_KEY), False
        here.starts_in = world.start_seconds
    elif name.startswith("backup-now") and world.delivers_as_configured:
        world.backups_started += 1
        world.send_backup(here, f"backup_{world.backups_started}", TOP)
    elif name.startswith("backup-now"):
        cluster = world.clusters[here.cluster]
        drop = TOP / "hosts" / STORE_HOST / DROP.strip("/")
        path = drop / f"backup_{len(os.listdir(drop)) + 1}"
        deliver(cluster, here.release, path, world.now())
        if world.bucket:
            # Another process, because connections of this one lead to simulated hosts.
            upload = "import sys, bucket_servers; bucket_servers.request('PUT', sys.argv[1], sys.stdin.buffer.read())"
            argv = [sys.executable, "-c", upload, f"{world.bucket}/backup_{time.time_ns()}"]
            subprocess.run(argv, input=path.read_bytes(), cwd=ROOT / "tests" / "support", check=True)
            path.unlink()


def command(world: World, argv: Sequence[str]) -> str:
    """Apply the effect of a command of a role to the site, and return its output."""
    program, *words = argv
    if program == "dsm-release":
        return world.hosts[world.here].release
    if program == "date":
        return str(int(time.time()))
    if program == "openssl":
        root = TOP / "hosts" / world.here
        placed = [f"{root}{word}" if OWN.match(word) else word for word in argv]
        return subprocess.run(placed, stdout=subprocess.PIPE, text=True, check=True).stdout
    if any("openssl" in word for word in words):
        return TLS.read_text("ascii")
    if program == "id":
        return "0"
    if any("/proc/$PPID/exe" in word for word in words):
        return "/usr/bin/python3"
    if any("df --output" in word for word in words):
        return f"Avail\n{10**12}"
    if any("ssh_host_" in word for word in words):
        root = TOP / "hosts" / world.here
        named = root / words[3].strip("/")
        keys = "".join(path.read_text() for path in (named, *named.parent.glob("ssh_host_*_key.pub")) if path.exists())
        authorized = root / "home" / words[-1] / ".ssh/authorized_keys"
        if world.delivers_as_configured and authorized.exists():
            return f"{keys}\nauthorized:{b64encode(authorized.read_bytes()).decode()}"
        return keys
    if program == "ssh-keygen":
        return "ssh-ed25519 AAAA"
    if Path(program).name in ("isolate", "unisolate"):
        world.hosts[words[0]].isolated = Path(program).name == "isolate"
    elif program == "move-database":
        node, datacenter = words[:2]
        next(one for one in world.clusters.values() if node in one.nodes).datacenters[node] = datacenter
        world.hosts[node].database = True
    elif program == "lead" and world.redirection != "works":
        return ""
    elif program == "lead":
        node = world.host_at(words[0])
        assert node, f"clients cannot be led to {words[0]}"
        world.lead_to(node)
    elif not program.endswith("/python3") and program not in ("sh", "complain"):
        raise NotImplementedError(f"{program} is no command of the simulated site")
    return ""


def built(args: Mapping[str, Any]) -> str:
    """Run the program that builds a recovery kit, and return its output."""
    return subprocess.run(args["argv"], input=args["stdin"], stdout=subprocess.PIPE, text=True, check=True).stdout


def looked(world: World, args: Mapping[str, Any]) -> str:
    """Run the program that inspects a store, and return its output. All commands that it calls succeed."""
    with ExitStack() as patches:
        for patch in files_of(world, world.here):
            patches.enter_context(patch)
        patches.enter_context(mock.patch.object(sys, "argv", args["argv"][1:]))
        patches.enter_context(mock.patch.object(os.path, "expanduser", lambda path: path.replace("~", "/home/", 1)))
        there = subprocess.CompletedProcess(args["argv"], 0, f"ssh-ed25519 AAAA kmsops pull from {world.here}", "")
        patches.enter_context(mock.patch.object(subprocess, "run", lambda *_argv, **_more: there))
        said = patches.enter_context(redirect_stdout(io.StringIO()))
        exec(args["stdin"], {})
    # On the site, root owns the files of the user who runs the tests.
    return re.sub(rf'"uid": {os.geteuid()}\b', '"uid": 0', said.getvalue())


# -- modules ----------------------------------------------------------------------------------------------------------


def push(network: Network) -> Callable[..., Any]:
    """Return a function that stages a backup by copying it, instead of by SFTP."""

    def stage(options: dict[str, Any], write: bool) -> tuple[bool, dict[str, Any]]:
        fingerprint = (options["cluster"] or {}).get("fingerprint", "")
        store = ClusterStore.require(options["store"], cluster_id=options["cluster_id"] or "", fingerprint=fingerprint)
        manifest = store.require_manifest(options["id"])
        directory = f"{options['push']['path'].rstrip('/')}/{manifest.id}"
        there = TOP / "hosts" / network.reach(options["push"]["host"], 22).name / directory.strip("/")
        staged, changed = build_staged_result(manifest, directory), not there.exists()
        if changed and write:
            data = Path(store.data_path(manifest.id))
            contents = {
                file.path: b"".join(read_published_file(str(data), manifest.id, file)) for file in manifest.files
            }
            shutil.copytree(data.parent, there, ignore=lambda where, _names: ["data"] * (where == str(data.parent)))
            for delivered, name in staged_names.build_safe_file_names(manifest).items():
                (there / "data" / name).parent.mkdir(parents=True, exist_ok=True)
                (there / "data" / name).write_bytes(contents[delivered])
        return changed, {"cluster_id": manifest.cluster_id, "staged": staged, "bytes": 0, "seconds": 0.0}

    return stage


def waiting(world: World) -> Iterator[Any]:
    """Yield patches that skip waiting: ``sleep`` returns at once, and the monotonic clock moves forward."""
    ahead, monotonic = [0.0], time.monotonic

    def sleep(seconds: float) -> None:
        ahead.append(seconds)
        world.let_pass(seconds)

    yield mock.patch.object(time, "monotonic", lambda: monotonic() + sum(ahead))
    yield mock.patch.object(time, "sleep", sleep)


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


def find_user(name: str) -> Any:
    return SimpleNamespace(pw_dir=f"/home/{name}", pw_uid=os.getuid())


def run(world: World, here: Host, name: str, args: dict[str, Any], check: bool) -> dict[str, Any]:
    """Run a module on a host, and return its result."""
    network, began = Network(world, here), site_clock.machine_time()
    with ExitStack() as patches:
        for host in world.hosts.values():
            patches.callback(site_clock.stamp, TOP / "hosts" / host.name, began, world.ahead + host.clock_ahead)
        for patch in chain(files_of(world, here.name), network.patches(), waiting(world)):
            patches.enter_context(patch)
        patches.enter_context(mock.patch.object(MODULES["backup_ship"], "stage_backup", push(network)))
        for patch in real_buckets(network, args) if name == "backup_ship" else ():
            patches.enter_context(patch)
        patches.enter_context(
            mock.patch.object(MODULES["node_firewall"], "find_source_address", lambda _to: here.address)
        )
        patches.enter_context(mock.patch.object(node_firewall, "_find_ssh_session", node_firewall.SshSession))
        patches.enter_context(mock.patch.object(MODULES["store_access"], "find_user", find_user))
        if name in OURS:
            # The hosts have the same Python and the same user on every machine that runs the tests.
            patches.enter_context(mock.patch.object(platform, "python_version", lambda: HOST_PYTHON))
            patches.enter_context(mock.patch.object(os, "geteuid", lambda: 0))
            operations = Operations(
                records=here.operations,
                effect=lambda operation, argv: operate(world, here, operation, argv),
                now=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(world.now())),
            )
            operations.complaint = lambda argv: complaint_of(world, operations, argv)
            operations.restore_error = lambda: restore_error(world, here)
            end_failing_join(here)
            if name in ("cluster_reset", "restore") and not check:
                write_database(world, here, flushed=False)
            if here.free_bytes is not None:
                patches.enter_context(
                    mock.patch.object(shutil, "disk_usage", lambda _path: mock.Mock(free=here.free_bytes))
                )
            runner = Commands(world, here)
            return module_run.run(name, args, check=check, runner=runner, operations=operations).result
        # The users and groups of the site do not exist on this machine.
        args = {key: value for key, value in args.items() if key not in ("owner", "group")}
        if str(args.get("path")).startswith("~"):
            args["path"] = f"/home/{args['path'][1:]}"
        return module_run.call(MODULES[name].main, args, check=check).result


def slow_down_listings(seconds: int) -> None:
    """Let each listing of deliveries advance the clock by which the controller measures the age of observations."""

    def clock() -> float:
        listings = re.findall(r'(?m)^\["backup_ship", .*, true, \w+\]$', (TOP / "calls").read_text("utf-8"))
        return time.monotonic() + seconds * len(listings)

    mock.patch.object(ObservationCache, "__init__", partialmethod(ObservationCache.__init__, clock=clock)).start()


def connect(world: World, where: str) -> Host:
    """Return the host with this name or address, or fail as SSH does if the controller cannot reach it."""
    # Unless a site has a host of that name, landing is a directory on the store host.
    names = (where, STORE_HOST if where == "landing" and where not in world.hosts else "")
    here = next(host for host in world.hosts.values() if host.name in names or host.address == where)
    if not here.alive or (here.production and (world.behind_balancer or world.cut_off)):
        why = f"ssh: connect to host {here.address} port 22: Connection timed out"
        raise AnsibleConnectionFailure(f"Failed to connect to the host via ssh: {why}")
    return here


def with_simulated_raw(shell: Callable[..., Any]) -> Callable[..., Any]:
    """Let the site answer ``raw``, which runs no module. Playbooks use it only to ask for the version of Python."""

    def answer(self: ActionBase, command: str, *rest: Any, **more: Any) -> Any:
        if self._task.action != "ansible.builtin.raw":
            # Such a command runs on this machine, to move a file.
            return shell(self, command, *rest, **{**more, "sudoable": False})
        assert "sys.version_info" in command, f"the simulated site has no answer to {command}"
        with opened(TOP) as world:
            connect(world, self._task.delegate_to or self._play_context.remote_addr)
        # Enough for every ansible-core, and for the timers of the store.
        return {"rc": 0, "stdout": "3.11\n", "stdout_lines": ["3.11"], "stderr": "", "stderr_lines": []}

    return answer


def system_log(is_off: bool) -> Any:
    """Return a patch that writes what modules log on any host to the file ``syslog``, unless ``no_log`` forbids it."""

    def log(_module: Any, message: str, log_args: Any = None) -> None:
        with open(TOP / "syslog", "a", encoding="utf-8") as file:
            file.write("" if is_off else f"{message} {log_args or ''}\n")

    return mock.patch.object(basic.AnsibleModule, "log", log)


def kill_controller() -> None:
    """Kill the main process of Ansible. The task runs in a worker, or in that process itself."""
    controller = multiprocessing.parent_process() or multiprocessing.current_process()
    os.kill(controller.pid, SIGKILL)


def execute(
    self: ActionBase,
    module_name: str | None = None,
    module_args: Mapping[str, Any] | None = None,
    tmp: Any = None,
    task_vars: Mapping[str, Any] | None = None,
    ignore_unknown_opts: bool = False,
    **_unused: Any,
) -> dict[str, Any]:
    """Replaces ``ActionBase._execute_module``, which would copy a module to its host and run it there."""
    name = (module_name or self._task.action).rsplit(".", 1)[-1]
    args = dict(self._task.args if module_args is None else module_args)
    if ignore_unknown_opts:
        # ansible-core 2.16 does not know this.
        args["_ansible_ignore_unknown_opts"] = True
    where, check = self._task.delegate_to or (task_vars or {})["inventory_hostname"], self._task.check_mode
    called = args["argv"][0] if name == "command" else site_firewall.called(name, args)
    with opened(TOP) as world, ExitStack() as clock:
        if name in world.lost_at and not check:
            world.hosts[world.lost_at.pop(name)].alive = False
        here = connect(world, where)
        if here.name == "localhost" and self._connection.become and not world.controller_has_sudo:
            # Not a result, which failed_when could hide
            raise AnsibleError(f"sudo: a password is required on the controller, for: {self._task.name}")
        clock.enter_context(site_clock.wrong_by(here.clock_ahead))
        with open(TOP / "calls", "a", encoding="utf-8") as log:
            log.write(json.dumps([called, where, args, check, bool(self._connection.become)], default=str) + "\n")
        script = next((one for one in world.scripted if (one.module, one.host) == (called, where)), None)
        world.here = here.name
        clock.enter_context(system_log(self._task.no_log))
        if name == "command":
            basic.AnsibleModule.log(None, f"Invoked with {args}")
        if script is None and name == "command" and check:
            return {"skipped": True, "changed": False, "rc": 0, "stdout": "", "stdout_lines": []}
        if script is None and name == "command":
            # build_kit.py packs files of this machine, so it runs unpatched.
            builds = args["argv"][-1].endswith("/build_kit.py")
            looks = args["argv"][1:2] == ["-"]
            said = built(args) if builds else looked(world, args) if looks else command(world, args["argv"])
            is_missing = "/missing" in args["argv"][-1] or ("sdkms-cluster" in args["argv"][-1] and not here.has_dsm)
            complains = called == "complain" or (called == "lead" and world.redirection == "fails")
            return {
                "cmd": args["argv"],
                "invocation": {"module_args": args},
                "start": "2030-01-01 00:00:00",
                "rc": int(is_missing or complains),
                "stdout": said,
                "stdout_lines": said.splitlines(),
                "stderr": f"cannot do that: {shlex.join(args['argv'])}" if complains else "",
                "changed": True,
            }
        if name == "systemd_service" and script is None:
            return {"changed": False}
        if called == "cluster_info" and here.name in world.fragile and "reset" in here.operations:
            raise AnsibleConnectionFailure("Failed to connect to the host via ssh: Connection timed out")
        if script is None:
            return run(world, here, name, args, check)
        world.scripted.remove(script)
    if not script.code:
        kill_controller()
    return {"failed": True, "changed": False, "error_code": script.code, "msg": f"{script.code}: as the test wants it"}


#: All modules that can run on a host, imported only once.
MODULES = {name: importlib.import_module(f"{module_run.PACKAGE}.modules.{name}") for name in OURS}
MODULES.update({name: importlib.import_module(f"ansible.modules.{name}") for name in BUILTIN})


def resolve(name: str, *_unused: Any, **_more: Any) -> list[Any]:
    """Replaces ``socket.getaddrinfo`` on the controller."""
    with opened(TOP) as world:
        return Network(world, world.hosts["localhost"]).resolve(name)


def start_probe(arguments: Mapping[str, Any]) -> Any:
    """Replaces the thread of the controller, because the patches of a host count for the whole process."""
    with opened(TOP) as world:
        result = run(world, world.hosts["localhost"], "health_info", dict(arguments), check=False)
    return SimpleNamespace(result=lambda: {} if result.get("failed") else result)


def remembered(plan: Callable[..., Any]) -> Callable[..., Any]:
    """Let module ``plan`` also write what it planned, and on which observation, to a file for :meth:`Site.plan`."""

    def planned(goal: Any, site: Any) -> Any:
        if goal.done:
            _die_after_a_new_step(goal, site)
        found = plan(goal, site)
        with open(TOP / "plans", "ab") as file:
            steps = [step.kind.name for step in found.steps]
            pickle.dump((goal.kind, site, (steps, [refusal.code for refusal in found.refusals])), file)
        return found

    return planned


def _die_after_a_new_step(goal: Any, site: Any) -> None:
    """Kill the controller if the test wants that after the last step. A move repeats steps with other members."""
    members = f" with {len(site.production().members)} members" if goal.kind == "move" else ""
    step = f"{goal.done[-1].summary(site)}{members}"
    with opened(TOP) as world:
        if world.killed_after is None or step in world.killed_after:
            return
        world.killed_after.append(step)
    kill_controller()


def between_retries(seconds: float) -> None:
    """Replaces the pause between two attempts of a task."""
    with opened(TOP) as world:
        world.let_pass(seconds)


def take_over() -> None:
    """Run all modules of this process on the simulated site, and do not wait between retries."""
    plan_result.build_plan = remembered(plan_result.build_plan)
    with opened(TOP) as world:
        site_clock.put_ahead(world.ahead)
        if world.listing_seconds:
            slow_down_listings(world.listing_seconds)
    socket.getaddrinfo = resolve
    controller_probe.start_probe = start_probe
    ActionBase._execute_module = execute
    ActionBase._low_level_execute_command = with_simulated_raw(ActionBase._low_level_execute_command)
    task_executor.time = SimpleNamespace(sleep=between_retries)

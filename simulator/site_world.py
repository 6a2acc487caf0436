# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a simulated site, except for its files. Tests and the processes of Ansible share it in one file."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import pickle
import secrets
import ssl
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

from fake_node import Tokens, kubeconfig
from site_appliance import Appliance
from site_clock import machine_time
from site_constants import API_KEY, DOMAIN, RELEASE

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.parsers import ca_fingerprint


@dataclass
class Cluster:
    """A DSM cluster: its nodes with the times at which they joined, and the content of its database."""

    ca: str
    nodes: dict[str, str] = field(default_factory=dict)
    keys: dict[str, dict[str, Any]] = field(default_factory=dict)
    #: machines that the master key was sealed for; if the node cannot open it, the API refuses all requests
    sealed_for: list[str] = field(default_factory=list)
    opens: bool = True
    #: a cluster that was created gets the apps with the restore
    has_apps: bool = True
    #: node -> DSM release under which its copy of the master key was sealed
    sealed_under: dict[str, str] = field(default_factory=dict)
    #: number of requests that the API refuses before it is up
    starting: int = 0
    #: DSM release of the node that answers the current request
    release: str = RELEASE
    server_mode: str = "Sgx"
    #: the Kubernetes secrets that the command ``restore-secrets`` has put into it
    secrets: str = ""
    #: node -> data centre label, and node -> data centre of its database if that is not ``dc1``
    labels: dict[str, str] = field(default_factory=dict)
    datacenters: dict[str, str] = field(default_factory=dict)
    #: node -> its other labels
    marks: dict[str, dict[str, str]] = field(default_factory=dict)
    #: nodes that are joining, whose databases still take their data centre from the label
    joining: set[str] = field(default_factory=set)
    #: copies of the data by data centre, None if DSM keeps one on each node
    copies: dict[str, int] | None = None
    tokens: Tokens = field(default_factory=Tokens)
    #: the API key of the canary's app
    api_key: str = API_KEY
    #: whether the API shows a certificate that no CA has signed
    self_signed: bool = False
    #: the backup section of the ``config.yaml`` that it was created with, or that was applied last
    backup: dict[str, Any] = field(default_factory=dict)
    #: the last entry of its audit log, if backups are to differ although no key has changed
    audit: str = ""
    #: the time at which a command first led clients here
    redirected_at: float | None = field(default=None, compare=False, repr=False)

    def label(self, argv: list[str]) -> str:
        """``kubectl label node NAME KEY=VALUE``, or ``KEY-`` to remove a label."""
        key, _equals, value = argv[4].partition("=")
        if key != "datacenter":
            marks = self.marks.setdefault(argv[3], {})
            marks.pop(key.rstrip("-"), None)
            marks.update({} if key.endswith("-") else {key: value})
            return f"node/{argv[3]} labeled\n"
        self.labels[argv[3]] = value
        if argv[3] in self.joining:
            self.datacenters[argv[3]] = self.labels[argv[3]]
        return f"node/{argv[3]} labeled\n"


@dataclass
class Host:
    """A machine. ``cluster`` is the fingerprint of the cluster whose state is on its disk, even if it is no member."""

    name: str
    address: str
    production: bool
    alive: bool = True
    #: whether its database runs
    database: bool = True
    isolated: bool = False
    cluster: str = ""
    release: str = RELEASE
    #: detached commands that ran, by name
    operations: dict[str, Any] = field(default_factory=dict)
    #: how often the hardware was replaced
    exchanged: int = 0
    #: seconds that somebody still has to wait until DSM has started here; until then its API answers 503
    starts_in: float = 0.0
    #: the virtual address that its cluster has put here
    holds: str = ""
    #: whether ``hostname`` prints its name in capitals; Kubernetes still lists the node in lower case
    has_capitals: bool = False
    #: whether the software of DSM is installed
    has_dsm: bool = True
    #: the password of the account that takes DSM's backups; empty if it has no such account
    scp_password: str = ""
    #: the home directories of its accounts, by their names
    homes: dict[str, str] = field(default_factory=dict)
    #: its release of OpenSSH
    openssh: str = "9.6p1"
    #: seconds that its clock is ahead of the clock of the site
    clock_ahead: float = 0.0
    #: seconds that the commands with this text take; they time out unless they get that long
    slow_commands: dict[str, float] = field(default_factory=dict)
    #: the free space of its disks; None for that of this machine
    free_bytes: int | None = None
    #: what sshd says in place of a login, what the host says in place of a module, and what kubectl says there
    login_error: str = ""
    module_error: str = ""
    kubectl_error: str = ""
    #: whether its virtual environment has the packages of its present Python, and whether pip could get them
    has_packages: bool = True
    reaches_index: bool = True
    #: the rules that the collection has put into its firewall, and the connections that these have dropped
    rules: list[str] = field(default_factory=list)
    blocked: list[tuple[str, int]] = field(default_factory=list)

    @property
    def hostname(self) -> str:
        """What it calls itself. The hosts of a second cluster have a domain in ``name``, which sets them apart."""
        return self.name.partition(".")[0]

    @property
    def machine(self) -> str:
        """The identity of the hardware, for which DSM seals a master key. It does not depend on the host name."""
        return self.name + (f"#{self.exchanged + 1}" if self.exchanged else "")


class Scripted(NamedTuple):
    """A fault in place of the next run of a module: it fails with ``code``, or the controller dies if that is empty."""

    module: str
    host: str
    code: str


@dataclass
class World:
    """The state of the simulation, except for files."""

    hosts: dict[str, Host]
    clusters: dict[str, Cluster] = field(default_factory=dict)
    #: fingerprint of the cluster that the service name resolves to
    service: str = ""
    #: whether production can only be reached through its load balancer
    behind_balancer: bool = False
    #: whether the controller cannot reach production, while all other hosts can
    cut_off: bool = False
    #: whether the controller has no route to any host, knows no name, and logs in through a jump host
    has_jump_host: bool = False
    #: whether the firewall of an isolated node rejects connections instead of dropping them
    rejecting: bool = False
    #: hosts that reach all nodes, including isolated ones
    controllers: list[str] = field(default_factory=lambda: ["localhost"])
    scripted: list[Scripted] = field(default_factory=list)
    #: steps after which the controller has died. Unless this is None, it dies after the next one that is not among them
    killed_after: list[str] | None = None
    #: whether a task may use become on the controller, for a test whose user asks for that
    controller_has_sudo: bool = False
    #: module -> the host that is lost when this module runs next, not in check mode
    lost_at: dict[str, str] = field(default_factory=dict)
    #: whether DSM deletes a node's copy of the master key when the node is removed; this is not publicly documented
    purges: bool = False
    #: whether the restore command fails if the master key does not open; otherwise DSM just never starts
    checks_key: bool = True
    #: the Kubernetes secrets without which no backup opens; empty at a site with SGX
    secrets: str = ""
    #: whether the restore command ends with an error after it has put the data in place
    restore_fails: bool = False
    #: whether the removal of a node fails while a keyspace counts on its copy
    decommissions: bool = False
    #: hosts that no longer tell their state once they were wiped
    fragile: list[str] = field(default_factory=list)
    #: whether the service name resolves to an address that belongs to no node
    virtual_address: bool = False
    #: number of requests that the API of a restored cluster refuses before it is up
    slow_start: int = 0
    #: seconds that the store needs to list the deliveries
    listing_seconds: int = 0
    #: the host on which a command is currently running
    here: str = ""
    #: permissions of the canary's app; if empty, the API does not show them
    permissions: list[str] = field(default_factory=list)
    #: seconds that the clock of the site is ahead of this machine's
    ahead: float = 0.0
    #: whether the service name belongs to a load balancer that outlives production; without a node it answers 503
    balancer: bool = False
    #: the only host that the load balancer, or else the service name, leads to; if empty, the nodes of ``service``
    balancer_target: str = ""
    #: whether a new cluster has a self-signed certificate until a backup is restored
    self_signed: bool = False
    #: seconds that DSM needs to start after a restore, and after a restart of its node
    start_seconds: float = 0.0
    #: whether the firewall of the store lets it connect to port 443 of nodes; see also ``rejecting``
    store_reaches_api: bool = True
    #: whether the file system of the store is mounted read-only
    store_read_only: bool = False
    #: whether the file system of the store has no free byte, whatever is deleted
    store_is_full: bool = False
    #: seconds for which another run still holds the lock of the store
    store_locked_for: float = 0.0
    #: the URL of a directory in a real bucket, if DSM uploads the backups that a run starts there
    bucket: str = ""
    appliance: Appliance = field(default_factory=Appliance)
    #: whether each cluster delivers to where its ``config.yaml`` says; if not, all deliver to :data:`DROP` on the store
    delivers_as_configured: bool = False
    #: number of the backups that runs have started, which gives them their names
    backups_started: int = 0
    #: what DSM's backup job does: it ``works``, is ``off``, or delivers files that are ``empty``
    backup_job: str = "works"
    #: what the command that redirects clients does: it ``works``, ``fails``, or succeeds and is ``idle``
    redirection: str = "works"

    def let_pass(self, seconds: float) -> None:
        """Let DSM and other runs go on. Only waiting counts, so that no story depends on the speed of this machine."""
        self.store_locked_for = max(0.0, self.store_locked_for - seconds)
        for host in self.hosts.values():
            if host.starts_in:
                host.starts_in = max(0.0, host.starts_in - seconds)
                host.database = host.database or not host.starts_in

    def node_for_clients(self) -> Host | None:
        """A working node that clients of the service name reach. Neither they nor the balancer pass the isolation."""
        targets = [self.hosts[self.balancer_target]] if self.balancer_target else self.members(self.service)
        running = [host for host in targets if self.cluster_of(host) and host.database and not host.starts_in]
        return next((host for host in running if not host.isolated and self.works(host.cluster)), None)

    def lead_to(self, node: Host) -> None:
        """Let the service name lead to a node of a cluster."""
        self.service, self.balancer_target = node.cluster, ""
        cluster = self.clusters[self.service]
        cluster.redirected_at = cluster.redirected_at or self.now()
        # The first one is where the service name leads.
        cluster.nodes = {node.name: cluster.nodes[node.name], **cluster.nodes}

    def now(self) -> float:
        """Return the time of the site's clock."""
        return machine_time() + self.ahead

    def works(self, fingerprint: str) -> bool:
        """Whether a cluster can read and write: more than half of its nodes live, and its master key is unsealed."""
        cluster = self.clusters.get(fingerprint)
        return cluster is not None and cluster.opens and self.has_majority(fingerprint)

    def has_majority(self, fingerprint: str) -> bool:
        """Whether more than half of a cluster's nodes live, which its Kubernetes control plane needs."""
        return len(self.members(fingerprint)) * 2 > len(self.clusters[fingerprint].nodes)

    def runs(self, name: str, cluster: Cluster) -> bool:
        """Whether the database of a node is running. A replacement machine has none yet."""
        host = self.hosts[name]
        return host.alive and host.database and self.clusters.get(host.cluster) is cluster

    def members(self, fingerprint: str) -> list[Host]:
        """The living nodes of a cluster."""
        names = self.clusters[fingerprint].nodes if fingerprint else ()
        return [
            self.hosts[name] for name in names if self.hosts[name].alive and self.hosts[name].cluster == fingerprint
        ]

    def cluster_of(self, host: Host) -> Cluster | None:
        """The cluster that a host is a node of."""
        return self.clusters[host.cluster] if host in self.members(host.cluster) else None

    def host_at(self, address: str) -> Host | None:
        """The host with this name or address."""
        wanted = address.lower().removesuffix(DOMAIN)
        return next((host for host in self.hosts.values() if wanted in (host.address, host.name)), None)

    def send_backup(self, node: Host, name: str, top: Path) -> bool:
        """Copy a backup of a node's cluster to where its ``config.yaml`` says, and return whether it has arrived.

        :param top: the directory of the site
        """
        cluster = self.clusters[node.cluster]
        scp = cluster.backup.get("scp") or {}
        there = self.host_at(scp.get("server_ip", ""))
        if there is None or not there.alive or scp.get("password") != there.scp_password:
            return False
        directory = top / "hosts" / there.name / scp["path"].strip("/")
        is_walled_off = node.isolated and there.production != node.production
        if is_walled_off or not directory.is_dir() or there.free_bytes == 0:
            return False
        job = self.backup_job if node.production else "works"
        if job == "off":
            return False
        now = self.now() + there.clock_ahead
        deliver(cluster, node.release, directory / name, now)
        if job == "empty":
            (directory / name).write_bytes(b"")
            os.utime(directory / name, (now, now))
        return True

    def found(self) -> str:
        """Create a cluster without nodes, and return its fingerprint."""
        ca = _build_certificate()
        fingerprint = ca_fingerprint.compute_ca_fingerprint(ca)
        self.clusters[fingerprint] = Cluster(ca)
        return fingerprint

    def join(self, host: Host, fingerprint: str, root: Path) -> None:
        """Make a host a node of a cluster. ``root``: the directory that stands for its root directory."""
        host.cluster = fingerprint
        self.clusters[fingerprint].nodes[host.name] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.now()))
        self.clusters[fingerprint].sealed_for.append(host.machine)
        self.clusters[fingerprint].sealed_under[host.name] = host.release
        (root / "etc" / "kubernetes").mkdir(parents=True, exist_ok=True)
        kubeconfig(root / "etc" / "kubernetes" / "admin.conf", self.clusters[fingerprint].ca)
        self.appliance.write_data(root)


def deliver(cluster: Cluster, release: str, path: Path, now: float | None = None) -> None:
    """Write a backup as DSM delivers it. ``now``: its modification time."""
    made = {"by": release, "under": cluster.sealed_under, "of": ca_fingerprint.compute_ca_fingerprint(cluster.ca)}
    if cluster.audit:
        made["audit"] = cluster.audit
    if cluster.api_key != API_KEY:
        made["api_key"] = cluster.api_key
    path.write_text(json.dumps([cluster.keys, cluster.sealed_for, made]))
    if now is not None:
        os.utime(path, (now, now))


@contextlib.contextmanager
def opened(top: Path) -> Iterator[World]:
    """Lock and load the world of a site, and save it at the end."""
    with open(top / "world", "r+b") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        world: World = pickle.load(file)
        yield world
        file.seek(0)
        pickle.dump(world, file)
        file.truncate()


def _build_certificate() -> str:
    """Return a certificate with a random key and no valid signature. OpenSSL can load it."""

    def encode(tag: int, *parts: bytes) -> bytes:
        content = b"".join(parts)
        is_long = len(content) > 0x7F
        return bytes([tag, *[0x81] * is_long, len(content)]) + content

    sequence, integer, bits, identifier, time = 0x30, 0x02, 0x03, 0x06, 0x17
    ed25519, nobody = encode(sequence, encode(identifier, b"\x2b\x65\x70")), encode(sequence)
    validity = encode(sequence, encode(time, b"200101000000Z"), encode(time, b"491231000000Z"))
    key = encode(sequence, ed25519, encode(bits, b"\0", secrets.token_bytes(32)))
    signed = encode(sequence, encode(integer, b"\1"), ed25519, nobody, validity, nobody, key)
    return ssl.DER_cert_to_PEM_cert(encode(sequence, signed, ed25519, encode(bits, bytes(65))))

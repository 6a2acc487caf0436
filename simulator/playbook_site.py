# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A simulated site in one directory, on which the playbooks of this checkout run within seconds.

``ansible-playbook``, playbooks, roles, plugins and modules are the real ones. Only the hosts are simulated
(:mod:`site_modules`): their files, commands, network and DSM API. A join, a restore or a reset changes the site, and
the next playbook finds it changed.

:class:`Site` is the plainest one: its inventory is one file with secrets in plain text, and all clusters deliver to one
directory of the store. Tests begin with the site of the first day (:mod:`guide_site`), which is built on it.

The traits that sites of customers have are switches:

========================================  =====================================================
a load balancer before the service name   ``world.balancer``, :meth:`Site.point_balancer_to`
a self-signed certificate until restored  ``world.self_signed``
a DSM that needs minutes to start         ``world.start_seconds``, :meth:`Site.restart`
a store that cannot reach port 443        ``world.store_reaches_api``
a store that is read-only                 ``world.store_read_only``
an API key that backups do not know       :meth:`Site.rotate_api_key`
own group names                           :meth:`Site.rename_groups`
an appliance that is not as we guess      :meth:`Site.contradict`
========================================  =====================================================

Every DSM host has the file of the kubelet package and the bridge ``docker0``, and a reset leaves files behind.
"""

from __future__ import annotations

import contextlib
import copy
import fcntl
import json
import os
import pickle
import re
import secrets
import shlex
import shutil
import stat
import subprocess
import sys
import time
from base64 import b64encode
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import site_server
import site_shortcuts
from fake_node import Tokens, kubeconfig
from site_appliance import KUBELET_KEEP, Appliance
from site_clock import machine_time

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.parsers import ca_fingerprint
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.site import Site as Observation
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

if TYPE_CHECKING:
    from typing import Self

ROOT = Path(__file__).resolve().parents[1]
NODES = {"dc1-n1": "192.0.2.11", "dc2-n1": "192.0.2.75", "dc3-n1": "192.0.2.139"}
OUT_OF_REGION = {
    "dr1": "203.0.113.11",
    "dr2": "203.0.113.12",
    "spare1": "203.0.113.21",
    "spare2": "203.0.113.22",
    "store1": "203.0.113.50",
}
#: The environment variable that gives the hosts the names and addresses of the manual, if it is ``manual``
NAMING = "SITE_NAMES"
HAS_MANUAL_NAMES = os.environ.get(NAMING) == "manual"
if HAS_MANUAL_NAMES:
    NODES = dict(zip(("fra-dsm1", "ams-dsm1", "par-dsm1"), NODES.values()))
    OUT_OF_REGION = {
        "oor-dsm1": "203.0.113.11",
        "oor-dsm4": "203.0.113.14",
        "oor-dsm2": "203.0.113.12",
        "oor-dsm3": "203.0.113.13",
        "oor-store": "203.0.113.50",
    }
DR_NODE, _SECOND_DR_NODE, *SPARE_NODES, STORE_HOST = OUT_OF_REGION
SERVICE, SERVICE_ADDRESS = "dsm.example.test", "192.0.2.60"
#: The address of the load balancer, which is in neither of the two regions.
BALANCER_ADDRESS = "198.51.100.60"
API_KEY, API_CA = "YXBwOnNlY3JldA==", "/etc/dsm/ca.pem"
ROTATED_API_KEY = "YXBwOnJvdGF0ZWQ="
#: Output of ``openssl s_client`` for the API of each node. The last certificate is that of the CA.
TLS = ROOT / "simulator" / "s_client.txt"
STORE, DROP = "/srv/dsm-store", "/srv/dsm-drop"
OWN_GROUPS = {
    "dsm_nodes": "my_dsm_nodes",
    "dsm_dr_nodes": "my_dr_nodes",
    "dsm_spare_nodes": "my_spare_nodes",
    "dsm_home_nodes": "my_home_nodes",
    "dsm_backup_sources": "my_delivery_hosts",
    "dsm_store": "my_store",
    "dsm_second_store": "my_second_store",
}
RELEASE = "5.4.2031"
BACKUP = {
    "cron_schedule": "10 * * * *",
    "scp": {"server_ip": "192.0.2.50", "authmode": "password", "username": "dsm", "password": "hunter2", "path": DROP},
}
CONFIG = 'cluster:\n  name: acme\nbackup:\n  cron_schedule: "10 * * * *"\n  scp:\n' + "".join(
    f"    {name}: {value}\n" for name, value in BACKUP["scp"].items()
)

PLANNING = """
- ansible.builtin.import_playbook: kmsops.fortanix_dsm.observe
- hosts: localhost
  gather_facts: false
  tasks:
    - kmsops.fortanix_dsm.plan: "{{ item }}"
      loop: "{{ goals }}"
      register: planned
    - ansible.builtin.debug:
        msg: "{{ planned.results | map(attribute='lines') }}"
"""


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
    #: whether the software of DSM is installed
    has_dsm: bool = True
    #: the password of the account that takes DSM's backups; empty if it has no such account
    scp_password: str = ""
    #: seconds that its clock is ahead of the clock of the site
    clock_ahead: float = 0.0
    #: seconds that the commands with this text take; they time out unless they get that long
    slow_commands: dict[str, float] = field(default_factory=dict)
    #: the free space of its disks; None for that of this machine
    free_bytes: int | None = None
    #: the rules that the collection has put into its firewall, and the connections that these have dropped
    rules: list[str] = field(default_factory=list)
    blocked: list[tuple[str, int]] = field(default_factory=list)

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
    #: the only host that the load balancer forwards to; if empty, it forwards to the nodes of ``service``
    balancer_target: str = ""
    #: whether a new cluster has a self-signed certificate until a backup is restored
    self_signed: bool = False
    #: seconds that DSM needs to start after a restore, and after a restart of its node
    start_seconds: float = 0.0
    #: whether the firewall of the store lets it connect to port 443 of nodes; see also ``rejecting``
    store_reaches_api: bool = True
    #: whether the file system of the store is mounted read-only
    store_read_only: bool = False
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
        """Let DSM go on starting. Only waiting counts, so that no story depends on the speed of this machine."""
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
        nodes = self.clusters[self.service].nodes
        # The first one is where the service name leads.
        self.clusters[self.service].nodes = {node.name: nodes[node.name], **nodes}

    def now(self) -> float:
        """Return the time of the site's clock."""
        return machine_time() + self.ahead

    def works(self, fingerprint: str) -> bool:
        """Whether a cluster can read and write: more than half of its nodes live, and its master key is unsealed."""
        cluster = self.clusters.get(fingerprint)
        return cluster is not None and cluster.opens and len(self.members(fingerprint)) * 2 > len(cluster.nodes)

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
        return next((host for host in self.hosts.values() if address in (host.address, host.name)), None)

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
        body = b"\x02\x01\x01" + b"\x30\x00" * 4 + b"\x30\x10" + secrets.token_bytes(16)
        for _sequence in range(2):
            body = bytes([0x30, len(body)]) + body
        ca = f"-----BEGIN CERTIFICATE-----\n{b64encode(body).decode()}\n-----END CERTIFICATE-----\n"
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


class Call(NamedTuple):
    """The run of a module on a host. ``check``: it ran in check mode."""

    module: str
    host: str
    args: dict[str, Any]
    check: bool
    become: bool = False


class Played(NamedTuple):
    """The exit code and the output of a playbook, and the modules that it ran, in order."""

    code: int
    output: str
    calls: list[Call]

    @property
    def summary(self) -> str:
        """What the run printed last, on one line."""
        return " ".join(self.output.partition("\nSUMMARY ")[2].split()[1:])

    @property
    def summary_lines(self) -> list[str]:
        """What the run printed last, line by line."""
        return self.output.partition("\nSUMMARY ")[2].splitlines()[1:]

    @property
    def codes(self) -> set[str]:
        """Codes of the errors and warnings in the output."""
        return set(re.findall("([A-Z]+(?:_[A-Z]+)+): ", self.output))

    def command_with(self, text: str) -> str:
        """The last command of the summary that has a text, with a name in place of the placeholder."""
        commands = [line for line in self.summary_lines if "ansible-playbook" in line and text in line]
        assert commands, self.summary
        return commands[-1].replace("YOUR-NAME", "Ada")

    def ran(self, *modules: str) -> list[tuple[str, str]]:
        """Name and host of each run of these modules or commands, except in check mode."""
        return [(call.module, call.host) for call in self.calls if call.module in modules and not call.check]


class Planned(NamedTuple):
    """An observation, and the plan for each goal."""

    observed: Observation
    plans: dict[str, tuple[list[str], list[str]]]  # for each goal, the names of the steps and the codes of refusals
    played: Played


class SavedFile(NamedTuple):
    """A file, or a directory if ``content`` is None."""

    content: bytes | None
    mode: int
    mtime_ns: int


class Saved(NamedTuple):
    """A snapshot of a site: the files of its hosts, its pickled state, and the time of its clock."""

    files: dict[str, SavedFile]
    rest: bytes
    now: float


class Site:
    """A site with three production nodes and, out of region, two DR nodes, two spare nodes and an empty store."""

    #: the attributes that belong to a snapshot
    _SAVED: tuple[str, ...] = ("world", "groups", "variables", "inventory", "hostvars")

    def __init__(self, top: Path) -> None:
        self.top = top
        hosts = [Host(name, address, name in NODES) for name, address in {**NODES, **OUT_OF_REGION}.items()]
        self.world = World({host.name: host for host in [*hosts, Host("localhost", "127.0.0.1", False)]})
        self.production = self.world.service = self.world.found()
        for host in hosts:
            for path, text in (
                ("/etc/dsm/config.yaml", CONFIG),
                ("/etc/ssh/ssh_host_ed25519_key.pub", "ssh-ed25519 AAAA"),
            ):
                self.file(host.name, path).parent.mkdir(parents=True)
                self.file(host.name, path).write_text(text)
                self.file(host.name, path).chmod(0o600)
            if host.name != STORE_HOST:
                self.file(host.name, KUBELET_KEEP).parent.mkdir(parents=True)
                self.file(host.name, KUBELET_KEEP).touch()
            if host.production:
                self.world.join(host, self.production, self.file(host.name, "/"))
        for path in (STORE, DROP, "/etc/kmsops"):
            self.file(STORE_HOST, path).mkdir(parents=True, mode=0o700)
        authority = re.findall(r"(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----\n", TLS.read_text("ascii"))
        (top / "dsm-ca.pem").write_text(authority[-1])
        self.groups = {
            "dsm_nodes": list(NODES),
            "dsm_dr_nodes": [DR_NODE],
            "dsm_spare_nodes": list(SPARE_NODES),
            "dsm_store": [STORE_HOST],
            "dsm_backup_sources": ["landing"],
        }
        #: inventory variables that override :meth:`_parse_extra_vars`; None removes a variable
        self.variables: dict[str, Any] = {}
        #: value of ``--inventory``; the default is the file that :meth:`prepare` writes
        self.inventory = "inventory.json"
        #: variables of individual hosts
        self.hostvars: dict[str, dict[str, Any]] = {}
        #: the time of the site at which the last playbook ended
        self._last_run_ended = self.world.now()
        #: contents of files in snapshots, to hold equal ones in memory only once
        self._contents: dict[bytes, bytes] = {}

    def copy(self, top: Path) -> Self:
        """Copy the site to another directory, without the backups that wait for shipment."""
        other = self._copied(top)
        for delivery in other.deliveries():
            delivery.unlink()
        return other

    def _copied(self, top: Path) -> Self:
        # Python 3.13 leaves sockets of worker processes here, which cannot be copied.
        without = shutil.ignore_patterns("pymp-*")
        shutil.copytree(self.top, top, symlinks=True, dirs_exist_ok=True, ignore=without)
        other = copy.deepcopy(self)
        other.top = top
        return other

    def save(self) -> Saved:
        """Take a snapshot. It can only be restored in the same directory, because the store records absolute paths."""
        files = {}
        for path in sorted((self.top / "hosts").rglob("*")):
            found, content = path.stat(), None if path.is_dir() else path.read_bytes()
            if content is not None:
                content = self._contents.setdefault(content, content)
            files[str(path.relative_to(self.top))] = SavedFile(content, stat.S_IMODE(found.st_mode), found.st_mtime_ns)
        rest = {name: getattr(self, name) for name in self._SAVED}
        return Saved(files, pickle.dumps(rest), self.world.now())

    def go_back(self, saved: Saved) -> None:
        """Restore a snapshot of the site, including its clock."""
        shutil.rmtree(self.top / "hosts")
        (self.top / "hosts").mkdir()
        for name, file in saved.files.items():
            if file.content is None:
                (self.top / name).mkdir()
            else:
                (self.top / name).write_bytes(file.content)
        for name, file in reversed(saved.files.items()):
            (self.top / name).chmod(file.mode)
            os.utime(self.top / name, ns=(file.mtime_ns, file.mtime_ns))
        vars(self).update(pickle.loads(saved.rest))
        self.world.ahead = saved.now - machine_time()

    def file(self, host: str, path: str) -> Path:
        """Return where a path of a host is on this machine."""
        return self.top / "hosts" / host / path.strip("/")

    def rename_groups(self, declared: bool = True) -> None:
        """Give the groups the names of a customer. ``declared``: whether variables of the inventory say so."""
        self.groups = {OWN_GROUPS[name]: hosts for name, hosts in self.groups.items()}
        if declared:
            self.variables.update({f"{name}_group": own for name, own in OWN_GROUPS.items()})

    def contradict(self) -> None:
        """Give the site appliances for which each guess is wrong. No variable says so yet."""
        self.world.appliance, self.world.self_signed, self.world.virtual_address = Appliance(contrary=True), True, True
        self.world.hosts[next(iter(NODES))].holds = SERVICE_ADDRESS
        for name in {*NODES, *OUT_OF_REGION} - {STORE_HOST}:
            self.world.appliance.install(self.file(name, "/"), SERVICE_ADDRESS)
            if name in NODES:
                self.world.appliance.write_data(self.file(name, "/"))

    def share_wheels(self) -> None:
        """Let all sites of this machine share the wheels of recovery kits, which are downloaded once."""
        shared = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "kmsops-recovery-kit"
        shared.mkdir(parents=True, exist_ok=True)
        (self.top / ".cache").mkdir()
        (self.top / ".cache" / shared.name).symlink_to(shared)

    def cluster_on(self, name: str) -> str:
        """The fingerprint of the cluster that a host is a node of, empty if there is none."""
        host = self.world.hosts[name]
        return host.cluster if self.world.cluster_of(host) else ""

    def kept(self, name: str) -> dict[str, set[str]]:
        """The complete copies of wiped databases on a host: the names of the keys in each, by its path there."""
        root = self.file(name, "/")
        found = {}
        for checksums in sorted(root.rglob("[0-9]*Z-*/SHA256SUMS")):
            texts = [path.read_text() for path in (checksums.parent / "database").rglob("*") if path.is_file()]
            keys = {key for text in texts if text.startswith("[") for key in json.loads(text)[0]}
            found[f"/{checksums.parent.relative_to(root)}"] = keys
        return found

    def events(self, *kinds: str) -> list[tuple[str, str]]:
        """Kind and subject of the events of these kinds in the store's ledger."""
        store = ClusterStore.require(str(self.file(STORE_HOST, STORE)))
        return [(event.kind, event.subject) for event in store.ledger.chain().events if event.kind in kinds]

    def deliveries(self) -> list[Path]:
        """The backups that DSM has delivered, and that are still where they arrived."""
        return sorted(self.file(STORE_HOST, DROP).iterdir())

    def deliver_scheduled(self, value: str) -> None:
        """Write a value in production, and deliver a scheduled backup that has it."""
        production = self.world.clusters[self.production]
        production.keys[value] = {"kid": value}
        self._deliver(next(iter(NODES)), self.production, f"scheduled {value}")

    def write(self, value: str) -> bool:
        """Write a value as a client of the service name, and return whether that worked."""
        cluster = self.served_by() if self.world.balancer else self.world.service
        works = self.world.works(cluster)
        if works:
            self.world.clusters[cluster].keys[value] = {"kid": value}
        return works

    def served_by(self) -> str:
        """The fingerprint of the cluster that serves clients of the service name now, empty if none does."""
        node = self.world.node_for_clients()
        return node.cluster if node else ""

    def point_balancer_to(self, name: str) -> None:
        """Let a load balancer forward to this host alone, whatever is on it, until a run redirects the clients."""
        self.world.balancer, self.world.balancer_target = True, name

    def rotate_api_key(self) -> None:
        """Give production and the inventory a new API key. The backups that were made so far know the old one."""
        self.world.clusters[self.production].api_key = self.variables["dsm_api_key"] = ROTATED_API_KEY

    def restart(self, name: str) -> None:
        """Restart a node. Its database and its API are down until somebody has waited ``world.start_seconds``."""
        host = self.world.hosts[name]
        host.alive, host.starts_in = True, self.world.start_seconds
        host.database = not host.starts_in

    def back_up(self, name: str, delivery: str) -> bool:
        """Deliver a scheduled backup of this host's cluster, and return whether that worked."""
        cluster = self.cluster_on(name)
        works = self.world.works(cluster) and self.world.hosts[STORE_HOST].alive
        if works:
            self._deliver(name, cluster, delivery)
        return works

    def _deliver(self, name: str, cluster: str, delivery: str) -> None:
        path = self.file(STORE_HOST, DROP) / delivery
        deliver(self.world.clusters[cluster], self.world.hosts[name].release, path, self.world.now())

    def wait(self, seconds: float) -> None:
        """Move the clock of the site forward."""
        self.world.ahead += seconds
        self.world.let_pass(seconds)

    def rewind_clock(self) -> None:
        """Set the clock of the site back to the end of the last playbook."""
        self.world.ahead = self._last_run_ended - machine_time()

    def exchange(self, name: str) -> None:
        """Replace the hardware of a host by a machine with an empty disk, for which no master key is sealed.

        The cluster still lists the old node.
        """
        host = self.world.hosts[name]
        host.exchanged += 1
        host.alive, host.isolated, host.cluster, host.operations = True, False, "", {}
        host.rules = []
        for path in ("/etc/kubernetes", "/var"):
            shutil.rmtree(self.file(name, path), ignore_errors=True)

    def upgrade(self, release: str, *names: str) -> None:
        """Install another release of DSM. Members seal their copies of the master key again."""
        for name in names:
            host = self.world.hosts[name]
            host.release = release
            if host.cluster:
                self.world.clusters[host.cluster].sealed_under[name] = release

    def lose_production(self) -> None:
        """Switch off all production nodes."""
        for name in NODES:
            self.world.hosts[name].alive = False

    def bring_production_back(self) -> None:
        """Start all production nodes. A database does not start if its data centre differs from the node's label."""
        for name in NODES:
            host = self.world.hosts[name]
            cluster = self.world.clusters.get(host.cluster, Cluster(""))
            place = cluster.datacenters.get(name, "dc1")
            host.alive, host.database = True, cluster.labels.get(name, place) == place

    def fail(self, module: str, host: str, code: str) -> None:
        """Let the next run of this module on this host fail with ``code``."""
        self.world.scripted.append(Scripted(module, host, code))

    def kill_before(self, module: str, host: str) -> None:
        """Kill the controller just before it runs this module on this host."""
        self.world.scripted.append(Scripted(module, host, ""))

    def play(self, playbook: str, *options: str, **variables: Any) -> Played:
        """Run a playbook with extra variables: one of the collection, or a file in the directory of the site."""
        arguments = [f"--inventory={self.inventory}", "--extra-vars", json.dumps(variables), *options]
        return self._played([*arguments, playbook if "." in playbook else f"kmsops.fortanix_dsm.{playbook}"])

    def paste(self, line: str) -> Played:
        """Run a command of ``ansible-playbook`` as a shell reads it, and add nothing."""
        program, *arguments = shlex.split(line)
        assert program == "ansible-playbook", line
        return self._played(arguments)

    def _played(self, arguments: list[str]) -> Played:
        self.prepare()
        code, output = self.run_ansible(arguments)
        with opened(self.top) as world:
            self.world = world
        self._last_run_ended = self.world.now()
        calls = [Call(*json.loads(line)) for line in (self.top / "calls").read_text().splitlines()]
        return Played(code, output, calls)

    def plan(self, *goals: dict[str, Any]) -> Planned:
        """Observe the site, and run module ``plan`` with each of these options."""
        (self.top / "plan.yml").write_text(PLANNING)
        (self.top / "plans").unlink(missing_ok=True)
        played = self.play("plan.yml", goals=goals)
        assert played.code == 0, played.output
        with open(self.top / "plans", "rb") as file:
            found = [pickle.load(file) for _goal in goals]
        return Planned(found[0][1], {goal: planned for goal, _site, planned in found}, played)

    def prepare(self) -> None:
        """Write the files that Ansible needs: the collection, the inventory and the world."""
        collections = self.top / "ansible_collections" / "kmsops"
        if not collections.exists():
            collections.mkdir(parents=True)
            (collections / "fortanix_dsm").symlink_to(ROOT)
        self._write_inventory()
        (self.top / "world").write_bytes(pickle.dumps(self.world))
        (self.top / "calls").write_text("")

    def run_ansible(self, arguments: list[str]) -> tuple[int, str]:
        """Run ``ansible-playbook`` with these arguments, and return its exit code and output."""
        if site_shortcuts.are_allowed():
            return site_server.play(self.top, self.environment(), arguments)
        done = subprocess.run(
            [sys.executable, str(Path(__file__).with_name("site_playbook.py")), *arguments],
            cwd=self.top,
            env=self.environment(),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        return done.returncode, done.stdout

    def environment(self) -> dict[str, str]:
        """Return the environment variables for Ansible."""
        return {
            "ANSIBLE_COLLECTIONS_PATH": str(self.top),
            "ANSIBLE_HOME": str(self.top / "home"),
            "ANSIBLE_NOCOLOR": "1",
            "HOME": str(self.top),
            "LC_ALL": "C.UTF-8",
            NAMING: os.environ.get(NAMING, ""),
            "PATH": os.environ["PATH"],
            "PYTHONDONTWRITEBYTECODE": "1",
            "TMPDIR": str(self.top),
            site_shortcuts.SWITCH: os.environ.get(site_shortcuts.SWITCH, ""),
        }

    def _write_inventory(self) -> None:
        (self.top / "inventory.json").write_text(json.dumps(self._inventory()))

    def isolate_by_commands(self) -> None:
        """Let the firewall of the site isolate nodes, also those that are isolated already."""
        self.variables["dsm_isolation"] = None
        self.variables.update(
            {f"dsm_{name}_argv": [name, "{{ inventory_hostname }}"] for name in ("isolate", "unisolate")}
        )
        for host in self.world.hosts.values():
            host.rules = []
            shutil.rmtree(self.file(host.name, "/var/lib/kmsops/firewall"), ignore_errors=True)

    def _inventory(self) -> dict[str, Any]:
        # As ``discover`` writes it for host names: no host has ``ansible_host``, and only DSM nodes have an address.
        nodes = {name: host.address for name, host in self.world.hosts.items() if name != STORE_HOST}
        children = {
            group: {
                "hosts": {
                    name: ({"dsm_address": nodes[name]} if name in nodes else {}) | self.hostvars.get(name, {})
                    for name in names
                }
            }
            for group, names in self.groups.items()
        }
        known = {**self._variables(), **self.variables}
        known = {name: value for name, value in known.items() if value is not None}
        return {"all": {"vars": known, "children": children}}

    def _variables(self) -> dict[str, Any]:
        """Return the variables without which no failover works. All others keep their defaults."""
        drop = {"path": f"{self.file(STORE_HOST, DROP)}/*"}
        return {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "ansible_remote_tmp": str(self.top / "tmp"),
            "backup_store_system_python": sys.executable,
            "dsm_api_ca": str(self.top / "dsm-ca.pem"),
            "dsm_api_key": API_KEY,
            "dsm_apply_config_argv": ["apply-config"],
            "dsm_backup": BACKUP,
            "dsm_backup_now_argv": ["backup-now"],
            # As ``discover`` writes it if DSM delivers to the store itself. Without it, the store pulls from landing.
            "dsm_backup_source": drop,
            "dsm_isolate_argv": ["isolate", "{{ inventory_hostname }}"],
            "dsm_open_service_steps": [{"name": "lead clients there", "argv": ["lead", "{{ inventory_hostname }}"]}],
            "dsm_recovery_sources": [drop],
            "dsm_rehearsal_allowed": True,
            "dsm_restore_steps": [{"name": "restore", "argv": ["restore", "{archive}"], "key_error": "SEALED"}],
            "dsm_service_name": SERVICE,
            "dsm_unisolate_argv": ["unisolate", "{{ inventory_hostname }}"],
        }

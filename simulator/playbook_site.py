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
a hostname with capitals                  ``world.hosts[name].has_capitals``
an API key that backups do not know       :meth:`Site.rotate_api_key`
own group names                           :meth:`Site.rename_groups`
an appliance that is not as we guess      :meth:`Site.contradict`
========================================  =====================================================

Every DSM host has the file of the kubelet package and the bridge ``docker0``, and a reset leaves files behind.
"""

from __future__ import annotations

import copy
import json
import os
import pickle
import re
import shlex
import shutil
import stat
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import site_server
import site_shortcuts
from site_appliance import KUBELET_KEEP, Appliance
from site_clock import machine_time
from site_constants import (
    API_CA,
    API_KEY,
    BACKUP,
    BALANCER_ADDRESS,
    CONFIG,
    DR_NODE,
    DROP,
    HAS_MANUAL_NAMES,
    NAMING,
    NODES,
    OUT_OF_REGION,
    OWN_GROUPS,
    RELEASE,
    ROOT,
    ROTATED_API_KEY,
    SERVICE,
    SERVICE_ADDRESS,
    SPARE_NODES,
    STORE,
    STORE_HOST,
    TLS,
)
from site_results import Call, Planned, Played
from site_world import Cluster, Host, Scripted, World, deliver, opened
from summary_data import SUMMARY_FILE, SUMMARY_VARIABLE, Summary, load_summary

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

if TYPE_CHECKING:
    from typing import Self

#: Tests and scripts take all that describes a site from here.
__all__ = [
    "API_CA",
    "API_KEY",
    "BACKUP",
    "BALANCER_ADDRESS",
    "CONFIG",
    "DROP",
    "DR_NODE",
    "HAS_MANUAL_NAMES",
    "NAMING",
    "NODES",
    "OUT_OF_REGION",
    "OWN_GROUPS",
    "RELEASE",
    "ROOT",
    "ROTATED_API_KEY",
    "SERVICE",
    "SERVICE_ADDRESS",
    "SPARE_NODES",
    "STORE",
    "STORE_HOST",
    "TLS",
    "Call",
    "Cluster",
    "Host",
    "Planned",
    "Played",
    "Saved",
    "SavedFile",
    "Scripted",
    "Site",
    "World",
    "deliver",
    "opened",
]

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
#: If a site has had no run for more seconds, a copy does not count them. Otherwise the backups of a situation that
#: tests share would miss the target for data loss in a long session.
LONGEST_REST = 3600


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
    """A site with three production nodes and, out of region, two DR nodes, two spare nodes and a bare store host."""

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
        self.file(STORE_HOST, DROP).mkdir(parents=True, mode=0o700)
        authority = re.findall(r"(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----\n", TLS.read_text("ascii"))
        (top / "dsm-ca.pem").write_text(authority[-1])
        self.groups = {
            "dsm_nodes": list(NODES),
            "dsm_dr_nodes": [DR_NODE],
            "dsm_spare_nodes": list(SPARE_NODES),
            "dsm_store": [STORE_HOST],
            "dsm_backup_sources": ["landing"],
        }
        #: inventory variables that override :meth:`_variables`; None removes a variable
        self.variables: dict[str, Any] = {}
        #: value of ``--inventory``; the default is the file that :meth:`prepare` writes
        self.inventory = "inventory.json"
        #: variables of individual hosts
        self.hostvars: dict[str, dict[str, Any]] = {}
        #: the time of the site at which the last playbook ended
        self._last_run_ended, self._rests_since = self.world.now(), machine_time()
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
        rest = machine_time() - self._rests_since
        if rest > LONGEST_REST:
            other.world.ahead -= rest
            other._rests_since += rest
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

    def create_store_directories(self) -> None:
        """Give the store the empty directories that role ``backup_store`` would create."""
        for path in (STORE, "/etc/kmsops"):
            self.file(STORE_HOST, path).mkdir(mode=0o700, exist_ok=True)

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
        self._last_run_ended, self._rests_since = self.world.now(), machine_time()
        calls = [Call(*json.loads(line)) for line in (self.top / "calls").read_text().splitlines()]
        summary = Summary.from_dict(load_summary(self.top / SUMMARY_FILE))
        # Unlike the output, this file has the values that Ansible masks.
        (self.top / SUMMARY_FILE).unlink(missing_ok=True)
        return Played(code, output, calls, summary)

    def plan(self, *goals: dict[str, Any]) -> Planned:
        """Observe the site, and run module ``plan`` with each of these options."""
        (self.top / "plan.yml").write_text(PLANNING)
        (self.top / "plans").write_bytes(b"")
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
        (self.top / SUMMARY_FILE).unlink(missing_ok=True)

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
        # ``make compat`` searches the log for deprecations.
        log_path = os.environ.get("ANSIBLE_LOG_PATH")
        return {
            **({"ANSIBLE_LOG_PATH": log_path} if log_path else {}),
            "ANSIBLE_COLLECTIONS_PATH": str(self.top),
            "ANSIBLE_HOME": str(self.top / "home"),
            "ANSIBLE_NOCOLOR": "1",
            "HOME": str(self.top),
            "LC_ALL": "C.UTF-8",
            NAMING: os.environ.get(NAMING, ""),
            "PATH": os.environ["PATH"],
            "PYTHONDONTWRITEBYTECODE": "1",
            # ansible-core imports this algorithm from cryptography, which would warn at the start of every run.
            "PYTHONWARNINGS": "ignore:DSA is deprecated",
            "TMPDIR": str(self.top),
            SUMMARY_VARIABLE: str(self.top / SUMMARY_FILE),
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

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first-day site as a user operates it. It persists between commands, and the user owns its inventory."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import pickle
import re
import shutil
import subprocess
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

import guide_site
import yaml
from guide_site import HOSTS_FILE, PASSWORD_FILE, VARIABLES_FILE, VAULT_FILE, VAULT_PASSWORD, GuideSite
from playbook_site import DR_NODE, NODES, RELEASE, ROOT, STORE, Host, opened

from .workspace import Refusal, Workspace

#: The empty machine with which the manual replaces a broken node
NEW_NODE, NEW_NODE_ADDRESS = "ams-dsm2", "192.0.2.76"
#: What a site consists of. Other files of its directory are the user's, and stay when it starts afresh.
PARTS = ("ansible.cfg", "calls", "cron", "hosts", "inventory", "logins", "plans", "reports", "syslog", "world")
#: What ``discover`` has taken over from the way in which tests reach their hosts
LOCAL_SETTINGS = re.compile(r"(?m)^(ansible_connection|ansible_python_interpreter):.*\n")
#: What each Linux has, and playbooks do not create
USUAL_DIRECTORIES = ("/etc/systemd/system", "/opt", "/root", "/tmp", "/usr/local/bin")
#: The account to which DSM delivers
#: The data centres of the example inventory, by the beginning of a host's name
DATACENTERS = {"fra": "frankfurt", "ams": "amsterdam", "par": "paris", "oor": "madrid"}
#: How the example inventory redirects clients
BY_HAND = {"dsm_open_service_steps": [{"tasks": "by_hand"}]}
HOUR = 3600
#: A longer wait delivers only so many of the newest backups, because each of them has to be shipped.
MOST_BACKUPS = 24


class Backup(NamedTuple):
    """A backup that can be read. ``sealed_for``: the machines on which it decrypts."""

    name: str
    host: str
    is_in_store: bool
    keys: frozenset[str]
    sealed_for: list[str]


@dataclass
class Story:
    """The site's history, where it cannot be derived from the current state."""

    #: the name of the exercise, and what the pager has said
    exercise: str = ""
    page: str = ""
    #: the failure that the random exercise has drawn
    drawn: str = ""
    #: the keys that clients have created, with the times
    keys: dict[str, float] = field(default_factory=dict)
    #: the keys that somebody has deleted by mistake, and the last time at which they were there
    deleted: frozenset[str] = frozenset()
    last_good_time: float = 0.0
    #: the keys that an earlier disaster has cost
    given_up: frozenset[str] = frozenset()
    #: the hosts that nobody can start or repair
    destroyed: frozenset[str] = frozenset()
    #: the names of the failures that have happened, and that ``site repair`` has not mended
    failures: list[str] = field(default_factory=list)
    #: where keys could be had when the exercise began -> those keys
    sources: dict[str, frozenset[str]] = field(default_factory=dict)


class PracticeSite(GuideSite):
    """The site with the host names of the manual. It changes the inventory only where it is asked to."""

    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        self.story = Story()
        super().__init__(workspace.top)
        self.world.hosts[NEW_NODE] = Host(NEW_NODE, NEW_NODE_ADDRESS, production=True)
        shutil.copytree(self.file(DR_NODE, "/"), self.file(NEW_NODE, "/"))
        self.upgrade(RELEASE, *self.world.hosts)
        for name in self.world.hosts:
            for directory in USUAL_DIRECTORIES:
                self.file(name, directory).mkdir(parents=True, exist_ok=True)
        self._files = {name: LOCAL_SETTINGS.sub("", text) for name, text in self._files.items()}
        self._follow_example_inventory()
        self._files[VAULT_FILE] = self.encrypted(self.vault)
        self._authority = (self.top / "dsm-ca.pem").read_text()
        #: the secrets that the vault's file has got from this class
        self._entered = dict(self.vault)

    @classmethod
    def load(cls, workspace: Workspace) -> PracticeSite:
        """Return the site as the last command has left it."""
        if not workspace.has_site() or not (workspace.top / "world").exists():
            raise Refusal("The site does not exist or was not built completely. Fix: site reset")
        site: PracticeSite = pickle.loads(workspace.state.read_bytes())
        with opened(site.top) as world:
            site.world = world
        site._read_inventory()
        return site

    def store(self) -> None:
        """Save the site for the next command."""
        self.prepare()
        self.workspace.state.write_bytes(pickle.dumps(self))

    def prepare(self) -> None:
        self._write_inventory()
        (self.top / "calls").write_text("")
        with open(self.top / "world", "ab") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            file.truncate(0)
            pickle.dump(self.world, file)

    def hand_out_files(self) -> None:
        """Write the files that result from the first-day setup."""
        self.variables["dsm_report_directory"] = str(self.top / "reports")
        (self.top / PASSWORD_FILE).write_text(VAULT_PASSWORD)
        (self.top / "dsm-ca.pem").write_text(self._authority)
        for name, text in self._files.items():
            path = self.top / "inventory" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        self.workspace.lock_inventory(self.top / "inventory")
        settings = (ROOT / "roles/discover/files/ansible.cfg").read_text()
        (self.top / "ansible.cfg").write_text(f"{settings}forks = {len(self.world.hosts)}\n")

    def undo_first_day(self) -> None:
        """Leave it to the user to write these files, to create the account on the store, and to label the nodes."""
        production = self.world.clusters[self.production]
        production.labels, production.datacenters = {}, {}
        self.remove_recovery_account()
        shutil.rmtree(self.top / "inventory")
        (self.top / "ansible.cfg").unlink()

    def environment(self) -> dict[str, str]:
        return {**self.workspace.environment(), "ANSIBLE_NOCOLOR": "1"}

    def run_ansible(self, arguments: list[str]) -> tuple[int, str]:
        argv = [str(self.workspace.programs / "ansible-playbook"), *arguments]
        streams: dict[str, Any] = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        done = subprocess.run(argv, cwd=self.top, env=self.environment(), text=True, check=False, **streams)
        return done.returncode, done.stdout

    def upgrade(self, release: str, *names: str) -> None:
        """Install a DSM version with a suffix that marks reports as simulated."""
        super().upgrade(f"{release.removesuffix('-simulated')}-simulated", *names)

    def create_key(self, name: str) -> None:
        """Let a client of the service name create a key."""
        if name in self.story.keys:
            raise Refusal(f"A client has already created a key named {name}. Choose another name.")
        if not self.served_by():
            raise Refusal(f"The client cannot create {name}: no cluster is serving clients.")
        self.world.clusters[self.served_by()].keys[name] = {"kid": name}
        self.story.keys[name] = self.world.now()

    def let_time_pass(self, seconds: float) -> int:
        """Move the clock forward while each cluster makes its hourly backups, and return how many have arrived."""
        end, arrived = self.world.now() + seconds, 0
        minute = int(guide_site.BACKUP["cron_schedule"].split()[0])
        first = self.world.now() + (minute * 60 - self.world.now()) % HOUR
        for moment in range(round(first), int(end) + 1, HOUR)[-MOST_BACKUPS:]:
            self.wait(moment - self.world.now())
            arrived += self.deliver_backups()
        self.wait(end - self.world.now())
        return arrived

    def deliver_backups(self) -> int:
        """Let each cluster that works make a scheduled backup, and return how many have arrived."""
        name = time.strftime("backup_%Y%m%d_%H%M%S", time.gmtime(self.world.now()))
        working = [cluster for cluster in self.world.clusters if self.world.works(cluster)]
        for cluster in working:
            self.world.clusters[cluster].audit = name
        return sum(self.world.send_backup(self.world.members(cluster)[0], name, self.top) for cluster in working)

    def find_host(self, name: str) -> Host:
        """Return the host with this name or address."""
        host = self.world.host_at(name)
        if host is None or host.name == "localhost":
            problem = f"The site has no host {name}" if name else "Specify a host"
            raise Refusal(f"{problem}. `site` lists the hosts.")
        return host

    def point_clients_to(self, name: str) -> None:
        """Point the service name to a node, as the network team would, regardless of the node's state."""
        node = self.find_host(name)
        if not node.has_dsm:
            raise Refusal(f"{node.name} is not a DSM node. `site` lists the hosts.")
        if self.world.cluster_of(node):
            self.world.lead_to(node)
        else:
            self.world.balancer_target = node.name

    def list_backups(self) -> list[Backup]:
        """Return the intact backups of all hosts, in a store or where DSM has delivered them."""
        stored = list(self.top.glob(f"hosts/*{STORE}/*/backups/*/data/*"))
        found = []
        for path in (*stored, *self.deliveries()):
            with contextlib.suppress(OSError, ValueError):
                keys, sealed_for, _made = json.loads(path.read_text())
                host = path.relative_to(self.top / "hosts").parts[0]
                name = f"backup {path.parents[1].name}" if path in stored else path.name
                found.append(Backup(name, host, path in stored, frozenset(keys), sealed_for))
        return found

    def _follow_example_inventory(self) -> None:
        """Label the data centres and configure manual client redirection."""
        production = self.world.clusters[self.production]
        production.labels = {name: DATACENTERS[name[:3]] for name in NODES}
        production.datacenters = dict(production.labels)
        added = {name: f"dsm_datacenter: {DATACENTERS[name[:3]]}" for names in self.groups.values() for name in names}
        added[guide_site.LANDING] = f"ansible_host: {guide_site.LANDING_ADDRESS}"
        for name, variable in added.items():
            self._files[HOSTS_FILE] = self._files[HOSTS_FILE].replace(f" {name}: {{", f" {name}: {{{variable}, ")
        variables = re.sub("(?m)^# UNLABELLED: .*\n", "", self._files[VARIABLES_FILE])
        self._files[VARIABLES_FILE] = guide_site._changed(variables, BY_HAND)

    def _read_inventory(self) -> None:
        """Load the user's edits. Missing or invalid files are left for Ansible to report."""
        for name in (HOSTS_FILE, VARIABLES_FILE, VAULT_FILE):
            with contextlib.suppress(OSError, ValueError):
                self._files[name] = (self.top / "inventory" / name).read_text()
        with contextlib.suppress(yaml.YAMLError, AttributeError, KeyError, TypeError):
            self.groups = guide_site._groups(self._files[HOSTS_FILE])

    def _keep_edits(self) -> None:
        self._read_inventory()

    def _write_inventory(self) -> None:
        """Write the settings that a failure or its repair has changed, and nothing else."""
        if self.hostvars:
            self._replace_file(HOSTS_FILE, self._hosts_text())
        if self.variables:
            self._replace_file(VARIABLES_FILE, guide_site._changed(self._files[VARIABLES_FILE], self.variables))
        new = {name: secret for name, secret in self.vault.items() if secret != self._entered.get(name)}
        if new:
            others = guide_site._changed(self._files[VAULT_FILE].rstrip("\n") + "\n", dict.fromkeys(new))
            self._replace_file(VAULT_FILE, others + self.encrypted(new))
        self.hostvars, self.variables, self._entered = {}, {}, dict(self.vault)

    def _replace_file(self, name: str, text: str) -> None:
        path = self.top / "inventory" / name
        if path.exists():
            path.write_text(text)
            self._files[name] = text


def clear(workspace: Workspace) -> None:
    """Delete the site of a workspace."""
    for path in (workspace.state, workspace.last_run, *(workspace.top / name for name in PARTS)):
        if path.is_symlink() or not path.is_dir():
            path.unlink(missing_ok=True)
            continue
        # The store takes the permission to write from its directories.
        for directory, _names, _files in os.walk(path):
            Path(directory).chmod(0o700)
        shutil.rmtree(path)

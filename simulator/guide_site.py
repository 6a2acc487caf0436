# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated site as ``docs/first-day.md`` builds it.

Its inventory is the directory that ``discover`` writes, with :data:`FILLED_IN` added and the secrets in a vault.
Production delivers its backups to the host ``landing``, which is lost with it. A recovery delivers to the store.

Tests change the inventory through ``groups``, ``hostvars``, ``variables`` and ``vault``; None removes a variable.
What a playbook or a test writes into its files is kept. These traits add to those of :mod:`playbook_site`:

=============================================  =====================================================
a delivery host that outlives production       :meth:`GuideSite.let_delivery_host_survive`
a delivery host whose clock is wrong           :meth:`GuideSite.shift_delivery_clock`
one directory for production and its recovery  :meth:`GuideSite.share_directory`
delivery of production to the store itself     :meth:`GuideSite.deliver_to_store`
a run without the password of the vault        ``vault_is_open``
=============================================  =====================================================
"""

from __future__ import annotations

import copy
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import yaml
from playbook_site import (
    API_KEY,
    DR_NODE,
    DROP,
    HAS_MANUAL_NAMES,
    NODES,
    OUT_OF_REGION,
    ROOT,
    ROTATED_API_KEY,
    SPARE_NODES,
    STORE_HOST,
    Host,
    Played,
    Site,
)

if TYPE_CHECKING:
    from typing import Self

LANDING, LANDING_ADDRESS = "fra-landing" if HAS_MANUAL_NAMES else "landing", "192.0.2.50"
#: Where production delivers on the delivery host, and where a recovery delivers on the store
DELIVERED, RECOVERED = "/home/dsmbackup/backup", "/home/dsmbackup/recovery"
ACCOUNT, HOME, SSHD_CONFIG = "dsmbackup", "/home/dsmbackup", "/etc/ssh/sshd_config"
_SSHD_RULE = f"""\
Match User {ACCOUNT}
    PasswordAuthentication yes
    DisableForwarding yes
    PermitTTY no
    PermitUserRC no
    ChrootDirectory {HOME}
    ForceCommand internal-sftp
"""
SCP_PASSWORD, RECOVERY_PASSWORD = "hunter2", "hunter2-of-the-store"
VAULT_PASSWORD, PASSWORD_FILE = "correct-horse-battery-staple", "vault-password"
#: Seconds between a scheduled delivery and what happens next, which may be the pull of the store
PULL_DELAY = 25 * 60
#: The backup section that production has on the first day
BACKUP: dict[str, Any] = {
    "cron_schedule": "10 * * * *",
    "scp": {
        "server_ip": LANDING_ADDRESS,
        "authmode": "password",
        "username": "dsmbackup",
        "password": SCP_PASSWORD,
        "path": DELIVERED,
    },
}
#: What the store pulls from, as the collection derives it from that section
SOURCE = {"name": LANDING, "address": LANDING_ADDRESS, "user": "dsmbackup", "path": f"{DELIVERED}/*"}
#: The examples of the guide, with the programs of the simulated site. ``test_site.py`` compares them with the page.
FILLED_IN: dict[str, Any] = {
    "dsm_apply_config_argv": ["apply-config", "{config}"],
    "dsm_backup_now_argv": ["backup-now"],
    "dsm_restore_steps": [{"name": "restore", "argv": ["restore", "{archive}"], "key_error": "SEALED"}],
    "dsm_replication_steps": [{"name": "copies", "argv": ["set-copies", "{datacenter}", "{copies}", "{node}"]}],
    "dsm_isolation": "firewall",
    "dsm_rehearsal_allowed": True,
    "dsm_open_service_steps": [{"name": "switch DNS", "argv": ["lead", "{{ dsm_address }}"]}],
}
SECRETS = {"vault_dsm_api_key": API_KEY, "vault_dsm_recovery_scp_password": RECOVERY_PASSWORD}
#: What ``discover`` gets as its inventory: the hosts of the guide in its order
HOST_LIST = ",".join([next(iter(NODES)), DR_NODE, *SPARE_NODES, LANDING, STORE_HOST, ""])
HOSTS_FILE, VARIABLES_FILE = "hosts.yml", "group_vars/all/dsm.yml"
VAULT_FILE, SIMULATION_FILE = "group_vars/all/vault.yml", "group_vars/all/simulation.yml"
#: The simulated hosts have no SSH and no Python of their own.
SIMULATION = {
    "ansible_connection": "local",
    "ansible_python_interpreter": sys.executable,
    "backup_store_system_python": sys.executable,
}


class Discovered(NamedTuple):
    """The text of each file that ``discover`` wrote, and the fingerprint of the cluster that it read."""

    files: dict[str, str]
    fingerprint: str


#: ``discover`` and ``ansible-vault`` take seconds, so each process runs them once for the same input.
_discovered: list[Discovered] = []
_encrypted: dict[tuple[tuple[str, str], ...], str] = {}


class UndiscoveredSite(Site):
    """The hosts of the guide before its first step. There is no inventory but a list of hosts."""

    def __init__(self, top: Path) -> None:
        super().__init__(top)
        self.inventory = HOST_LIST
        #: whether Ansible gets the password of the vault
        self.vault_is_open = True
        (top / PASSWORD_FILE).write_text(VAULT_PASSWORD)
        self.world.delivers_as_configured = True
        self.world.hosts[LANDING] = Host(LANDING, LANDING_ADDRESS, True, has_dsm=False, scp_password=SCP_PASSWORD)
        self.world.hosts[STORE_HOST].has_dsm = False
        shutil.rmtree(self.file(STORE_HOST, "/etc/dsm"))
        self.file(STORE_HOST, DROP).rmdir()
        shutil.copytree(self.file(STORE_HOST, "/etc/ssh"), self.file(LANDING, "/etc/ssh"))
        self.file(LANDING, DELIVERED).mkdir(parents=True, mode=0o700)
        self.add_recovery_account()
        self._configure_production(BACKUP, *(name for name in OUT_OF_REGION if name != STORE_HOST))

    def copy(self, top: Path) -> Self:
        """Copy the site to another directory."""
        return self._copied(top)

    def add_recovery_account(self) -> None:
        """Give the store an account that was created manually, without a recorded owner."""
        store = self.world.hosts[STORE_HOST]
        store.homes[ACCOUNT], store.scp_password = HOME, RECOVERY_PASSWORD
        self.file(STORE_HOST, RECOVERED).mkdir(parents=True, mode=0o700, exist_ok=True)
        self.file(STORE_HOST, SSHD_CONFIG).write_text(_SSHD_RULE)

    def remove_recovery_account(self) -> None:
        store = self.world.hosts[STORE_HOST]
        store.homes, store.scp_password = {}, ""
        shutil.rmtree(self.file(STORE_HOST, HOME))
        shutil.rmtree(self.file(STORE_HOST, f"{SSHD_CONFIG}.d"), ignore_errors=True)
        self.file(STORE_HOST, SSHD_CONFIG).write_text(f"Include {SSHD_CONFIG}.d/*.conf\nPasswordAuthentication no\n")

    def deliveries(self) -> list[Path]:
        return sorted(self.top.glob("hosts/*/home/dsmbackup/[!.]*/*"))

    def deliver_scheduled(self, value: str) -> None:
        """Write a value in production, deliver a scheduled backup that has it, and let some time pass."""
        self.world.clusters[self.production].keys[value] = {"kid": value}
        assert self._send(next(iter(NODES)), f"scheduled {value}"), "the destination of production takes no backup"

    def back_up(self, name: str, delivery: str) -> bool:
        """Deliver a scheduled backup of this host's cluster, let some time pass, and return whether it has arrived."""
        return self.world.works(self.cluster_on(name)) and self._send(name, delivery)

    def lose_production(self) -> None:
        """Switch off all hosts in the region of production."""
        super().lose_production()
        if self.world.hosts[LANDING].production:
            self.world.hosts[LANDING].alive = False

    def bring_production_back(self) -> None:
        super().bring_production_back()
        self.world.hosts[LANDING].alive = True

    def let_delivery_host_survive(self) -> None:
        """Put the delivery host outside of the region of production."""
        self.world.hosts[LANDING].production, self.world.hosts[LANDING].alive = False, True

    def shift_delivery_clock(self, seconds: float) -> None:
        """Put the clock of the delivery host ahead, or back if negative. Files that it already has keep their times."""
        self.world.hosts[LANDING].clock_ahead = seconds

    def environment(self) -> dict[str, str]:
        password = {"ANSIBLE_VAULT_PASSWORD_FILE": str(self.top / PASSWORD_FILE)} if self.vault_is_open else {}
        return {**super().environment(), **password, "ANSIBLE_REMOTE_TMP": str(self.top / "tmp")}

    def encrypted(self, secrets: Mapping[str, str]) -> str:
        """Return variables as ``ansible-vault encrypt_string`` prints them."""
        known = tuple(secrets.items())
        if secrets and known not in _encrypted:
            # With one salt, Ansible derives the key once for all secrets.
            environment = {**self.environment(), "ANSIBLE_VAULT_ENCRYPT_SALT": "of the simulated site"}
            environment["ANSIBLE_VAULT_PASSWORD_FILE"] = str(self.top / PASSWORD_FILE)
            names = [f"--name={name}" for name in secrets]
            argv = [sys.executable, "-m", "ansible.cli.vault", "encrypt_string", *names, *secrets.values()]
            done = subprocess.run(argv, env=environment, input="", capture_output=True, text=True, check=False)
            assert done.returncode == 0, done.stderr
            _encrypted[known] = done.stdout
        return _encrypted.get(known, "")

    def _send(self, name: str, delivery: str) -> bool:
        has_arrived = self.world.send_backup(self.world.hosts[name], delivery, self.top)
        self.wait(PULL_DELAY)
        return has_arrived

    def _configure_production(self, backup: Mapping[str, Any], *others: str) -> None:
        """Put a backup section in force, and write it into the ``config.yaml`` of the members and of other hosts."""
        self.world.clusters[self.production].backup = copy.deepcopy(dict(backup))
        scp = "".join(f"    {key}: {value}\n" for key, value in backup["scp"].items())
        text = f'cluster:\n  name: acme\nbackup:\n  cron_schedule: "{backup["cron_schedule"]}"\n  scp:\n{scp}'
        for name in (*NODES, *others):
            self.file(name, "/etc/dsm/config.yaml").write_text(text)

    def _write_inventory(self) -> None:
        """Write nothing: the inventory is left to the test."""


class GuideSite(UndiscoveredSite):
    """The site when all is filled in, and no DR node is prepared yet."""

    _SAVED = (*Site._SAVED, "vault", "vault_is_open", "_files")
    #: What ``discover`` writes, and older inventories lack
    _LEFT_OUT: tuple[str, ...] = ("dsm_report_directory",)

    def __init__(self, top: Path) -> None:
        super().__init__(top)
        self.inventory = "inventory"
        #: the variables in the vault
        self.vault = dict(SECRETS)
        found = _discover(top)
        #: the files of the inventory without the changes in ``groups``, ``hostvars`` and ``variables``
        self._files = {name: text.replace(found.fingerprint, self.production) for name, text in found.files.items()}
        self._files[VARIABLES_FILE] = _changed(_filled_in(self._files[VARIABLES_FILE]), dict.fromkeys(self._LEFT_OUT))
        #: the files as they were written last
        self._written: dict[str, str] = {}
        self.groups = _groups(self._files[HOSTS_FILE])

    def setting(self, name: str) -> Any:
        """Return a variable as the inventory has it for all hosts, or None. Templates are not evaluated."""
        return copy.deepcopy({**self._variables(), **self.variables}.get(name))

    def rotate_api_key(self) -> None:
        self.world.clusters[self.production].api_key = self.vault["vault_dsm_api_key"] = ROTATED_API_KEY

    def enter_serial(self, name: str) -> None:
        """Write the serial number of a host's present machine into the inventory, as people do after an exchange."""
        self.hostvars.setdefault(name, {})["dsm_serial"] = f"SN-{self.world.hosts[name].machine}"

    def share_directory(self) -> None:
        """Let a recovery deliver into the directory of production, on a delivery host that survives."""
        self.let_delivery_host_survive()
        self.vault["vault_dsm_scp_password"] = SCP_PASSWORD
        scp = {**BACKUP["scp"], "password": "{{ vault_dsm_scp_password }}"}
        self.variables.update(dsm_recovery_backup={**BACKUP, "scp": scp}, dsm_recovery_sources=[SOURCE])

    def deliver_to_store(self) -> None:
        """Let production deliver into a directory of its own on the store. There is no delivery host then."""
        self.file(STORE_HOST, DELIVERED).mkdir(mode=0o700, exist_ok=True)
        scp = {**BACKUP["scp"], "server_ip": OUT_OF_REGION[STORE_HOST], "password": RECOVERY_PASSWORD}
        self._configure_production({**BACKUP, "scp": scp})
        scp["password"] = "{{ vault_dsm_recovery_scp_password }}"
        self.variables.update(dsm_backup={**BACKUP, "scp": scp}, dsm_backup_source={"path": f"{DELIVERED}/*"})
        self.groups = {
            group: [STORE_HOST if name == LANDING else name for name in names] for group, names in self.groups.items()
        }

    def _played(self, arguments: list[str]) -> Played:
        played = super()._played(arguments)
        self._keep_edits()
        return played

    def _variables(self) -> dict[str, Any]:
        return dict(yaml.safe_load(self._files[VARIABLES_FILE]))

    def _write_inventory(self) -> None:
        self._keep_edits()
        self._written = {
            **self._files,
            HOSTS_FILE: self._hosts_text(),
            VARIABLES_FILE: _changed(self._files[VARIABLES_FILE], self.variables),
            VAULT_FILE: self.encrypted(self.vault),
            # Many inventories have become for all hosts, and so for the controller.
            SIMULATION_FILE: yaml.safe_dump({**SIMULATION, "ansible_become": True}),
        }
        for name, text in self._written.items():
            path = self.top / "inventory" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)

    def _keep_edits(self) -> None:
        """Go on from the files of the inventory that were edited since they were written."""
        for name in (HOSTS_FILE, VARIABLES_FILE):
            path = self.top / "inventory" / name
            if name not in self._written or not path.exists() or path.read_text() == self._written[name]:
                continue
            self._files[name] = self._written[name] = path.read_text()
            if name == HOSTS_FILE:
                self.groups, self.hostvars = _groups(self._files[name]), {}
            else:
                self.variables = {}

    def _hosts_text(self) -> str:
        """Return ``hosts.yml``. A host takes its variables along to another group, and a new node gets its address."""
        text = self._files[HOSTS_FILE]
        if self.groups == _groups(text) and not self.hostvars:
            return text
        known = {name: {"dsm_address": host.address} for name, host in self.world.hosts.items() if host.has_dsm}
        for group in yaml.safe_load(text)["all"]["children"].values():
            known.update(group["hosts"])

        def of_host(name: str) -> dict[str, Any]:
            merged = {**(known.get(name) or {}), **self.hostvars.get(name, {})}
            return {key: value for key, value in merged.items() if value is not None}

        lines = [text.partition("\n")[0], "---", "all:", "  children:"]
        for group, names in self.groups.items():
            lines += [f"    {group}:", "      hosts:" if names else "      hosts: {}"]
            lines += [f"        {name}: {_one_line(of_host(name))}" for name in names]
        return "\n".join(lines) + "\n"


def examples(page: str) -> dict[str, Any]:
    """Return the variables in the tables of the guide, with their values in the example inventory.

    The programs are those of the simulated site.
    """
    inventory = (ROOT / "examples/inventory" / VARIABLES_FILE).read_text("utf-8")
    values = yaml.safe_load(inventory.replace("/opt/site/", ""))
    return {name: values[name] for name in re.findall(r"(?m)^\| `(dsm_\w+)` \|", page)}


def _discover(top: Path) -> Discovered:
    """Return what ``discover`` writes. It runs on another site, in a directory below ``top`` that is deleted again."""
    if not _discovered:
        with tempfile.TemporaryDirectory(dir=top) as directory:
            site = UndiscoveredSite(Path(directory))
            played = site.play("discover", **SIMULATION)
            assert played.code == 0, played.output
            written = site.top / "inventory"
            files = {str(path.relative_to(written)): path.read_text() for path in written.rglob("*") if path.is_file()}
            _discovered.append(Discovered(files, site.production))
    return _discovered[0]


def _filled_in(text: str) -> str:
    """Return the variables of ``discover`` with :data:`FILLED_IN`."""
    for name, value in FILLED_IN.items():
        text, places = re.subn(f"(?m)^# {name}: UNKNOWN.*", f"{name}: {_one_line(value)}", text)
        assert places == 1, f"discover does not ask for {name}"
    return text


def _changed(text: str, variables: Mapping[str, Any]) -> str:
    """Return a file of variables in which these have other values. None removes a variable."""
    for name, value in variables.items():
        text = re.sub(f"(?m)^{name}:.*\n( .*\n)*", "", text)
        if value is not None:
            text += f"{name}: {_one_line(value)}\n"
    return text


def _groups(hosts_text: str) -> dict[str, list[str]]:
    return {name: list(group["hosts"]) for name, group in yaml.safe_load(hosts_text)["all"]["children"].items()}


def _one_line(value: Any) -> str:
    return yaml.safe_dump([value], default_flow_style=True, sort_keys=False, width=10**6).strip()[1:-1]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory of docs/first-day.md: what ``discover`` has written, and what the page tells people to fill in.

The values come from the lab's own inventory, which no playbook of such a site reads.
"""

from __future__ import annotations

import json
import os
import pathlib
import re
import secrets
import subprocess
import sys
import typing as t

import yaml
from labctl import balancer, controller, router, topology

#: The names of the page in the order that ``discover`` gets them, and the hosts of the lab
HOSTS = {
    "fra-dsm1": "dc1-n1",
    "oor-dsm1": "dr1",
    "oor-dsm2": "spare1",
    "oor-dsm3": "spare2",
    "fra-landing": "landing",
    "oor-store": "store",
}
#: The variables of the vault, and the secrets of the lab that they have
VAULT = {
    "vault_dsm_api_key": "dsm_api_key",
    "vault_dsm_scp_password": "dsm_scp_password",
    "vault_dsm_recovery_scp_password": "dsm_scp_password",
}


class Inventory:
    """The directory that ``discover`` writes. ``state``: the directory of the running lab."""

    def __init__(self, directory: pathlib.Path, state: pathlib.Path) -> None:
        self.directory = directory
        self.state = state
        self.password_file = state / "vault-password"
        self._hosts_file = directory / "hosts.yml"
        self._variables_file = directory / "group_vars" / "all" / "dsm.yml"
        self.vault_file = self._variables_file.with_name("vault.yml")

    @property
    def has_balancer(self) -> bool:
        return (self.state / "balancer").exists()

    def format_host_list(self) -> str:
        """Return the inventory for ``discover``. Not every profile has spare nodes."""
        present = {name for group in topology.GROUPS.values() for name in self.hosts(group)}
        return "".join(f"{name}," for name in HOSTS.values() if name in present)

    def fill_in(self, wheelhouse: str) -> None:
        """Do steps 2 and 3 of the page: write the vault, and set what is unknown."""
        lab, found = self.of_the_lab(), self.variables()
        self.vault_file.unlink(missing_ok=True)
        self.add_to_vault(VAULT)
        scp = dict(lab["dsm_backup"]["scp"])
        if "password" in scp:
            scp["password"] = "{{ vault_dsm_scp_password }}"
        self.set(
            dsm_backup={"cron_schedule": lab["lab_backup_schedule"], "scp": scp},
            dsm_apply_config_argv=lab["dsm_apply_config_argv"],
            dsm_backup_now_argv=lab["dsm_backup_now_argv"],
            dsm_restore_steps=lab["dsm_restore_steps"],
            dsm_replication_steps=lab["dsm_replication_steps"],
            dsm_isolation="firewall",
            dsm_rehearsal_allowed=True,
        )
        # Earlier releases do not write the reference.
        if "dsm_api_key" not in found:
            self.set(dsm_api_key="{{ vault_dsm_api_key }}")
        if "dsm_api_ca" not in found:
            self.set(dsm_api_ca=str(controller.CA_FILE))
        if address := lab.get("dsm_appliance", {}).get("recovery_address"):
            self.set(dsm_appliance={**found["dsm_appliance"], "recovery_address": address})
        audit = found.get("dsm_audit_backup")
        if audit and audit["scp"]["path"] == scp["path"]:
            self.set(dsm_audit_backup={**audit, "scp": {**audit["scp"], "path": f"{audit['scp']['path']}-audit"}})
        for group in ("dsm_dr_nodes", "dsm_spare_nodes"):
            for name, host in self.hosts(group).items():
                self._set_host(group, name, dsm_datacenter=host["dsm_datacenter"])
        for name, host in self.hosts("dsm_backup_sources").items():
            if host["dsm_backup_source"]["layout"] != "single":
                source = {**host["dsm_backup_source"], "name": self._find_host("dsm_backup_sources", name)}
                self._set_host("dsm_backup_sources", name, dsm_backup_source=source)
        # The lab has no package index.
        self.set(dsm_store_wheelhouse=wheelhouse)

    def fill_in_for_a_failover(self) -> None:
        """Set the redirection, and complete the recovery's backups: earlier releases leave out the password."""
        lab, found = self.of_the_lab(), self.variables()
        backup = found["dsm_recovery_backup"]
        backup["scp"]["password"] = "{{ vault_dsm_recovery_scp_password }}"
        self.set(dsm_open_service_steps=self.build_redirection("dsm_dr_nodes"), dsm_recovery_backup=backup)
        layout = lab["dsm_recovery_sources"][0]["layout"]
        if layout != "single":
            (source,) = found["dsm_recovery_sources"]
            self.set(dsm_recovery_sources=[{"path": f"{source['path']}/*", "layout": layout}])

    def build_redirection(self, group: str) -> list[dict[str, t.Any]]:
        """Return the steps that lead clients to a group: by the load balancer if there is one, else by the router."""
        if self.has_balancer:
            socket = f"{balancer.ON_THE_STORE}/{balancer.SOCKET}"
            settings = {"hosts": list(self.hosts("dsm_store")), "backend": list(balancer.BACKENDS), "socket": socket}
            return [{"tasks": "haproxy", "settings": settings}]
        first_node = next(iter(self.hosts(group)))
        return [{"name": "lead the service address", "argv": router.build_request(first_node)}]

    def schedule_backups(self, cron_schedule: str) -> None:
        """Change the schedule in ``dsm_backup``. Playbook ``configure_backup`` applies it."""
        self.set(dsm_backup={**self.variables()["dsm_backup"], "cron_schedule": cron_schedule})

    def variables(self) -> dict[str, t.Any]:
        """The variables of ``dsm.yml``."""
        return dict(_read(self._variables_file))

    def set(self, **variables: t.Any) -> None:
        """Add variables to ``dsm.yml``, or replace them. All other lines stay as ``discover`` wrote them."""
        text = self._variables_file.read_text(encoding="utf-8")
        for name, value in variables.items():
            text = re.sub(rf"^{name}:.*\n(?:[ -] .*\n)*", "", text, flags=re.MULTILINE)
            text += yaml.safe_dump({name: value}, sort_keys=False, width=200)
        self._variables_file.write_text(text, encoding="utf-8")

    def of_the_lab(self) -> dict[str, t.Any]:
        """The variables of the lab's own inventory."""
        return dict(_read(self.state / "inventory.yml")["all"]["vars"])

    def hosts(self, group: str) -> dict[str, t.Any]:
        """The hosts that the lab has for a group, with their variables."""
        return dict(_read(self.state / "inventory.yml")["all"]["children"][group]["hosts"])

    def _find_host(self, group: str, hostname: str) -> str:
        """Return the name that ``discover`` has given a host, which may have a domain."""
        for name in _read(self._hosts_file)["all"]["children"][group]["hosts"]:
            if name.partition(".")[0] == hostname:
                return str(name)
        raise LookupError(f"discover has not put {hostname} into {group}, see {self._hosts_file}")

    def _set_host(self, group: str, hostname: str, **variables: t.Any) -> None:
        """Set variables of a host in ``hosts.yml``."""
        document = _read(self._hosts_file)
        document["all"]["children"][group]["hosts"][self._find_host(group, hostname)].update(variables)
        header = self._hosts_file.read_text(encoding="utf-8").partition("---\n")[0]
        self._hosts_file.write_text(f"{header}---\n{yaml.safe_dump(document, sort_keys=False)}", encoding="utf-8")

    def add_to_vault(self, names: t.Mapping[str, str]) -> None:
        """Encrypt secrets of the lab into ``vault.yml``. Its password stays with the other secrets of the lab."""
        if not self.password_file.exists():
            self.password_file.touch(mode=0o600)
            self.password_file.write_text(f"{secrets.token_urlsafe(18)}\n", encoding="utf-8")
        known = json.loads((self.state / "secrets.yml").read_text(encoding="utf-8"))
        argv = [
            sys.executable,
            "-m",
            "ansible",
            "vault",
            "encrypt_string",
            f"--vault-password-file={self.password_file}",
        ]
        # ansible-core imports a class that its cryptography library has deprecated.
        environment = {**os.environ, "PYTHONWARNINGS": "ignore:DSA is deprecated"}
        with open(self.vault_file, "a", encoding="utf-8") as vault:
            for name, secret in names.items():
                pasted = f"{known[secret]}\n"  # the page says to press Enter
                named = [*argv, f"--stdin-name={name}"]
                subprocess.run(named, input=pasted, stdout=vault, env=environment, text=True, check=True)
        owner = self.directory.stat()
        os.chown(self.vault_file, owner.st_uid, owner.st_gid)


def _read(path: pathlib.Path) -> t.Any:
    return yaml.safe_load(path.read_text(encoding="utf-8"))

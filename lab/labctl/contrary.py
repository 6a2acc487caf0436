# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The contrary appliance of profile ``newer``: its files, its commands, and the settings that fit it.

``lab/standin/standin/appliance.py`` has its inside.
"""

from __future__ import annotations

from typing import Any

API_PORT = 8443
CONFIG_PATH = "/home/administrator/config.yaml"
#: For the inventory of the lab. Story first_day writes a file of its own.
RECOVERY_ADDRESS = "10.66.9.100"
#: A new cluster shows a self-signed certificate until this is run, or a backup is restored.
INSTALL_CERTIFICATE = ["rm", "/var/lib/standin/self-signed"]
_KUBECONFIG, _LOGINS = "/etc/kubernetes/admin.conf", "/etc/cassandra/jmxremote.password"
SETTINGS: dict[str, Any] = {
    "state_paths": ["/etc/kubernetes", "/var/lib/etcd", "/data/etcd"],
    "database_path": "/data/cassandra",
    "namespace": "dsm",
    "database_pods": "db-[0-9]+",
    "backend_label": "app.kubernetes.io/name=backend",
    "database_container": "database",
    "nodetool": ["/opt/fortanix/standin/bin/nodetool"],
    "nodetool_login": ["-u", "admin", "-pwf", _LOGINS],
    "api_port": API_PORT,
    "service_port": 443,
    "create_args": ["--accept-eula"],
    "join_args": ["--self={address}/{prefix}"],
    "remove_args": ["--yes"],
    "remove_dead_args": ["--force"],
    "reset_args": ["--reset-iptables"],
    "environment": {"KUBECONFIG": _KUBECONFIG},
    "umask": "0022",
    "directory": "/opt/fortanix/sdkms/bin",
    "recovery_address": RECOVERY_ADDRESS,
}
#: What a host is installed with, by path
FILES = {
    "/etc/kubernetes/manifests/.kubelet-keep": "",
    "/etc/profile.d/kubernetes.sh": f"export KUBECONFIG={_KUBECONFIG}\n",
    _LOGINS: "# user password\nadmin stand-in-jmx-password\n",
}
#: Runs at the first boot. The bridge has the same address on all hosts. It stays down, so that it adds no route.
SETUP = """\
#!/bin/sh
ip link show docker0 >/dev/null 2>&1 || ip link add docker0 type bridge
ip addr replace 172.17.0.1/16 dev docker0 || echo "the host has no docker0" >&2
"""


def config_sections(virtual_address: str, scp: str) -> str:
    """Return what the vendor's defaults and examples add to config.yaml. ``scp``: the lines of a destination."""
    audit = f'auditBackup:\n  cron_schedule: "0 0 1 7 *"\n  backup_mode: snapshot\n  scp:\n{scp}'
    return f"keepalived:\n  virtual_ip: {virtual_address}\n{audit}"


def command(argv: list[str], address: str, prefix: int) -> list[str]:
    """Return a command line of ``sdkms-cluster`` as a person who knows this appliance would run it on a host."""
    added = [word.format(address=address, prefix=prefix) for word in SETTINGS[f"{argv[1]}_args"]]
    script = f'cd {SETTINGS["directory"]} && umask {SETTINGS["umask"]} && KUBECONFIG={_KUBECONFIG} exec "$@"'
    return ["sh", "-c", script, "sh", *argv, *added]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The task that confirms the firewall of a node logs in anew, however a site shares its SSH connections."""

from __future__ import annotations

import getpass
import json
import os
import subprocess
import sys
from pathlib import Path

import yaml

from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import Sshd

ROOT = Path(__file__).resolve().parents[3]
MODULE = "kmsops.fortanix_dsm.node_firewall"


def test_no_open_connection_confirms_the_rules(tmp_path: Path) -> None:
    server = Sshd(tmp_path / "sshd").start()
    socket = tmp_path / "s"
    (tmp_path / "config").write_text(f"ControlPath {socket}\n")
    login = f"-i {server.client_key} -p {server.port} -l {getpass.getuser()} -o UserKnownHostsFile={server.known_hosts}"
    ways = {
        "args": {"ansible_ssh_args": f"-o ControlPersist=60 -o ControlPath={socket}"},
        "short": {"ansible_ssh_args": f"-S {socket}"},
        "common": {"ansible_ssh_common_args": f"{login} -F /dev/null -o ControlPath={socket}"},
        "extra": {"ansible_ssh_extra_args": f"-S {socket}"},
        "config": {"ansible_ssh_common_args": f"{login} -F {tmp_path / 'config'}"},
    }
    usual = {
        "ansible_host": "127.0.0.1",
        "ansible_ssh_args": "-C",
        "ansible_ssh_common_args": f"{login} -F /dev/null",
        "ansible_python_interpreter": sys.executable,
        "ansible_pipelining": True,
    }
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": ways, "vars": usual}}))
    tasks = yaml.safe_load((ROOT / "roles/carry_out/tasks/isolate/by_firewall.yml").read_text())
    (confirming,) = [task for task in tasks if task.get(MODULE, {}).get("state") == "confirmed"]
    play = {
        "hosts": "all",
        "gather_facts": False,
        "vars": {
            "__carry_out_firewall": {
                "host": "{{ inventory_hostname }}",
                "is_provisional": True,
                "notes": {},
                "reads_back": False,
            }
        },
        "tasks": [
            {"ansible.builtin.raw": "true"},
            confirming,
            {"ansible.builtin.assert": {"that": "__carry_out_confirmed is unreachable"}},
        ],
    }
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    ssh = ["ssh", "-F", "/dev/null", *login.split(), "-S", str(socket)]
    try:
        subprocess.run([*ssh, "-MNf", "127.0.0.1"], check=True)
        (server.directory / "authorized").write_text("")
        done = subprocess.run(
            [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.json", "play.yml"],
            cwd=tmp_path,
            env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "build/collections")},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
    finally:
        subprocess.run([*ssh, "-O", "exit", "127.0.0.1"], check=False)
        server.stop()
    assert done.returncode == 0, done.stdout + done.stderr
    assert done.stdout.count("All assertions passed") == len(ways)

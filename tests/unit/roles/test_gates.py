# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests that roles on a host without DSM report all reasons in one error, and change nothing."""

from __future__ import annotations

import base64
import os
import pathlib
import re
import socket
import subprocess
import sys

import pytest
import yaml

ROOT = pathlib.Path(__file__).resolve().parents[3]
GATES = {
    "dr_node": (
        {
            "dr_node_hosts": ["another"],
            "dr_node_backup_sources": [{"path": "/nonexistent/*"}],
            "dsm_config_path": "/nonexistent",
        },
        ["CONFIRM_MISSING", "HOST_NOT_DECLARED", "CLUSTER_UNKNOWN"],
    ),
    "dr_restore": (
        {"dsm_store_path": "/nonexistent", "dsm_config_path": "/nonexistent"},
        ["CONFIRM_MISSING", "STORE_UNREADABLE", "TEMPLATE_MISSING"],
    ),
    "open_service": (
        {"dsm_store_path": "/nonexistent", "dsm_accepted_by": "somebody"},
        ["CONFIRM_MISSING", "NOT_RESTORED", "STORE_UNREADABLE", "TEMPLATE_MISSING"],
    ),
    "expand_cluster": ({"expand_cluster_candidates": ["another"]}, ["HOST_NOT_DECLARED", "NO_HEALTHY_MEMBER"]),
    "rehearsal": (
        {"rehearsal_hosts": ["another"]},
        [
            *("CONFIRM_MISSING", "HOST_NOT_DECLARED", "REHEARSAL_NOT_ALLOWED", "PRODUCTION_SILENT"),
            *("STORE_UNREADABLE", "TEMPLATE_MISSING"),
        ],
    ),
}


@pytest.mark.slow(reason="Ansible packs and starts real modules")
def test_a_role_that_has_nothing_to_work_with_tells_every_reason_in_one_refusal(tmp_path):
    place = tmp_path / "ansible_collections" / "kmsops"
    place.mkdir(parents=True)
    (place / "fortanix_dsm").symlink_to(ROOT)
    told = "REFUSED {} {{{{ ansible_failed_result.msg | b64encode }}}}"
    tasks = [
        {
            "block": [{"ansible.builtin.include_role": {"name": f"kmsops.fortanix_dsm.{role}"}, "vars": given}],
            "rescue": [
                {"ansible.builtin.debug": {"msg": f"REFUSED {role} {{{{ ansible_failed_result.msg | b64encode }}}}"}}
            ],
        }
        for role, (given, _codes) in GATES.items()
    ]
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks}
    path = tmp_path / "gates.yml"
    path.write_text(yaml.safe_dump([dict(play, vars={"ansible_python_interpreter": sys.executable})]), encoding="utf-8")
    no_ssh = tmp_path / "ssh"
    no_ssh.write_text("#!/bin/sh\necho 'ssh: no route to host' >&2\nexit 255\n", encoding="ascii")
    no_ssh.chmod(0o755)
    own = {"ANSIBLE_HOME": tmp_path, "ANSIBLE_COLLECTIONS_PATH": tmp_path, "ANSIBLE_SSH_EXECUTABLE": no_ssh}
    own_name = f"dsm_node_name={socket.gethostname()}"
    done = subprocess.run(
        [str(pathlib.Path(sys.executable).parent / "ansible-playbook"), "--check", "-e", own_name, str(path)],
        capture_output=True,
        text=True,
        env={**os.environ, **own},
        check=False,
    )
    told = {
        role: [line for line in base64.b64decode(text).decode().splitlines() if re.match("[A-Z_]+: ", line)]
        for role, text in re.findall("REFUSED ([a-z_]+) ([A-Za-z0-9+/=]+)", done.stdout)
    }
    codes = {role: [line.split(":")[0] for line in lines] for role, lines in told.items()}
    assert codes == {role: expected for role, (_given, expected) in GATES.items()}, done.stdout
    assert all("Fix: " in line for lines in told.values() for line in lines)
    assert "changed=0" in done.stdout

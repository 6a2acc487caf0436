# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures that evaluate variables of roles, and run playbooks, with Ansible itself."""

from __future__ import annotations

import base64
import json
import os
import pathlib
import re
import subprocess
import sys

import pytest
import yaml
from ansible import constants
from local_playbook import ANSIBLE_PLAYBOOK

ROLES = pathlib.Path(__file__).resolve().parents[3] / "roles"


@pytest.fixture
def decide_all(tmp_path):
    """Evaluate variables of a role's vars/main.yml for several sets of inputs in one run of Ansible."""

    def evaluate(role, cases, *wanted):
        answer = "{{ {" + ", ".join(f"'{name}': {name}" for name in wanted) + "} | to_json | b64encode }}"
        plays = [
            {
                "hosts": "localhost",
                "gather_facts": False,
                "vars_files": [str(path) for path in (ROLES / role).glob("vars/main.yml")],
                "vars": inputs,
                # debug is fast, because it does not run a module on the host.
                "tasks": [{"ansible.builtin.debug": {"msg": f"ANSWER {answer}"}}],
            }
            for inputs in cases
        ]
        path = tmp_path / "plays.yml"
        path.write_text(yaml.safe_dump(plays), encoding="utf-8")
        place = tmp_path / "ansible_collections" / "kmsops"
        if not place.exists():
            place.mkdir(parents=True)
            (place / "fortanix_dsm").symlink_to(ROLES.parent)
        done = subprocess.run(
            [*ANSIBLE_PLAYBOOK, "--inventory", "landing,", str(path)],
            capture_output=True,
            text=True,
            env={
                **os.environ,
                "ANSIBLE_COLLECTIONS_PATH": str(tmp_path),
                "ANSIBLE_HOME": str(tmp_path / "home"),
                "ANSIBLE_LOCALHOST_WARNING": "0",
            },
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        found = [json.loads(base64.b64decode(text)) for text in re.findall("ANSWER ([A-Za-z0-9+/=]+)", done.stdout)]
        assert len(found) == len(cases), done.stdout
        return found

    return evaluate


@pytest.fixture
def decide(decide_all):
    """Like ``decide_all``, for one set of inputs."""
    return lambda role, inputs, *wanted: decide_all(role, [inputs], *wanted)[0]


@pytest.fixture
def play_store(tmp_path):
    """Run a playbook (a name or a path) with this machine as the store and these variables. Returns its output."""

    def play(playbook, *more, **variables):
        collections = tmp_path / "collections" / "ansible_collections" / "kmsops"
        if not collections.exists():
            collections.mkdir(parents=True)
            (collections / "fortanix_dsm").symlink_to(ROLES.parent)
        store = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, **variables}
        inventory = tmp_path / "inventory.yml"
        inventory.write_text(yaml.safe_dump({"dsm_store": {"hosts": {"store1": store}}}), encoding="utf-8")
        environ = {
            **os.environ,
            "ANSIBLE_COLLECTIONS_PATH": str(collections.parents[1]),
            "ANSIBLE_HOME": str(tmp_path / "home"),
            "ANSIBLE_NOCOLOR": "1",
            "LC_ALL": "C.UTF-8",
        }
        command = [*ANSIBLE_PLAYBOOK, "-i", str(inventory), *more]
        name = str(playbook) if isinstance(playbook, pathlib.Path) else f"kmsops.fortanix_dsm.{playbook}"
        done = subprocess.run([*command, name], capture_output=True, text=True, env=environ, check=False)
        return done.stdout + done.stderr

    return play


@pytest.fixture
def own_records(tmp_path_factory, monkeypatch):
    """Keep the records of jobs in a directory of this test."""
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path_factory.mktemp("records")))

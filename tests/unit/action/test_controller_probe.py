# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The thread in which the controller asks the API. The simulated site replaces it."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from dsm_api import Site
from playbook_site import ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import controller_probe


@pytest.fixture
def api(tmp_path: Path) -> Iterator[Site]:
    site = Site(tmp_path).open()
    yield site
    site.close()


@pytest.mark.skipif(sys.platform != "linux", reason="other controllers run the module")
def test_the_controller_gets_its_answer_without_running_a_module(api: Site, tmp_path: Path) -> None:
    hosts = {
        "store": {"ansible_connection": "local", "ansible_python_interpreter": sys.executable},
        "localhost": {"ansible_connection": "local", "ansible_python_interpreter": str(tmp_path / "no-python")},
    }
    ask = {
        "kmsops.fortanix_dsm.observe_api": {"nodes": [], "production": "{{ endpoints }}"},
        "delegate_to": "{{ item }}",
        "loop": list(hosts),
        "vars": {"dsm_api_ca": api.ca_path, "endpoints": [dict(api.endpoint(), name="n1")]},
        "register": "asked",
        "failed_when": "asked.state != 'full'",
    }
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts}}))
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "store", "gather_facts": False, "tasks": [ask]}]))
    settings = {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "build/collections"), "ANSIBLE_HOME": str(tmp_path)}
    argv = [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.json", "play.yml"]
    done = subprocess.run(
        argv, cwd=tmp_path, env=os.environ | settings, input="", capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr


def test_errors_and_a_task_with_an_environment_are_left_to_the_module(api: Site, tmp_path: Path) -> None:
    without_ca = {"endpoints": [dict(api.endpoint(), name="n1")], "ca_path": str(tmp_path / "missing.pem")}
    for arguments in (without_ca, {"timeout": "soon"}):
        assert controller_probe.start_probe(arguments).result() == {}
    assert not controller_probe.can_probe_in_thread([{"SSL_CERT_FILE": "ca.pem"}])

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests share the Ansible server of :mod:`site_server`, but neither their files nor their configuration."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
import site_shortcuts
from playbook_site import ROOT, Site

pytestmark = pytest.mark.skipif(not site_shortcuts.are_allowed(), reason="plain runs use no server")

#: Prints the server's process ID, a setting, and the answer of a filter from Ansible's home directory
PLAYBOOK = """
- hosts: localhost
  gather_facts: false
  tasks:
    - debug: {msg: "ANSWER {{ '' | server }} {{ ansible_forks }} {{ '' | owner }} END"}
"""
FILTERS = """
import os

class FilterModule:
    def filters(self):
        return {"server": lambda _: os.getppid(), "owner": lambda _: %r}
"""
#: Tests that end in different ways. Each one checks that it starts in an empty directory.
TESTS = """
import pytest

@pytest.fixture(autouse=True)
def leave_file(tmp_path, request):
    assert not list(tmp_path.iterdir())
    (tmp_path / "left").write_text(str(tmp_path))

@pytest.fixture
def broken(leave_file):
    pytest.fail("in setup")

def test_setup(broken):
    pass

def test_call():
    pytest.fail("in the test")

def test_judge(run_records):
    run_records.append({})  # The judge cannot read this record, so it fails in teardown.

def test_pass():
    pass
"""


def play_new_site(top: Path, owner: str, files: dict[str, str]) -> list[str]:
    """Play on a new site in ``top``, move the site to a directory named after its owner, and return the answers."""
    top.mkdir()
    site = Site(top)
    for name, text in {"own.yml": PLAYBOOK, "home/plugins/filter/own.py": FILTERS % owner, **files}.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)
    played = site.play("own.yml")
    assert played.code == 0, played.output
    top.rename(top.with_name(owner))
    return re.findall(r"ANSWER (.*) END", played.output)[0].split()


def test_sites_share_a_server_but_not_their_plugins_or_logs(tmp_path: Path) -> None:
    files = {"ansible.cfg": "[defaults]\nlog_path = ansible.log\n"}
    servers = set()
    for owner in ("first", "second"):
        server, _forks, answer = play_new_site(tmp_path / "site", owner, files)
        assert answer == owner
        servers.add(server)
    assert len(servers) == 1
    for owner in ("first", "second"):
        assert re.findall(r"(\w+) END", (tmp_path / owner / "ansible.log").read_text()) == [owner]


def test_a_configuration_applies_only_to_its_own_site(tmp_path: Path) -> None:
    top = tmp_path / "site"
    server, forks, _owner = play_new_site(top, "first", {})
    assert play_new_site(top, "second", {"ansible.cfg": "[defaults]\nforks = 7\n"})[1] == "7"
    assert play_new_site(top, "third", {".ansible.cfg": "[defaults]\nforks = 8\n"})[1] == "8"
    assert play_new_site(top, "fourth", {}) == [server, forks, "fourth"]


def test_each_test_starts_empty_at_the_same_path_and_keeps_its_files(tmp_path: Path) -> None:
    (tmp_path / "test_outcomes.py").write_text(TESTS)
    kept = tmp_path / "kept"
    fixtures = ["-p", "tests.conftest", "-p", "tests.playbooks.conftest"]
    argv = [sys.executable, "-m", "pytest", *fixtures, f"--basetemp={kept}", tmp_path / "test_outcomes.py"]
    environment = {**os.environ, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    done = subprocess.run(argv, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert "1 failed, 2 passed, 2 errors" in done.stdout, done.stdout + done.stderr
    assert "ERROR at teardown of test_judge" in done.stdout
    for name in ("test_setup0", "test_call0", "test_judge0"):
        assert f"is moved to {kept / name}" in done.stdout
    paths = {(kept / f"test_{name}0" / "left").read_text() for name in ("setup", "call", "judge", "pass")}
    assert len(paths) == 1

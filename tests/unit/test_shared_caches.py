# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests that workers inherit what every task needs. Ansible runs without the simulator, and with no inventory."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest
from ansible.release import __version__ as ansible_version

ROOT = Path(__file__).resolve().parents[2]
#: Ansible discards the output of its workers, so the readings are logged in a file.
LOG_READINGS = """
import os, runpy, sys

watched = sys.argv.pop(1)
log = os.open("log", os.O_WRONLY | os.O_APPEND)

def report(event, arguments):
    if event == "open" and watched in str(arguments[0]):
        os.write(log, b"OPENED\\n")

sys.addaudithook(report)
runpy.run_module("ansible.cli.playbook", run_name="__main__")
"""
OWN_PLAY = """
- hosts: localhost
  gather_facts: false
  roles: [kmsops.fortanix_dsm.backup_verify]
"""


def play_and_log_readings(top: Path, watched: str, playbook: str) -> str:
    """Return a playbook's output, with the line OPENED for each reading of the watched file."""
    (top / "ansible_collections/kmsops").mkdir(parents=True)
    (top / "ansible_collections/kmsops/fortanix_dsm").symlink_to(ROOT)
    environment = {"ANSIBLE_COLLECTIONS_PATH": str(top), "HOME": str(top), "LC_ALL": "C.UTF-8"}
    command = [sys.executable, "-u", "-c", LOG_READINGS, watched, playbook]
    with open(top / "log", "ab") as log:
        subprocess.run(command, cwd=top, env=environment, input=b"", stdout=log, stderr=log, check=False)
    return (top / "log").read_text()


@pytest.mark.skipif(ansible_version.startswith("2.16."), reason="ansible-core 2.16 ignores its cache for vars_files")
def test_the_plays_of_a_playbook_share_one_reading_of_their_variables(tmp_path: Path) -> None:
    output = play_and_log_readings(tmp_path, "playbooks/vars/hosts.yml", "kmsops.fortanix_dsm.list_backups")

    before_first_play, _title, plays = output.partition("Select the hosts")
    assert "OPENED" in before_first_play
    assert "Check the inventory" in plays and "OPENED" not in plays


def test_the_tasks_of_a_role_share_one_compilation_of_the_filters(tmp_path: Path) -> None:
    (tmp_path / "own.yml").write_text(OWN_PLAY)
    output = play_and_log_readings(tmp_path, "plugins/filter/dsm.py", "own.yml")

    until_first_task, _title, tasks = output.partition("Check how the role is called")
    assert "OPENED" in until_first_task
    assert "Fail if the cluster cannot be determined" in tasks and "OPENED" not in tasks

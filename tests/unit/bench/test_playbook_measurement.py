# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests that the benchmarks run Ansible under the conditions that users have."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
#: A measurement waits for all child processes, so it needs its own process.
PROGRAM = """
import json, pathlib, runpy, sys

runpy.run_path(f"{sys.argv[1]}/tests/conftest.py")
sys.path.insert(0, f"{sys.argv[1]}/bench")
from playbench.measurement import measure_playbook
from playbook_site import Site

played, cost = measure_playbook(Site(pathlib.Path.cwd()), "own.yml")
assert played.code == 0, played.output
print(json.dumps([cost.controller, cost.hosts]))
"""
FILTER = """
import gc, sys
from ansible import constants
from pathlib import Path

def describe_worker(module):
    return {
        "collects_garbage": gc.isenabled(),
        "has_simulator": "site_modules" in sys.modules,
        "has_payload": any(Path(constants.DEFAULT_LOCAL_TMP).glob(f"ansiballz_cache/*{module}*")),
    }

class FilterModule:
    def filters(self):
        return {"describe_worker": describe_worker}
"""
PLAYBOOK = """
- hosts: dc1-n1
  gather_facts: false
  tasks:
    - kmsops.fortanix_dsm.cluster_info:
      register: node
    - ansible.builtin.assert:
        that:
          - node.cluster.nodes | length == 3
          - worker.collects_garbage
          - worker.has_payload
          - not worker.has_simulator
      vars:
        worker: "{{ 'cluster_info' | describe_worker }}"
"""


@pytest.mark.slow(reason="starts Ansible and the simulator without shortcuts, and only the benchmarks depend on it")
def test_ansible_builds_payloads_and_collects_garbage_without_loading_the_simulator(tmp_path: Path) -> None:
    (tmp_path / "filter_plugins").mkdir()
    (tmp_path / "filter_plugins/worker.py").write_text(FILTER)
    (tmp_path / "own.yml").write_text(PLAYBOOK)

    done = subprocess.run(
        [sys.executable, "-c", PROGRAM, ROOT], cwd=tmp_path, capture_output=True, text=True, check=False
    )

    assert done.returncode == 0, done.stderr
    controller, hosts = json.loads(done.stdout)
    assert min(controller) > 0
    assert min(hosts) > 0

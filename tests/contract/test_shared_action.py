# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shared action follows redirects, and docs/development/tasks.md lists what steers it."""

from __future__ import annotations

import os
import re
import subprocess
import sys

import yaml
from module_docs import ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import module_action

PLAYBOOK = """
- hosts: localhost
  gather_facts: false
  collections: [kmsops.fortanix_dsm]
  tasks:
    - kmsops.fortanix_dsm.former_name: {store: "{{ playbook_dir }}/no-store"}
      register: in_full
      failed_when: in_full.error_code != 'STORE_MISSING'
    - former_name: {store: "{{ playbook_dir }}/no-store"}
      register: short
      failed_when: short.error_code != 'STORE_MISSING'
"""


def test_a_module_runs_under_a_redirected_name(tmp_path):
    collection = tmp_path / "ansible_collections/kmsops/fortanix_dsm"
    (collection / "meta").mkdir(parents=True)
    (collection / "plugins").symlink_to(ROOT / "plugins")
    runtime = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())
    runtime["plugin_routing"]["modules"]["former_name"] = {"redirect": "kmsops.fortanix_dsm.backup_verify"}
    (collection / "meta/runtime.yml").write_text(yaml.safe_dump(runtime))
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "play.yml"],
        cwd=tmp_path,
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(tmp_path), "ANSIBLE_HOME": str(tmp_path / "home")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0 and "ok=2" in done.stdout, done.stdout + done.stderr


def test_the_page_about_tasks_lists_each_variable_of_the_action():
    read = {value for value in vars(module_action).values() if str(value).startswith("__dsm_")}
    page = (ROOT / "docs/development/tasks.md").read_text()
    assert set(re.findall(r"(?m)^\| `(__dsm_\w+)` \|", page)) == read

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role documentation lists the variables that each role reads."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import role_variables
import yaml
from module_docs import COLLECTION, ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.declaration import UsedBy
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.role_needs import ROLE_NEEDS


def list_names(role: str) -> set[str]:
    return {variable.name for variable in role_variables.list_variables(ROOT / "roles" / role)}


def test_a_role_lists_the_variables_of_its_steps_and_not_those_of_other_roles() -> None:
    assert {"dsm_backup_id", "dsm_restore_steps", "dsm_isolation"} <= list_names("dr_restore")
    assert {"dsm_keep", "dsm_open_service_steps"}.isdisjoint(list_names("dr_restore"))
    assert set(variables.list_used_by(UsedBy.PRUNING)) <= list_names("backup_prune")


def test_a_role_marks_what_it_demands_but_leaves_the_refusal_to_its_own_checks() -> None:
    for role, needs in ROLE_NEEDS.items():
        required = set(role_variables.REQUIRED.get(role, ()))
        example = re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / "roles" / role / "README.md").read_text("utf-8"))[0]
        assert set(re.findall(r"(dsm_confirm|dsm_\w+_by|dsm_broken_node|dsm_rehearsal_host):", example)) <= required
        assert "dsm_address" in required or not needs.changes_node
        specification = yaml.safe_load((ROOT / "roles" / role / "meta/argument_specs.yml").read_bytes())
        options = specification["argument_specs"]["main"].get("options", {})
        assert [name for name, option in options.items() if option.get("required")] == []


def test_ansible_doc_shows_the_list_and_begins_with_the_required_variables(tmp_path: Path) -> None:
    collections = tmp_path / "ansible_collections" / "kmsops"
    collections.mkdir(parents=True)
    (collections / "fortanix_dsm").symlink_to(ROOT)
    role = f"{COLLECTION}.dr_restore"

    done = subprocess.run(
        [sys.executable, "-m", "ansible.cli.doc", "--type", "role", role],
        env={
            **os.environ,
            "ANSIBLE_COLLECTIONS_PATH": str(tmp_path),
            "ANSIBLE_HOME": str(tmp_path / "home"),
            "ANSIBLE_NOCOLOR": "1",
        },
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=True,
    )

    text = " ".join(done.stdout.split())
    listed = re.findall(r"\. `(dsm_\w+)'( \(required.*?\))?: ", text)
    assert {name for name, _mark in listed} == list_names("dr_restore")
    required = role_variables.REQUIRED["dr_restore"]
    assert [name for name, mark in listed if mark] == [name for name, _mark in listed[: len(required)]] == [*required]
    assert "`dsm_isolation' (required unless `dsm_isolate_argv' is set): " in text
    assert re.search(r"`dsm_backup_id': [^.]+\. It has no effect in the inventory\.", text)

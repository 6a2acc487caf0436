# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role documentation lists the variables that each role reads."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import role_variables
from module_docs import COLLECTION, ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.declaration import UsedBy


def list_names(role: str) -> set[str]:
    return {variable.name for variable in role_variables.list_variables(ROOT / "roles" / role)}


def test_a_role_lists_the_variables_of_its_steps_and_not_those_of_other_roles() -> None:
    assert {"dsm_backup_id", "dsm_restore_steps", "dsm_isolation"} <= list_names("dr_restore")
    assert {"dsm_keep", "dsm_open_service_steps"}.isdisjoint(list_names("dr_restore"))
    assert set(variables.list_used_by(UsedBy.PRUNING)) <= list_names("backup_prune")


def test_ansible_doc_shows_the_list(tmp_path: Path) -> None:
    collections = tmp_path / "ansible_collections" / "kmsops"
    collections.mkdir(parents=True)
    (collections / "fortanix_dsm").symlink_to(ROOT)
    role = f"{COLLECTION}.dr_restore"

    done = subprocess.run(
        [sys.executable, "-m", "ansible.cli.doc", "--type", "role", "--json", role],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(tmp_path), "ANSIBLE_HOME": str(tmp_path / "home")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=True,
    )

    description = "\n".join(json.loads(done.stdout)[role]["entry_points"]["main"]["description"])
    meanings = dict(re.findall(r"(?m)^C\((dsm_\w+)\): (.*)", description))
    assert set(meanings) == list_names("dr_restore")
    assert meanings["dsm_backup_id"].endswith("It has no effect in the inventory.")

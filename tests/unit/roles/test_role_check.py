# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Public roles begin with ``role_check``, and take the variables from the play or the role call."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from module_docs import COLLECTION, ROOT

ROLES = sorted(path.name for path in (ROOT / "roles").iterdir())


def read_role_file(role: str, name: str) -> Any:
    return yaml.load((ROOT / "roles" / role / name).read_bytes(), yaml.CSafeLoader)


@pytest.mark.parametrize("role", ROLES)
def test_every_public_role_begins_with_the_check(role: str) -> None:
    description = read_role_file(role, "meta/argument_specs.yml")["argument_specs"]["main"]["short_description"]
    first, *_others = read_role_file(role, "tasks/main.yml")
    first = first.get("block", [first])[0]
    begins_with_check = first.get(f"{COLLECTION}.role_check") == {"role": role} and "when" not in first

    assert begins_with_check or description.startswith("(Private)")


def write_plays(path: Path, *plays: dict[str, object]) -> Path:
    path.write_text(json.dumps([{"hosts": "all", "gather_facts": False, **play} for play in plays]))
    return path


def expect_store_path(expected: str) -> dict[str, object]:
    return {"ansible.builtin.assert": {"that": f"'dsm_store_path' | {COLLECTION}._setting('store1') == '{expected}'"}}


def test_a_playbook_overrides_the_stores_variable_but_a_role_default_does_not(tmp_path: Path) -> None:
    """This runs without shortcuts, because the origin of a value comes from Ansible's worker process."""
    hosts = {"dr1": {"dsm_store_path": "/node"}, "store1": {"dsm_store_path": "/inventory"}}
    (tmp_path / "inventory.yml").write_text(json.dumps({"all": {"hosts": hosts}}))
    files = {"tasks": [expect_store_path("/inventory")], "defaults": {"dsm_store_path": "/default"}}
    roles = {"wrapper": files, "reader": {"tasks": [expect_store_path("/own")]}}
    for role, parts in roles.items():
        for part, content in parts.items():
            (tmp_path / "roles" / role / part).mkdir(parents=True)
            (tmp_path / "roles" / role / part / "main.yml").write_text(json.dumps(content))
    own = {"dsm_store_path": "/own"}
    afterwards = expect_store_path("/inventory")
    plays = [
        {"roles": ["wrapper"], "tasks": [afterwards]},
        {"vars": own, "roles": ["reader"]},
        {"roles": [{"role": "reader", **own}], "tasks": [afterwards]},
        {"roles": [{"role": "reader", "vars": own}], "tasks": [afterwards]},
        {"tasks": [{"ansible.builtin.import_role": {"name": "reader"}, "vars": own}, afterwards]},
        {"tasks": [{"ansible.builtin.include_role": {"name": "reader"}, "vars": own}, afterwards]},
    ]
    playbook = write_plays(tmp_path / "own.yml", *({**play, "hosts": "dr1"} for play in plays))
    collections = tmp_path / "ansible_collections" / "kmsops"
    collections.mkdir(parents=True)
    (collections / "fortanix_dsm").symlink_to(ROOT)

    done = subprocess.run(
        [sys.executable, "-m", "ansible.cli.playbook", "-i", str(tmp_path / "inventory.yml"), str(playbook)],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(tmp_path), "ANSIBLE_HOME": str(tmp_path / "home")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )

    assert done.returncode == 0 and done.stdout.count("All assertions passed") == 11, done.stdout + done.stderr

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Roles that Ansible runs refuse their removed options, and take the variables from the play or the role call."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

from many_backups import Filler
from module_docs import COLLECTION, ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.removed_option_table import REMOVED_OPTIONS

SECRET = "hunter2"
PUBLIC_ROLES = [
    role
    for role in REMOVED_OPTIONS
    if "short_description: (Private)" not in (ROOT / "roles" / role / "meta/argument_specs.yml").read_text("utf-8")
]
PlayStore = Callable[..., str]


def write_plays(path: Path, *plays: dict[str, object]) -> Path:
    path.write_text(json.dumps([{"hosts": "all", "gather_facts": False, **play} for play in plays]))
    return path


def test_each_role_refuses_all_its_options_and_prints_no_value(tmp_path: Path, play_store: PlayStore) -> None:
    tasks = [
        {
            "block": [
                {
                    "ansible.builtin.include_role": {"name": f"{COLLECTION}.{role}", "rolespec_validate": False},
                    "vars": dict.fromkeys(REMOVED_OPTIONS[role], "{{ secret }}"),
                }
            ],
            "rescue": [{"ansible.builtin.meta": "noop"}],
        }
        for role in PUBLIC_ROLES
    ]
    playbook = write_plays(tmp_path / "own.yml", {"tasks": tasks})
    # A role that continues by mistake must not reach this machine.
    unreachable = {"ansible_connection": "ssh", "ansible_ssh_executable": "/bin/false"}

    output = play_store(playbook, "--check", "-vvv", secret=SECRET, **unreachable)

    named = dict(re.findall(r"OPTION_REMOVED: (\w+) is set, but only (\w+) has an effect", output))
    assert named == {option: variable for role in PUBLIC_ROLES for option, variable in REMOVED_OPTIONS[role].items()}
    assert f"rescued={len(PUBLIC_ROLES)} " in output and "unreachable=0" in output
    assert SECRET not in output


def test_a_removed_retention_option_deletes_nothing_even_if_overridden(tmp_path: Path, play_store: PlayStore) -> None:
    filler = Filler(tmp_path / "store", 6)
    for _index in range(5):
        filler.publish(sealed=())
    filler.close()
    override = "dsm_accept=OPTION_REMOVED,OPTION_REMOVED:backup_prune_keep,OPTION_REMOVED:backup_prune_max_age"
    settings = {"dsm_store_path": str(tmp_path / "store"), "dsm_keep": 1, "dsm_max_copies": 3}

    output = play_store("prune_backups", "-e", override, backup_prune_keep=5, backup_prune_max_age="1y", **settings)

    assert "Rename backup_prune_keep to dsm_keep" in output and "Rename backup_prune_max_age to dsm_max_age" in output
    assert "failed=1" in output and "dsm_accept=" not in output
    assert sorted(os.listdir(filler.backups)) == filler.ids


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

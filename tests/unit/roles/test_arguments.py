# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests that roles accept one string for a list. Ansible permits it, but Jinja would iterate over its characters."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
import yaml
from job_tasks import PlainTask

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.discovery import site_commands
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.upkeep import escrow_inspection

ROLES = sorted((Path(__file__).resolve().parents[3] / "roles").iterdir())
#: roles that do not accept this for all of their lists yet
LATER = {
    *("abort_recovery", "carry_out", "dr_node", "dr_restore", "expand_cluster", "open_service", "preflight"),
    *("node_state", "rehearsal", "replace_node", "peer_query"),
}


def lists(role: Path) -> set[str]:
    """The arguments of a role that are lists of strings."""
    specs = yaml.safe_load((role / "meta" / "argument_specs.yml").read_text(encoding="utf-8"))["argument_specs"]
    options = [item for spec in specs.values() for item in spec.get("options", {}).items()]
    return {name for name, option in options if option["type"] == "list" and option["elements"] == "str"}


@pytest.mark.parametrize("role", [role for role in ROLES if role.name not in LATER], ids=lambda role: role.name)
def test_a_list_is_read_in_one_way_or_handed_on_as_it_is(role: Path) -> None:
    """A list may be passed on unchanged, because modules accept one string, and other roles are tested here as well."""
    found = []
    for name in lists(role):
        right = re.compile(
            rf"\[{name}\] \| select \| flatten\(levels=1\)"  # read
            rf'|^ *(?!loop:)[\w-]+: "\{{\{{ {name} \}}\}}"$'  # passed on
            rf"|\['{name}' \| \S+\._option\] \| select \| flatten\(levels=1\)"  # read as a decision
            rf"""|^ *(?!loop:)[\w-]+: "\{{\{{ '{name}' \| \S+\._option \}}\}}"$"""  # passed on as a decision
            rf"|^ *{name}:"  # assigned
            rf"|^ *message: {name} is empty"  # named in a refusal
        )
        for path in (path for part in ("tasks", "vars", "templates") for path in sorted((role / part).glob("*"))):
            lines = path.read_text(encoding="utf-8").split("\n")
            found += [line.strip() for line in lines if re.search(rf"\b{name}\b", line) and not right.search(line)]
    assert found == [], "read it as [NAME] | select | flatten(levels=1)"


def test_one_string_is_a_list_of_one(monkeypatch: pytest.MonkeyPatch) -> None:
    read: list[list[str]] = []
    monkeypatch.setattr(escrow_inspection, "_read_controller_file", lambda _task, path: read[-1].append(path) or "")
    monkeypatch.setattr(PlainTask, "setting", lambda task, name, _host=None: task.variables.get(name, ""))
    for given in ["/keys/first.pem", ["/keys/first.pem"], ["/a", "/b"], [], "", None]:
        read.append([])
        task = PlainTask("backup_parts", {"dsm_escrow_recipients": given})
        escrow_inspection.inspect_escrow(task, escrow_inspection.EscrowOptions())
    assert read == [["/keys/first.pem"], ["/keys/first.pem"], ["/a", "/b"], [], [], []]


@pytest.mark.usefixtures("own_records")
def test_a_host_whose_name_is_in_another_one_is_not_that_one() -> None:
    """The play runs on ``store``. A step with its command as one string counts as one command."""
    steps = [{"argv": "/opt/site/restore"}, {"argv": ["/opt/site/check", "{archive}"]}]
    commands = {f"dsm_{name}_argv": "/opt/site/run" for name in ("apply_config", "backup_now", "isolate", "unisolate")}
    searched = []

    def search(_module: str, options: dict[str, Any]) -> dict[str, Any]:
        searched.append(options["argv"][-1])
        return {"rc": 0}

    task = PlainTask("discover", {"dsm_restore_steps": steps, **commands}, search)
    task.definition.args = {"production": "store2"}
    site_commands.search_control_programs(task)
    site_commands.check_commands(task, task.read_options(site_commands.CommandOptions))
    assert searched == ["/opt/site/run", "/opt/site/restore", "/opt/site/check"]

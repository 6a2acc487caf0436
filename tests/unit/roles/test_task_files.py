# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is found in a task file before it runs, and what is said when one of its tasks has failed."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible.errors import AnsiblePluginRemovedError

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import site_task_files
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.node_regions import check_redirection_home
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._redirect import task_files

STEPS = "dsm_open_service_steps"


def said(tmp_path: Path, variable: str, value: Any) -> str:
    return " ".join(
        f"{one.message} {one.remedy}" for one in task_files.check_task_files(variable, value, [str(tmp_path)])
    )


def test_modules_are_found_in_blocks_and_included_files_as_windows_saves_them(tmp_path: Path) -> None:
    text = "- block:\n  - import_tasks: more.yml\n"
    text += "  rescue:\n  - debug: {msg: !vault x}\n    with_items: [1]\n    async: 1\n"
    (tmp_path / "own.yml").write_text(text.replace("\n", "\r\n"), "utf-8-sig")
    (tmp_path / "more.yml").write_text("- local_action: command true\n- include_tasks: {file: own.yml}\n")
    found = task_files.scan_task_file(str(tmp_path / "own.yml"))
    assert [Path(file).name for file in found.files] == ["own.yml", "more.yml"]
    assert found.modules == ["import_tasks", "debug", "command", "include_tasks"]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("", "is not a list of tasks"),
        ("- hosts: all\n  tasks: []\n", "is a playbook"),
        ("- debug: {}\n token: 'pl4nted\n", "is not valid YAML in line 2"),
        ("$ANSIBLE_VAULT;1.1;AES256\n6162\n", "is encrypted"),
        ("- include_tasks: gone.yml\n", "gone.yml does not exist"),
    ],
)
def test_a_file_that_cannot_run_is_named_with_the_cause(tmp_path: Path, text: str, expected: str) -> None:
    (tmp_path / "own.yml").write_text(text)
    for found in (said(tmp_path, STEPS, [{"tasks": "own.yml"}]), said(tmp_path, "dsm_isolation", "own.yml")):
        assert expected in found and "pl4nted" not in found


@pytest.mark.parametrize("argument", ["file=more.yml", "file='more.yml'", '"file=more.yml "', "more.yml"])
def test_each_form_of_an_include_is_followed(tmp_path: Path, argument: str) -> None:
    (tmp_path / "own.yml").write_text(f"- include_tasks: {argument}\n")
    (tmp_path / "more.yml").write_text("- debug: {}\n")
    assert task_files.scan_task_file(str(tmp_path / "own.yml")).modules == ["include_tasks", "debug"]


def test_a_removed_module_is_a_reason(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    # These tests have no loader of collections, which knows what was removed.
    loader = Mock(**{"find_plugin_with_context.side_effect": AnsiblePluginRemovedError("Use include_tasks.")})
    monkeypatch.setattr(task_files, "module_loader", loader)
    (tmp_path / "own.yml").write_text("- include: more.yml\n")
    assert "own.yml uses include, which Ansible rejects: Use include_tasks" in said(
        tmp_path, "dsm_isolation", "own.yml"
    )


def test_what_no_rehearsal_can_try_is_named_without_the_arguments(tmp_path: Path) -> None:
    (tmp_path / "own.yml").write_text("- ansible.builtin.uri: {url: x}\n- debug: {}\n")
    steps = [{"tasks": "haproxy"}, {"argv": ["lead", "pl4nted"]}, {"tasks": "by_hand"}, {"tasks": "own.yml"}]
    assert task_files.list_unrehearsed_steps(steps, [str(tmp_path)])["untried"] == [
        "that step 2 redirects clients: rehearsals do not run its command",
        "manual client redirection, and how long it takes",
        "that own.yml can make its changes: it ran in check mode, which skips ansible.builtin.uri",
    ]


def test_mistyped_names_get_the_right_ones(tmp_path: Path) -> None:
    assert said(tmp_path, "dsm_isolation", "iptables").endswith("or firewall")
    assert "haproxy, route53, by_hand" in said(tmp_path, STEPS, [{"tasks": "dns"}])
    assert "Did you mean note?" in said(tmp_path, STEPS, [{"tasks": "by_hand", "settings": {"notes": "x"}}])
    assert "is missing key_secret" in said(
        tmp_path, STEPS, [{"tasks": "nsupdate", "settings": {"server": "192.0.2.1"}}]
    )
    assert said(tmp_path, "dsm_isolation", "firewall") == said(tmp_path, STEPS, [{"tasks": "by_hand"}]) == ""


def test_a_failure_shows_no_secret() -> None:
    steps = [{"tasks": "own.yml", "settings": {"api_token": "pl4nted\n", "pool": "dsm"}}]
    looped = {"msg": "One or more items failed", "results": [{"failed": True, "msg": "dsm refuses pl4nted."}, {}]}
    assert (
        task_files.describe_task_failure(looped, {"name": "Log in"}, steps)
        == "the task 'Log in' reported: dsm refuses ********."
    )
    assert "other" not in task_files.describe_task_failure({"msg": "other"}, {"name": "Log in", "no_log": True}, steps)


@pytest.mark.parametrize(
    ("steps", "leads_home"),
    [
        ([{"tasks": "haproxy"}, {"tasks": "by_hand"}], True),
        ([{"tasks": "nsupdate", "settings": {"addresses": ["203.0.113.10"]}}], False),
        ([{"tasks": "haproxy"}, {"argv": ["to-madrid"]}], False),
    ],
)
def test_only_steps_that_follow_the_nodes_also_lead_home(steps: list[dict[str, Any]], leads_home: bool) -> None:
    assert (check_redirection_home("dsm1", {"dsm1": steps, "dr1": steps}) == []) is leads_home


def test_what_a_command_isolates_a_command_must_lift() -> None:
    both = {"dsm_isolation": "firewall", "dsm_isolate_argv": ["isolate"]}
    assert not site_task_files.is_replaced_by_isolation("dsm_unisolate_argv", both)
    assert site_task_files.is_replaced_by_isolation("dsm_unisolate_argv", {"dsm_isolation": "firewall"})


@pytest.mark.parametrize(
    ("prefix", "command"),
    [
        ("/home/dr/.local/share/pipx/venvs/ansible-core", "pipx inject ansible-core dnspython"),
        ("/home/dr/.local/pipx/venvs/ansible", "pipx inject ansible dnspython"),
        ("/opt/our tools", "'/opt/our tools/bin/python' -m pip install dnspython"),
    ],
)
def test_a_missing_library_is_installed_where_ansible_runs(
    monkeypatch: pytest.MonkeyPatch, prefix: str, command: str
) -> None:
    monkeypatch.setitem(sys.modules, "dns", None)
    monkeypatch.setattr(sys, "prefix", prefix)
    monkeypatch.setattr(sys, "executable", f"{prefix}/bin/python")
    (reason,) = task_files._check_library("dsm_open_service_steps", "nsupdate")
    assert reason.remedy.endswith(command)

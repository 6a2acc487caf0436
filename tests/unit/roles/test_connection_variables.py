# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""In a task that is delegated, ``ansible_host`` can be the address of the delegate.

Ansible fills in connection variables that the inventory does not set, and takes those of the host that it connects to.
So only tasks that run on their own host read them. Variables can be evaluated anywhere: they read ``hostvars``.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

import pytest
import yaml
from playbook_site import ROOT

READ = re.compile(r"(?<![\w.])ansible_(?:host|port|user)\b")
TASKS = ("tasks", "handlers", "pre_tasks", "post_tasks", "block", "rescue", "always")


def texts(value: Any) -> Iterator[str]:
    """Yield all templates in a value, without the texts in them."""
    if isinstance(value, dict):
        value = list(value.values())
    if isinstance(value, list):
        for one in value:
            yield from texts(one)
    elif isinstance(value, str):
        for template in re.findall(r"\{\{.*?\}\}|\{%.*?%\}", value, re.DOTALL):
            yield re.sub("'[^']*'", "''", template)


def wrong_reads(value: Any, delegated: bool) -> list[str]:
    """Find connection variables that are read where the delegate's values can be filled in."""
    if isinstance(value, list):
        return [one for entry in value for one in wrong_reads(entry, delegated)]
    delegated = delegated or "delegate_to" in value
    inner = [one for key in TASKS for one in wrong_reads(value.get(key) or [], delegated)]
    own = {key: one for key, one in value.items() if key not in TASKS}
    # Conditions are templates without braces. Variables of a play or an include are evaluated later, in any task.
    own["when"] = [f"{{{{ {one} }}}}" for one in [own.get("when")] if one]
    lasting = "vars" in own and ("hosts" in own or any("include" in key or "import" in key for key in own))
    found = [text for text in texts(own if delegated else own["vars"] if lasting else {}) if READ.search(text)]
    return found + inner


FILES = sorted((ROOT / "playbooks").rglob("*.yml")) + sorted((ROOT / "roles").glob("*/*/**/*.yml"))


@pytest.mark.parametrize(
    "path", [path for path in FILES if path.parent.name != "meta"], ids=lambda path: str(path)[len(str(ROOT)) + 1 :]
)
def test_no_connection_variable_is_read_for_another_host(path) -> None:
    content = yaml.safe_load(path.read_text("utf-8").replace("!unsafe ", "")) or []
    anywhere = path.parent.name in ("defaults", "vars")
    found = [text for text in texts(content) if READ.search(text)] if anywhere else wrong_reads(content, False)
    assert found == []


@pytest.mark.parametrize(
    "task",
    [
        {"debug": {"msg": "{{ ansible_host }}"}, "delegate_to": "store"},
        {"block": [{"debug": {"msg": "{{ ansible_user | default('root') }}"}}], "delegate_to": "store"},
        {"debug": {}, "when": "ansible_port == 22", "delegate_to": "store"},
        {"include_role": {"name": "x"}, "vars": {"x_address": "{{ ansible_host }}"}},
        {"hosts": "all", "vars": {"address": "{{ ansible_host }}"}},
    ],
)
def test_wrong_reads_are_found(task) -> None:
    assert len(wrong_reads([task], False)) == 1
    assert wrong_reads([{"debug": {"msg": "{{ ansible_host }} {{ hostvars.x.ansible_host }}"}}], False) == []
    assert (
        wrong_reads([{"debug": {"msg": "{{ hostvars.x.ansible_host }}, 'ansible_host'"}, "delegate_to": "x"}], False)
        == []
    )

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a job's function without Ansible. The variables hold plain values, and the test supplies the host's answers."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.job_task import JobTask

ROLES = Path(__file__).resolve().parents[2] / "roles"
Answer = Callable[[str, dict[str, Any]], dict[str, Any]]


class PlainTask(JobTask):
    """A task of a role on the host ``store``. The inventory also has the host ``landing``."""

    def __init__(self, role: str, given: Mapping[str, Any], answer: Answer = lambda _module, _options: {}) -> None:
        defaults = yaml.safe_load((ROLES / role / "defaults/main.yml").read_bytes())
        variables = {
            **{name: value for name, value in defaults.items() if "{{" not in str(value)},
            "inventory_hostname": "store",
            "groups": {"all": ["store", "landing"]},
            "hostvars": {"store": {}, "landing": {}},
            "role_path": str(ROLES / role),
            "ansible_version": {"full": "2.19.0"},
            **given,
        }
        definition = SimpleNamespace(delegate_to=None, check_mode=False)
        super().__init__(definition, SimpleNamespace(transport="local"), variables, lambda value: value, None)
        self._answer = answer

    def execute_module(self, module: str, arguments: dict[str, Any], *_more: Any, **_named: Any) -> dict[str, Any]:
        return self._answer(module.rpartition(".")[2], arguments)

    def evaluate_lazily(self, expression: str) -> Any:
        if "header.j2" in expression:
            return "#\n# Ansible managed\n#\n"
        name, kind = re.findall(r"'(\w+)' \| kmsops.fortanix_dsm._(setting|site)", expression)[0]
        value = self.setting(name) if kind == "setting" else getattr(self.site, name)
        return value.get("cron_schedule", "") if ".cron_schedule" in expression else value

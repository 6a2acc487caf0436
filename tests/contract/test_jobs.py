# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each job has the options that its documentation lists."""

from __future__ import annotations

import ast
import importlib
import re

import pytest
import yaml
from module_docs import ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.job_task import build_option_spec
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.task_results import JOBS

ACTIONS = {path.stem: path.read_text("utf-8") for path in (ROOT / "plugins/action").glob("*.py")}


def test_the_summary_knows_every_job() -> None:
    assert sorted(name for name, text in ACTIONS.items() if "(JobAction)" in text) == sorted(JOBS)


@pytest.mark.parametrize("name", JOBS)
def test_options_are_documented_as_they_are(name: str) -> None:
    source = ast.parse((ROOT / f"plugins/modules/{name}.py").read_text("utf-8"))
    text = next(node.value.value for node in source.body if isinstance(node, ast.Assign))
    documented = yaml.safe_load(text).get("options", {})
    action = importlib.import_module(f"ansible_collections.kmsops.fortanix_dsm.plugins.action.{name}")
    kinds = re.findall(r"read_options\((\w+)\)", ACTIONS[name])
    specified = build_option_spec(getattr(action, kinds[0])) if kinds else {}
    assert all(option.pop("description") for option in documented.values())
    assert documented == specified

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each task passes the settings that its module needs on a site that differs, or asks the action for them."""

from __future__ import annotations

import pytest
from module_docs import COLLECTION, action_groups, documents
from module_tasks import tasks_of

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.module_table import MODULES, ModuleKind


@pytest.mark.parametrize("module", action_groups()["dsm_node"])
def test_a_task_on_a_node_passes_the_settings_of_that_node(module: str) -> None:
    needed = {"appliance", "kubeconfig", "expected_serial"} & set(documents()[module]["doc"]["options"])
    if module in ("generation_label", "join_token"):
        # They only take it for the sake of module_defaults.
        needed.remove("appliance")
    if MODULES[module].gets_api_ca:
        needed |= {"api_address", "api_host", "ca_path"}
    assert tasks_of(module)
    for task in tasks_of(module):
        options = task[f"{COLLECTION}.{module}"]
        writes_no_rules = module == "node_firewall" and options["state"] != "present"
        assert writes_no_rules or needed <= {*(options or ()), *MODULES[module].node_options}, task["name"]


def test_no_argument_of_a_task_is_mistaken_for_a_module_default() -> None:
    """The node's variable would override it. That is intended for the address of a member that was found."""
    for module, handling in MODULES.items():
        for task in tasks_of(module):
            passed = set(task[f"{COLLECTION}.{module}"] or ()) - {"api_address"}
            has_no_variables = task["name"].endswith("that are not in the inventory")
            assert has_no_variables or passed.isdisjoint(handling.node_options), task["name"]


def test_a_report_that_may_be_missing_is_skipped_and_no_other() -> None:
    reporting = [module for module, handling in MODULES.items() if handling.kind is ModuleKind.REPORTS]
    for module in reporting:
        for task in tasks_of(module):
            skips = task.get("vars", {}).get("__dsm_skip_if_silent", False)
            assert skips == task["ignore_unreachable"], task["name"]


@pytest.mark.parametrize("module", MODULES)
def test_a_task_passes_only_options_that_its_module_has(module: str) -> None:
    known = set()
    for name, option in documents()[module]["doc"]["options"].items():
        known.update([name, *option.get("aliases", ())])
    for task in tasks_of(module):
        passed = task[f"{COLLECTION}.{module}"]
        if isinstance(passed, dict):
            assert sorted(set(passed) - known) == [], (
                f"add these options to DOCUMENTATION and argument_spec() in plugins/modules/{module}.py, "
                f"or remove them from the task '{task['name']}'"
            )

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of variables and its documentation match the playbooks."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.filter.dsm import FILTERS
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import DEFAULT_KUBECONFIG
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import discovery

ROOT = Path(__file__).resolve().parents[4]
#: Names that begin with ``dsm_`` but are not variables: groups, files, keys of a dictionary, a prefix, and filters
OTHERS = {
    *discovery.GROUPS,
    "dsm_home_nodes",
    "dsm_second_store",
    "dsm_site",
    "dsm_group_vars",
    "dsm_accepted_host_keys",
    "dsm_minimum",
    "dsm_version",
    "dsm_awx_",
    *FILTERS,
}


GIVEN_TO_TASK_FILES = {"dsm_step"}


def test_every_variable_of_the_playbooks_is_declared() -> None:
    files = [path for folder in ("playbooks", "roles") for path in (ROOT / folder).rglob("*.yml")]
    files += [ROOT / "plugins/filter/dsm.py", *ROOT.glob("plugins/plugin_utils/**/*.py")]
    files.remove(ROOT / "plugins/plugin_utils/_settings/retention_mistakes.py")  # it lists wrong names
    used = {name for path in files for name in re.findall(r"\bdsm_[a-z0-9_]+", path.read_text("utf-8"))}
    assert sorted(used - OTHERS - GIVEN_TO_TASK_FILES - set(variables.BY_NAME)) == []


def test_the_page_begins_with_what_every_site_needs() -> None:
    heading, required = next(iter(variables.SUBJECTS.items()))
    needed = {name for names in variables.NEEDED.values() for name in names}
    assert heading == "Required" and needed <= {variable.name for variable in required}


@pytest.mark.parametrize(
    ("module", "option", "variable"),
    [
        ("appliance_info", "config_path", "dsm_config_path"),
        ("appliance_info", "store_path", "dsm_store_path"),
        ("backup_run", "config", "dsm_config_path"),
        ("restore", "config", "dsm_config_path"),
        ("restore", "secrets_path", "dsm_secrets_path"),
    ],
)
def test_a_module_has_the_default_of_its_variable(module: str, option: str, variable: str) -> None:
    """Modules for DSM nodes repeat it, so that the table of variables does not run there as root."""
    source = (ROOT / "plugins" / "modules" / f"{module}.py").read_text("utf-8")
    in_spec = re.findall(rf'\b{option}(?:=|": ){{"type": "path", "default": "([^"]+)"', source)
    assert in_spec == [variables.find_variable_default(variable)]


def test_modules_have_the_default_kubeconfig_of_its_variable() -> None:
    assert variables.find_variable_default("dsm_kubeconfig") == DEFAULT_KUBECONFIG

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory that was copied from the last release's example still passes the checks of names and values."""

from __future__ import annotations

from pathlib import Path

import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.value_checks import check_variable_value

EXAMPLE = Path(__file__).resolve().parents[2] / "examples/inventory"
#: The lines of the last release's example that the current example lacks
DROPPED = {}


def test_the_settings_of_the_released_example_are_valid() -> None:
    settings = dict(DROPPED)
    for path in EXAMPLE.glob("group_vars/**/*.yml"):
        settings.update(yaml.safe_load(path.read_text(encoding="utf-8")))
    ours = {name: value for name, value in settings.items() if name.startswith("dsm_")}
    assert "dsm_max_age" in ours
    assert ours.keys() - variables.BY_NAME.keys() == set()
    assert ours.keys() & set(variables.COMMAND_ONLY) == set()
    assert [reason for name, value in ours.items() for reason in check_variable_value(name, value)] == []

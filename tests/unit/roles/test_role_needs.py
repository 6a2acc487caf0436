# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each public role declares the checks of its playbook, and makes them."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.role_needs import ROLE_NEEDS

ROOT = Path(__file__).resolve().parents[3]
PAGE = (ROOT / "docs/options/own-playbooks.md").read_text("utf-8")
PLAYBOOKS = dict(re.findall(r"(?m)^\| \[`(\w+)`\].*\| `(\w+)`[^|]*\|$", PAGE))
del PLAYBOOKS["evidence"]


def test_every_public_role_declares_its_needs():
    descriptions = {path.parents[1].name: path.read_text("utf-8") for path in ROOT.glob("roles/*/meta/main.yml")}
    assert set(ROLE_NEEDS) == {role for role, text in descriptions.items() if "(Private)" not in text}


@pytest.mark.parametrize(("role", "playbook"), PLAYBOOKS.items())
def test_a_role_treats_an_outdated_inventory_as_its_playbook_does(role, playbook):
    declared = re.findall(r"dsm_if_outdated: (\w+)", (ROOT / f"playbooks/{playbook}.yml").read_text("utf-8"))
    assert ROLE_NEEDS[role].if_outdated == "".join(declared)
    tasks = " ".join(
        word for path in ROOT.glob(f"roles/{role}/tasks/*.yml") for word in path.read_text("utf-8").split()
    )
    assert f"site_check_role: {role} when: \"'{role}' | kmsops.fortanix_dsm._is_called_directly\"" in tasks

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the tests of settings."""

from __future__ import annotations

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars import manager
from ansible.vars.hostvars import HostVars

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import value_origins


@pytest.fixture
def read_hostvars(monkeypatch):
    """Build Ansible's own ``hostvars`` for dr1 from inventory variables, ``-e`` options and facts."""

    def read(stored, typed=(), facts=()):
        monkeypatch.setattr(manager, "load_extra_vars", lambda loader: dict(typed))
        loader = DataLoader()
        inventory = InventoryManager(loader, parse=False)
        inventory.add_host("dr1", group="all")
        inventory.get_host("dr1").vars.update(stored)
        merged = manager.VariableManager(loader=loader, inventory=inventory)
        merged.set_nonpersistent_facts("dr1", dict(facts))
        return HostVars(inventory=inventory, variable_manager=merged, loader=loader)

    return read


@pytest.fixture
def without_inventory_decisions(monkeypatch):
    """For tests whose ``hostvars`` is a dictionary: its decisions count as if they had been given with ``-e``."""
    monkeypatch.setattr(value_origins, "is_inventory_value", lambda hostvars, host, name: False)

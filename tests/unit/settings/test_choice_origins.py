# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choices for a single failover are found in a real inventory, and are told apart from facts and -e values."""

from __future__ import annotations

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars import manager
from ansible.vars.hostvars import HostVars

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import choice_origins

OLD = "00000001-20260101T000000Z"
#: the inventory's variables, the variables after -e, and the expected choices as name and value
CASES = {
    "nothing": ({}, {}, []),
    "defaults": ({"dsm_backup_id": " Latest", "dsm_start_over": "no", "dsm_open_service": False}, {}, []),
    "a backup": ({"dsm_backup_id": OLD}, {}, [("dsm_backup_id", OLD)]),
    "a typed backup": ({"dsm_backup_id": OLD}, {"dsm_backup_id": OLD}, []),
    "a typed variable overrides the role option": ({"dr_restore_backup": OLD}, {"dsm_backup_id": "latest"}, []),
    "starting over": ({"dsm_start_over": "yes"}, {}, [("dsm_start_over", "yes")]),
    "a statement": ({"dsm_fence_attested": {"by": "Ada"}}, {}, [("dsm_fence_attested", "{'by': 'Ada'}")]),
    "an undated override": (
        {"dsm_accept": "too_few_spares, backup_was_chosen"},
        {},
        [("dsm_accept", "BACKUP_WAS_CHOSEN")],
    ),
    "a dated override": ({"dsm_accept": ["NEWER_BACKUP:age:1:2026-01-01"]}, {}, []),
    "another typed override": (
        {"open_service_accept": ["NEWER_BACKUP"]},
        {"dsm_accept": "IS_IT_OFF"},
        [("open_service_accept", "NEWER_BACKUP")],
    ),
    "the same typed override": ({"open_service_accept": ["NEWER_BACKUP"]}, {"dsm_accept": "NEWER_BACKUP:age"}, []),
}


@pytest.mark.parametrize(("stored", "typed", "expected"), CASES.values(), ids=CASES)
def test_only_the_inventory_counts(monkeypatch, stored, typed, expected):
    monkeypatch.setattr(manager, "load_extra_vars", lambda loader: typed)
    loader = DataLoader()
    inventory = InventoryManager(loader, parse=False)
    inventory.add_host("dr1", group="all")
    inventory.get_host("dr1").vars.update(stored)
    variables = manager.VariableManager(loader=loader, inventory=inventory)
    variables.set_nonpersistent_facts("dr1", {"dsm_disaster_at": "2026-01-01T00:00:00Z"})
    hostvars = HostVars(inventory=inventory, variable_manager=variables, loader=loader)

    choices = choice_origins.list_inventory_choices(hostvars, "dr1")
    assert [(choice.name, choice.value) for choice in choices] == expected

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables that are derived from others."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import derived_variables

BACKUP = {"scp": {"server_ip": "192.0.2.50", "username": "dsm", "path": "/srv/backup/"}}


@pytest.mark.parametrize(
    ("known", "address"),
    [
        ({"dsm_address": "192.0.2.1", "ansible_host": "192.0.2.2"}, "192.0.2.1"),
        ({"ansible_host": "192.0.2.2"}, "192.0.2.2"),
        ({"ansible_host": "dsm1.example.test"}, ""),
    ],
)
def test_a_node_is_known_by_its_address(known: dict[str, Any], address: str) -> None:
    assert derived_variables.derive_host_address("dsm1", known) == address


def test_backups_are_where_dsm_delivers_them_unless_the_host_says_otherwise() -> None:
    found = derived_variables.derive_backup_source("landing", {"dsm_backup": BACKUP})
    assert found == {"name": "landing", "address": "192.0.2.50", "user": "dsm", "path": "/srv/backup/*"}
    assert derived_variables.derive_backup_source(
        "landing", {"dsm_backup": BACKUP, "dsm_backup_source": {"path": "/x"}}
    ) == {"path": "/x"}
    assert (
        derived_variables.derive_backup_source("landing", {"dsm_backup": BACKUP, "ansible_host": "10.0.0.5"})["address"]
        == "10.0.0.5"
    )
    assert (
        derived_variables.derive_backup_source("landing", {"dsm_backup": BACKUP, "ansible_host": "alias"})["address"]
        == "192.0.2.50"
    )
    for incomplete in ({}, {"dsm_backup": {"scp": {"server_ip": "192.0.2.50"}}}, {"dsm_backup": "wrong"}):
        assert derived_variables.derive_backup_source("landing", incomplete) == {}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A confirmation names its host as the inventory or Kubernetes spells it."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import preflight


@pytest.mark.parametrize(
    ("confirm", "codes"),
    [
        ("DR1.Example.com", []),
        ("dr1.example.com", []),
        ("dr1", []),
        ("dr1.example.org", ["CONFIRM_OTHER_HOST"]),
    ],
)
def test_a_confirmation_may_be_in_lower_case(confirm, codes):
    given = {"host_name": "DR1", "confirm": confirm, "confirm_required": True, "allowed_hosts": []}
    assert [reason.code for reason in preflight._check_target_host(given, "DR1.Example.com")] == codes

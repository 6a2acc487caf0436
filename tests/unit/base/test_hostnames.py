# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A hostname with capitals belongs to the node that Kubernetes lists in lower case, and to no other node."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import (
    LocalHostIdentity,
    check_host_identity,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.hostnames import check_hostname

HOST = LocalHostIdentity("DR1", ["10.0.9.1"], "S-1", "3.8.10")


@pytest.mark.parametrize(
    ("host", "node_name", "hostname", "matches"),
    [
        ("dr1", "", "DR1", True),
        ("dr1", "DR1", "DR1", True),
        ("DR1", "", "dr1", True),
        ("standby", "dr1", "DR1", True),
        ("dr1", "", "DR2", False),
        ("dr1", "DR2", "DR1", False),
        ("DR1.example.com", "", "DR1", False),
    ],
)
def test_the_inventory_may_differ_from_the_hostname_only_in_capitals(host, node_name, hostname, matches):
    assert (check_hostname(host, node_name, hostname) == []) == matches


@pytest.mark.parametrize(
    ("confirm", "matches"), [("DR1", True), ("dr1", True), ("Dr1", False), ("dr1.", False), ("dr2", False)]
)
def test_a_module_is_confirmed_with_the_hostname_or_the_name_in_kubernetes(confirm, matches):
    assert (check_host_identity(HOST, confirm, [], None) == []) == matches


def test_results_keep_the_spelling_of_the_hostname():
    assert HOST.as_dict()["name"] == "DR1"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new cluster must not claim the address that clients use."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import UNCHECKED
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.appliance import DERIVED_CONFIG
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.guards.virtual_address import (
    check_service_address,
)

NODE, SERVICE, UNUSED = "192.0.2.11", "192.0.2.60", "192.0.2.61"


@pytest.mark.parametrize(("in_config", "service"), [(UNUSED, SERVICE), (NODE, NODE)])
def test_an_unused_address_or_a_nodes_own_address_is_allowed(in_config: str, service: str) -> None:
    assert check_service_address("config.yaml", [in_config], [service], [NODE]) == []


@pytest.mark.parametrize(("path", "is_edited_manually"), [("config.yaml", True), (DERIVED_CONFIG, False)])
def test_the_service_address_is_refused_with_a_fix_for_that_file(path: str, is_edited_manually: bool) -> None:
    (reason,) = check_service_address(path, [NODE, SERVICE], [SERVICE], [NODE])
    assert (reason.code, reason.risk) == ("CONFIG_HAS_SERVICE_ADDRESS", UNCHECKED)
    assert path in reason.message and SERVICE in reason.message
    assert "dsm_appliance.recovery_address" in reason.remedy
    assert ("dsm_appliance.recovery_config_path" in reason.remedy) == is_edited_manually

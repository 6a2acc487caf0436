# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``test_dr_node`` concludes from the copy that the reset of its cluster has tried."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.appliance import dr_node_test_findings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.appliance.appliance_answers import (
    DIFFERS,
    EXPECTED,
    UNKNOWN,
)

SPARED = {"problem": "", "linked": 1, "wrong": ""}


@pytest.mark.parametrize(
    ("tried", "kept_path", "reset_unlinks"),
    [
        (None, UNKNOWN, UNKNOWN),
        (SPARED, EXPECTED, EXPECTED),
        ({**SPARED, "linked": 0}, EXPECTED, UNKNOWN),
        ({**SPARED, "linked": 0, "problem": "it is full."}, DIFFERS, UNKNOWN),
        ({**SPARED, "wrong": "kept_path"}, DIFFERS, UNKNOWN),
        ({**SPARED, "wrong": "reset_unlinks"}, EXPECTED, DIFFERS),
    ],
)
def test_each_guess_gets_its_verdict(tried, kept_path, reset_unlinks):
    found = [(one.name, one.verdict, one.value) for one in dr_node_test_findings._check_kept_copy(tried)]
    setting = False if reset_unlinks == DIFFERS else None
    assert found == [("kept_path", kept_path, None), ("reset_unlinks", reset_unlinks, setting)]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A reset keeps a copy of the database, with two exceptions."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.keep_rules import needs_a_copy

ANY = {"created_by_this_run": False, "isolated": False, "opened": False, "listed": True, "members": 0, "confirming": 0}
OWN = {**ANY, "created_by_this_run": True, "isolated": True}
REMOVED = {**ANY, "listed": False, "members": 3, "confirming": 2}


@pytest.mark.parametrize(
    "facts", [OWN, REMOVED, {**REMOVED, "opened": True}, {**REMOVED, "members": 1, "confirming": 1}]
)
def test_the_exceptions(facts):
    assert not needs_a_copy(**facts)


@pytest.mark.parametrize(
    "facts",
    [
        ANY,
        {**OWN, "created_by_this_run": False},
        {**OWN, "isolated": False},
        {**OWN, "opened": True},
        {**REMOVED, "listed": True},
        {**REMOVED, "confirming": 1},
        {**REMOVED, "members": 4},
        {**REMOVED, "members": 0, "confirming": 0},
    ],
)
def test_everything_else_is_kept(facts):
    assert needs_a_copy(**facts)

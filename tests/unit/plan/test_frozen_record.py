# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The planner's large records take their fields by keyword, and are copied like named tuples."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Cluster, Site


@pytest.mark.parametrize(("record", "positional"), [(Site, []), (Cluster, ["name"]), (Goal, ["kind", "host"])])
def test_only_the_fields_that_identify_a_record_are_positional(record: type, positional: list[str]) -> None:
    assert [field.name for field in dataclasses.fields(record) if not field.kw_only] == positional


def test_a_copy_equals_a_new_record_and_leaves_the_original_alone() -> None:
    goal = Goal("expand", "spare1")
    expected = Goal("expand", "spare1", peer="dr1")
    assert {goal._replace(peer="dr1")} == {expected} and goal.peer == ""


def test_a_misspelt_field_is_an_error() -> None:
    with pytest.raises(TypeError, match="Goal has no field pear"):
        Goal("expand")._replace(pear="dr1")

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a command has chosen for a restore counts when it opens that recovery, and for no other."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.restore_choices import (
    RestoreChoices,
    select_standing_choices,
)

NAME = "dsm_backup_id"


def seen(option: str = "", variable: str = "latest", cluster: str = "recovery") -> RestoreChoices:
    return RestoreChoices(fingerprint=cluster, options={NAME: option}, variables={NAME: variable})


CASES = {
    "a parameter of the restore": (seen("b1"), seen(), "b1"),
    "the default of the option hides nothing": (seen("b1"), seen("latest"), "b1"),
    "a variable of the restore alone": (seen(variable="b1"), seen(), "b1"),
    "an option that has won over its variable": (seen("b1", "b2"), seen(variable="b2"), "b1"),
    "a new variable": (seen("b1"), seen(variable="b2"), "b2"),
    "a new option": (seen("b1"), seen("b2"), "b2"),
    "another recovery": (seen("b1"), seen(cluster="later"), None),
    "a later command repeats the option": (None, seen("b1"), "b1"),
    "a later command has the variable, too": (None, seen("b1", "b2"), "b2"),
    "a later command repeats nothing": (None, seen(), None),
}


@pytest.mark.parametrize(("restored", "now", "expected"), CASES.values(), ids=CASES)
def test_which_choice_stands(restored: RestoreChoices | None, now: RestoreChoices, expected: str | None) -> None:
    assert select_standing_choices(now, restored, starts_over=False).get(NAME) == expected


def test_starting_over_ends_a_choice() -> None:
    assert select_standing_choices(seen(), seen("b1"), starts_over=True) == {}

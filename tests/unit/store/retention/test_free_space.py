# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which backups are shipped if there is no space for all, and what the event log says about the others."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.free_space import (
    count_fitting_backups,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.store.helpers import chain


@pytest.mark.parametrize(
    ("newest_first", "room", "inodes", "headroom", "expected"),
    [
        ([], 0, 0, 0.1, 0),
        ([(100, 1)], 110, 1, 0.1, 1),
        ([(100, 1)], 109, 1, 0.1, 0),
        ([(100, 2)], 1000, 1, 0.1, 0),
        ([(100, 1), (100, 1), (100, 1)], 220, 9, 0.1, 2),
        ([(500, 1), (10, 1)], 100, 9, 0.0, 0),
        ([(10, 1), (500, 1), (10, 1)], 100, 9, 0.0, 1),
        ([(0, 0)], 0, 0, 0.1, 1),
    ],
)
def test_the_newest_come_as_far_as_there_is_room(
    newest_first: list[tuple[int, int]], room: int, inodes: int, headroom: float, expected: int
) -> None:
    assert count_fitting_backups(newest_first, room, inodes, headroom) == expected


LEFT = ("no_room", "old", {"bytes": 5, "newer": ["new", "newer"]})
WAITS = ("no_room", "newest", {"bytes": 70, "newer": []})
CAME = ("shipped", "00000001-20261126T000000Z", {})


@pytest.mark.parametrize(
    ("said", "bytes_"),
    [
        ([], 0),
        ([WAITS], 70),
        ([WAITS, LEFT], 70),
        ([WAITS, CAME], 0),
        ([CAME, WAITS], 70),
        ([LEFT], 0),
        ([WAITS, ("no_room", "newest", {"bytes": 90, "newer": []})], 90),
    ],
)
def test_room_is_wanted_until_something_came(said: list[tuple[str, str, dict[str, object]]], bytes_: int) -> None:
    assert ledger_state.read_needed_space(chain(*said)) == (bytes_, 0)

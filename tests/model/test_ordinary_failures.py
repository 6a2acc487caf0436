# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cells of the table of ordinary failures that the model can show: no run does harm, and there is a way on.

The model follows the list of open work. ``tests/playbooks/test_ordinary_failures.py`` reads the printed summaries.
"""

from __future__ import annotations

import pytest
from explore import cells
from model.follower import follow
from model.manual import Operator
from model.search import GROWN, OPEN, SAVED, go_on
from model.story import tell
from model.world import REDIRECT_FAILS, beginning

#: The event of the model for a failure
EVENTS = {
    "member off": "a3 dies",
    "member new-hardware": "new machine for a3",
    "member upgraded": "production upgraded",
    "member damaged": "database of a1 restarts",
    "dr-node off": "d1 dies",
    "dr-node new-hardware": "new machine for d1",
    "dr-node upgraded": "upgrade d1",
    "spare-node off": "s1 dies",
    "spare-node upgraded": "upgrade s1",
    "delivery-host off": "delivery host dies",
    "store off": "store dies",
    "store reinstalled": "store not mounted",
    "store full": "store full",
    "newest-backup damaged": "newest backup damaged",
    "api-key changed": "API key rotated",
    "master-key changed": "key rotated",
    "redirection off": REDIRECT_FAILS,
}
HALF_HOME = f"{SAVED}; power lost at A; {OPEN}; {GROWN}; join at a1,a2,a3 accepting RETIRED_MEMBER"
STORIES = {
    cells.DAY: f"{SAVED}; EVENT; write; backup of a1; ship; rehearse d1",
    cells.DISASTER: f"{SAVED}; EVENT; power lost at A; {OPEN}",
    cells.PREPARATION: "prepare d1 cut after join_as_guest; EVENT; prepare d1",
    cells.WAY_HOME: f"{HALF_HOME}; EVENT; move to a1,a2,a3",
}


@pytest.mark.parametrize(
    "cell", [cell for cell in cells.CELLS if cell.failure.name in EVENTS], ids=lambda cell: cell.name
)
def test_no_harm_is_done_and_there_is_a_way_on(cell: cells.Cell) -> None:
    world, event = beginning(), EVENTS[cell.failure.name]
    for text in STORIES[cell.occasion].replace("EVENT", event).split("; "):
        told = tell(world, text)
        assert not (told.outcome and told.outcome.findings), (text, told.outcome)
        if text == event and not told.world:
            pytest.skip("the model cannot let that happen then")
        world = told.world or world
    assert list(go_on(world)) == []
    down = frozenset(name for name, host in world.hosts.items() if not host.up)
    for lost in {frozenset[str](), down}:
        walk = follow(world, Operator(lost))
        assert walk.findings == (), (lost, [str(move) for move in walk.moves])

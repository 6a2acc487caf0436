# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults of the collection that are known and not mended yet. The search counts them, and does not fail for them.

Each has a story that shows it. ``test_known.py`` fails when that story ends well, so that the entry is deleted then.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from model.harm import Finding


class Limit(NamedTuple):
    """``finding`` and ``story`` are regular expressions, which both have to be found."""

    name: str
    finding: str
    story: str
    example: str


LIMITS = (
    Limit(
        "retention takes a backup of an unknown release for one that opens",
        r"^(green: the newest backup that \w+ opens is gone|last copy: prune)",
        r"production upgraded.*prune",
        "prepare d1; write; backup of a1; production upgraded; backup of a1; ship; prune",
    ),
    Limit(
        "the record of an old preparation hides that a node is a member now, so that a move never gets its backup",
        r"^circle: back_up",
        r"(burns|new machine|production upgraded).*(move to|lead to|join at)",
        "prepare d1; d1 burns; d1 returns; lead to d1,d2,s1; move to a1,a2,d2",
    ),
    Limit(
        "a store that has missed a failover cannot learn of it, although people accept that",
        r"^(circle: enrol|dead end: \w+ can never be a DR node: it ends with a circle)",
        r"store (copied|not mounted).*(open|declare)",
        "prepare d1; store copied; power lost at A; open d1 accepting IS_IT_OFF:c1; "
        "ship using copy accepting OTHER_STORE:c2",
    ),
    Limit(
        "a replacement is green although the address of the new node in the inventory is that of another machine",
        r"^green: clients do not use a cluster with the new node",
        r"d2 has the address of a3.*replace a3 by d2",
        "move to a1,a2,a3,d2,s1; inventory without A; d2 has the address of a3; replace a3 by d2",
    ),
)


def limit_of(finding: Finding, story: str) -> Limit | None:
    """Return the known fault that a finding is."""
    return next((one for one in LIMITS if re.search(one.finding, str(finding)) and re.search(one.story, story)), None)

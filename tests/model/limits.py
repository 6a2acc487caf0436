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
)


def limit_of(finding: Finding, story: str) -> Limit | None:
    """Return the known fault that a finding is."""
    return next((one for one in LIMITS if re.search(one.finding, str(finding)) and re.search(one.story, story)), None)

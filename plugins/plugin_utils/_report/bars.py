# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Calculates the bars of a report's charts. No side effects."""

from __future__ import annotations

import typing as t


class Bar(t.NamedTuple):
    """A bar on a line. Its start and length are fractions of the line."""

    start: float
    length: float
    css_class: str


def list_target_bars(low: float, high: float, target: float) -> list[Bar]:
    """Return a measured range, with a mark at its target."""
    scale = max(high, target) * 1.12 or 1
    bars = [Bar(0.0, low / scale, "value")]
    if high > low:
        bars.append(Bar(low / scale, (high - low) / scale, "value range"))
    return [*bars, Bar(target / scale, 0.006, "target")]


def stack_bars(amounts: t.Mapping[str, float]) -> list[Bar]:
    """Return adjacent bars that fill the line. The keys are their CSS classes."""
    positive = {css_class: amount for css_class, amount in amounts.items() if amount > 0}
    total = sum(positive.values())
    bars = []
    start = 0.0
    for css_class, amount in positive.items():
        bars.append(Bar(start, amount / total, css_class))
        start += amount / total
    return bars

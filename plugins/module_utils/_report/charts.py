# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Draws report icons and charts as SVG. No side effects.

The drawings contain no text, because the page shows the values next to them.
"""

from __future__ import annotations

import typing as t

from .markup import Html, join_html, render_tag

#: SVG paths in a 16 by 16 square: a filled shape and a line. They also distinguish states in black-and-white print.
_ICONS = {
    "good": ("M8 1a7 7 0 1 1 0 14A7 7 0 0 1 8 1z", "M4.8 8.3l2.2 2.2 4.3-4.8"),
    "at_risk": ("M8 1.2 15.4 14.6H.6z", "M8 6v4M8 12.2v.3"),
    "bad": ("M5 1h6l4 4v6l-4 4H5l-4-4V5z", "M5.3 5.3l5.4 5.4M10.7 5.3l-5.4 5.4"),
    "new": ("M8 1a7 7 0 1 1 0 14A7 7 0 0 1 8 1z", "M8 5v6M5 8h6"),
    "gone": ("M8 1a7 7 0 1 1 0 14A7 7 0 0 1 8 1z", "M5 8h6"),
    "skipped": ("M8 1a7 7 0 1 1 0 14A7 7 0 0 1 8 1z", "M5 8h6"),
    "unknown": ("M8 1a7 7 0 1 1 0 14A7 7 0 0 1 8 1z", "M6.1 6.3a2 2 0 1 1 2.8 1.8c-.6.3-.9.7-.9 1.3M8 11.8v.3"),
}


def draw_icon(state: str) -> Html:
    """Draw the icon for a state."""
    state = state if state in _ICONS else "unknown"
    shape, line = _ICONS[state]
    drawn = join_html(render_tag("path", d=shape, class_="shape"), render_tag("path", d=line, class_="line"))
    return render_tag("svg", drawn, class_=f"icon {state}", viewBox="0 0 16 16", aria_hidden="true")


def draw_bars(parts: t.Iterable[tuple[float, float, str]], class_: str = "bar") -> Html:
    """Draw bars on one line. Each part has a start and a length, as fractions of the line, and a CSS class."""
    drawn = [
        render_tag(
            "rect", x=_format_percent(start), width=_format_percent(max(length, 0.004)), height="100%", class_=kind
        )
        for start, length, kind in parts
    ]
    return render_tag("svg", drawn, class_=class_, aria_hidden="true")


def draw_target_bar(low: float, high: float, target: float, met: str) -> Html:
    """Draw a measured range, with a line at its target."""
    scale = max(high, target) * 1.12 or 1
    drawn = [(0.0, low / scale, f"value {met}")]
    if high > low:
        drawn.append((low / scale, (high - low) / scale, f"value range {met}"))
    drawn.append((target / scale, 0.006, "target"))
    return draw_bars(drawn, "bar against")


def _format_percent(share: float) -> str:
    return f"{min(max(share, 0), 1) * 100:.2f}%"

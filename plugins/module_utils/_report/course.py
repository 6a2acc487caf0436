# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Sections of a report about time: the steps of a drill, and what happens next if nothing is done. Pure."""

from __future__ import annotations

from .._base.documents import utc_text
from .charts import bars, icon
from .formatting import Record, duration, moment, number, record, records, seconds_of, text
from .markup import Html, join, tag
from .parts import rest, section

SPENT = {
    "vendor": "DSM commands",
    "own": "Copying and checking",
    "people": "Waiting for people",
    "waiting": "Waiting for DSM",
}
#: If there are more steps, only the failed and the longest ones are shown.
MOST_STEPS = 40


def time_spent(document: Record) -> Html | None:
    """Show the duration of the drill and of each step."""
    spent = {kind: number(record(document.get("spent")).get(kind)) or 0.0 for kind in SPENT}
    steps = records(document.get("steps"))
    total = sum(spent.values())
    if not total and not steps:
        return None
    intro = None
    if total:
        intro = f"{duration(total)} in all, {duration(spent['waiting'])} of it waiting for DSM."
    return section("Timeline", _shares(spent, total) if total else None, _steps(steps, document), intro=intro)


def _shares(spent: dict[str, float], total: float) -> Html:
    parts = []
    at = 0.0
    for kind, seconds in spent.items():
        if seconds > 0:
            parts.append((at, seconds / total, kind))
            at += seconds / total
    key = [
        tag("li", tag("span", class_=f"swatch {kind}"), tag("span", SPENT[kind], " ", tag("strong", duration(seconds))))
        for kind, seconds in spent.items()
        if seconds > 0 or kind == "waiting"
    ]
    return join(bars(parts), tag("ul", key, class_="key"))


def _steps(steps: list[Record], document: Record) -> Html | None:
    if not steps:
        return None
    begins = seconds_of(document.get("began"))
    placed = []
    at = begins or 0.0
    for step in steps:
        began = seconds_of(step.get("began"))
        start = at if began is None else began
        length = max(number(step.get("seconds")) or 0.0, 0.0)
        placed.append((start, length, step))
        at = start + length
    first = min(start for start, _length, _step in placed)
    total = max(max(start + length for start, length, _step in placed) - first, 1.0)
    weighed = sorted(
        range(len(placed)), key=lambda index: (placed[index][2].get("result") != "failed", -placed[index][1])
    )
    shown = [placed[index] for index in sorted(weighed[:MOST_STEPS])]
    lines = [_step((start - first) / total, length / total, step) for start, length, step in shown]
    ends = [moment(utc_text(seconds)) for seconds in (first, first + total)] if begins is not None else []
    axis = tag("p", *ends, class_="axis soft small") if ends else None
    return join(axis, tag("ol", lines, class_="steps"), rest(len(shown), len(placed), "short steps"))


def _step(start: float, length: float, step: Record) -> Html:
    result = text(step.get("result"))
    kind = text(step.get("spent_on"))
    state = {"ok": "good", "failed": "bad", "skipped": "skipped"}.get(result, "unknown")
    took = "skipped" if result == "skipped" else duration(step.get("seconds"))
    name = text(step.get("name"), "unnamed step")
    message = text(step.get("message"))
    return tag(
        "li",
        tag("span", tag("span", icon(state), class_=state), " ", "check keys" if name == "prove" else name),
        bars([] if result == "skipped" else [(start, length, kind if kind in SPENT else "own")]),
        tag("span", took, class_="took"),
        tag("p", message, class_=f"told small {'bad' if state == 'bad' else 'soft'}") if message else None,
    )


def coming(document: Record) -> Html | None:
    """Show the next events that happen if nothing is done."""
    events = sorted(records(document.get("next")), key=lambda event: seconds_of(event.get("at")) or 0.0)
    if not events:
        return None
    lines = [
        tag("li", moment(event.get("at")), tag("span", text(event.get("message")))) for event in events[:MOST_STEPS]
    ]
    return section(
        "What comes next",
        tag("ol", lines, class_="dates"),
        rest(len(lines), len(events), "dates"),
        intro="What changes if nothing is done.",
    )

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Renders the report sections on time: time until clients were served, drill steps, upcoming events.

No side effects.
"""

from __future__ import annotations

import typing as t

from .._base.parsers.json_documents import format_utc_time
from .charts import draw_bars, draw_icon
from .formatting import (
    Record,
    coerce_number,
    coerce_record,
    coerce_records,
    coerce_text,
    format_seconds,
    format_sentence,
    format_time,
    parse_timestamp,
    render_time,
)
from .html_parts import render_omitted_count, render_section
from .markup import Html, join_html, render_tag

SPENT = {
    "vendor": "Creating, restoring and wiping, including checks",
    "own": "Copying and checking",
    "people": "Waiting for operators",
    "waiting": "Waiting for DSM",
}
#: The categories of the time until clients were served
SHARES = {"vendor": "DSM", "site": "Your commands", "own": "The playbook"}
_WHAT_COUNTS = (
    "DSM: cluster creation, backup restore and startup. Your commands: isolation, client redirection and waiting for "
    "the service name or load balancer. The playbook: everything else, including waiting for unreachable hosts. "
    "Backup verification and copying count as playbook time, although they depend on the backup size and your network."
)
_BETWEEN_RUNS = (
    "between runs is not attributed to any category: operators were deciding, other playbooks were running, or a run "
    "ended without recording its time."
)
#: If there are more steps, only the failed and the longest ones are shown.
MOST_STEPS = 40


def render_time_to_serve(document: Record) -> Html | None:
    """Show how long it took until clients were served, broken down by category."""
    served = coerce_record(document.get("served"))
    if not served:
        return None
    shares = {kind: coerce_number(served.get(kind)) or 0.0 for kind in SHARES}
    took = format_seconds(served.get("seconds"))
    if served.get("complete") is False:
        took = f"At least {took}"
        # Records of earlier releases have no upper bound.
        if elapsed := coerce_number(served.get("elapsed")):
            took += f", and at most {format_seconds(elapsed)} including the wait for client redirection"
    pause = coerce_number(served.get("between_runs"))
    return render_section(
        "Time until clients were served",
        _draw_time_shares(shares, SHARES, always=SHARES),
        render_tag("p", f"{format_seconds(pause)} {_BETWEEN_RUNS}", class_="soft small") if pause else None,
        render_tag("p", _WHAT_COUNTS, class_="soft small"),
        intro=join_html(
            render_tag("strong", took), ". Clients were observed being served on ", render_time(served.get("at")), "."
        ),
        class_="together",
    )


def render_timeline(document: Record) -> Html | None:
    """Show the duration of the drill and of each step."""
    spent = {kind: coerce_number(coerce_record(document.get("spent")).get(kind)) or 0.0 for kind in SPENT}
    steps = coerce_records(document.get("steps"))
    total = sum(spent.values())
    if not total and not steps:
        return None
    intro = None
    if total:
        intro = f"{format_seconds(total)} in total, including {format_seconds(spent['waiting'])} waiting for DSM."
    shares = _draw_time_shares(spent, SPENT, always=["waiting"]) if total else None
    if coerce_record(document.get("served")):
        # A step's duration includes its checks, so shares calculated from steps would contradict the measured shares.
        shares = None
        intro = "These steps ran before the keys were usable. Each duration includes the step's checks."
        steps = [{**step, "spent_on": "people" if step.get("spent_on") == "people" else "step"} for step in steps]
    return render_section("Timeline", shares, _render_steps(steps, document), intro=intro)


def _draw_time_shares(spent: dict[str, float], names: dict[str, str], always: t.Container[str]) -> Html:
    """Draw the time breakdown as one bar. The legend lists non-zero categories and any in ``always``."""
    total = sum(seconds for seconds in spent.values() if seconds > 0)
    parts = []
    at = 0.0
    for kind, seconds in spent.items():
        if seconds > 0:
            parts.append((at, seconds / total, kind))
            at += seconds / total
    key = [
        render_tag(
            "li",
            render_tag("span", class_=f"swatch {kind}"),
            render_tag("span", names[kind], " ", render_tag("strong", format_seconds(seconds))),
        )
        for kind, seconds in spent.items()
        if seconds > 0 or kind in always
    ]
    return join_html(draw_bars(parts), render_tag("ul", key, class_="key"))


def _render_steps(steps: list[Record], document: Record) -> Html | None:
    if not steps:
        return None
    begins = parse_timestamp(document.get("began"))
    placed = []
    at = begins or 0.0
    for step in steps:
        began = parse_timestamp(step.get("began"))
        # Start times are recorded in whole seconds, so a step can appear to start before the previous step ends.
        start = at if began is None or 0 < at - began < 2 else began
        length = max(coerce_number(step.get("seconds")) or 0.0, 0.0)
        placed.append((start, length, step))
        at = start + length
    first = min(start for start, _length, _step in placed)
    total = max(max(start + length for start, length, _step in placed) - first, 1.0)
    weighed = sorted(
        range(len(placed)), key=lambda index: (placed[index][2].get("result") != "failed", -placed[index][1])
    )
    shown = [placed[index] for index in sorted(weighed[:MOST_STEPS])]
    lines = [_render_step((start - first) / total, length / total, step) for start, length, step in shown]
    axis = _render_axis(first, first + total) if begins is not None else None
    return join_html(
        axis, render_tag("ol", lines, class_="steps"), render_omitted_count(len(shown), len(placed), "short steps")
    )


def _render_axis(start: float, end: float) -> Html:
    """Show the timeline's start and end to the second, because both may fall within the same minute."""
    times = map(format_utc_time, (start, end))
    labels = [render_tag("time", f"{format_time(at, clock=False)}, {at[11:19]} UTC", datetime=at) for at in times]
    return render_tag("p", labels, class_="axis soft small")


def _render_step(start: float, length: float, step: Record) -> Html:
    result = coerce_text(step.get("result"))
    kind = coerce_text(step.get("spent_on"))
    state = {"ok": "good", "failed": "bad", "skipped": "skipped"}.get(result, "unknown")
    took = "skipped" if result == "skipped" else format_seconds(step.get("seconds"))
    name = coerce_text(step.get("name"), "unnamed step")
    message = coerce_text(step.get("message"))
    return render_tag(
        "li",
        render_tag(
            "span", render_tag("span", draw_icon(state), class_=state), " ", "check keys" if name == "prove" else name
        ),
        draw_bars([] if result == "skipped" else [(start, length, kind if kind in (*SPENT, "step") else "own")]),
        render_tag("span", took, class_="took"),
        render_tag("p", message, class_=f"told small {'bad' if state == 'bad' else 'soft'}") if message else None,
    )


def render_upcoming_problems(document: Record) -> Html | None:
    """Show the events that will occur if no action is taken."""
    events = sorted(coerce_records(document.get("next")), key=lambda event: parse_timestamp(event.get("at")) or 0.0)
    if not events:
        return None
    lines = [
        render_tag(
            "li",
            render_time(event.get("at")),
            render_tag("span", format_sentence(coerce_text(event.get("message"), "no message"))),
        )
        for event in events[:MOST_STEPS]
    ]
    return render_section(
        "Upcoming events",
        render_tag("ol", lines, class_="dates"),
        render_omitted_count(len(lines), len(events), "dates"),
        intro="These events will occur if no action is taken.",
    )

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects a report's content on time: time until clients were served, drill steps, upcoming events.

No side effects.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.formatting import (
    Record,
    coerce_number,
    coerce_record,
    coerce_records,
    coerce_text,
    format_seconds,
    parse_timestamp,
)
from ...module_utils._base.parsers.json_documents import format_utc_time
from .bars import Bar, stack_bars

SPENT = {
    "vendor": "Creating, restoring and wiping, including checks",
    "own": "Copying and checking",
    "people": "Waiting for operators",
    "waiting": "Waiting for DSM",
}
#: The categories of the time until clients were served
SHARES = {"vendor": "DSM", "site": "Your commands", "own": "The playbook"}
#: If there are more steps, only the failed and the longest ones are shown.
MOST_STEPS = 40
_STEP_STATES = {"ok": "good", "failed": "bad", "skipped": "skipped"}


class TimeShares(t.NamedTuple):
    """A duration, broken down by category."""

    bars: list[Bar]
    #: The CSS class, name and seconds of each category
    legend: list[tuple[str, str, float]]


class TimeToServe(t.NamedTuple):
    took: str
    at: str
    shares: TimeShares
    between_runs: float | None


class TimedStep(t.NamedTuple):
    name: str
    state: str
    start: float
    seconds: float
    took: str
    category: str
    message: str

    @property
    def end(self) -> float:
        return self.start + self.seconds


class Timeline(t.NamedTuple):
    intro: str
    shares: TimeShares | None
    steps: list[tuple[TimedStep, Bar]]
    omitted: int
    #: The times at both ends, if they are known
    axis: list[str]


def build_time_to_serve(document: Record) -> TimeToServe | None:
    """Return how long it took until clients were served."""
    served = coerce_record(document.get("served"))
    if not served:
        return None
    took = format_seconds(served.get("seconds"))
    if served.get("complete") is False:
        took = f"At least {took}"
        # Records of earlier releases have no upper bound.
        if elapsed := coerce_number(served.get("elapsed")):
            took += f", and at most {format_seconds(elapsed)} including the wait for client redirection"
    shares = _build_shares(_read_seconds(served, SHARES), SHARES, always=SHARES)
    return TimeToServe(took, coerce_text(served.get("at")), shares, coerce_number(served.get("between_runs")))


def build_timeline(document: Record) -> Timeline | None:
    """Return the duration of a drill and of each of its steps."""
    if document.get("kind") != "drill":
        return None
    spent = _read_seconds(coerce_record(document.get("spent")), SPENT)
    total = sum(spent.values())
    began = parse_timestamp(document.get("began"))
    steps = _place_steps(coerce_records(document.get("steps")), began or 0.0)
    if not total and not steps:
        return None

    intro = ""
    shares = None
    if coerce_record(document.get("served")):
        # A step's duration includes its checks, so shares calculated from steps would contradict the measured shares.
        intro = "These steps ran before the keys were usable. Each duration includes the step's checks."
        steps = [step if step.category == "people" else step._replace(category="step") for step in steps]
    elif total:
        intro = f"{format_seconds(total)} in total, including {format_seconds(spent['waiting'])} waiting for DSM."
        shares = _build_shares(spent, SPENT, always=["waiting"])
    if not steps:
        return Timeline(intro, shares, [], 0, [])

    first = steps[0].start
    length = max(steps[-1].end - first, 1.0)
    shown = _select_steps(steps)
    drawn = [(step, Bar((step.start - first) / length, step.seconds / length, step.category)) for step in shown]
    axis = [] if began is None else [format_utc_time(first), format_utc_time(first + length)]
    return Timeline(intro, shares, drawn, len(steps) - len(shown), axis)


def _read_seconds(record: Record, categories: t.Iterable[str]) -> dict[str, float]:
    return {category: coerce_number(record.get(category)) or 0.0 for category in categories}


def _build_shares(spent: t.Mapping[str, float], names: t.Mapping[str, str], always: t.Container[str]) -> TimeShares:
    """Return the time breakdown. The legend lists non-zero categories and any in ``always``."""
    legend = [(kind, names[kind], seconds) for kind, seconds in spent.items() if seconds > 0 or kind in always]
    return TimeShares(stack_bars(spent), legend)


def _place_steps(steps: t.Iterable[Record], began: float) -> list[TimedStep]:
    """Return the steps with their times.

    Start times are recorded in whole seconds, so a step can appear to start before the previous step ends. It is then
    moved to that end, because steps never overlap.
    """
    placed: list[TimedStep] = []
    for step in steps:
        state = _STEP_STATES.get(coerce_text(step.get("result")), "unknown")
        category = coerce_text(step.get("spent_on"))
        earliest = placed[-1].end if placed else began
        timed = TimedStep(
            name=_name_step(step),
            state=state,
            start=max(earliest, parse_timestamp(step.get("began")) or 0.0),
            seconds=max(coerce_number(step.get("seconds")) or 0.0, 0.0),
            took="skipped" if state == "skipped" else format_seconds(step.get("seconds")),
            category=category if category in SPENT else "own",
            message=coerce_text(step.get("message")),
        )
        placed.append(timed)
    return placed


def _name_step(step: Record) -> str:
    """Return a step's name, followed by the check that it ran or the node that it cleaned up."""
    name = coerce_text(step.get("name"), "unnamed step")
    return ": ".join(filter(None, ("check keys" if name == "prove" else name, coerce_text(step.get("subject")))))


def _select_steps(steps: t.Sequence[TimedStep]) -> list[TimedStep]:
    """Return at most :data:`MOST_STEPS` steps in their order, preferring failed steps and then long ones."""
    by_importance = sorted(range(len(steps)), key=lambda index: (steps[index].state != "bad", -steps[index].seconds))
    return [steps[index] for index in sorted(by_importance[:MOST_STEPS])]


def list_upcoming_events(document: Record) -> list[Record]:
    """Return the events that will occur if no action is taken, earliest first."""
    return sorted(coerce_records(document.get("next")), key=lambda event: parse_timestamp(event.get("at")) or 0.0)

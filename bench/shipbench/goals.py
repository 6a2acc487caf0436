# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The goals, and whether each is met, not met, or cannot be judged."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from shipbench.figures import Rounds, Spread, best_peer, ratios, ratios_to_fastest, spread
from shipbench.peers import OURS, RIVALS

ROUNDS = 5
SIZE = 1 << 30
BEST = "best"
#: Goals of a link are not judged if other processes disturbed more than this share of its runs.
DISTURBED = 0.25


@dataclass(frozen=True)
class Goal:
    """A goal: the median must be at least ``want``. With ``at_most``, no run may exceed ``want``.

    ``link`` and ``against`` (names of peers, or BEST) are set for all goals except the one for memory.
    """

    name: str
    title: str
    want: float
    link: str = ""
    against: tuple[str, ...] = ()
    at_most: bool = False
    unit: str = ""


GOALS = (
    # No store is in the rack of the delivery host, so this is only a floor.
    Goal("lan-scp", "LAN, against scp as installed", 0.4, "lan", ("scp",)),
    Goal("1g-20ms", "1 Gbit/s, 20 ms, against the best peer", 1.15, "1g-20ms", (BEST,)),
    Goal("1g-80ms", "1 Gbit/s, 80 ms, against the best peer", 1.15, "1g-80ms", (BEST,)),
    Goal("1g-80ms-scp", "1 Gbit/s, 80 ms, against the better scp", 2.5, "1g-80ms", ("scp", "scp-gcm")),
    Goal("1g-80ms-loss", "1 Gbit/s, 80 ms, 0.05 % loss, against the best peer", 1.3, "1g-80ms-loss", (BEST,)),
    Goal("200m-80ms", "200 Mbit/s, 80 ms, against the best peer", 0.97, "200m-80ms", (BEST,)),
    Goal("memory", "Peak memory of all workers of one transfer", 200e6, at_most=True, unit="bytes"),
)


@dataclass
class LinkResult:
    """Results on one link. ``off``: properties of the link that were out of bounds. ``absent``: peers that never ran.

    ``failed``: errors of our own runs. ``busy``: number of runs, out of ``runs``, during which other processes used the
    processors.
    """

    rounds: dict[int, dict[str, float]] = field(default_factory=dict)
    off: list[str] = field(default_factory=list)
    absent: list[str] = field(default_factory=list)
    failed: list[str] = field(default_factory=list)
    busy: int = 0
    runs: int = 0


@dataclass
class Results:
    """All results: by link, and the peak memory of each of our transfers."""

    links: dict[str, LinkResult] = field(default_factory=dict)
    peaks: list[float] = field(default_factory=list)
    rounds: int = ROUNDS
    size: int = SIZE

    @property
    def smoke(self) -> bool:
        """Whether there were too few rounds, or the file was too small, to judge the goals."""
        return self.rounds < ROUNDS or self.size < SIZE


def judge(goal: Goal, results: Results) -> dict[str, Any]:
    """Return a goal's entry in the summary. If it cannot be judged, ``met`` is None and ``why`` has the reasons."""
    entry: dict[str, Any] = {"name": goal.name, "title": goal.title, "want": goal.want, "at_most": goal.at_most}
    if goal.unit:
        entry["unit"] = goal.unit
    if goal.link:
        values, why, failed = _link(goal, results.links.get(goal.link), entry)
    else:
        values, failed = spread(results.peaks), []
        why = [] if values else ["not run"]
    entry.update(values.as_dict() if values else {"median": None, "low": None, "high": None, "n": 0})
    if results.smoke and values:
        why.append(f"a smoke run: {results.rounds} rounds of {results.size} bytes")
    elif values and values.n < ROUNDS:
        why.append(f"{values.n} of {ROUNDS} rounds")
    entry["met"] = False if failed and not results.smoke else None if why or values is None else reached(goal, values)
    entry["why"] = why + failed
    return entry


def reached(goal: Goal, values: Spread) -> bool:
    """Whether the median reaches the goal. For memory, the worst run counts."""
    if goal.at_most:
        return values.high <= goal.want
    return values.median >= goal.want


def _link(goal: Goal, found: LinkResult | None, entry: dict[str, Any]) -> tuple[Spread | None, list[str], list[str]]:
    """Return the ratios for a goal about a link, the reasons not to judge it, and the errors of our own runs."""
    if found is None:
        return None, ["not run"], []
    rivals = RIVALS if goal.against == (BEST,) else goal.against
    why = [f"absent: {name}" for name in rivals if name in found.absent]
    why += [f"the link is off: {reason}" for reason in found.off]
    if not found.rounds:
        return None, [*why, "no round counts"], found.failed
    if found.busy > DISTURBED * found.runs:
        why.append(f"the machine was busy with something else in {found.busy} of {found.runs} runs")
    present: Sequence[str] = [name for name in rivals if name not in found.absent]
    best = best_peer(found.rounds, present)
    entry["against"], entry["busy_runs"] = best, found.busy
    if best is None:
        return None, [*why, "no peer came home"], found.failed
    harsher = spread(ratios_to_fastest(found.rounds, OURS, present))
    if len(present) > 1 and harsher:
        entry["against_fastest_of_each_round"] = harsher.as_dict()
    return spread(ratios(found.rounds, OURS, best)), why, found.failed


def judge_all(results: Results) -> list[dict[str, Any]]:
    """Judge all goals, in the order of ``GOALS``."""
    return [judge(goal, results) for goal in GOALS]


def times(rows: Sequence[Mapping[str, Any]]) -> Rounds:
    """Seconds by round and tool. Failed runs are left out, and so are rounds in which the link was out of bounds."""
    spoilt = {row["round"] for row in rows if row["link_off"]}
    found: dict[int, dict[str, float]] = {}
    for row in rows:
        if row["ok"] and row["round"] not in spoilt:
            found.setdefault(row["round"], {})[row["tool"]] = row["seconds"]
    return found

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates the goals of the playbook benchmark, and formats its tables. No side effects."""

from __future__ import annotations

import statistics
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from playbench.measurement import Measurement
from playbench.sizes import BASE_SITE
from playbench.story import STEP_NAMES

TITLES = {
    "guide": "Guide's site",
    "members": "30 members",
    BASE_SITE: "700 backups",
    "backups": "7,000 backups",
    "files": "700 backups of 1,000 files",
}
MOST_MEGABYTES = 250
#: A row, a site, and the highest acceptable ratio of its processor time there to the time on the base site
GROWTH_GOALS = (
    ("clean_sources:idle", "files", 3),
    ("cluster_status", "backups", 2),
    ("ship_backups", "backups", 2),
    ("fail_over", "backups", 2),
)
LEAST_VERIFICATION_SPEED = 1.5
#: The rows that are compared with an earlier commit, and the highest acceptable ratios: the median, and any round
COMPARED = ("cluster_status", "report_readiness", "fail_over", "rehearse", "prepare_dr_node")
MOST_MEDIAN_RATIO, MOST_RATIO = 0.75, 1.0


class Verification(NamedTuple):
    """The elapsed seconds that each program needs for the same large backups."""

    sha256sum: float
    playbook: float
    module: float


@dataclass
class Results:
    """Everything that one run of the benchmark has measured."""

    #: By site and row. A row that has failed is None.
    costs: dict[str, dict[str, Measurement | None]] = field(default_factory=dict)
    verification: Verification | None = None
    #: By row, each round's ratio of processor time to the earlier commit
    ratios: dict[str, list[float]] = field(default_factory=dict)

    @property
    def has_failure(self) -> bool:
        return any(None in rows.values() for rows in self.costs.values())


class Goal(NamedTuple):
    title: str
    measured: str
    limit: str
    is_met: bool


def list_goals(results: Results, commit: str) -> list[Goal]:
    """Evaluate the goals for which all figures were measured."""
    goals = []
    peaks = [
        (cost.megabytes, name, site) for site, rows in results.costs.items() for name, cost in rows.items() if cost
    ]
    if peaks:
        megabytes, name, site = max(peaks)
        measured = f"{megabytes:.0f} MB (`{name}`, {TITLES[site].lower()})"
        goals.append(Goal("Peak memory", measured, f"at most {MOST_MEGABYTES} MB", megabytes <= MOST_MEGABYTES))
    for name, site, limit in GROWTH_GOALS:
        large, base = (results.costs.get(one, {}).get(name) for one in (site, BASE_SITE))
        if large and base:
            ratio = large.seconds / base.seconds
            title = f"`{name}`: {TITLES[site]} against {TITLES[BASE_SITE]}"
            goals.append(Goal(title, f"{ratio:.2f} (of {base.seconds:.1f} s)", f"at most {limit}", ratio <= limit))
    if times := results.verification:
        speed = times.sha256sum / times.playbook
        title = f"`verify_backups`: speed against `sha256sum` ({times.sha256sum:.1f} s)"
        measured = f"{speed:.2f} (the module alone: {times.sha256sum / times.module:.2f})"
        goals.append(Goal(title, measured, f"at least {LEAST_VERIFICATION_SPEED}", speed >= LEAST_VERIFICATION_SPEED))
    for name, ratios in results.ratios.items():
        median = statistics.median(ratios)
        measured = f"{median:.2f} ({min(ratios):.2f} to {max(ratios):.2f})"
        limits = f"at most {MOST_MEDIAN_RATIO}, and no round above {MOST_RATIO:g}"
        is_met = median <= MOST_MEDIAN_RATIO and max(ratios) <= MOST_RATIO
        goals.append(Goal(f"`{name}`: against `{commit}`", measured, limits, is_met))
    return goals


def format_costs(results: Results) -> Iterator[str]:
    """Yield the table of costs. The base site has a column only if it is the only site."""
    sites = [site for site in results.costs if site != BASE_SITE] or list(results.costs)
    rows = [
        [f"`{name}`", *(_format_cost(results.costs[site], name) for site in sites)]
        for name in STEP_NAMES
        if any(name in results.costs[site] for site in sites)
    ]
    return _format_table(["Playbook", *(TITLES[site] for site in sites)], rows)


def format_goals(goals: Sequence[Goal]) -> Iterator[str]:
    rows = [[goal.title, goal.measured, goal.limit, "yes" if goal.is_met else "**no**"] for goal in goals]
    return _format_table(["Figure", "Measured", "Goal", "Met"], rows)


def _format_cost(costs: dict[str, Measurement | None], name: str) -> str:
    if name not in costs:
        return "not run"
    cost = costs[name]
    return f"{cost.seconds:.1f} s, {cost.megabytes:.0f} MB" if cost else "**failed**"


def _format_table(header: list[str], rows: list[list[str]]) -> Iterator[str]:
    for cells in [header, ["---"] * len(header), *rows] if rows else []:
        yield f"| {' | '.join(cells)} |"

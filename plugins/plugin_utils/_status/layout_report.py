# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes what a layout survives, on one screen of a terminal. Pure."""

from __future__ import annotations

import itertools
import textwrap
import typing as t

from ...module_utils._base.output import tables
from ...module_utils._cluster import quorum
from . import quorum_layout as layouts

#: A terminal has 80 columns, of which Ansible takes 11 for indentation, quotes and a comma.
WIDTH = 69
#: Maximum number of names in a list. The others are only counted.
_NAMES = 3

_RELIES = "This relies on every node holding all data: nodetool status KEYSPACE must show 100 % for each."
_WORKS = {quorum.FULL: "reads and writes", quorum.READ_ONLY: "reads only", quorum.DOWN: "nothing"}
_DONE = {layouts.ADD: "added in", layouts.MOVE: "moved from", layouts.REMOVE: "removed from"}


def simulate(layout: t.Any, labelled: t.Any = True) -> dict[str, t.Any]:
    """Return everything about a layout from user input, or the ``reasons`` why the input is invalid."""
    sizes, has_labels, reasons = layouts.read(layout, labelled)
    if reasons:
        return {"reasons": [reason.as_dict() for reason in reasons]}
    return {
        "reasons": [],
        "fewest": layouts.strength(sizes, has_labels).as_dict(),
        "losses": [{"lost": list(lost), "state": state} for lost, state in layouts.losses(sizes, has_labels)],
        "changes": [
            {"change": kind, "from": source or None, "to": target or None, "fewest": then.as_dict()}
            for kind, source, target, then in layouts.changes(sizes, has_labels)
        ],
        "next": layouts.best_places(sizes, has_labels, 1, new=True).places[0],
        "report": report(sizes, has_labels),
    }


def report(layout: layouts.Layout, labelled: bool) -> list[str]:
    """Return the whole report as lines of text."""
    now = layouts.strength(layout, labelled)
    sites = ", ".join(f"{name} {count}" for name, count in layout.items())
    paragraphs = [
        wrap(f"{_nodes(sum(layout.values()))} {'with' if labelled else 'without'} data centre labels: {sites}"),
        table(("WORKS", "AFTER THE LOSS OF"), _losses(layout, labelled, now)),
        _summary(layout, labelled, now),
        table(("STOPS WRITES", "STOPS ALL", "CRITICAL", "IF ONE NODE IS"), _changes(layout, labelled, now)),
        [*_advice(layout, labelled, 1), *_advice(layout, labelled, 2)],
        wrap(_RELIES),
    ]
    return [line for paragraph in paragraphs for line in ("", *paragraph)][1:]


def _losses(layout: layouts.Layout, labelled: bool, now: layouts.Strength) -> t.Iterator[tuple[str, ...]]:
    """Return what works after each loss. Losses of the same size share a line if they have the same effect."""
    if now.nodes > 1:
        yield _WORKS[quorum.FULL], f"any {_nodes(now.nodes - 1)}"
    # With many data centres, show the largest loss that writes survive, the next larger one, and the total loss.
    telling = {max(1, now.datacenters - 1), now.datacenters, len(layout)}
    for number, group in itertools.groupby(layouts.losses(layout, labelled), key=lambda loss: len(loss.lost)):
        lost: dict[str, list[str]] = {}
        for loss in sorted(group, key=lambda loss: list(_WORKS).index(loss.state)):  # the best state first
            lost.setdefault(loss.state, []).append(" + ".join(loss.lost))
        if number == len(layout) > 1:
            yield _WORKS[quorum.DOWN], "all data centres"
        elif len(layout) <= layouts.FEW or number in telling:
            uniform = len(lost) == 1 and (quorum.FULL in lost or len(lost[min(lost)]) > 1)
            for state, names in lost.items():
                yield _WORKS[state], f"any {_datacenters(number)}" if uniform else some(names, "or")


def _summary(layout: layouts.Layout, labelled: bool, now: layouts.Strength) -> list[str]:
    where = some(now.critical, "or") if now.critical else _datacenters(now.datacenters)
    lines = wrap(f"The fewest failures that stop writes: {_nodes(now.nodes)}, or all of {where}.")
    if not labelled:
        return lines + wrap("The same stops everything: without labels there is no read-only mode.")
    worst = some([f"{quorum.tolerated(count) + 1} in {name}" for name, count in layout.items()], "and")
    lines += wrap(f"The fewest that stop everything: {_nodes(now.everything)} ({worst}).")
    return lines + wrap("Without writes, reads go on where more than half of a data centre's nodes are up.")


def _changes(layout: layouts.Layout, labelled: bool, now: layouts.Strength) -> t.Iterator[tuple[str, ...]]:
    """Return the effect of each change. Changes of one kind share a line if they have the same effect."""
    yield (*_strength(now), "(no change)")
    alike: dict[tuple[str, ...], list[str]] = {}
    for kind, source, target, then in layouts.changes(layout, labelled):
        place = f"{source} to {target}" if kind == layouts.MOVE else source or target
        alike.setdefault((kind, *_strength(then)), []).append(place)
    for (kind, *cells), places in alike.items():
        yield (*cells, f"{_DONE[kind]} {some(places, 'or')}")


def _strength(found: layouts.Strength) -> tuple[str, ...]:
    return (
        f"{_nodes(found.nodes)}, {found.datacenters} DC",
        _nodes(found.everything),
        f"{len(found.critical)} DC" if found.critical else "none",
    )


def _advice(layout: layouts.Layout, labelled: bool, number: int) -> list[str]:
    """Return the lines that recommend data centres for the next nodes, with and without a new data centre."""
    best, existing = (layouts.best_places(layout, labelled, number, new) for new in (True, False))
    text = f"The best place for {'one more node' if number == 1 else f'{number} more'}: {_places(best)}"
    return wrap(f"{text}." if best == existing else f"{text}; without a new one: {_places(existing)}.")


def _places(found: layouts.Places) -> str:
    first, *others = found.places
    places = f"both in {first}" if [first] == others else " and ".join(found.places)
    return f"{places} (weaker than now)" if found.weaker else places


def table(heading: tuple[str, ...], rows: t.Iterable[tuple[str, ...]]) -> list[str]:
    """Format a table. Only the last column is wrapped."""
    rows = list(rows)
    taken = sum(max(map(len, column)) + 2 for column in list(zip(heading, *rows))[:-1])
    wrapped = [
        (*(cells if number == 0 else [""] * len(cells)), line)
        for *cells, last in rows
        for number, line in enumerate(wrap(last, WIDTH - taken))
    ]
    return tables.lines(heading, wrapped)


def wrap(text: str, width: int = WIDTH) -> list[str]:
    return textwrap.wrap(text, width, break_on_hyphens=False)


def some(names: t.Sequence[str], word: str) -> str:
    """Return the names as one text. A long list ends after the first names with the number of the others."""
    if len(names) > _NAMES + 1:
        return f"{', '.join(names[:_NAMES])} {word} {len(names) - _NAMES} more"
    return f" {word} ".join(filter(None, (", ".join(names[:-1]), names[-1])))


def _nodes(number: int) -> str:
    return f"{number} node{'' if number == 1 else 's'}"


def _datacenters(number: int) -> str:
    return "data centre" if number == 1 else f"{number} data centres"

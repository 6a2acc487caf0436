# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats a one-screen report of the failures that a node layout can survive. No side effects."""

from __future__ import annotations

import itertools
import textwrap
import typing as t

from ...module_utils._base.output import tables
from ...module_utils._base.output.formatting import format_count, format_list
from ...module_utils._cluster import quorum
from . import quorum_layout as layouts

#: A terminal has 80 columns, of which Ansible takes 11 for indentation, quotes and a comma.
WIDTH = 69
#: Maximum number of names in a list. The others are only counted.
_NAMES = 3

_RELIES = (
    "These results assume that every node holds all data. To check this, run 'nodetool status KEYSPACE'. "
    "Each node must own 100 %."
)
_CHANGES = (
    "The next table shows the smallest losses that stop writes or all requests, and how a change to one node "
    "would affect them. A data centre (DC) is critical if losing it is enough to stop writes."
)
_WORKS = {quorum.FULL: "reads and writes", quorum.READ_ONLY: "reads only", quorum.DOWN: "nothing"}
_DONE = {layouts.ADD: "added in", layouts.MOVE: "moved from", layouts.REMOVE: "removed from"}


def simulate_layout(layout: t.Any, labelled: t.Any = True) -> dict[str, t.Any]:
    """Analyse a layout given by the user. If the input is invalid, return only the ``reasons``."""
    sizes, has_labels, reasons = layouts.parse_layout(layout, labelled)
    if reasons:
        return {"reasons": [reason.as_dict() for reason in reasons]}
    return {
        "reasons": [],
        "fewest": layouts.compute_layout_strength(sizes, has_labels).as_dict(),
        "losses": [
            {"lost": list(lost), "state": state} for lost, state in layouts.list_datacenter_losses(sizes, has_labels)
        ],
        "changes": [
            {"change": kind, "from": source or None, "to": target or None, "fewest": then.as_dict()}
            for kind, source, target, then in layouts.list_layout_changes(sizes, has_labels)
        ],
        "next": layouts.choose_best_datacenters(sizes, has_labels, 1, new=True).places[0],
        "report": format_layout_report(sizes, has_labels),
    }


def format_layout_report(layout: layouts.Layout, labelled: bool) -> list[str]:
    """Return the whole report as lines of text."""
    now = layouts.compute_layout_strength(layout, labelled)
    sites = ", ".join(f"{count} in data centre {_quote_datacenter(name)}" for name, count in layout.items())
    labels = "with data centre labels" if labelled else "without data centre labels"
    paragraphs = [
        wrap_text(f"{_format_node_count(sum(layout.values()))} {labels}: {sites}."),
        format_wrapped_table(("WHAT WORKS", "AFTER THE LOSS OF"), _format_loss_rows(layout, labelled, now)),
        _format_fewest_failures(layout, labelled, now),
        wrap_text(_CHANGES),
        format_wrapped_table(
            ("STOPS WRITES", "STOPS ALL", "CRITICAL", "IF ONE NODE IS"), _format_change_rows(layout, labelled, now)
        ),
        [*_format_placement_advice(layout, labelled, 1), *_format_placement_advice(layout, labelled, 2)],
        wrap_text(_RELIES),
    ]
    return [line for paragraph in paragraphs for line in ("", *paragraph)][1:]


def _format_loss_rows(
    layout: layouts.Layout, labelled: bool, now: layouts.LayoutStrength
) -> t.Iterator[tuple[str, ...]]:
    """Yield rows that show what still works after each loss. Losses of the same size and effect share a row."""
    if now.nodes > 1:
        yield _WORKS[quorum.FULL], f"any {_format_node_count(now.nodes - 1)}"
    # With many data centres, show the largest loss that writes survive, the next larger one, and the total loss.
    telling = {max(1, now.datacenters - 1), now.datacenters, len(layout)}
    for number, group in itertools.groupby(
        layouts.list_datacenter_losses(layout, labelled), key=lambda loss: len(loss.lost)
    ):
        lost: dict[str, list[str]] = {}
        for loss in sorted(group, key=lambda loss: list(_WORKS).index(loss.state)):  # the best state first
            lost.setdefault(loss.state, []).append(" + ".join(map(_quote_datacenter, loss.lost)))
        if number == len(layout) > 1:
            yield _WORKS[quorum.DOWN], "all data centres"
        elif len(layout) <= layouts.FEW or number in telling:
            uniform = len(lost) == 1 and (quorum.FULL in lost or len(lost[min(lost)]) > 1)
            for state, names in lost.items():
                if uniform:
                    yield _WORKS[state], f"any {_format_datacenter_count(number)}"
                else:
                    yield _WORKS[state], f"all nodes in {format_name_list(names, 'or')}"


def _format_fewest_failures(layout: layouts.Layout, labelled: bool, now: layouts.LayoutStrength) -> list[str]:
    where = _format_datacenter_count(now.datacenters)
    if now.critical:
        where = "data centre " + format_name_list([_quote_datacenter(name) for name in now.critical], "or")
    lines = wrap_text(f"Writes can stop if you lose {_format_node_count(now.nodes)}, or all nodes in {where}.")
    if not labelled:
        return lines + wrap_text("Reads then stop too, because read-only mode requires data centre labels.")
    worst = format_name_list(
        [
            f"{quorum.count_tolerated_failures(count) + 1} in {_quote_datacenter(name)}"
            for name, count in layout.items()
        ],
        "and",
    )
    lines += wrap_text(f"All reads can stop if you lose {_format_node_count(now.everything)} ({worst}).")
    return lines + wrap_text("If writes stop, reads continue wherever more than half of a data centre's nodes are up.")


def _format_change_rows(
    layout: layouts.Layout, labelled: bool, now: layouts.LayoutStrength
) -> t.Iterator[tuple[str, ...]]:
    """Yield rows that show the effect of each change. Changes of the same kind and effect share a row."""
    yield (*_format_strength_cells(now), "(no change)")
    alike: dict[tuple[str, ...], list[str]] = {}
    for kind, source, target, then in layouts.list_layout_changes(layout, labelled):
        place = " to ".join(_quote_datacenter(name) for name in (source, target) if name)
        alike.setdefault((kind, *_format_strength_cells(then)), []).append(place)
    for (kind, *cells), places in alike.items():
        yield (*cells, f"{_DONE[kind]} {format_name_list(places, 'or')}")


def _format_strength_cells(found: layouts.LayoutStrength) -> tuple[str, ...]:
    return (
        f"{_format_node_count(found.nodes)} or {found.datacenters} DC",
        _format_node_count(found.everything),
        f"{len(found.critical)} DC" if found.critical else "none",
    )


def _format_placement_advice(layout: layouts.Layout, labelled: bool, number: int) -> list[str]:
    """Return the lines that recommend data centres for the next nodes, with and without a new data centre."""
    best, existing = (layouts.choose_best_datacenters(layout, labelled, number, new) for new in (True, False))
    added, pronoun = ("one node", "it") if number == 1 else (f"{number} nodes", "them")
    text = f"If you add {added}, put {pronoun} {_describe_placement(best)}"
    if best == existing:
        return wrap_text(f"{text}.")
    return wrap_text(f"{text}. If that is not possible, put {pronoun} {_describe_placement(existing)}.")


def _describe_placement(found: layouts.NodePlacement) -> str:
    first, *others = map(_quote_datacenter, found.places)
    places = f"both in {first}" if [first] == others else "in " + " and ".join([first, *others])
    return f"{places}, although this would weaken the layout" if found.weaker else places


def _quote_datacenter(name: str) -> str:
    """Quote the name of a data centre, so that it cannot be mistaken for an ordinary word."""
    return name if name == layouts.NEW else f"'{name}'"


def format_wrapped_table(heading: tuple[str, ...], rows: t.Iterable[tuple[str, ...]]) -> list[str]:
    """Format a table. Only the last column is wrapped."""
    rows = list(rows)
    taken = sum(max(map(len, column)) + 2 for column in list(zip(heading, *rows, strict=False))[:-1])
    wrapped = [
        (*(cells if number == 0 else [""] * len(cells)), line)
        for *cells, last in rows
        for number, line in enumerate(wrap_text(last, WIDTH - taken))
    ]
    return tables.format_table(heading, wrapped)


def wrap_text(text: str, width: int = WIDTH) -> list[str]:
    return textwrap.wrap(text, width, break_on_hyphens=False)


def format_name_list(names: t.Sequence[str], word: str) -> str:
    """Join names into a list. A long list is cut short and ends with the number of remaining names."""
    if len(names) > _NAMES + 1:
        return f"{', '.join(names[:_NAMES])} {word} {len(names) - _NAMES} more"
    return format_list(names, word)


def _format_node_count(number: int) -> str:
    return format_count(number, "node")


def _format_datacenter_count(number: int) -> str:
    return "data centre" if number == 1 else f"{number} data centres"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Calculates which failures a node layout survives, and the effect of adding, removing or moving one node.

No side effects. A layout is the number of nodes in each data centre. The quorum rules are in :mod:`quorum`.
"""

from __future__ import annotations

import itertools
import re
import typing as t
from dataclasses import asdict, dataclass, replace

from ...module_utils._base.output.playbook_commands import AnsibleCommand
from ...module_utils._base.problems import Problem, Problems, Way
from ...module_utils._cluster import quorum, topology

Layout = t.Mapping[str, int]

MOST_NODES = 50
#: With more data centres, not all combinations of losses are listed: only each one, and the largest together.
FEW = 3
#: Stands for a data centre that does not exist yet. Labels have no spaces, so no real one has this name.
NEW = "a new data centre"
ADD = "add"
MOVE = "move"
REMOVE = "remove"

_EXAMPLE = Way("for example", AnsibleCommand("simulate_quorum", {"dsm_layout": {"paris": 3, "madrid": 2}}))
_DIGITS = re.compile(r"[0-9]{1,9}\Z")
_WORDS = {"true": True, "yes": True, "false": False, "no": False}


@dataclass(frozen=True)
class LayoutStrength:
    """The smallest number of failures that stops a layout in the worst case.

    Writes stop after the loss of ``nodes`` nodes or ``datacenters`` data centres. Reads stop as well after the loss of
    ``everything`` nodes. The loss of a single ``critical`` data centre stops writes.
    """

    nodes: int
    datacenters: int
    everything: int
    critical: tuple[str, ...]

    def as_dict(self) -> dict[str, t.Any]:
        """Return a dictionary for module results."""
        return dict(asdict(self), critical=list(self.critical))


class DatacenterLoss(t.NamedTuple):
    """The state of a cluster after the loss of whole data centres."""

    lost: tuple[str, ...]
    state: str


class LayoutChange(t.NamedTuple):
    """The strength of a layout after one node is added, removed or moved."""

    kind: str
    source: str
    target: str
    strength: LayoutStrength


class NodePlacement(t.NamedTuple):
    """The data centres for new nodes. ``weaker`` is true if adding them would weaken the layout."""

    places: tuple[str, ...]
    weaker: bool


def parse_layout(layout: t.Any, labelled: t.Any) -> tuple[dict[str, int], bool, list[Problem]]:
    """Parse the user's input. Return the layout, whether it has labels, and any reasons why it is invalid."""
    has_labels = _WORDS.get(str(labelled).lower())
    reasons = Problems()
    if has_labels is None:
        message = f"labelled must be true or false, not {labelled!r}"
        reasons.add("LAYOUT_INVALID", message, "use true or false")
    if not isinstance(layout, t.Mapping) or not layout:
        message = "the layout is empty" if not layout else f"the layout is not a dictionary: {layout!r}"
        reasons.add("LAYOUT_INVALID", message, "specify the number of nodes in each data centre")
        return {}, bool(has_labels), _add_example(reasons)
    unnamed = [repr(name) for name in layout if not isinstance(name, str)]
    if unnamed:
        reasons.add(
            "NAME_INVALID",
            f"YAML read a data centre name as {', '.join(unnamed)} instead of as text",
            "put each name in quotes",
        )
    names = [name for name in layout if isinstance(name, str)]
    reasons += topology.check_label_syntax(names) + topology.check_label_case(names)
    counts = {str(name): _parse_node_count(value) for name, value in layout.items()}
    wrong = [f"{name}: {value!r}" for name, value in layout.items() if _parse_node_count(value) < 1]
    if wrong:
        reasons.add(
            "COUNT_INVALID",
            f"invalid node count: {', '.join(wrong)}",
            "use whole numbers of at least 1, and omit data centres without nodes",
        )
    elif sum(counts.values()) > MOST_NODES:
        reasons.add(
            "TOO_MANY_NODES",
            f"the layout has {sum(counts.values())} nodes, but the simulation supports at most {MOST_NODES}",
            "specify the nodes of a single cluster",
        )
    return counts, bool(has_labels), _add_example(reasons)


def _add_example(reasons: list[Problem]) -> list[Problem]:
    """Append an example to the fix of the last reason."""
    if not reasons:
        return []
    *others, last = reasons
    return [*others, replace(last, ways=(*last.ways, _EXAMPLE))]


def _parse_node_count(value: t.Any) -> int:
    """Parse a number of nodes, which Ansible may have converted to text. Return 0 for anything else."""
    if isinstance(value, str) and _DIGITS.match(value):
        return int(value)
    return int(value) if isinstance(value, int) and not isinstance(value, bool) else 0


def predict_cluster_state(layout: Layout, labelled: bool, failed: Layout) -> str:
    """Return the cluster's state after the ``failed`` nodes are lost: ``full``, ``read_only`` or ``down``."""
    return quorum.build_cluster_quorum(
        (name if labelled else None, index >= failed.get(name, 0))
        for name, size in layout.items()
        for index in range(size)
    ).state()[0]


def compute_layout_strength(layout: Layout, labelled: bool) -> LayoutStrength:
    """Return the smallest numbers of failures that stop writes and that stop all requests."""
    nodes = quorum.count_tolerated_failures(sum(layout.values())) + 1
    lost = itertools.accumulate(sorted(layout.values(), reverse=True))
    # Reads need a data centre with a local quorum. If no data centre has one, the global quorum is lost as well.
    everything = sum(quorum.count_tolerated_failures(size) + 1 for size in layout.values()) if labelled else nodes
    return LayoutStrength(
        nodes=nodes,
        datacenters=next(number for number, together in enumerate(lost, 1) if together >= nodes),
        everything=everything,
        critical=tuple(name for name, size in layout.items() if size >= nodes),
    )


def list_datacenter_losses(layout: Layout, labelled: bool) -> list[DatacenterLoss]:
    """Return the cluster's state after each loss of data centres, smallest losses first."""
    names = sorted(layout, key=lambda name: -layout[name])
    combinations: list[tuple[str, ...]] = []
    for number in range(1, len(names) + 1):
        every = number == 1 or len(names) <= FEW
        combinations += itertools.combinations(names, number) if every else [tuple(names[:number])]
    found = []
    for lost in combinations:
        failed = {name: layout[name] for name in lost}
        found.append(DatacenterLoss(lost, predict_cluster_state(layout, labelled, failed)))
    return found


def list_layout_changes(layout: Layout, labelled: bool) -> list[LayoutChange]:
    """Return every way to add, move or remove one node, with the resulting layout's strength."""
    steps = [(ADD, "", target) for target in (*layout, NEW)]
    steps += [
        (MOVE, source, target)
        for source in layout
        for target in (*layout, NEW)
        if source != target and (target != NEW or layout[source] > 1)
    ]
    if sum(layout.values()) > 1:
        steps += [(REMOVE, source, "") for source in layout]
    return [
        LayoutChange(kind, source, target, compute_layout_strength(_apply_change(layout, source, target), labelled))
        for kind, source, target in steps
    ]


def _apply_change(layout: Layout, source: str = "", *targets: str) -> dict[str, int]:
    """Return the layout with one node removed from ``source`` and one node added to each of ``targets``."""
    after = dict(layout)
    if source:
        after[source] -= 1
    for target in filter(None, targets):
        after[target] = after.get(target, 0) + 1
    return {name: size for name, size in after.items() if size}


def score_layout(layout: Layout, labelled: bool) -> tuple[int, ...]:
    """Return a sort key for layouts: higher is better, and the first number matters most.

    The criteria are, in order: how many data centres must fail to stop writes; whether reads survive the loss of any
    one data centre; how few data centres are critical; how many nodes must fail to stop writes; how evenly the nodes
    are spread; and how many nodes must fail to stop all requests.
    """
    found = compute_layout_strength(layout, labelled)
    reads_go_on = labelled and len(layout) > 1
    return (
        found.datacenters,
        int(reads_go_on),
        -len(found.critical),
        found.nodes,
        -max(layout.values()),
        found.everything,
    )


def choose_best_datacenters(layout: Layout, labelled: bool, number: int, new: bool) -> NodePlacement:
    """Return the best data centres for ``number`` more nodes. ``new`` allows a new data centre."""
    places = (*layout, NEW) if new else tuple(layout)
    value, best = max(
        (
            (score_layout(_apply_change(layout, "", *chosen), labelled), chosen)
            for chosen in itertools.combinations_with_replacement(places, number)
        ),
        key=lambda rated: rated[0],
    )
    # Only the first four numbers count: a layout that is just less even is not weaker.
    return NodePlacement(best, value[:4] < score_layout(layout, labelled)[:4])

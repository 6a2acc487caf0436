# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Effects of failures: the scenarios of the vendor's article, and every failure in layouts of up to nine nodes."""

from __future__ import annotations

import functools
import itertools
from collections.abc import Iterator, Sequence

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status import quorum_layout as layouts

Sizes = tuple[int, ...]


def replicas_answer(sizes: Sequence[int], labelled: bool, failed: frozenset[int]) -> str:
    """Return what still works by counting the replicas one by one, without any formula of the product."""
    sites = [site for site, size in enumerate(sizes) for _ in range(size)]
    answers = ["no" if node in failed else "yes" for node in range(len(sites))]
    if answers.count("yes") > answers.count("no"):
        return "full"
    for site in range(len(sizes)):
        here = [answer for answer, place in zip(answers, sites, strict=False) if place == site]
        if labelled and here.count("yes") > here.count("no"):
            return "read_only"
    return "down"


@functools.cache
def every_failure(sizes: Sizes, labelled: bool) -> dict[frozenset[int], str]:
    """Map each set of failed nodes to what still works."""
    nodes = range(sum(sizes))
    subsets = itertools.chain.from_iterable(itertools.combinations(nodes, number) for number in range(len(nodes) + 1))
    return {failed: replicas_answer(sizes, labelled, failed) for failed in map(frozenset, subsets)}


def nodes_of(sizes: Sequence[int], sites: Sequence[int]) -> frozenset[int]:
    """All nodes of some data centres."""
    return frozenset(node for site in sites for node in range(sum(sizes[:site]), sum(sizes[: site + 1])))


@functools.cache
def weakest(sizes: Sizes, labelled: bool) -> tuple[int, int, int, tuple[int, ...]]:
    """Fewest nodes and fewest sites that stop writes, fewest nodes that stop all, sites that stop writes alone."""
    found = every_failure(sizes, labelled)
    stopping = [
        sites
        for number in range(1, len(sizes) + 1)
        for sites in itertools.combinations(range(len(sizes)), number)
        if found[nodes_of(sizes, sites)] != "full"
    ]
    return (
        min(len(failed) for failed, state in found.items() if state != "full"),
        len(stopping[0]),
        min(len(failed) for failed, state in found.items() if state == "down"),
        tuple(site for sites in stopping if len(sites) == 1 for site in sites),
    )


def partitions(nodes: int, largest: int) -> Iterator[Sizes]:
    """Every way to spread nodes over data centres, regardless of their order."""
    if not nodes:
        yield ()
    for first in range(min(nodes, largest), 0, -1):
        for others in partitions(nodes - first, first):
            yield (first, *others)


def all_layouts(most: int) -> list[tuple[Sizes, bool]]:
    return [
        (sizes, labelled)
        for nodes in range(1, most + 1)
        for sizes in partitions(nodes, nodes)
        for labelled in (True, False)
    ]


def named(sizes: Sequence[int]) -> dict[str, int]:
    return {f"dc{site}": size for site, size in enumerate(sizes)}


def told(found: layouts.LayoutStrength) -> tuple[int, int, int, tuple[str, ...]]:
    return found.nodes, found.datacenters, found.everything, found.critical


@pytest.mark.parametrize(
    ("sizes", "lost", "state"),
    [
        pytest.param((1, 1, 1), ("dc0", "dc1"), "read_only", id="1+1+1 loses the majority of data centres"),
        pytest.param((3, 3, 3), ("dc0", "dc1"), "read_only", id="3+3+3 loses the majority of data centres"),
        pytest.param((2, 1), ("dc0",), "read_only", id="2+1 loses the larger data centre"),
        pytest.param((3, 2), ("dc0",), "read_only", id="3+2 loses the larger data centre"),
        pytest.param((2, 1), ("dc1",), "full", id="2+1 loses the smaller data centre"),
        pytest.param((3, 2), ("dc1",), "full", id="3+2 loses the smaller data centre"),
        pytest.param((2, 1), ("dc0", "dc1"), "down", id="2+1 loses both quorums"),
    ],
)
def test_a_scenario_of_the_read_only_article(sizes: Sizes, lost: tuple[str, ...], state: str) -> None:
    assert layouts.DatacenterLoss(lost, state) in layouts.list_datacenter_losses(named(sizes), labelled=True)


def test_every_failure_of_every_layout_up_to_nine_nodes_has_the_predicted_effect() -> None:
    compared = 0
    for sizes, labelled in all_layouts(9):
        names = named(sizes)
        sites = [name for name, size in names.items() for _ in range(size)]
        predicted = {
            counts: layouts.predict_cluster_state(names, labelled, dict(zip(names, counts, strict=False)))
            for counts in itertools.product(*(range(size + 1) for size in sizes))
        }
        for failed, state in every_failure(sizes, labelled).items():
            lost = [sites[node] for node in failed]
            assert predicted[tuple(map(lost.count, names))] == state, (sizes, labelled, failed)
            compared += 1
    assert compared == 2 * sum(len(list(partitions(nodes, nodes))) * 2**nodes for nodes in range(1, 10))


def test_no_smaller_failure_stops_a_layout_than_the_one_that_is_told() -> None:
    for sizes, labelled in all_layouts(9):
        nodes, datacenters, everything, critical = weakest(sizes, labelled)
        expected = (nodes, datacenters, everything, tuple(f"dc{site}" for site in critical))
        assert told(layouts.compute_layout_strength(named(sizes), labelled)) == expected, (sizes, labelled)


def test_lost_data_centres_leave_what_is_told() -> None:
    for sizes, labelled in all_layouts(9):
        losses = layouts.list_datacenter_losses(named(sizes), labelled)
        for lost, state in losses:
            sites = [int(name[2:]) for name in lost]
            assert state == every_failure(sizes, labelled)[nodes_of(sizes, sites)], (sizes, labelled, lost)
        if len(sizes) <= 3:
            assert len({frozenset(loss.lost) for loss in losses}) == len(losses) == 2 ** len(sizes) - 1


def after(sizes: Sizes, source: int | None, target: int | None) -> Sizes:
    """A layout after one node has left ``source`` or joined ``target``; an index after the last site is a new one."""
    spread = [*sizes, 0]
    if source is not None:
        spread[source] -= 1
    if target is not None:
        spread[target] += 1
    return tuple(sorted(filter(None, spread), reverse=True))


def test_a_node_more_less_or_elsewhere_has_the_effect_that_is_told() -> None:
    for sizes, labelled in all_layouts(8):
        site = {**{f"dc{index}": index for index in range(len(sizes))}, layouts.NEW: len(sizes), "": None}
        seen = set()
        for kind, source, target, then in layouts.list_layout_changes(named(sizes), labelled):
            nodes, datacenters, everything, critical = weakest(after(sizes, site[source], site[target]), labelled)
            assert told(then)[:3] == (nodes, datacenters, everything), (sizes, labelled, kind, source, target)
            assert len(then.critical) == len(critical)
            assert (kind, bool(source), bool(target)) in {
                ("add", False, True),
                ("move", True, True),
                ("remove", True, False),
            }
            seen.add((source, target))
        places = len(sizes) + 1
        pointless = sizes.count(1)  # moving the only node of a data centre to a new one
        removals = len(sizes) if sum(sizes) > 1 else 0
        assert len(seen) == places + len(sizes) * (places - 1) - pointless + removals


def test_no_place_for_the_next_node_is_better_than_the_one_that_is_told() -> None:
    def worth(sizes: Sizes, labelled: bool) -> tuple[int, ...]:
        nodes, datacenters, everything, critical = weakest(sizes, labelled)
        found = every_failure(sizes, labelled)
        reads = all(found[nodes_of(sizes, [site])] != "down" for site in range(len(sizes)))
        return datacenters, reads, -len(critical), nodes, -max(sizes), everything

    for sizes, labelled in all_layouts(8):
        for new in (True, False):
            (place,), weaker = layouts.choose_best_datacenters(named(sizes), labelled, 1, new)
            chosen = len(sizes) if place == layouts.NEW else int(place[2:])
            best = max(worth(after(sizes, None, site), labelled) for site in range(len(sizes) + new))
            assert worth(after(sizes, None, chosen), labelled) == best, (sizes, labelled, new)
            assert weaker == (best[:4] < worth(sizes, labelled)[:4]), (sizes, labelled, new)


def test_a_node_is_not_added_where_most_of_them_are_already() -> None:
    assert layouts.choose_best_datacenters(named((4, 1, 1)), True, 1, new=False).places == ("dc1",)


def test_a_fourth_node_makes_three_data_centres_weaker_unless_it_gets_its_own() -> None:
    three = named((1, 1, 1))
    assert layouts.choose_best_datacenters(three, True, 1, new=True) == ((layouts.NEW,), False)
    assert layouts.choose_best_datacenters(three, True, 1, new=False) == (("dc0",), True)
    assert layouts.choose_best_datacenters(three, True, 2, new=False) == (("dc0", "dc1"), False)

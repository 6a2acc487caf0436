# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data centre labels: nodes that only need a label, and databases that must move to another data centre."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.database import relabelling

STEPS = [{"name": "move", "argv": ["move-database", "{node}", "--to={datacenter}"]}]
BARE: dict[str, str | None] = {"a": None, "b": None, "c": None}
WANTED: dict[str, str | None] = {"a": "paris", "b": "madrid", "c": "madrid"}


def plan(
    before: dict[str, str | None], after: dict[str, str | None], ring: dict[str, str | None], **more: Any
) -> dict[str, Any]:
    """The plan for nodes whose databases are in these data centres of the ring."""
    return relabelling.plan_relabelling(
        before, after, [{"name": name, "ring_datacenter": ring[name]} for name in ring], **more
    )


def codes(found: dict[str, Any]) -> list[str]:
    return [reason["code"] for reason in found["reasons"]]


@pytest.mark.parametrize(
    ("before", "ring"),
    [
        (BARE, dict.fromkeys("abc", "datacenter1")),
        (BARE, {"a": "paris", "b": "madrid", "c": "datacenter1"}),
        (WANTED, dict.fromkeys("abc", "datacenter1")),
        ({"a": "paris", "b": "paris", "c": "paris"}, dict.fromkeys("abc", "paris")),
    ],
)
def test_a_label_that_differs_from_the_ring_is_a_move_also_the_first_one(
    before: dict[str, str | None], ring: dict[str, str | None]
) -> None:
    moving = [name for name in ring if ring[name] != WANTED[name]]
    found = plan(before, WANTED, ring)
    assert codes(found) == ["RELABEL_STEPS_MISSING"] and not found["reasons"][0]["hard"]
    assert all(name in found["report"][1] for name in moving)
    accepted = plan(before, WANTED, ring, accept=["RELABEL_STEPS_MISSING"])
    assert (codes(accepted), accepted["label"], accepted["move"]) == ([], WANTED, [])
    assert relabelling.ARTICLE in accepted["report"][-1]

    moved = plan(before, WANTED, ring, steps=STEPS)
    assert codes(moved) == [] and [one["node"] for one in moved["move"]] == moving
    # A node is only labelled right before its move: with the new label, its old database cannot restart.
    assert set(moved["label"]) == set(ring) - set(moving)
    assert moved["move"][-1]["steps"] == [{"name": "move", "argv": ["move-database", "c", "--to=madrid"]}]


def test_databases_that_their_label_stopped_move_first_and_without_waiting_for_them() -> None:
    """The cluster does not become healthy before they have moved."""
    nodes = [
        {"name": name, "ring": code, "ring_datacenter": "dc1"}
        for name, code in zip("abc", ("UN", "DN", "DN"), strict=False)
    ]
    found = relabelling.plan_relabelling({"a": None, "b": "madrid", "c": "madrid"}, WANTED, nodes, STEPS)
    waits = [(one["node"], one["wait_before"], one["wait_after"]) for one in found["move"]]
    assert waits == [("b", False, False), ("c", False, True), ("a", True, True)]
    # If nodes are down for another reason, the moves wait for them.
    found = relabelling.plan_relabelling(BARE, WANTED, nodes, STEPS)
    assert all(one["wait_before"] and one["wait_after"] for one in found["move"])


def test_databases_that_are_where_the_labels_say_and_new_nodes_are_labelled_at_once() -> None:
    found = plan(BARE, WANTED, {"a": "paris", "b": "madrid", "c": None})
    assert (codes(found), found["label"], found["move"]) == ([], WANTED, [])
    assert found["report"] == ["Label: a, b, c", "Move the database, one node at a time: nothing to do"]


def test_a_node_without_a_data_centre_gets_no_label() -> None:
    found = plan(BARE, {**WANTED, "c": None}, {"a": "paris", "b": "madrid", "c": "madrid"})
    assert (found["label"], found["change"]) == ({"a": "paris", "b": "madrid"}, ["a", "b"])
    assert found["report"][-1].endswith(": c")


def test_a_ring_that_cannot_be_read_is_no_empty_one() -> None:
    ring = dict.fromkeys("abc")
    assert codes(plan(BARE, WANTED, ring)) == ["RING_UNKNOWN"]
    assert codes(plan(BARE, WANTED, ring, accept=["RING_UNKNOWN"])) == codes(plan(WANTED, WANTED, ring)) == []

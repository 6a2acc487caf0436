# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether every node holds all data, as reported by the database."""

from __future__ import annotations

import pytest
import recordings

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import topology
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.cluster_model import (
    ClusterReading,
    build_members,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.database import replication
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.parsers import nodetool


def cluster(text: str, **more: object) -> ClusterReading:
    return ClusterReading(build_members((), (), nodetool.parse_ring_status(text)), True, **more)  # type: ignore[arg-type]


def told(found: ClusterReading) -> str:
    return ": ".join(replication.check_full_replication(found) or ())


def recorded(what: str) -> str:
    return recordings.text("nodetool", recordings.names("nodetool", what)[0])


def test_nodes_that_hold_a_part_of_the_data_are_a_thin_spot() -> None:
    found = cluster(recorded("pod_addresses"))
    assert replication.ring_shows_shares(found)
    assert "172.17.0.5 holds 76.9 %, 172.17.0.4 holds 65.2 %, 172.17.0.6 holds 58 %" in told(found)
    assert "NOT_ALL_DATA" in {spot["code"] for spot in topology.list_weak_spots(found)} & set(topology.REMEDIES)


@pytest.mark.parametrize("name", recordings.names("nodetool", "status"))
def test_nodes_that_hold_all_data_are_none(name: str) -> None:
    found = cluster(recordings.text("nodetool", name))
    assert replication.ring_shows_shares(found) and told(found) == ""


def test_without_effective_ownership_nothing_is_told_by_the_ring() -> None:
    found = cluster(recorded("ownership_unknown"))
    assert not replication.ring_shows_shares(found) and told(found) == ""
    # The replication was queried, but Cassandra before 4.0 does not report it.
    assert told(cluster(recorded("ownership_unknown"), replication={})).startswith("COPIES_UNKNOWN: ")
    tokens_only = recorded("pod_addresses").replace("Owns (effective)", "Owns            ")
    assert not replication.ring_shows_shares(cluster(tokens_only))


def test_replication_of_keyspaces_as_recorded() -> None:
    assert nodetool.parse_replication(recorded("describecluster")) == {"dsm": {"dc1": 1, "dc2": 1, "dc3": 1}}


@pytest.mark.parametrize(
    ("copies", "lacking"),
    [
        ({"dc1": 1, "dc2": 1, "dc3": 1}, ""),
        ({"": 3}, ""),
        ({"dc1": 3, "dc2": 1}, "keyspace dsm has 0 of 1 copies in dc3"),
        ({"": 2}, "keyspace dsm has 2 of 3 copies"),
    ],
)
def test_copies_are_compared_with_the_nodes_of_each_data_centre(copies: dict[str, int], lacking: str) -> None:
    text = recorded("status_three").replace("100.0%", "?     ")
    found = told(cluster(text, replication={"dsm": copies}))
    assert (lacking in found) if lacking else (found == "")


def test_the_copies_are_counted_from_the_shares_or_else_from_the_keyspaces() -> None:
    text = recorded("pod_addresses")
    assert replication.count_copies(cluster(text)) == 2
    without_shares = text.replace("Owns (effective)", "Owns")
    (datacenter,) = {node.datacenter for node in nodetool.parse_ring_status(text)}
    assert replication.count_copies(cluster(without_shares, replication={})) is None
    assert replication.count_copies(cluster(without_shares, replication={"a": {"": 5}})) == 3
    thinnest = {"a": {datacenter: 3}, "b": {datacenter: 1, "lost": 3}}
    assert replication.count_copies(cluster(without_shares, replication=thinnest)) == 1

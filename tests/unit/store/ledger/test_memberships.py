# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which machine was a member under a node's name, and which backups are therefore attributed to it and kept."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import ORIGIN, Event
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_state import replay_events
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.backup_choice import list_backups_to_keep
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.node_identities import NodeIdentities
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.observed_site import (
    build_site_from_store,
)

PRODUCTION = "aa" * 32
UNKNOWN = "member n1"
Recorded = tuple[int, str, dict[str, Any]]


def at(day: int) -> str:
    return f"2026-11-{day:02d}T00:00:00Z"


def listed(day: int, serial: str = "", host_id: str = "", name: str = "n1") -> Recorded:
    """Return a list of members. Releases up to 0.7.0 recorded no serial numbers there."""
    data = {"fingerprint": PRODUCTION, "members": [{"name": name, "host_id": host_id}]}
    return day, "observed_members", {**data, "machines": {name: serial}} if serial else data


def joined(day: int, serial: str) -> Recorded:
    return day, "expanded", {"platform_id": serial, "joined_at": at(day)}


def removed(day: int, serial: str = "") -> Recorded:
    return day, "removed", {"platform_id": serial}


def replicated(day: int, original: Recorded) -> Recorded:
    return day, original[1], {**original[2], ORIGIN: {"time": at(original[0])}}


def fold(*recorded: Recorded) -> Any:
    events = [Event(number, at(day), "", kind, "n1", data, "", "") for number, (day, kind, data) in enumerate(recorded)]
    return replay_events(events).as_dict()


#: The events, and the machine on days 1, 5 and 9
HISTORIES = {
    "the first list also covers earlier backups": ([listed(2, "A")], ["A", "A", "A"]),
    "no serial number was recorded": ([listed(2)], [UNKNOWN] * 3),
    "a later list supplies the serial number": ([listed(2, "", "h1"), listed(8, "A", "h1")], ["A", "A", "A"]),
    "a list without serial numbers changes nothing": ([listed(2, "A"), listed(4)], ["A", "A", "A"]),
    "replaced manually": ([listed(2, "A"), listed(8, "B")], ["A", "A", "B"]),
    "rejoined manually": ([listed(2, "", "h1"), listed(8, "B", "h2")], [UNKNOWN, UNKNOWN, "B"]),
    "added manually": ([listed(2, name="n2"), listed(4, "A")], [UNKNOWN, "A", "A"]),
    "left in a move by 0.7.0": ([listed(2), removed(6, "A")], ["A", "A", UNKNOWN]),
    "removed while it was dead": ([listed(2), removed(6), joined(8, "B")], [UNKNOWN, UNKNOWN, "B"]),
    "removed after its replacement arrived": ([listed(2), removed(6, "former n1")], [UNKNOWN] * 3),
    "left and returned": ([listed(2, "A"), removed(4, "A"), joined(8, "A")], ["A", UNKNOWN, "A"]),
    "joined without a serial number": ([listed(1, name="n2"), joined(2, "n1")], [UNKNOWN, "n1", "n1"]),
    "joined without a serial number, and died": ([joined(2, "n1"), removed(6)], [UNKNOWN] * 3),
    "an old list arrives from another store": (
        [listed(2, "A"), listed(6, "B"), replicated(8, listed(3, "A"))],
        ["A", "A", "B"],
    ),
}


@pytest.mark.parametrize(("events", "machines"), HISTORIES.values(), ids=HISTORIES)
def test_the_member_at_a_time_is_known_by_its_machine(events: list[Recorded], machines: list[str]) -> None:
    known = NodeIdentities((), {}, EventLog(fold(*events)))
    assert [known.find_member_machine("n1", at(day)) for day in (1, 5, 9)] == machines


def backup(day: int, member: str) -> dict[str, Any]:
    return {
        "id": f"{day:08d}-202611{day:02d}T000000Z",
        "sequence": day,
        "published": True,
        "published_at": at(day),
        "snapshot_started": at(day),
        "snapshot_source": "observed",
        "fingerprint": PRODUCTION,
        "digest": f"d{day}",
        "bytes": 1,
        "verdict": "ok",
        "members": [{"name": member}],
    }


@pytest.mark.parametrize("events", [events for events, _machines in HISTORIES.values()], ids=HISTORIES)
def test_the_last_backup_of_a_former_member_is_kept_even_if_its_machine_is_unknown(events: list[Recorded]) -> None:
    site = build_site_from_store(fold(*events), [backup(3, "n1"), backup(5, "n1"), backup(7, "n2"), backup(9, "n2")])
    assert {5, 9} <= {one.number for one in list_backups_to_keep(site)}

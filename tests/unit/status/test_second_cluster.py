# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a second cluster runs beside production, by the event log and what its hosts report."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.second_cluster import find_second_cluster

OLD, NEW, DRILL = "5" * 64, "7" * 64, "9" * 64
ADDRESSES = {"a": "192.0.2.1", "b": "192.0.2.2", "c": "192.0.2.3", "dr1": "203.0.113.11"}


def nodes(*names: str) -> list[dict[str, Any]]:
    return [{"name": name, "addresses": [ADDRESSES[name]]} for name in names]


FIRST = ("observed_members", "x", {"fingerprint": OLD, "members": nodes("a", "b", "c")})
RESTORED = ("restored", "dr1", {"fingerprint": NEW, "backup": "b1", "drill": False, "addresses": [ADDRESSES["dr1"]]})
ACCEPTED = ("accepted", "x", {"fingerprint": NEW, "by": "Ada"})
BACK = ("accepted", "x", {"fingerprint": OLD, "by": "Ada", "declared": True})
CALLED_OFF = ("trial_reset", "dr1", {"fingerprint": NEW, "called_off": True})
REHEARSED = ("trial_created", "dr1", {"fingerprint": DRILL, "drill": True})
GROWN = ("observed_members", "x", {"fingerprint": NEW, "members": nodes("dr1", "a")})


def log(*events: tuple[str, str, dict[str, Any]]) -> EventLog:
    head, chained = None, []
    for kind, subject, data in events:
        head = ledger_state.build_event(
            head, time="2026-02-01T00:00:00Z", run_id="r", kind=kind, subject=subject, data=data
        )
        chained.append(head)
    return EventLog(ledger_state.replay_events(chained).as_dict())


def told(events: EventLog, states: dict[str, str], holds: dict[str, str]) -> list[Problem]:
    """What is said when these hosts respond, and when they report these fingerprints."""
    endpoints = find_second_cluster(events, {"rack-a": ["a"]}, (), ())["clusters"]
    found = [dict(one, state=states.get(one["name"], "unreachable")) for one in endpoints]
    read = [
        {"__dsm_endpoint": one, "membership": "member", "fingerprint": holds[one["name"]]}
        for one in find_second_cluster(events, {}, found, ())["unidentified"]
        if one["name"] in holds
    ]
    return list(map(Problem.from_dict, find_second_cluster(events, {}, found, read)["told"]))


REPLACED = (FIRST, RESTORED, ACCEPTED)
ALL = dict.fromkeys(("rack-a", "b", "c", "dr1"), "full")


@pytest.mark.parametrize(
    ("events", "states", "holds", "named"),
    [
        (REPLACED, ALL, {"rack-a": OLD}, "rack-a (192.0.2.1), b (192.0.2.2), c (192.0.2.3)"),
        (REPLACED, {**ALL, "dr1": "down"}, {}, "b (192.0.2.2)"),
        (REPLACED, {"dr1": "full", "b": "read_only"}, {}, "on b (192.0.2.2)."),
        ((*REPLACED, BACK, FIRST), ALL, {"dr1": NEW}, "on dr1 (203.0.113.11)."),
        ((FIRST, RESTORED), ALL, {"dr1": NEW}, "on dr1 (203.0.113.11)."),
        ((FIRST, RESTORED), {"dr1": "full"}, {}, "on dr1 (203.0.113.11)."),
    ],
)
def test_a_second_cluster_is_told_with_its_hosts(
    events: Any, states: dict[str, str], holds: dict[str, str], named: str
) -> None:
    (warning,) = told(log(*events), states, holds)
    assert named in warning.message
    assert [way.command.playbook for way in warning.ways] == ["cluster_status"], "only that knows which one clients use"


@pytest.mark.parametrize(
    ("events", "states", "holds"),
    [
        (REPLACED, {"dr1": "full"}, {}),
        ((FIRST, RESTORED, CALLED_OFF), ALL, {}),
        ((FIRST, REHEARSED), ALL, {}),
        # A host of the replaced production became a DR node, and a rehearsal runs on it.
        (REPLACED, {"dr1": "full", "b": "full"}, {"b": DRILL}),
        # Another one joined the new production.
        ((*REPLACED, GROWN), {"dr1": "full", "rack-a": "full"}, {}),
    ],
)
def test_nothing_is_told_while_only_production_runs(events: Any, states: dict[str, str], holds: dict[str, str]) -> None:
    assert told(log(*events), states, holds) == []

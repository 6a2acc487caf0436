# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trail tells whose a source is, as all shipments together would."""

from __future__ import annotations

import itertools
import random

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.screening.backup_owners import SourceOwnership
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.delivery_trail import DeliveryTrail
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_state import replay_events
from ansible_collections.kmsops.fortanix_dsm.tests.unit.store.helpers import chain

NAMES = ("/drop/dc1_{}", "/drop/dc2_{}", "/dated/{}/backup")
PATTERNS = ("/drop/*", "/drop/dc1_*", "/drop/dc2_*", "/dated/*/backup")
RECOVERIES = chain(*(("restored", "dr1", {"fingerprint": name, "backup": "b", "drill": False}) for name in "abc"))


def judge_source(shipments: list, mine: str, pattern: str) -> list[object]:
    place = SourceOwnership(EventLog(replay_events(RECOVERIES).as_dict()), shipments, mine, ("landing", pattern), ())
    owners = [place.find_owner(written, {}) for written in range(1000, 1100)]
    return [owners, place.rival, place.is_used, place.is_foreign, place.check_shared_directory("x")]


@pytest.mark.parametrize("seed", range(10))
def test_the_trail_is_short_and_names_the_same_owners(seed: int) -> None:
    dice = random.Random(seed)
    shipments = []
    for _turn in range(5):
        cluster, names, delay = dice.choice("abc"), dice.sample(NAMES, dice.randint(1, 2)), dice.choice([0, 0, 10, 30])
        for _backup in range(20):
            time = 1000 + len(shipments) - delay - 25 * (dice.random() < 0.03)
            source = {"host": "landing", "path": dice.choice(names).format(f"2027-01-02T{time}")}
            shipments.append({"fingerprint": cluster, "source": source, "oldest_mtime": time})
    trail = DeliveryTrail()
    for event in chain(*(("shipped", "b", shipment) for shipment in shipments)):
        trail.note_shipped(event)
    short = trail.list_shipments(())
    assert len(short) < 40
    for mine, pattern in itertools.product("abc", PATTERNS):
        assert judge_source(short, mine, pattern) == judge_source(shipments, mine, pattern)

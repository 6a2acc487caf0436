# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which cluster and which events a second store takes from the first one."""

from __future__ import annotations

import itertools
from io import BytesIO
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.other_log import check_other_event_log
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import replica_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.replica_rules import (
    choose_cluster_to_replicate,
    select_events_to_replicate,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.site_lag import (
    SiteBackup,
    SiteStatus,
    build_site_status,
    check_replication_lag,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store_identity import StoreIdentity
from ansible_collections.kmsops.fortanix_dsm.tests.unit.store.helpers import chain, lines

NOW = 1_795_305_600.0  # 2026-11-22T00:00:00Z
A, B, C = "a" * 64, "b" * 64, "c" * 64


def identity(*fingerprints: str) -> StoreIdentity:
    found = StoreIdentity(fingerprints[0][:16], ())
    for fingerprint in fingerprints:
        found = found.with_generation(
            fingerprint, uid="u", members=("n",), run_id="r", added_at="2026-11-01T00:00:00Z", because="why"
        )
    return found


def known(*identities: StoreIdentity) -> dict[str, StoreIdentity]:
    return {one.cluster_id: one for one in identities}


def meant(mine: Any, theirs: Any, **options: Any) -> str:
    usual = {"cluster_id": None, "fingerprint": None, "new_cluster": False, "state": "replicated"}
    return choose_cluster_to_replicate(mine, theirs, {**usual, **options}).cluster_id


def test_which_cluster_is_meant() -> None:
    a, ab, c = identity(A), identity(A, B), identity(C)
    assert meant({}, known(a)) == meant(known(a), known(ab, c)) == a.cluster_id
    assert meant(known(a, c), known(a, c), fingerprint=C) == meant({}, known(a, c), cluster_id=C[:16]) == C[:16]
    assert meant(known(a), known(c), new_cluster=True) == C[:16]
    for mine, theirs, options, code in (
        (known(a), known(c), {}, "ANOTHER_CLUSTER"),
        ({}, known(a, c), {}, "UNKNOWN_CLUSTER"),
        (known(a, c), known(a, c), {}, "UNKNOWN_CLUSTER"),
        (known(a), known(a), {"fingerprint": B}, "UNKNOWN_CLUSTER"),
        ({}, known(a), {"state": "repaired"}, "UNKNOWN_CLUSTER"),
        (known(a), known(a, c), {"cluster_id": C[:16]}, "ANOTHER_CLUSTER"),
    ):
        with pytest.raises(Refused) as caught:
            meant(mine, theirs, **options)  # type: ignore[arg-type]
        assert caught.value.code == code


JOINED = ("joined", "dr1", {"version": "5.4"})
ALL = [
    JOINED,
    ("shipped", "x", {}),
    ("verified", "x", {}),
    ("removed", "dr1", {}),
    ("pruned", "x", {}),
    ("no_room", "y", {}),
]


def test_a_repaired_ledger_is_followed_as_long_as_it_lacks_no_more_than_it_says() -> None:
    def codes(seen: list[Any], now: list[Any]) -> list[str]:
        _chain, doubts = check_other_event_log(BytesIO(lines(chain(*seen))), BytesIO(lines(chain(*now))))
        return [problem.code for problem in doubts]

    def says(lost: Any) -> tuple[str, str, dict[str, Any]]:
        return ("verified", replica_rules.REPAIRED, {"verdict": "failed", "lost": lost})

    rolled_back = ["OTHER_LEDGER_ROLLED_BACK"]
    shipped_again = ("shipped", "x", {replica_rules.COPIED_FROM: "ledger.jsonl.damaged-1"})
    assert codes(ALL, [shipped_again, *ALL[2:], says(1)]) == []
    assert codes(ALL, [*ALL[2:], says(2)]) == []
    assert check_other_event_log(BytesIO(), BytesIO(lines(chain(*ALL)) + b'{"torn'))[1] == []
    assert codes(ALL, [*ALL[2:], says(1)]) == codes(ALL, [*ALL[2:], says("2")]) == codes(ALL, ALL[2:]) == rolled_back
    # The report of an earlier repair does not excuse events that were lost after it.
    once = [*ALL[2:], says(2)]
    assert codes(once, once[1:]) == rolled_back and codes(once, [*once[1:], says(1)]) == []


def test_between_a_repaired_ledger_and_another_nothing_is_told_twice_or_made_worse() -> None:
    before = chain(*ALL, ("set_aside", "dr1", {}))  # type: ignore[arg-type]
    taken = select_events_to_replicate([], before)
    says = ("verified", replica_rules.REPAIRED, {"lost": 1})
    guess = ("joined", "dr1", {replica_rules.READ_FROM: "ledger.jsonl.damaged-1"})
    now = chain(guess, *ALL[1:], ("set_aside", "dr1", {}), says)  # type: ignore[arg-type]
    assert select_events_to_replicate(chain(*taken), now) == []
    assert select_events_to_replicate(now, chain(*taken)) == taken[:1], "what was lost comes home"
    assert [kind for kind, _subject, _data in select_events_to_replicate([], now)] == ["removed", "set_aside"]
    # A recovery is replicated only if the other store does not know it.
    data = {"fingerprint": "f" * 64, "backup": "x", "drill": False}
    recovery = ("restored", "dr1", {**data, replica_rules.READ_FROM: "ledger.jsonl.damaged-1"})
    assert [kind for kind, _subject, _data in select_events_to_replicate([], chain(recovery, says))] == ["restored"]
    known = chain(("restored", "dr1", {**data, "canary": 7}))
    assert (
        select_events_to_replicate(known, chain(recovery, says))
        == select_events_to_replicate(chain(recovery, says), known)
        == []
    )


@pytest.mark.parametrize("origin", ["A", {}, {"hash": None}, None])
def test_an_event_whose_origin_says_nothing_began_where_it_is(origin: Any) -> None:
    (event,) = chain(("joined", "dr1", {"replicated_from": origin}))
    (taken,) = select_events_to_replicate([], [event])
    assert taken[2]["replicated_from"]["hash"] == event.hash
    assert select_events_to_replicate([event], [event]) == select_events_to_replicate(chain(taken), [event]) == []


SITES = st.integers(0, 2)
WHAT_HAPPENS = st.lists(
    st.one_of(
        st.tuples(st.just("recorded"), SITES, st.sampled_from(["joined", "removed", "shipped"])),
        st.tuples(st.just("replicated"), SITES, SITES),
        st.tuples(st.just("lost"), SITES, st.integers(0, 3)),
    ),
    max_size=25,
)


@settings(max_examples=200, deadline=None)
@given(WHAT_HAPPENS)
def test_between_three_sites_nothing_is_told_twice_and_nothing_is_lost_that_one_of_them_has(history: list[Any]) -> None:
    ledgers: list[list[tuple[str, str, dict[str, Any]]]] = [[], [], []]

    def replicate(here: int, there: int) -> int:
        taken = select_events_to_replicate(chain(*ledgers[here]), chain(*ledgers[there]))
        ledgers[here] += taken
        return len(taken)

    for number, (what, here, other) in enumerate(history):
        if what == "recorded":
            ledgers[here].append((other, f"n{number}", {}))
        elif what == "replicated":
            replicate(here, other)
        else:
            # The event log was lost, or replaced by an older version of it.
            del ledgers[here][other:]
    known = {subject for events in ledgers for kind, subject, _data in events if kind != "shipped"}
    for _round in range(2):
        for here, there in itertools.permutations(range(3), 2):
            replicate(here, there)
    for events in ledgers:
        assert sorted(subject for kind, subject, _data in events if kind != "shipped") == sorted(known)
    assert not any(replicate(here, there) for here, there in itertools.product(range(3), repeat=2))


def test_how_new_a_site_is() -> None:
    copies = [
        SiteBackup("2", "2026-11-21T02:00:00Z", "ok"),
        SiteBackup("3", None, "unverified"),
        SiteBackup("1", "2026-11-21T01:00:00Z", "ok"),
        SiteBackup("4", "2026-11-21T04:00:00Z", "failed"),
        SiteBackup("0", "2026-11-21T00:30:00Z", "ok"),
    ]
    found = build_site_status("oor", "2026-11-22T00:00:00Z", sorted(copies), copies[:3])
    assert found == SiteStatus(
        "oor", "2026-11-22T00:00:00Z", 5, 3, "4", "2026-11-21T04:00:00Z", "2", "2026-11-21T02:00:00Z", 3,
        "2026-11-21T01:00:00Z",
    )  # fmt: skip
    assert build_site_status("oor", "t", []) == SiteStatus("oor", "t", 0, 0, None, None, None, None, 0, None)


def test_lag() -> None:
    fresh = build_site_status("oor", "2026-11-22T00:00:00Z", [])
    assert check_replication_lag(fresh, NOW, 0.5) == []
    assert check_replication_lag(fresh, NOW + 60, 60) == []
    assert [problem.code for problem in check_replication_lag(fresh, NOW + 61, 60)] == ["UNSEEN"]
    assert [problem.code for problem in check_replication_lag(None, NOW, 60)] == ["NOT_REPLICATED"]
    behind = fresh._replace(missing=2, missing_since="2026-11-21T23:59:00Z")
    assert check_replication_lag(behind, NOW, 60) == []
    assert [problem.code for problem in check_replication_lag(behind, NOW + 1, 60)] == ["BEHIND"]
    assert [problem.code for problem in check_replication_lag(behind, NOW + 61, 60)] == ["UNSEEN", "BEHIND"]
    (unknown,) = check_replication_lag(behind._replace(missing_since=None), NOW, 60)
    assert unknown.code == "BEHIND" and "unknown length of time" in unknown.message


def test_a_report_tells_what_was_done_then_how_new_each_site_is() -> None:
    brought = {"action": "bring", "id": "1", "bytes": 7, "published": True, "reasons": []}
    left = {
        "action": "repair",
        "id": "2",
        "bytes": 0,
        "published": False,
        "reasons": [{"message": "a"}, {"message": "b"}],
    }
    here = {"site": "oor", "here": True, "verified": 2, "copies": 3, "newest_verified": None, "missing": 0}
    there = {"site": "dc1", "here": False, "verified": 3, "copies": 3, "newest_verified": "2026-11-22", "missing": 1}
    result = {
        "backups": [brought, left],
        "parts": ["config"],
        "kept": 4,
        "sites": [here, there],
        "notes": ["look there"],
    }
    assert replica_rules.format_replication_report(result) == [
        "bring 1, 7 bytes, verified and stored",
        "repair 2, 0 bytes, not stored; a; b",
        "bundle config",
        "4 backups were already present",
        "oor (here): 2 of 3 copies verified, newest verified: none",
        "dc1: 3 of 3 copies verified, newest verified: 2026-11-22, 1 missing",
        "look there",
    ]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The event log: its hash chain reveals every change, and fold() computes the current state from its events."""

from __future__ import annotations

import json
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from whole_log import parse_event_log

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    InvalidDocumentError,
    encode_canonical_json,
    hash_json,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import replica_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.node_compatibility import (
    classify_pair,
    read_recorded_sealing_facts,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import (
    ORIGIN,
    Record,
    check_event,
    find_repeated_event,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.store.helpers import NOW, chain, lines

PRODUCTION, RECOVERED = "aa" * 32, "bb" * 32
MEMBERS = [{"name": f"dc{n}-n1", "addresses": [f"192.0.2.{n}"], "host_id": f"h{n}"} for n in (1, 2, 3)]
SEALED = {"node": "dr1", "platform_id": "S", "version": "5.4", "joined_at": "2026-11-21T00:00:00Z", "member": True}


def as_read(*events: tuple[str, str, Any]) -> list[ledger_state.Event]:
    """Events as an older release recorded them, without checking their data."""
    return [
        ledger_state.Event(number, NOW, "run-1", kind, subject, data, "", f"{number:064x}")
        for number, (kind, subject, data) in enumerate(events, 1)
    ]


def observed(fingerprint: str = PRODUCTION) -> Record:
    return "observed_members", "cluster", {"members": MEMBERS, "fingerprint": fingerprint, "version": "5.4"}


def shipped(number: int, **changes: Any) -> Record:
    data = {
        "fingerprint": PRODUCTION,
        "snapshot_started": "2026-11-22T00:00:00Z",
        "oldest_mtime": 1,
        "sealed_for": [SEALED],
        **changes,
    }
    return "shipped", f"{number:08d}-20261122T000000Z", data


json_values = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text(),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(), inner, max_size=3),
    max_leaves=5,
)
plain_kinds = st.sampled_from(["joined", "removed", "backup_started", "verified", "set_aside", "expanded"])
histories = st.lists(
    st.tuples(plain_kinds, st.text(min_size=1), st.dictionaries(st.text(), json_values, max_size=3)).filter(
        lambda event: not check_event(*event)
    ),
    min_size=1,
    max_size=8,
)


def test_a_changed_byte_that_leaves_the_content_as_it_was_is_seen() -> None:
    (event,) = chain(("removed", "caf\u00e9", {"version": "5.4"}))
    line = event.line()
    assert b"caf\\u00e9" in line
    for changed in (
        line.replace(b"\\u00e9", b"\\u00E9"),
        line.replace(b'"5.4"', b'"5\\u002e4"'),
        line.replace(b":", b": ", 1),
    ):
        assert changed != line and [problem.code for problem in parse_event_log(changed).problems] == ["CHAIN"]


@given(histories, st.data())
@settings(max_examples=200)
def test_no_changed_byte_goes_unseen(history: list[Record], data: st.DataObject) -> None:
    events = chain(*history)
    original = lines(events)
    at = data.draw(st.integers(0, len(original) - 2))
    other = data.draw(st.integers(0, 255).filter(lambda byte: byte != original[at]))
    read = parse_event_log(original[:at] + bytes([other]) + original[at + 1 :])
    untouched = original[:at].count(b"\n")
    assert read.problems, "a change passed"
    assert list(read.events) == events[: len(read.events)] and len(read.events) <= untouched


def test_an_earlier_event_rewritten_with_its_own_hash_recomputed_breaks_the_chain() -> None:
    """Sequence numbers and hashes are right, but the second event has the hash of the original first one."""
    first, second = chain(observed(), shipped(1))
    (forged,) = chain(observed(RECOVERED))
    assert forged.sequence == first.sequence
    read = parse_event_log(lines([forged, second]))
    assert [event.hash for event in read.events] == [forged.hash]
    assert [problem.code for problem in read.problems] == ["CHAIN"]


#: kind -> (whether later runs skip an equal event, kinds after which an equal event is recorded again)
KINDS: dict[str, tuple[bool, set[str]]] = {
    "observed_members": (False, set()),
    "joined": (True, {"removed", "set_aside"}),
    "backup_started": (False, set()),
    "shipped": (False, set()),
    "verified": (False, {"shipped", "pruned"}),
    "removed": (True, {"joined", "restored", "expanded"}),
    "set_aside": (True, {"joined", "restored", "expanded", "removed"}),
    "trial_created": (True, {"trial_reset"}),
    "restored": (True, {"trial_reset"}),
    "proved": (False, set()),
    "expanded": (True, {"trial_reset", "joined", "removed", "set_aside"}),
    "trial_reset": (True, {"trial_created"}),
    "fenced": (True, set()),
    "accepted": (True, set()),
    "pruned": (True, {"shipped"}),
    "no_room": (True, set()),
}


@pytest.mark.parametrize("kind", KINDS)
def test_every_kind_is_state_or_evidence_and_is_undone_by_what_contradicts_it(kind: str) -> None:
    data = {"members": MEMBERS, "fingerprint": PRODUCTION, "backup": "b", "drill": True}
    state, undone_by = KINDS[kind]
    (event,) = chain((kind, "x", data))
    assert (find_repeated_event([event], "run-2", kind, "x", data) == event) is state
    for other in KINDS:
        if other != kind:
            again = find_repeated_event(chain((kind, "x", data), (other, "x", data)), "run-1", kind, "x", data)
            assert (again is None) is (other in undone_by), other
            elsewhere = chain((kind, "x", data), (other, "y", data))
            assert find_repeated_event(elsewhere, "run-1", kind, "x", data) == event


@pytest.mark.parametrize(
    ("kind", "subject", "data", "told"),
    [
        ("praised", "x", {}, "praised"),
        ("joined", "", {}, "subject"),
        ("observed_members", "c", {"fingerprint": PRODUCTION}, "members"),
        ("observed_members", "c", {"members": MEMBERS}, "fingerprint"),
        ("observed_members", "c", {"members": [{"name": ""}], "fingerprint": PRODUCTION}, "with name"),
        ("observed_members", "c", {"members": ["dc1-n1"], "fingerprint": PRODUCTION}, "with name"),
        ("observed_members", "c", {"members": {"name": "a"}, "fingerprint": PRODUCTION}, "with name"),
        ("restored", "n", {"fingerprint": PRODUCTION, "drill": False}, "backup"),
        ("restored", "n", {"backup": "b", "drill": False}, "fingerprint"),
        ("restored", "n", {"fingerprint": PRODUCTION, "backup": "b"}, "drill"),
        ("restored", "n", {"fingerprint": PRODUCTION, "backup": "b", "drill": 1}, "drill"),
        ("proved", "n", {}, "backup"),
        ("fenced", "n", {}, "fingerprint"),
        ("accepted", "n", {}, "fingerprint"),
    ],
)
def test_an_event_that_would_say_nothing_is_refused(kind: str, subject: str, data: dict[str, Any], told: str) -> None:
    with pytest.raises(InvalidDocumentError) as caught:
        chain((kind, subject, data))
    assert [problem.code for problem in caught.value.problems] == ["WRONG_VALUE"]
    assert told in caught.value.problems[0].message
    with pytest.raises(InvalidDocumentError) as caught:
        ledger_state.build_event(None, time="soon", run_id="", kind=kind, subject=subject, data=data)
    assert [problem.code for problem in caught.value.problems] == ["WRONG_VALUE"] * 2


@pytest.mark.parametrize(
    ("changes", "code"),
    [({"time": "soon"}, "WRONG_VALUE"), ({"kind": "praised"}, "UNKNOWN"), ({"sequence": 2}, "CHAIN"), ({}, "")],
)
def test_an_event_whose_hash_fits_is_judged_by_its_content(changes: dict[str, Any], code: str) -> None:
    (event,) = chain(("joined", "a", {}))
    value = {**event.as_dict(), **changes}
    del value["hash"]
    value["hash"] = hash_json(value)
    read = parse_event_log(encode_canonical_json(value) + b"\n")
    assert [problem.code for problem in read.problems] == ([code] if code else [])
    assert len(read.events) == (0 if code else 1)


@pytest.mark.parametrize(
    ("written", "code"), [("1e999", "UNREADABLE"), ("1" * 4000, "CHAIN"), ('"\\ud800"', "CHAIN"), ("1e99", "CHAIN")]
)
def test_a_value_that_nobody_writes_is_a_broken_line_and_no_crash(written: str, code: str) -> None:
    text = lines(chain(observed())).replace(b'"version":"5.4"', b'"version":' + written.encode())
    assert written.encode() in text
    assert [problem.code for problem in parse_event_log(text).problems][:1] == [code]


@pytest.mark.parametrize(("later", "version"), [("5.6", "5.6"), ("", "5.4"), (None, "5.4")])
def test_a_version_is_known_until_another_one_is_seen(later: str | None, version: str) -> None:
    kind, subject, data = observed()
    folded = ledger_state.replay_events(chain((kind, subject, data), (kind, subject, {**data, "version": later})))
    assert folded.version == version
    assert ledger_state.replay_events(chain((kind, subject, {**data, "version": later}))).version == (later or "")


@pytest.mark.parametrize(
    ("seen_in", "version"),
    [
        (("observed_members", "c", {"members": [{"name": "dr1"}]}), ""),
        (("removed", "dr1", {}), ""),
        (observed(), "5.4"),
    ],
)
def test_a_member_that_was_upgraded_may_have_another_copy_of_the_key(seen_in: Any, version: str) -> None:
    kind, subject, data = seen_in
    later = (kind, subject, {**data, "fingerprint": PRODUCTION, "version": "5.6"})
    folded = ledger_state.replay_events(chain(observed(), ("joined", "dr1", {"version": "5.4"}), later))
    assert folded.joins["dr1"]["version"] == version


def test_what_is_brought_home_again_is_not_pruned_any_more() -> None:
    kind, name, data = shipped(1)
    folded = ledger_state.replay_events(
        chain((kind, name, data), ("pruned", name, {}), (kind, name, data), ("verified", name, {"verdict": "ok"}))
    )
    assert folded.past.list_pruned() == {} and list(folded.backups) == [name]
    assert (folded.backups[name]["verdict"], folded.backups[name]["verified_at"]) == ("ok", NOW)


def test_what_is_told_of_a_golden_pair_and_of_a_generation() -> None:
    events = chain(observed(), shipped(1), ("verified", shipped(1)[1], {"verdict": "ok"}))
    folded = ledger_state.replay_events(events)
    (golden,) = folded.golden
    assert golden == {
        "id": shipped(1)[1],
        "node": "dr1",
        "platform_id": "S",
        "version": "5.4",
        "joined_at": SEALED["joined_at"],
        "snapshot_started": shipped(1)[2]["snapshot_started"],
        "verdict": "ok",
        "sequence": 2,
    }
    first = {"fingerprint": PRODUCTION, "sequence": 1, "backup": None, "fenced": False, "accepted": True}
    first["generation"] = 1
    assert folded.generations == [first]
    assert ledger_state.replay_events(chain(shipped(1, snapshot_started=None, oldest_mtime=0))).golden == []


def test_what_a_run_without_a_name_found_is_news_every_time() -> None:
    """Otherwise only the first of all nightly verifications would be recorded."""
    first = ledger_state.build_event(None, time=NOW, run_id="", kind="verified", subject="b", data={"verdict": "ok"})
    assert find_repeated_event([first], "", "verified", "b", {"verdict": "ok"}) is None
    joined = ledger_state.build_event(None, time=NOW, run_id="", kind="joined", subject="dr1", data={})
    assert find_repeated_event([joined], "", "joined", "dr1", {}) == joined


def test_fold_of_the_whole_plan() -> None:
    events = chain(
        observed(),
        ("joined", "dr1", {"joined_at": NOW, "version": "5.4", "platform_id": "S"}),
        shipped(1),
        ("verified", "00000001-20261122T000000Z", {"verdict": "ok"}),
        ("removed", "dr1", {}),
        ("set_aside", "dr1", {}),
        ("trial_created", "dr1", {"fingerprint": RECOVERED}),
        ("restored", "dr1", {"backup": "00000001-20261122T000000Z", "fingerprint": RECOVERED, "drill": False}),
        ("proved", "dr1", {"backup": "00000001-20261122T000000Z"}),
        ("expanded", "spare1", {"addresses": ["192.0.2.9"]}),
    )
    folded = ledger_state.replay_events(events)
    assert [item["name"] for item in ledger_state.replay_events(events[:1]).members] == ["dc1-n1", "dc2-n1", "dc3-n1"]
    assert [item["name"] for item in ledger_state.replay_events(events[:2]).members] == [
        "dc1-n1",
        "dc2-n1",
        "dc3-n1",
        "dr1",
    ]
    assert [item["name"] for item in ledger_state.replay_events(events[:5]).members] == ["dc1-n1", "dc2-n1", "dc3-n1"]
    assert ledger_state.replay_events(events[:7]).production_fingerprint == PRODUCTION
    assert folded.production_fingerprint == RECOVERED
    assert [item["name"] for item in folded.members] == ["dr1", "spare1"]
    assert [item["fingerprint"] for item in folded.generations] == [PRODUCTION, RECOVERED]
    assert folded.joins["dr1"]["version"] == "5.4" and folded.removed["dr1"]["kind"] == "set_aside"
    assert folded.members[1] == {"name": "spare1", "addresses": ["192.0.2.9"], "host_id": ""}
    assert folded.trials["dr1"]["open"] is True
    assert [(item["node"], item["verdict"]) for item in folded.golden] == [("dr1", "ok")]
    assert folded.proved[0]["node"] == "dr1"


def test_each_production_has_a_higher_number() -> None:
    """Events of earlier releases have no numbers, which then follow from their order."""
    restored = ("restored", "dr1", {"fingerprint": RECOVERED, "backup": "b1", "drill": False})
    numbers = [one["generation"] for one in ledger_state.replay_events(chain(observed(), restored)).generations]
    assert numbers == [1, 0]
    for told, number in (({}, 2), ({"generation": 5}, 5)):
        accepted = ("accepted", "recovery", {"fingerprint": RECOVERED, **told})
        again = ("accepted", "production", {"fingerprint": PRODUCTION, "declared": True})
        folded = ledger_state.replay_events(chain(observed(), restored, accepted, accepted, again))
        assert [one["generation"] for one in folded.generations] == [number + 1, number]


def test_it_is_told_on_which_seat_a_backup_did_not_open() -> None:
    seat = {"platform_id": "S", "version": "5.4"}
    refused = ("trial_reset", "dr1", {"fingerprint": RECOVERED, "did_not_open": "b1", **seat})
    folded = ledger_state.replay_events(chain(observed(), refused))
    (unopened,) = folded.unopened
    assert {**unopened, "node": "dr1", "backup": "b1", **seat} == unopened and folded.trials["dr1"]["open"] is False


def test_the_fold_follows_the_sequence_and_not_the_clock() -> None:
    first, second = chain(("joined", "dr1", {"version": "1"}), ("joined", "dr1", {"version": "2"}))
    assert (
        ledger_state.replay_events([first, second._replace(time="2020-01-01T00:00:00Z")]).joins["dr1"]["version"] == "2"
    )


def elsewhere(event: Record) -> Record:
    """The event as a store records it that replicated it from another site."""
    kind, subject, data = event
    return kind, subject, {**data, ORIGIN: {"sequence": 1, "hash": "cc" * 32, "time": NOW, "run_id": "r"}}


def saw(*names: str, fingerprint: str = PRODUCTION) -> Record:
    return "observed_members", "cluster", {"members": [{"name": name} for name in names], "fingerprint": fingerprint}


def names(*events: Record) -> list[str]:
    return [item["name"] for item in ledger_state.replay_events(chain(*events)).members]


JOINED, REMOVED = ("joined", "dr1", {"version": "5.4"}), ("removed", "dr1", {})
RECOVERY = ("restored", "dr1", {"backup": "b", "fingerprint": RECOVERED, "drill": False})


def test_a_look_of_another_site_brings_nobody_back_who_was_removed() -> None:
    assert names(saw("n1", "dr1"), REMOVED, elsewhere(saw("n1", "n2", "dr1"))) == ["n1", "n2"]
    # The other site's observation counts if no removal was recorded here, or a join after it.
    assert names(saw("n1"), elsewhere(saw("n1", "dr1"))) == ["n1", "dr1"]
    assert names(REMOVED, JOINED, elsewhere(saw("n1", "dr1"))) == ["n1", "dr1"]
    # For observations of this site, only the order of the events matters.
    assert names(saw("n1"), REMOVED, saw("n1", "dr1")) == ["n1", "dr1"]


def test_a_join_of_another_site_undoes_a_removal_of_that_site_alone() -> None:
    told = ledger_state.replay_events(chain(saw("n1"), REMOVED, elsewhere(JOINED)))
    assert told.removed.keys() == told.joins.keys() == {"dr1"} and names(saw("n1"), REMOVED, elsewhere(JOINED)) == [
        "n1"
    ]
    both = [elsewhere(REMOVED), elsewhere(JOINED)]
    assert ledger_state.replay_events(chain(*both)).removed == {} and names(*both) == ["dr1"]
    assert names(REMOVED, *both) == names(REMOVED, elsewhere(("expanded", "dr1", {}))) == []
    assert ledger_state.replay_events(chain(JOINED, REMOVED, JOINED)).joins["dr1"]["sequence"] == 3
    assert names(REMOVED, JOINED, *both) == names(REMOVED, *both, JOINED) == ["dr1"]


@pytest.mark.parametrize("where", [lambda event: event, elsewhere])
def test_a_superseded_generation_is_not_production_again_because_somebody_looked(where: Any) -> None:
    old = where(saw("n1", "n2"))
    folded = ledger_state.replay_events(chain(saw("n1"), RECOVERY, old))
    assert (folded.production_fingerprint, folded.members) == (
        RECOVERED, [{"name": "dr1", "addresses": [], "host_id": ""}],
    )  # fmt: skip
    assert names(saw("n1"), RECOVERY, where(saw("dr1", "dr2", fingerprint=RECOVERED))) == ["dr1", "dr2"]
    # After a restore of the old generation, that one is production again.
    back = ("restored", "n1", {**RECOVERY[2], "fingerprint": PRODUCTION})
    assert ledger_state.replay_events(chain(saw("n1"), RECOVERY, back, old)).production_fingerprint == PRODUCTION


def test_what_another_site_tells_leads_away_from_a_recovery_only_to_another_one() -> None:
    first = elsewhere(saw("n1"))
    assert ledger_state.replay_events(chain(RECOVERY, first)).production_fingerprint == RECOVERED
    assert (
        ledger_state.replay_events(chain(RECOVERY, saw("n1", fingerprint="cc" * 32))).production_fingerprint
        == "cc" * 32
    )
    next_one = ("restored", "dr2", {**RECOVERY[2], "fingerprint": "cc" * 32})
    assert ledger_state.replay_events(chain(first, elsewhere(RECOVERY), next_one)).production_fingerprint == "cc" * 32
    assert ledger_state.replay_events(chain(RECOVERY, elsewhere(next_one))).production_fingerprint == "cc" * 32
    assert (
        ledger_state.replay_events(chain(RECOVERY, next_one, elsewhere(RECOVERY))).production_fingerprint == "cc" * 32
    )


def test_who_was_removed_and_serves_again_without_a_join_is_not_out() -> None:
    def out(*events: Record) -> bool:
        return bool(ledger_state.replay_events(chain(*events)).removed["dr1"]["out"])

    assert (
        out(REMOVED)
        and out(("set_aside", "dr1", {}))
        and out(REMOVED, ("restored", "dr1", {**RECOVERY[2], "drill": True}))
    )
    assert not out(REMOVED, RECOVERY) and not out(REMOVED, ("expanded", "dr1", {}))
    assert out(REMOVED, RECOVERY, REMOVED) and out(REMOVED, elsewhere(RECOVERY))
    assert not out(elsewhere(REMOVED), elsewhere(RECOVERY))
    assert names(REMOVED, RECOVERY, elsewhere(saw("dr1", fingerprint=RECOVERED))) == ["dr1"]


def sealed(**changes: Any) -> dict[str, Any]:
    return {"sealed_for": [{**SEALED, **changes}]}


#: (kind, malformed data, wrong key). Such an event in the log must not make the store unusable.
MALFORMED: list[tuple[str, dict[str, Any], str]] = [
    ("shipped", sealed(joined_at="2026-11-21"), "sealed_for"),
    ("shipped", sealed(node=1), "sealed_for"),
    ("shipped", sealed(node=""), "sealed_for"),
    ("shipped", sealed(version=5.4), "sealed_for"),
    ("shipped", sealed(member="yes"), "sealed_for"),
    ("shipped", {"sealed_for": ["dr1"]}, "sealed_for"),
    ("shipped", {"sealed_for": {"node": "dr1"}}, "sealed_for"),
    ("shipped", {"snapshot_started": "2026-11-21 01:00"}, "snapshot_started"),
    ("shipped", {"oldest_mtime": "1"}, "oldest_mtime"),
    ("shipped", {"oldest_mtime": True}, "oldest_mtime"),
    ("shipped", {"bytes": -1}, "bytes"),
    ("shipped", {"digest": ["d"]}, "digest"),
    ("verified", {"verdict": "failed", "codes": 5}, "codes"),
    ("verified", {"verdict": "failed", "codes": [{"code": "CORRUPT"}]}, "codes"),
    ("verified", {"verdict": "OK"}, "verdict"),
    ("verified", {"verdict": {"a": 1}}, "verdict"),
    ("verified", {"verdict": "ok", "partial": True, "slice": 1.5, "slices": 2}, "slice"),
    ("no_room", {"newer": 5}, "newer"),
    ("no_room", {"newer": [["a"]]}, "newer"),
    ("no_room", {"bytes": -5}, "bytes"),
    ("no_room", {"bytes": "many"}, "bytes"),
    ("joined", {"addresses": 5}, "addresses"),
    ("joined", {"addresses": "192.0.2.9"}, "addresses"),
    ("joined", {"joined_at": "2026-11-21"}, "joined_at"),
    ("joined", {"joined_at": 5}, "joined_at"),
    ("joined", {"platform_id": 12345}, "platform_id"),
    ("expanded", {"host_id": 5}, "host_id"),
    ("observed_members", {"members": [{"name": ["a"]}], "fingerprint": "f"}, "members"),
    ("observed_members", {"members": [{"name": "a", "addresses": 5}], "fingerprint": "f"}, "members"),
    ("observed_members", {"members": MEMBERS, "fingerprint": ["f"]}, "fingerprint"),
    ("restored", {"backup": "b", "fingerprint": ["f"], "drill": False}, "fingerprint"),
    ("proved", {"backup": ["x"]}, "backup"),
    ("fenced", {"fingerprint": 5}, "fingerprint"),
    ("pruned", {"key": 5}, "key"),
]


@pytest.mark.parametrize(("kind", "data", "key"), MALFORMED)
def test_what_has_not_its_form_is_not_recorded_and_never_counts(kind: str, data: dict[str, Any], key: str) -> None:
    (problem,) = check_event(kind, "x", data)
    assert problem.code == "WRONG_VALUE" and problem.message.startswith(f"data.{key}")
    _kind, _name, right = shipped(1)
    before = as_read(observed(), ("shipped", "x", right), ("verified", "x", {"verdict": "ok"}))
    (event,) = as_read((kind, "x", data if kind != "shipped" else {**right, **data}))
    events = [*before, event._replace(sequence=4)]
    folded = ledger_state.replay_events(events)
    assert folded.production_fingerprint == PRODUCTION and not folded.proved
    assert {"dc1-n1", "dc2-n1", "dc3-n1"} <= {item["name"] for item in folded.members}
    assert not any(item["fenced"] for item in folded.generations)
    assert ledger_state.list_skipped_deliveries(events, {"a", "x"}) == {} and ledger_state.read_needed_space(
        events
    ) == (0, 0)


def test_what_is_not_known_is_no_mistake() -> None:
    for kind, data in (
        ("joined", {"joined_at": "", "addresses": None, "host_id": None, "platform_id": "", "version": None}),
        ("shipped", sealed(joined_at=None) | {"snapshot_started": None, "oldest_mtime": -5}),
        ("no_room", {"newer": None, "bytes": None}),
        ("pruned", {"verdict": "unverified"}),
    ):
        assert check_event(kind, "x", data) == []
        ledger_state.replay_events(chain((kind, "x", data)))
    assert ledger_state.list_skipped_deliveries(chain(("no_room", "x", {"newer": None})), {"a"}) == {}


def test_a_malformed_verdict_is_never_good_news() -> None:
    def verdict(*found: dict[str, Any]) -> str:
        events = as_read(shipped(1), *(("verified", shipped(1)[1], data) for data in found))
        return str(ledger_state.replay_events(events).backups[shipped(1)[1]]["verdict"])

    ok = {"verdict": "ok"}
    assert verdict({**ok, "codes": 5}) == verdict({**ok, "digest": 5}) == "unverified"
    assert verdict(ok, {"verdict": None}) == "failed"
    assert verdict(ok, {"verdict": "OK"}) == verdict(ok, {"verdict": "failed", "codes": 5}) == "failed"
    # Partial verifications do not clear a failure with malformed codes.
    slices = [{**ok, "partial": True, "slice": number, "slices": 2} for number in (1, 2)]
    assert verdict({"verdict": "failed", "codes": [{}]}, *slices) == "failed"
    assert verdict({"verdict": "failed", "codes": ["CORRUPT"]}, *slices) == "ok"
    for doubt in ({"slice": "2"}, {"slice": True}, {"slices": [1, 2]}, {"slices": -2}):
        assert verdict(slices[0], {**slices[1], **doubt}) == "unverified"


def test_a_doubtful_record_of_who_can_open_a_backup_leaves_a_doubt() -> None:
    """A node with malformed data in ``sealed_for`` is presumed to open the backup: not golden, but not impossible."""
    name = shipped(1)[1]
    for doubt, kind in (("joined_at", "presumed"), ("platform_id", "presumed"), ("member", "presumed")):
        folded = ledger_state.replay_events(as_read(shipped(1, **sealed(**{doubt: 5}))))
        copy = read_recorded_sealing_facts(name, folded.backups[name])
        assert folded.golden == [] and classify_pair(copy, "dr1").kind == kind
    folded = ledger_state.replay_events(as_read(shipped(1, sealed_for=["dr2", SEALED, {"node": None}])))
    assert [pair["node"] for pair in folded.golden] == ["dr1"]
    assert ledger_state.replay_events(as_read(shipped(1, snapshot_started="soon"))).golden == []
    assert (
        ledger_state.replay_events(as_read(shipped(1, snapshot_started=""), shipped(2, **sealed(joined_at="")))).golden
        == []
    )


known_keys = st.sampled_from(sorted({key for *_event, key in MALFORMED} | {"drill", "partial", "out", ORIGIN}))
plausible = st.sampled_from(
    [NOW, "ok", "failed", PRODUCTION, 1, [SEALED], MEMBERS, ["a"], {"name": "a"}, [{"node": "a"}]]
)


@settings(max_examples=300)
@given(
    st.lists(
        st.tuples(
            st.sampled_from(list(KINDS)),
            st.sampled_from("ab"),
            st.dictionaries(known_keys, json_values | plausible, max_size=6),
        ),
        max_size=8,
    )
)
def test_no_event_that_was_ever_recorded_makes_the_ledger_useless(history: list[tuple[str, str, Any]]) -> None:
    events = as_read(*history)
    json.dumps(ledger_state.replay_events(events).as_dict())
    ledger_state.list_skipped_deliveries(events, {"a"})
    assert min(ledger_state.read_needed_space(events)) >= 0
    taken = replica_rules.select_events_to_replicate([], events)
    assert not [event for event in taken if check_event(*event)]
    assert ledger_state.replay_events(chain(*taken)).members == ledger_state.replay_events(as_read(*taken)).members


def test_the_earlier_of_two_recoveries_can_become_production():
    observed = ("observed_members", "c", {"fingerprint": PRODUCTION, "members": MEMBERS})
    later = ("restored", "dr2", {"backup": "b", "fingerprint": "cc" * 32, "drill": False})
    state = ledger_state.replay_events(
        chain(observed, RECOVERY, later, ("accepted", "c", {"fingerprint": RECOVERED, "by": "Ada"}))
    )
    assert state.accepted_fingerprint == state.production_fingerprint == RECOVERED
    assert [one["name"] for one in state.accepted_members] == ["dr1"]
    assert state.generations[0]["members"] == MEMBERS


def test_a_node_that_was_recorded_with_capitals_is_the_node_that_kubernetes_lists() -> None:
    observed = ("observed_members", "production", {"fingerprint": PRODUCTION, "members": MEMBERS})
    joined = ("joined", "DR1", {"platform_id": "S"})
    as_guest = ledger_state.replay_events(as_read(observed, joined))
    assert as_guest.guests == list(as_guest.joins) == ["dr1"]

    after_removal = ledger_state.replay_events(as_read(observed, joined, ("removed", "dr1", {})))
    assert after_removal.guests == []
    assert after_removal.members == MEMBERS


def test_a_copy_of_the_master_key_that_was_recorded_with_capitals_matches_its_node() -> None:
    backup = {"sealed_for": [{**SEALED, "node": "DR1"}], "snapshot_started": "2026-11-22T00:00:00Z", "version": "5.4"}
    facts = read_recorded_sealing_facts("b1", backup)
    assert classify_pair(facts, "dr1", proved={("b1", "dr1")}).kind == "proved"
    assert classify_pair(facts, "DR1", proved={("b1", "dr1")}).kind == "proved"


def test_a_rerun_by_another_login_does_not_repeat_an_event() -> None:
    (event,) = chain(("removed", "dr1", {"version": "5.4", "login": "ada"}))
    assert find_repeated_event([event], "", "removed", "dr1", {"version": "5.4", "login": "bob"}) == event
    assert find_repeated_event([event], "", "removed", "dr1", {"version": "5.5", "login": "ada"}) is None

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repair of a damaged event log: intact events are kept, and lost ones make no backup or node look better."""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from dataclasses import dataclass, field
from io import BytesIO
from types import SimpleNamespace
from typing import Any

import pytest
from hypothesis import assume, given, settings
from hypothesis import strategies as st
from whole_log import EventChain, parse_event_log

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    format_utc_time,
    hash_json,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.file_list import FileList
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest import Manifest
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest_entries import (
    FileEntry,
    SealedKeyCopy,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.damaged_log import DamagedLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import (
    build_shipped_data,
    is_recovery,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_repair import (
    StoreFacts,
    rebuild_event_log,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store_identity import StoreIdentity

NOW = "2026-12-01T00:00:00Z"


def cluster(number: int) -> str:
    return hashlib.sha256(b"cluster %d" % number).hexdigest()


@dataclass
class Site:
    """A model of a site. Its methods record the same events as the roles."""

    events: list[ledger_state.Event] = field(default_factory=list)
    identity: StoreIdentity = field(default_factory=lambda: StoreIdentity(cluster(1)[:16], ()))
    manifests: dict[str, Manifest] = field(default_factory=dict)
    members: list[str] = field(default_factory=lambda: ["p1", "p2", "p3"])
    joins: dict[str, str] = field(default_factory=dict)
    serving: int = 1
    shipped: int = 0

    def __post_init__(self) -> None:
        self._generation("first")

    @property
    def now(self) -> str:
        return format_utc_time(1_795_000_000 + 60 * len(self.events))

    def record(self, kind: str, subject: str, **data: Any) -> None:
        head = self.events[-1] if self.events else None
        self.events.append(
            ledger_state.build_event(head, time=self.now, run_id="r", kind=kind, subject=subject, data=data)
        )

    def _generation(self, because: str) -> None:
        facts: dict[str, Any] = {"uid": "", "members": tuple(self.members), "run_id": "", "added_at": self.now}
        self.identity = self.identity.with_generation(cluster(self.serving), because=because, **facts)

    def join(self, node: str) -> None:
        self.joins[node] = self.now
        self.members = sorted({*self.members, node})
        self.record("joined", node, joined_at=self.now, version="5.4", platform_id=node)

    def leave(self, node: str) -> None:
        if node in self.members and len(self.members) > 1:
            self.members.remove(node)
            self.record("removed", node)

    def ship(self) -> str:
        restored = [event for event in self.events if is_recovery(event)]
        if restored:
            self._generation(f"restored {restored[-1].data['backup']}")
        self.shipped += 1
        name = f"{self.shipped:08d}-20261122T000000Z"
        members = tuple({"name": node, "addresses": [], "host_id": ""} for node in self.members)
        head = self.events[-1] if self.events else None
        self.manifests[name] = Manifest(
            cluster_id=self.identity.cluster_id,
            fingerprint=cluster(self.serving),
            generation=self.serving,
            id=name,
            sequence=self.shipped,
            published_at=self.now,
            run_id="r",
            version="5.4",
            members=members,
            snapshot_started=self.now,
            snapshot_source="observed",
            sealed_for=tuple(
                SealedKeyCopy(node, node, "5.4", at, node in self.members) for node, at in self.joins.items()
            ),
            provenance="by_source",
            structure="unknown",
            source={"host": "h", "path": name, "key": name},
            files=FileList.of([FileEntry("a", 1, 1_800_000_000, hash_json(name))]),
            ledger={"sequence": head.sequence, "hash": head.hash} if head else {"sequence": 0, "hash": "0" * 64},
        )
        self.record("shipped", name, **build_shipped_data(self.manifests[name]))
        told = {"fingerprint": cluster(self.serving), "version": "5.4", "members": list(members)}
        observed = [event.data for event in self.events if event.kind == "observed_members"]
        if not observed or observed[-1] != told:
            self.record("observed_members", self.identity.cluster_id, **told)
        return name

    def backup(self, number: int) -> str:
        """Return an existing backup. If there is none, ship one."""
        return [*(self.manifests or [self.ship()])][number % max(1, len(self.manifests))]

    def verify(self, number: int, verdict: str) -> None:
        name = self.backup(number)
        self.record("verified", name, verdict=verdict, codes=[], digest=self.manifests[name].digest)

    def prune(self, number: int) -> None:
        name = self.backup(number)
        del self.manifests[name]
        self.record("pruned", name, verdict="ok", key=name)

    def prove(self, number: int, node: str) -> None:
        self.record("proved", node, backup=self.backup(number), fingerprint=cluster(99), drill=True)

    def recover(self, node: str) -> None:
        backup = self.backup(0)
        self.serving += 1
        self.members = [node]
        for kind in ("restored", "proved"):
            self.record(kind, node, backup=backup, fingerprint=cluster(self.serving), drill=False)

    def decide(self) -> None:
        """Fence the previous generation and accept the current one."""
        if self.serving > 1:
            self.record("fenced", "generation", fingerprint=cluster(self.serving - 1))
            self.record("accepted", "generation", fingerprint=cluster(self.serving))

    @property
    def lines(self) -> list[bytes]:
        return [event.line() for event in self.events]

    def repaired(self, *lines: bytes) -> SimpleNamespace:
        """The result of a repair, with the ``events`` that it has written."""
        evidence = StoreFacts(self.identity, list(self.manifests.values()), frozenset(self.manifests))
        damaged, new = DamagedLog(BytesIO(b"".join(lines))), BytesIO()
        found = rebuild_event_log(damaged, new, evidence, aside="ledger.jsonl.damaged-1", time=NOW, run_id="repair")
        written = parse_event_log(new.getvalue())
        assert not written.problems and not written.torn
        return SimpleNamespace(**found._asdict(), events=list(written.events))


def told(events: Any) -> list[tuple[str, str, str]]:
    return [(event.time, event.kind, event.subject) for event in events]


def changed(line: bytes, at: int = -5) -> bytes:
    """Change one byte; by default in the time, so that the rest of the event stays readable."""
    return line[:at] + bytes([line[at] ^ 1]) + line[at + 1 :]


@pytest.fixture
def site() -> Site:
    """Three verified backups. The second one is golden for DR node dr1, which was removed afterwards."""
    found = Site()
    found.ship()
    found.join("dr1")
    found.ship()
    found.leave("dr1")
    found.ship()
    for number in range(3):
        found.verify(number, "ok")
    return found


Damage = Callable[[list[bytes]], list[bytes]]
DAMAGES: dict[str, tuple[Damage, list[int]]] = {
    "a changed byte": (lambda all_: [*all_[:4], changed(all_[4], 40), *all_[5:]], [5]),
    "a torn middle": (lambda all_: [*all_[:4], all_[4][:70], *all_[5:]], [5, 6]),
    "a deleted line": (lambda all_: [*all_[:4], *all_[5:]], [5]),
    "two damaged lines": (lambda all_: [*all_[:2], changed(all_[2]), *all_[3:6], changed(all_[6]), *all_[7:]], [3, 7]),
    "two that follow each other": (lambda all_: [*all_[:4], b"\x00" * 99 + b"\n", *all_[6:]], [5, 6]),
    "the first line": (lambda all_: [changed(all_[0]), *all_[1:]], [1]),
    "the last line": (lambda all_: [*all_[:-1], changed(all_[-1])], [11]),
    "lines in another order": (lambda all_: [*all_[:4], all_[5], all_[4], *all_[6:]], []),
    "a line twice": (lambda all_: [*all_[:5], *all_[4:]], []),
    "something put in": (lambda all_: [*all_[:4], b"junk\n", *all_[4:]], []),
    "spaces": (lambda all_: [line.replace(b'":', b'": ') for line in all_], []),
}


@pytest.mark.parametrize("what", DAMAGES)
def test_every_event_that_is_whole_is_kept_and_the_others_are_named(site: Site, what: str) -> None:
    damage, lost = DAMAGES[what]
    lines = damage(site.lines)
    assert parse_event_log(b"".join(lines)).problems
    found = site.repaired(*lines)
    assert [one.line for one in found.lost] == lost and found.kept == len(site.events) - len(lost)
    kept = [event for event in site.events if event.sequence not in lost]
    now = iter(told(found.events))
    assert all(one in now for one in told(kept)), "all that are kept, in their order"
    text = b"".join(event.line() for event in found.events)
    assert parse_event_log(text) == EventChain(tuple(found.events), (), 0)
    if not lost:
        assert text == b"".join(site.lines)
    folded = ledger_state.replay_events(found.events)
    assert folded.backups.keys() == site.manifests.keys() and found.gone == []
    assert folded.production_fingerprint == cluster(1)
    assert found.unverified == (sorted(site.manifests) if lost else [])


def without(site: Site, number: int = -1) -> ledger_state.EventLogState:
    """The state according to the event log after one event was lost and the log was repaired."""
    lines = site.lines
    lines[number] = b"\x00" * 99 + b"\n"
    return ledger_state.replay_events(site.repaired(*lines).events)


def prepared(folded: ledger_state.EventLogState, node: str) -> bool:
    """Whether role dr_node would assume that the node can open a backup, if all backups were verified."""
    joined = folded.joins.get(node, {}).get("joined_at", "never")
    return any(one["node"] == node and one["joined_at"] == joined for one in folded.golden)


def test_a_node_whose_last_join_is_lost_opens_no_backup_from_before(site: Site) -> None:
    """The node joined again, so it cannot open its old golden backup, even if the event of that join is lost."""
    site.join("dr1")
    joined = len(site.events) - 1
    assert not prepared(without(site, joined), "dr1") and prepared(ledger_state.replay_events(site.events[:-1]), "dr1")
    # The event of the next shipped backup has the time of the join.
    site.ship()
    folded = without(site, joined)
    assert folded.joins["dr1"]["joined_at"] == site.joins["dr1"] and prepared(folded, "dr1")


def test_a_backup_that_failed_stays_failed_and_one_that_was_removed_is_gone(site: Site) -> None:
    site.verify(1, "failed")
    gone = site.backup(0)
    site.prune(0)
    site.ship()
    folded = without(site, -2)
    assert gone not in folded.backups and folded.backups[site.backup(0)]["verdict"] == "failed"
    missed = site.ship()
    del site.manifests[missed]
    assert missed in without(site, 4).backups, "it is missing without having been removed"


@pytest.mark.parametrize("lost", ["restored", "proved", "fenced", "accepted"])
def test_a_recovery_is_not_forgotten_and_not_accepted_by_itself(site: Site, lost: str) -> None:
    site.recover("dr1")
    site.decide()
    (number,) = (place for place, event in enumerate(site.events) if event.kind == lost)
    folded = without(site, number)
    assert folded.production_fingerprint == cluster(2) and [one["name"] for one in folded.members] == ["dr1"]
    old, new = folded.generations
    assert (old["fenced"], new["accepted"]) == (lost != "fenced", lost != "accepted")
    assert new["backup"] == site.backup(0) and bool(folded.proved) is (lost != "proved")


def test_a_recovery_is_known_from_the_store_where_all_its_events_are_lost(site: Site) -> None:
    before = len(site.events)
    site.recover("dr1")
    site.ship()
    found = site.repaired(*site.lines[:before], b"\x00" * 4000 + b"\n")
    folded = ledger_state.replay_events(found.events)
    assert [one["fingerprint"] for one in folded.generations] == [cluster(1), cluster(2)]
    assert folded.production_fingerprint == cluster(2) and [one["name"] for one in folded.members] == ["dr1"]
    assert not folded.generations[1]["accepted"] and folded.backups.keys() == site.manifests.keys()


STEPS = st.one_of(
    st.tuples(st.sampled_from(["join", "leave", "recover"]), st.sampled_from(["dr1", "dr2"])),
    st.tuples(st.just("ship")),
    st.tuples(st.just("verify"), st.integers(0, 3), st.sampled_from(["ok", "ok", "failed"])),
    st.tuples(st.just("prune"), st.integers(0, 3)),
    st.tuples(st.just("prove"), st.integers(0, 3), st.sampled_from(["dr1", "dr2"])),
    st.tuples(st.just("decide")),
)


@settings(max_examples=100)
@given(st.lists(STEPS, min_size=4, max_size=25), st.data())
def test_whatever_is_lost_nothing_looks_better_than_it_is(steps: list[Any], data: st.DataObject) -> None:
    site = Site()
    for name, *arguments in steps:
        getattr(site, name)(*arguments)
    assume(site.events)
    lines = site.lines
    damaged = data.draw(st.dictionaries(st.integers(0, len(lines) - 1), st.integers(0, 2), min_size=1, max_size=4))
    for place, how in damaged.items():
        # A missing last line cannot be noticed, so that one is damaged instead.
        gone = b"" if place + 1 < len(lines) else b"?\n"
        lines[place] = [gone, changed(lines[place]), lines[place][:50] + b"\n"][how]
    found = site.repaired(*lines)
    assert not parse_event_log(b"".join(event.line() for event in found.events)).problems
    is_, seems = ledger_state.replay_events(site.events), ledger_state.replay_events(found.events)
    assert seems.backups.keys() == is_.backups.keys()
    assert not [one for one in seems.backups.values() if one["verdict"] == "ok"]
    for node in ("dr1", "dr2"):
        assert not prepared(seems, node) or prepared(is_, node), node

    def pairs(folded: ledger_state.EventLogState) -> set[tuple[str, str]]:
        return {(one["backup"], one["node"]) for one in folded.proved}

    def decided(folded: ledger_state.EventLogState) -> set[tuple[str, str]]:
        return {
            (one["fingerprint"], kind) for one in folded.generations for kind in ("fenced", "accepted") if one[kind]
        }

    # The first generation is accepted from the start.
    assert pairs(seems) <= pairs(is_) and decided(seems) <= decided(is_) | {(cluster(1), "accepted")}
    serves = is_.production_fingerprint or ""
    if site.identity.generation_of(serves):
        assert seems.production_fingerprint == serves

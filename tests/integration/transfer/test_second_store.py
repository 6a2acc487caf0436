# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of replication: copying and repairing backups, refusals, and runs that are killed at any step."""

from __future__ import annotations

import errno
import hashlib
import json
import os
import shutil
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from many_backups import CLUSTER, FINGERPRINT, SEALED, Filler, disk, failing, fill, golden, resealed
from store_runs import Killed
from whole_log import parse_event_log

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import drill_files, drill_record
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import endpoint
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import replicate
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import site_lag, store_identity
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.bundles import (
    Bundle,
    list_bundles,
    store_bundle_file,
    write_bundle,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import events, ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    Result,
    Site,
    Sshd,
    free_port,
    run_here,
    spoil,
    tree,
)


class Stores:
    """A first store with backups, and an empty second one."""

    def __init__(self, root: Path) -> None:
        self.first, self.second = root / "first", root / "second"
        self.second.mkdir()
        self.filler = Filler(self.first, 8)

    def fill(self, *verdicts: str, **facts: Any) -> list[str]:
        return fill(self.filler, *verdicts, **facts)

    def event(self, kind: str, subject: str, data: dict[str, Any]) -> None:
        """Record an event in the first store."""
        self.filler.event(kind, subject, data, time.time())
        self.filler.close()

    def escrow(self, content: bytes = b"x") -> Bundle:
        """Put a bundle into the first store."""
        (self.first.parent / "bundle").write_bytes(b"-----BEGIN CMS-----\n" + content)
        return store_bundle_file(
            self.store("first"), "config", str(self.first.parent / "bundle"), FINGERPRINT, "r", True
        )[1]

    def fill_anchored(self, count: int, **facts: Any) -> list[str]:
        """Like :meth:`fill`, but each manifest refers to the event before it, as in backups that were shipped."""
        made = []
        for _index in range(count):
            head = self.filler.head
            anchor = {"sequence": head.sequence, "hash": head.hash} if head else {"sequence": 0, "hash": "0" * 64}
            made += self.fill("ok", ledger=anchor, **facts)
        return made

    def lose(self, here: str) -> None:
        """Delete a store, as if its disk was lost."""
        root = self.second if here == "second" else self.first
        shutil.rmtree(root)
        root.mkdir()

    def run(self, check: bool = False, *, here: str = "second", checkpoint: Any = str, **options: Any) -> Result:
        store, there = (self.second, self.first) if here == "second" else (self.first, self.second)
        given = {"store": str(store), "other": {"path": str(there), "name": "elsewhere"}, "run_id": "replicate-1"}
        return run_here("backup_replicate", {**given, **options}, checkpoint, check)

    def do(self, module: str, here: str = "second", **options: Any) -> Result:
        """Run another module on one of the stores."""
        return run_here(module, {"store": str(getattr(self, here)), **options})

    def killed_at(self, step: str) -> None:
        """Kill a run right after this step."""

        def at(done: str) -> None:
            if done == step:
                raise Killed

        with pytest.raises(Killed):
            self.run(checkpoint=at)

    def refused(self, **request: Any) -> DsmError:
        with pytest.raises(DsmError) as caught:
            self.run(**request)
        return caught.value

    def store(self, here: str = "second") -> ClusterStore:
        return ClusterStore.require(str(self.second if here == "second" else self.first))

    def folded(self, here: str = "second") -> ledger_state.EventLogState:
        return ledger_state.replay_events(self.store(here).ledger.require_intact().events)

    def verdicts(self, here: str = "second") -> dict[str, str]:
        backups = self.do("backup_info", here).backups
        return {item["id"]: item["verdict"] for item in backups}

    def damage(self, name: str, here: str = "second", verified: bool = True) -> Path:
        """Flip a bit of a copy, and let verification find it."""
        (path,) = (p for p in (Path(self.store(here).data_path(name))).rglob("*") if p.is_file())
        spoil(path)
        if verified:
            assert self.do("backup_verify", here, ids=[name], report_only=True).verdicts[0]["verdict"] == "failed"
        return path


@pytest.fixture
def stores(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Stores:
    # fsync is slow, and only matters after a power failure.
    monkeypatch.setattr(os, "fsync", lambda _descriptor: None)
    return Stores(tmp_path)


def codes(error: DsmError) -> list[str]:
    return sorted({reason.code for reason in error.reasons} or {error.code})


def test_a_second_store_has_what_the_first_has_and_its_own_evidence(stores: Stores) -> None:
    ids = stores.fill("ok", "", "ok", sealed=(golden(),), files=(("a/x", b"1" * 99), ("b", b"2" * 7)))
    joined = {"joined_at": "2026-11-21T00:00:00Z"}
    stores.event("joined", "dr1", joined)
    before = tree(stores.first)
    planned = stores.run(check=True)
    assert list(stores.second.iterdir()) == [] and planned.changed
    done = stores.run()
    assert tree(stores.first) == before
    assert (planned.diff, planned.parts) == (done.diff, done.parts)
    assert [item["id"] for item in done.backups] == ids[::-1] and all(item["published"] for item in done.backups)
    there, here = stores.store("first"), stores.store()
    assert [entry.manifest for entry in here.entries()] == [entry.manifest for entry in there.entries()]
    for name in ids:
        assert tree(Path(here.data_path(name))) == tree(Path(there.data_path(name)))
    # The second store verified each copy itself. The events about the cluster are copied.
    assert stores.verdicts() == dict.fromkeys(ids, "ok") and stores.verdicts("first")[ids[1]] == "unverified"
    assert stores.folded().joins["dr1"]["joined_at"] == joined["joined_at"]
    assert [one["id"] for one in stores.folded().golden] == [one["id"] for one in stores.folded("first").golden]
    (event,) = (event for event in here.ledger.require_intact().events if event.kind == "joined")
    origin = there.ledger.require_intact().events[-1].as_dict()
    assert event.data[events.ORIGIN] == {name: origin[name] for name in ("sequence", "hash", "time", "run_id")}
    assert (stores.second / CLUSTER / "other.jsonl").read_bytes() == Path(there.ledger.path).read_bytes()
    assert {one["verdict"] for one in stores.do("backup_verify").verdicts} == {"ok"}
    kept = tree(stores.second)
    again = stores.run()
    assert not again.changed and again.kept == 3 and again.backups == [] and again.events == 0
    assert {name for name, data in tree(stores.second).items() if kept.get(name) != data} <= {f"{CLUSTER}/other.json"}


def test_over_a_read_only_login_a_store_is_followed_and_repaired_and_the_second_goes_on(
    site: Site, own_server: Callable[..., Sshd], tmp_path: Path
) -> None:
    login, second = own_server("ForceCommand internal-sftp -R").login, Site(site.sshd, site.source, tmp_path / "second")
    second.store.mkdir()
    site.deliver(age=900)
    site.ship()
    away = second.do("backup_replicate", other=login(path=str(site.store), port=free_port()))
    assert away.error_code == "SSH_REFUSED" and list(second.store.iterdir()) == []
    assert second.do("backup_replicate", other=login(path=str(site.store))).bytes > 300_000
    spoil(next(site.cluster.glob("backups/*/data/*")))
    assert site.verdicts() == ["failed"]
    assert site.do("backup_replicate", other=login(path=str(second.store)), state="repaired").changed
    assert site.verdicts() == ["ok"]
    # On the day, no backup is shipped again, and the numbers continue.
    site.deliver("new.tar.gz")
    assert [(one["sequence"], one["already"]) for one in second.ship().backups] == [(1, True), (2, False)]
    assert not second.do("backup_verify").failed


def test_an_extra_file_is_not_replicated_and_does_not_hold_its_backup_back(stores: Stores) -> None:
    (name,) = stores.fill("ok")
    listed = tree(Path(stores.store("first").data_path(name)))
    Path(stores.store("first").data_path(name), ".DS_Store").write_bytes(b"x")
    verified = stores.do("backup_verify", "first", report_only=True)
    assert [reason["code"] for reason in verified.reasons] == ["EXTRA_FILE"]
    stores.run()
    assert tree(Path(stores.store().data_path(name))) == listed


def test_it_follows_the_first_but_not_into_removal(stores: Stores) -> None:
    ids = stores.fill("ok", "ok", "ok")
    stores.run()
    stores.do("backup_prune", "first", keep=1, max_copies=1)
    (new,) = stores.fill("ok")
    done = stores.run()
    assert [item["id"] for item in done.backups] == [new]
    assert list(stores.verdicts()) == [*ids, new]
    # A backup that the second store pruned is not copied again, although the first store still has it.
    stores.do("backup_prune", keep=1, max_copies=1)
    assert list(stores.verdicts()) == [new]
    assert not stores.run().changed


def test_a_bad_copy_is_replaced_by_the_good_one_of_either_site(stores: Stores) -> None:
    ids = stores.fill("ok", "ok")
    stores.run()
    good = tree(Path(stores.store().data_path(ids[0])))
    for here in ("second", "first"):
        stores.damage(ids[0], here)
        pin = Path(stores.store(here).backups_path) / ids[0] / "notes.json"
        pin.write_bytes(b"kept")
        planned = stores.run(check=True, here=here, state="repaired")
        assert (planned.diff["before"]["bad"], planned.diff["after"]["bad"]) == ([ids[0]], [])
        done = stores.run(here=here, state="repaired")
        assert done.diff["before"]["bad"] == [ids[0]] and done.diff["after"] == planned.diff["after"]
        assert tree(Path(stores.store(here).data_path(ids[0]))) == good and pin.read_bytes() == b"kept"
        pin.unlink()
        assert stores.verdicts(here) == dict.fromkeys(ids, "ok")
        assert sorted(os.listdir(pin.parent)) == ["data", "manifest.json"]
        assert os.listdir(stores.store(here).repairs_path) == []
        assert not stores.run(here=here, state="repaired").changed


@pytest.mark.parametrize("wreck", ["manifest", "data", "all", "swapped"])
def test_whatever_is_left_of_a_copy_it_comes_back_whole(stores: Stores, wreck: str) -> None:
    ids = stores.fill("ok", "ok")
    stores.run()
    backup = Path(stores.store().backups_path) / ids[1]
    whole = tree(backup / "data"), (backup / "manifest.json").read_bytes()
    if wreck == "manifest":
        (backup / "manifest.json").write_bytes(b"{}")
    elif wreck == "data":
        shutil.rmtree(backup / "data")
        stores.do("backup_verify", ids=[ids[1]], report_only=True)
    elif wreck == "all":
        shutil.rmtree(backup)
    else:
        (backup / "manifest.json").unlink()
    if wreck == "manifest":
        # The backup may be of a newer release or of another cluster, so it is not changed.
        assert codes(stores.refused(state="repaired")) == ["HELD"]
        return
    stores.run(state="repaired")
    assert (tree(backup / "data"), (backup / "manifest.json").read_bytes()) == whole
    assert stores.verdicts() == dict.fromkeys(ids, "ok")


def test_where_both_are_bad_nothing_is_touched(stores: Stores) -> None:
    ids = stores.fill("ok", "ok")
    stores.run()
    stores.damage(ids[0], "first")
    stores.damage(ids[0])
    stores.damage(ids[1], "first", verified=False)
    stores.damage(ids[1])
    before = tree(Path(stores.store().backups_path))
    error = stores.refused()
    assert codes(error) == ["BOTH_FAILED"] and len(error.reasons) == 2
    assert {item["id"]: item["action"] for item in error.details["backups"]} == {ids[0]: "leave", ids[1]: "repair"}
    assert tree(Path(stores.store().backups_path)) == before
    assert os.listdir(stores.store().repairs_path) == []


def test_a_copy_that_is_bad_there_is_not_taken(stores: Stores) -> None:
    ids = stores.fill("ok", "failed", "ok")
    stores.damage(ids[0], "first", verified=False)
    error = stores.refused()
    assert codes(error) == ["OTHER_CORRUPT"] and ids[0] in str(error.reasons[0].message)
    assert list(stores.verdicts()) == [ids[2]] and stores.store().incoming() == []
    assert any(ids[1] in note for note in error.details["notes"])
    assert [site["missing"] for site in stores.do("backup_info").sites] == [0, 1]


def test_what_is_not_understood_there_is_not_passed_over(stores: Stores) -> None:
    """The run fails if a manifest there is of a newer release or was changed, because its backup is missing here."""
    ids = stores.fill("ok", "ok", "ok", "ok")
    manifest = [stores.filler.backups / name / "manifest.json" for name in ids]
    manifest[0].write_text(json.dumps({**json.loads(manifest[0].read_text()), "schema": 2}))
    manifest[1].write_bytes(manifest[2].read_bytes())
    manifest[2].unlink()
    error = stores.refused()
    assert codes(error) == ["OTHER_UNCLEAR"]
    assert [reason.message.split(":")[0] for reason in error.reasons] == [ids[1], ids[0]]
    assert list(stores.verdicts()) == ids[3:]
    assert stores.do("backup_info").sites[1]["missing"] == 2


def test_f25_a_manifest_that_was_changed_is_repaired_and_never_brought(stores: Stores) -> None:
    ids = stores.fill("ok", "ok", sealed=(golden(),))
    there = stores.filler.backups / ids[1] / "manifest.json"
    right = there.read_bytes()
    resealed(there, sealed_for=[])
    error = stores.refused()
    assert codes(error) == ["OTHER_UNCLEAR"] and list(stores.verdicts()) == ids[:1]
    assert "does not match the event log there (manifest, sealed_for)" in error.reasons[0].message
    (site,) = [site for site in stores.do("backup_info").sites if not site["here"]]
    assert (site["newest_verified"], site["verified"], site["missing"]) == (ids[0], 1, 1)
    there.write_bytes(right)
    stores.run()
    here = stores.second / CLUSTER / "backups" / ids[1] / "manifest.json"
    resealed(here, sealed_for=[])
    assert stores.verdicts() == {ids[0]: "ok", ids[1]: "failed"}
    assert [step["action"] for step in stores.run().backups] == ["repair"]
    assert stores.verdicts() == dict.fromkeys(ids, "ok") and here.read_bytes() == right


def test_f25_a_bad_copy_is_not_repaired_with_a_manifest_that_this_ledger_does_not_know(stores: Stores) -> None:
    """The event log there agrees with the changed manifest, but the event log here does not."""
    (name,) = stores.fill("ok", sealed=(golden(),))
    stores.run()
    before = (stores.second / CLUSTER / "backups" / name / "manifest.json").read_bytes()
    path = stores.second / CLUSTER / "backups" / name / "manifest.json"
    path.unlink()
    stores.lose("first")
    when = stores.filler.start + 3600.0
    stores.filler = Filler(stores.first, 8)
    stores.fill("ok", when=when)
    assert stores.filler.ids == [name]
    stores.second.joinpath(CLUSTER, "other.jsonl").unlink()
    error = stores.refused()
    assert codes(error) == ["BOTH_FAILED"] and "does not match the event log here (" in error.reasons[0].message
    assert "sealed_for" in error.reasons[0].message
    # If only the data is damaged, the manifest here is kept.
    path.write_bytes(before)
    stores.damage(name)
    assert [step["action"] for step in stores.run().backups] == ["repair"]
    assert path.read_bytes() == before and stores.verdicts() == {name: "ok"}


def test_two_stores_that_both_were_shipped_into_are_not_mixed(stores: Stores) -> None:
    ids = stores.fill("ok")
    stores.run()
    other = Filler(stores.first.parent / "third", 8)
    when = stores.filler.start + 3600.0
    other.publish("ok", files=(("backup.bin", b"something else"),), sealed=(), when=when)
    other.close()
    shutil.rmtree(stores.first)
    (stores.first.parent / "third").rename(stores.first)
    stores.second.joinpath(CLUSTER, "other.jsonl").unlink()
    before = tree(Path(stores.store().backups_path))
    assert codes(stores.refused()) == ["DIVERGED"]
    stores.damage(ids[0])
    assert codes(stores.refused()) == ["DIVERGED"]
    assert tree(Path(stores.store().backups_path)).keys() == before.keys()


def test_another_cluster_is_refused(stores: Stores) -> None:
    stores.fill("ok")
    stores.run()
    before = tree(stores.second)
    shutil.rmtree(stores.first)
    fingerprint = hashlib.sha256(b"another").hexdigest()
    stores.filler = Filler(stores.first, 8, fingerprint)
    stores.fill("ok")
    assert stores.refused().code == "ANOTHER_CLUSTER"
    assert stores.refused(cluster_id=CLUSTER).code == "UNKNOWN_CLUSTER"
    assert stores.refused(state="repaired", new_cluster=True).code in ("ANOTHER_CLUSTER", "UNKNOWN_CLUSTER")
    assert tree(stores.second) == before
    assert stores.run(new_cluster=True).changed
    assert sorted(path.name for path in stores.second.iterdir()) == sorted([CLUSTER, fingerprint[:16]])


def test_a_store_that_is_newer_broken_or_nowhere_is_refused(stores: Stores) -> None:
    stores.fill("ok")
    path = stores.first / CLUSTER / "store.json"
    whole = path.read_bytes()
    value = json.loads(whole)
    for data, code in ((b"", "OTHER_EMPTY"), (json.dumps({**value, "schema": 99}).encode(), "OTHER_NEWER_SCHEMA")):
        path.write_bytes(data)
        assert stores.refused().code == code
    path.unlink()
    assert stores.refused().code == "OTHER_MISSING"
    assert list(stores.second.iterdir()) == []
    path.write_bytes(whole)
    stores.second = stores.first
    assert stores.refused().code == "SOURCE_IS_STORE"


def test_a_ledger_that_lost_events_is_refused_until_a_person_says_so(stores: Stores) -> None:
    stores.fill("ok", "ok")
    stores.run()
    path = stores.first / CLUSTER / "ledger.jsonl"
    lines = path.read_bytes().splitlines(keepends=True)
    before = tree(stores.second)
    path.write_bytes(b"".join(lines[:-1]))
    assert stores.refused().code == "OTHER_LEDGER_ROLLED_BACK"
    path.write_bytes(b"".join([*lines[:1], *lines[2:]]))
    assert stores.refused().code == "OTHER_LEDGER_BROKEN"
    path.unlink()
    assert stores.refused().code == "OTHER_LEDGER_ROLLED_BACK"
    assert tree(stores.second) == before
    stores.filler.head = None
    (new,) = stores.fill("ok")
    done = stores.run(accept=["OTHER_LEDGER_ROLLED_BACK"])
    assert [reason["code"] for reason in done.accepted] == ["OTHER_LEDGER_ROLLED_BACK"]
    assert new in stores.verdicts() and (stores.second / CLUSTER / "other.jsonl").read_bytes() == b"".join(lines)


def test_a_store_that_was_filled_again_from_the_other_knows_what_it_knew(stores: Stores) -> None:
    ids = stores.fill_anchored(4, sealed=(SEALED,))
    stores.event("proved", "dr1", {"backup": ids[0]})
    stores.event("joined", "dr2", {"version": "5.4"})
    stores.event("removed", "dr2", {})
    stores.run()
    before = stores.folded()
    stores.lose("first")
    stores.run(here="first")
    after = stores.folded("first")
    assert [(one["node"], one["backup"]) for one in after.proved] == [("dr1", ids[0])]
    assert (after.joins.keys(), after.removed.keys(), after.members) == (
        before.joins.keys(), before.removed.keys(), before.members,
    )  # fmt: skip
    pruned = stores.do("backup_prune", "first", keep=2, max_copies=2)
    assert pruned.removed == [ids[1]]
    assert not stores.do("backup_verify", "first").failed
    # The second store refuses the new event log until its copy of the old one is moved away.
    assert stores.refused().code == "OTHER_LEDGER_ROLLED_BACK"
    (stores.second / CLUSTER / "other.jsonl").rename(stores.second / CLUSTER / "other.jsonl.old")
    assert stores.run().events == 0
    assert not stores.do("backup_verify").failed
    assert stores.do("backup_prune", keep=2, max_copies=2).removed == [ids[1]]
    stores.event("joined", "dr3", {})
    assert [stores.run(here=here).events for here in ("second", "first", "second", "first")] == [1, 0, 0, 0]
    assert "dr3" in stores.folded().joins


def test_a_ledger_that_was_repaired_is_followed_and_gets_back_what_the_other_knows(stores: Stores) -> None:
    stores.fill_anchored(2, sealed=(golden(),))
    stores.event("joined", "dr2", {"joined_at": SEALED.joined_at})
    stores.event("removed", "dr2", {})
    stores.event("joined", "dr3", {"joined_at": SEALED.joined_at})
    stores.run()
    known = stores.folded()
    path, copy = stores.first / CLUSTER / "ledger.jsonl", stores.second / CLUSTER / "other.jsonl"
    whole = path.read_bytes()
    lines = whole.splitlines(keepends=True)
    path.write_bytes(b"".join([*lines[:2], b"?\n", *lines[3:6], lines[6].replace(b"dr3", b"dr2")]))
    assert stores.refused().code == "OTHER_LEDGER_BROKEN"
    assert [one["line"] for one in stores.do("ledger", "first", state="repaired").lost] == [3, 7]
    assert "dr3" not in stores.folded("first").joins

    # The repaired event log adds no events here, and changes nothing that this store knows.
    assert stores.run(run_id="2").events == 0
    assert stores.folded().as_dict() == known.as_dict() and not stores.do("backup_verify").failed
    assert copy.read_bytes() == path.read_bytes()
    (kept,) = copy.parent.glob("other.jsonl.before-repair-*")
    assert kept.read_bytes() == whole

    # The first store gets its lost event back, once.
    assert [stores.run(here="first", run_id="3").events for _again in range(2)] == [1, 0]
    assert stores.folded("first").joins["dr3"]["joined_at"] == SEALED.joined_at
    assert not stores.do("backup_verify", "first").failed
    (new,) = stores.fill_anchored(1)
    assert stores.run(run_id="4").events == 0 and stores.verdicts()[new] == "ok"

    # Events that are lost after the repair are detected again.
    path.write_bytes(b"".join(path.read_bytes().splitlines(keepends=True)[:-3]))
    assert stores.refused().code == "OTHER_LEDGER_ROLLED_BACK"


def test_a_second_store_whose_own_ledger_was_repaired_follows_as_before(stores: Stores) -> None:
    ids = stores.fill_anchored(2, sealed=(golden(),))
    stores.event("joined", "dr2", {})
    stores.event("removed", "dr2", {})
    stores.run()
    path = stores.second / CLUSTER / "ledger.jsonl"
    lines = path.read_bytes().splitlines(keepends=True)
    (joined,) = (number for number, line in enumerate(lines) if b'"kind":"joined"' in line)
    path.write_bytes(b"".join([*lines[:joined], b"?\n", *lines[joined + 1 :]]))
    assert stores.do("ledger", state="repaired").changed
    assert stores.run(run_id="2").events == 1 and "dr2" in stores.folded().joins
    assert stores.run(run_id="3").events == 0 and not stores.do("backup_verify").failed
    assert stores.verdicts() == dict.fromkeys(ids, "ok")


@pytest.mark.parametrize("told", ["observed_members", "joined"])
def test_an_older_word_of_the_other_site_costs_no_golden_copy(stores: Stores, told: str) -> None:
    """Events that are copied from the other store do not undo a removal that was recorded here."""
    (gold,) = stores.fill("ok", sealed=(golden(),))
    stores.fill("ok", "ok")
    stores.fill("ok", sealed=(golden(),))
    stores.run()
    for kind in ("joined", "removed"):
        stores.store().ledger.append(run_id="dr", kind=kind, subject="dr1", data={})
    seen = {"members": [{"name": "dc1-n1"}, {"name": "dr1"}], "fingerprint": FINGERPRINT}
    subject, data = (CLUSTER, seen) if told == "observed_members" else ("dr1", {})
    stores.event(told, subject, data)
    assert stores.run(run_id="2").events == 1
    assert gold not in stores.do("backup_prune", keep=2, max_copies=2).removed
    # Neither does a query of the members that was made here before the removal and recorded after it.
    stores.store().ledger.append(run_id="ship", kind="observed_members", subject=CLUSTER, data=seen)
    assert gold not in stores.do("backup_prune", keep=2, max_copies=2).removed
    # If the node is added to production again, its golden copy need not be kept.
    stores.store().ledger.append(run_id="dr", kind="expanded", subject="dr1", data={})
    assert gold in stores.do("backup_prune", keep=2, max_copies=2).removed


@pytest.mark.parametrize("repaired", [False, True])
def test_a_ledger_that_lost_events_is_found_whatever_came_since(stores: Stores, repaired: bool) -> None:
    """New events, recorded here or copied from the other store, do not hide the loss."""
    stores.fill_anchored(2)
    stores.event("joined", "dr1", {})
    (last,) = stores.fill_anchored(1)
    stores.run()
    path = stores.first / CLUSTER / "ledger.jsonl"
    path.write_bytes(b"".join(path.read_bytes().splitlines(keepends=True)[:4]))
    if repaired:
        (stores.filler.backups / last / "manifest.json").unlink()
    stores.run(here="first")
    assert last in stores.folded("first").backups and "dr1" in stores.folded("first").joins
    # The loss is also found without the copy of the other event log.
    (stores.first / CLUSTER / "other.jsonl").unlink()
    with pytest.raises(DsmError) as caught:
        stores.do("backup_prune", "first", keep=1)
    assert caught.value.code == "LEDGER_ROLLED_BACK"


def test_a_copy_that_was_brought_and_recorded_late_is_known_to_be_brought(stores: Stores) -> None:
    stores.fill_anchored(2)

    for _backup in range(2):
        stores.killed_at("incoming removed")
    stores.run()
    (stores.second / CLUSTER / "other.jsonl").unlink()
    assert len(stores.folded().backups) == 2 and not stores.do("backup_verify").failed


def test_a_new_generation_comes_with_the_first_store(stores: Stores) -> None:
    (old,) = stores.fill("ok")
    stores.run()
    fingerprint = hashlib.sha256(b"recovered").hexdigest()
    identity = stores.store("first").identity.with_generation(
        fingerprint, uid="u2", members=("dr1",), run_id="r", added_at="2026-11-22T00:00:00Z", because=f"restored {old}"
    )
    (stores.first / CLUSTER / "store.json").write_bytes(store_identity.dump_identity(identity))
    (new,) = stores.fill("ok", fingerprint=fingerprint, generation=2)
    stores.run()
    first, second = stores.store().identity.generations
    assert (first.fingerprint, second.fingerprint, second.members) == (FINGERPRINT, fingerprint, ("dr1",))
    assert (second.because, second.run_id) == (f"restored {old} (replicated from elsewhere)", "replicate-1")
    assert stores.verdicts() == {old: "ok", new: "ok"}
    # After two different recoveries, the stores belong to different clusters.
    mine = stores.store().identity
    forked = store_identity.StoreIdentity(mine.cluster_id, mine.generations[:1]).with_generation(
        hashlib.sha256(b"fork").hexdigest(), uid="", members=(), run_id="", added_at="2026-11-22T00:00:00Z", because=""
    )
    (stores.first / CLUSTER / "store.json").write_bytes(store_identity.dump_identity(forked))
    assert stores.refused().code == "ANOTHER_CLUSTER"


def test_bundles_come_and_are_repaired(stores: Stores, tmp_path: Path) -> None:
    stores.fill("ok")
    stores.escrow()
    planned = stores.run(check=True)
    done = stores.run()
    (bundle,) = list_bundles(stores.store(), "config")
    assert done.parts == planned.parts == [f"config/{bundle.id}"]
    assert list_bundles(stores.store("first"), "config") == [bundle]
    path = stores.second / CLUSTER / "config" / bundle.id / "bundle.cms"
    path.write_bytes(b"-----BEGIN CMS-----\ny")
    assert stores.run(state="repaired").parts == done.parts
    assert path.read_bytes() == (tmp_path / "bundle").read_bytes()
    with pytest.raises(DsmError, match="has changed since it was stored"):
        write_bundle(stores.store(), bundle, b"-----BEGIN CMS-----\nz")
    assert path.read_bytes() == (tmp_path / "bundle").read_bytes()


def test_records_of_drills_come_and_none_is_replaced_by_an_older_state(stores: Stores) -> None:
    stores.fill("ok")
    first = stores.store("first")
    facts = {"cluster": {}, "operator": "", "job": "", "versions": {}, "nodes": [], "objects": None}
    begun = drill_record.begin_record("drill-1", "rehearsal", 0.0, None, node="dr1", targets=(None, None), **facts)
    running = drill_record.begin_step(begun, "copy", 0.0)
    drill_files.write_drill(first, running)
    (stores.first / CLUSTER / "drills" / "drill-2.json").write_bytes(b"{}")
    stores.run()
    assert drill_files.read_drills(stores.store()) == [running]
    passed = {**running, "ended": "2026-12-15T10:00:00Z"}
    drill_files.write_drill(first, passed)
    assert not stores.run().changed
    drill_files.write_drill(first, running)
    stores.run()
    assert drill_files.read_drills(stores.store()) == [passed]


def test_what_does_not_fit_waits_and_the_newest_comes_first(stores: Stores, monkeypatch: pytest.MonkeyPatch) -> None:
    ids = stores.fill("ok", "ok", "ok", files=(("x", b"x" * 1000),))
    monkeypatch.setattr(ClusterStore, "free", lambda _self: (2300, 1 << 30))
    error = stores.refused()
    assert codes(error) == ["STORE_FULL"] and list(stores.verdicts()) == ids[1:]


def test_f18_freshness_of_both_sites_is_told_and_one_behind_is_no_success(stores: Stores) -> None:
    ids = stores.fill("ok", "")
    stores.run()
    here, other = stores.do("backup_info").sites
    assert (here["here"], other["here"], other["site"]) == (True, False, "elsewhere")
    assert here["newest"] == other["newest"] == here["newest_verified"] == ids[1]
    assert (other["newest_verified"], other["verified"], other["copies"], other["missing"]) == (ids[0], 1, 2, 0)
    assert not stores.do("backup_verify", max_lag=60.0).failed
    then = "2026-01-01T00:00:00Z"
    site_lag.record_other_site(
        stores.store(), site_lag.build_site_status("elsewhere", then, [], [site_lag.SiteBackup("x", then, "ok")])
    )
    with pytest.raises(DsmError, match=r"UNSEEN.*BEHIND"):
        stores.do("backup_verify", max_lag=60)
    path = stores.second / CLUSTER / "other.json"
    whole = path.read_bytes()
    path.write_bytes(whole.replace(b"elsewhere", b"elsewherf"))
    with pytest.raises(DsmError, match="NOT_REPLICATED"):
        stores.do("backup_verify", max_lag=60)
    assert [site["here"] for site in stores.do("backup_info").sites] == [True]


def test_it_may_die_at_every_step(stores: Stores) -> None:
    """After a kill at any step, the next run ends with good copies and records no event twice."""
    ids = stores.fill("ok", "ok", sealed=(golden(),))
    stores.event("joined", "dr1", {"joined_at": "2026-11-21T00:00:00Z"})
    stores.escrow()
    original = {name: tree(Path(stores.store("first").data_path(name))) for name in ids}

    def run_until(count: int) -> bool:
        left = iter(range(count))

        def at(_step: str) -> None:
            if next(left, None) is None:
                raise Killed

        try:
            stores.run(checkpoint=at)
        except Killed:
            return False
        return True

    def converged() -> None:
        # A backup that the killed run published but did not record stays unverified until the next verification.
        assert set(stores.verdicts().values()) <= {"ok", "unverified"} and list(stores.verdicts()) == ids
        assert set(stores.folded().backups) == {*ids}
        assert {name: tree(Path(stores.store().data_path(name))) for name in ids} == original
        assert sum(event.kind == "joined" for event in stores.store().ledger.require_intact().events) == 1
        assert not list(stores.second.rglob("bad")) and stores.store().incoming() == []
        assert not stores.run().changed

    step = 0
    while not run_until(step):
        stores.run()
        converged()
        shutil.rmtree(stores.second)
        stores.second.mkdir()
        step += 1
    assert step > 15
    # The same while a damaged copy is replaced.
    step = 0
    while True:
        stores.damage(ids[0])
        ended = run_until(step)
        damaged = stores.verdicts().get(ids[0])
        assert damaged in ("ok", "failed")
        stores.run()
        converged()
        step += 1
        if ended:
            break
    assert step > 7


def test_what_its_site_removes_meanwhile_is_no_failure(stores: Stores) -> None:
    ids = stores.fill("ok", "ok")

    def at(step: str) -> None:
        if step == "source noted":
            shutil.rmtree(stores.filler.backups / ids[1], ignore_errors=True)

    done = stores.run(checkpoint=at)
    assert list(stores.verdicts()) == ids[:1] and stores.store().incoming() == []
    assert done.notes == [f"{ids[1]} was deleted from the other store during replication."]


def test_a_copy_that_is_being_read_is_exchanged_at_the_next_run(stores: Stores) -> None:
    (name,) = stores.fill("ok")
    stores.run()
    stores.damage(name)
    before = tree(Path(stores.store().backups_path))
    with stores.store().reading(name):
        assert codes(stores.refused()) == ["BEING_READ"]
        assert {path: before[path] for path in before} == tree(Path(stores.store().backups_path))
    stores.run()
    assert stores.verdicts() == {name: "ok"}


@pytest.mark.parametrize(("step", "code"), [("range landed", "OTHER_CORRUPT"), ("hashed", "DAMAGED")])
def test_bytes_that_are_damaged_before_or_after_they_are_hashed_never_count(
    stores: Stores, monkeypatch: pytest.MonkeyPatch, step: str, code: str
) -> None:
    def spoil_at(at: str) -> None:
        if at == step:
            spoil(next(stores.second.rglob("backup.bin")))

    read_back = replicate.check_files_against_manifest
    monkeypatch.setattr(
        replicate, "check_files_against_manifest", lambda *given: spoil_at("hashed") or read_back(*given)
    )
    stores.fill("ok")
    error = stores.refused(checkpoint=spoil_at)
    assert codes(error) == [code] and stores.verdicts() == {} and stores.store().incoming() == []


@pytest.mark.parametrize("number", [errno.EIO, errno.EPERM])
def test_a_copy_whose_place_cannot_be_written_stops_no_other(
    stores: Stores, monkeypatch: pytest.MonkeyPatch, number: int
) -> None:
    ids = stores.fill("ok", "ok", "ok")
    stores.run()
    (new,) = stores.fill("ok")
    for name in (ids[0], ids[2]):
        stores.damage(name)
    stuck = Path(stores.store().backups_path) / ids[2]
    with monkeypatch.context() as patch:
        failing(patch, os, "rename", f"{stuck}/", number)
        for run_id in ("1", "2"):
            error = stores.refused(run_id=run_id)
            assert codes(error) == ["TRANSFER_FAILED"] and str(stuck) in error.reasons[0].message
            assert "immutable" in error.reasons[0].remedy
            assert stores.verdicts() == {ids[0]: "ok", ids[1]: "ok", ids[2]: "failed", new: "ok"}
    stores.run()
    assert set(stores.verdicts().values()) == {"ok"} and os.listdir(stores.store().repairs_path) == []


def test_a_copy_that_cannot_be_recorded_is_here_and_is_recorded_by_the_next_run(stores: Stores) -> None:
    ids = stores.fill("ok", "ok")

    def full(step: str) -> None:
        if step == "recorded":
            raise OSError(errno.ENOSPC, "no space")

    assert codes(stores.refused(checkpoint=full)) == ["STORE_FULL"] and list(stores.verdicts()) == ids
    stores.run()
    assert set(stores.folded().backups) == {*ids} and "failed" not in stores.verdicts().values()


def test_events_of_an_older_release_that_say_nonsense_stop_nobody(stores: Stores) -> None:
    ids = stores.fill("ok", "ok", sealed=(SEALED,))
    path = stores.first / CLUSTER / "ledger.jsonl"
    for kind, subject, data in (
        ("verified", ids[0], {"verdict": "failed", "codes": 5}),
        ("shipped", ids[0][:-1], {"sealed_for": ["dr1"]}),
        ("pruned", ids[0][:-1], {"verdict": 5}),
        ("no_room", "key", {"newer": 5}),
        ("joined", "dr1", {"addresses": 5, "version": "5.4"}),
        ("observed_members", CLUSTER, {"members": [{"name": ["a"]}], "fingerprint": "f"}),
        ("restored", "dr1", {"fingerprint": FINGERPRINT, "backup": ids[0], "drill": "no"}),
    ):
        head = parse_event_log(path.read_bytes()).head
        with path.open("ab") as file:
            file.write(
                events.link_event(head, time=head.time, run_id="old", kind=kind, subject=subject, data=data).line()
            )
    assert stores.verdicts("first") == {ids[0]: "failed", ids[1]: "ok"}
    assert stores.do("backup_prune", "first", keep=1).removed == []
    stores.do("backup_verify", "first", run_id="v", report_only=True)
    # Only the valid event is copied, without its invalid field.
    assert stores.run().events == 1
    assert stores.folded().joins["dr1"]["version"] == "5.4" and "addresses" not in stores.folded().joins["dr1"]
    assert not stores.run().changed and stores.run().events == 0


def test_it_is_refused_while_another_run_has_the_store(stores: Stores) -> None:
    stores.fill("ok")
    stores.run()
    with stores.store().locked():
        assert [stores.refused(check=check).code for check in (False, True)] == ["LOCKED", "LOCKED"]


def test_a_copy_that_was_pruned_as_damaged_comes_again_if_the_other_store_has_it(stores: Stores) -> None:
    ids = stores.fill("ok", "ok", "ok")
    stores.run()
    shutil.rmtree(stores.filler.backups / ids[0])
    stores.damage(ids[0])
    assert codes(stores.refused()) == ["NO_OTHER_COPY"]
    stores.damage(ids[1])
    assert stores.do("backup_prune", keep=1, max_copies=1).removed == ids[:2]
    assert not stores.run(state="repaired").changed
    assert [(one["id"], one["action"]) for one in stores.run().backups] == [(ids[1], "bring")]


def test_what_a_killed_prune_unpublished_is_not_brought(stores: Stores) -> None:
    ids = stores.fill("ok", "ok")
    stores.run()
    stores.do("backup_verify", run_id="v", report_only=True)
    backup = Path(stores.store().backups_path, ids[0])
    (backup / "manifest.json").rename(backup / "removed.json")
    assert not any(item["published"] for item in stores.run(run_id="2").backups)


# -- a failure does not stop the rest of the run -----------------------------------------------------------------------
def test_f13_a_second_store_makes_room_for_a_larger_backup(stores: Stores, monkeypatch: pytest.MonkeyPatch) -> None:
    """The second store records a backup that does not fit, and the advised pruning makes room for it."""
    stores.fill(*["ok"] * 5, files=(("x", b"x" * 1000),))
    stores.run()
    for name in stores.verdicts():
        stores.do("backup_verify", ids=[name], run_id="v", report_only=True)
    (large,) = stores.fill("ok", files=(("x", b"x" * 2000),))
    disk(monkeypatch, 6200)
    for _again in range(2):
        error = stores.refused()
        assert error.code == "STORE_FULL" and "-e dsm_store_group=dsm_second_store" in error.reasons[0].remedy
        told = [event for event in stores.store().ledger.require_intact().events if event.kind == "no_room"]
        assert [(event.subject, event.data["bytes"]) for event in told] == [(large, 2200)]
    stores.do("backup_prune", keep=2, accept=["STORE_FULL"])
    stores.run()
    assert large in stores.verdicts() and len(stores.verdicts()) == 5


def test_f28_one_manifest_there_that_cannot_be_read_stops_no_other(
    stores: Stores, monkeypatch: pytest.MonkeyPatch
) -> None:
    ids = stores.fill("ok", "ok", "ok")
    failing(monkeypatch, endpoint.LocalSession, "read", f"{ids[0]}/manifest.json", errno.EIO)
    assert codes(stores.refused()) == ["OTHER_UNCLEAR"] and list(stores.verdicts()) == ids[1:]


def test_f28_a_bundle_there_that_cannot_be_read_stops_nothing(stores: Stores, monkeypatch: pytest.MonkeyPatch) -> None:
    ids = stores.fill("ok")
    first, second = stores.escrow(b"1").id, stores.escrow(b"2").id
    failing(monkeypatch, endpoint.LocalSession, "read", f"{first}/part.json", errno.EIO)
    error = stores.refused()
    assert codes(error) == ["OTHER_UNREADABLE"] and len(error.reasons) == 1
    assert list(stores.verdicts()) == ids and os.listdir(stores.second / CLUSTER / "config") == [second]


def test_f28_a_bundle_whose_place_cannot_be_written_stops_no_backup(
    stores: Stores, monkeypatch: pytest.MonkeyPatch
) -> None:
    ids = stores.fill("ok", "ok")
    stores.escrow()
    failing(monkeypatch, os, "mkdir", f"{stores.second}/{CLUSTER}/config", errno.EIO)
    stores.refused()
    assert list(stores.verdicts()) == ids


def test_f18_the_other_site_was_seen_also_where_a_repair_cannot_be_tidied_up(
    stores: Stores, monkeypatch: pytest.MonkeyPatch
) -> None:
    (name,) = stores.fill("ok")
    stores.run()
    (stores.second / CLUSTER / "repair" / name).mkdir(parents=True)
    (stores.second / CLUSTER / "other.json").unlink()
    failing(monkeypatch, shutil, "rmtree", "/repair/", errno.EPERM)
    assert "sites" in stores.refused().details and (stores.second / CLUSTER / "other.json").exists()

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults during transfers, and damage to backups in the store."""

from __future__ import annotations

import errno
import hashlib
import os
import random
import shutil
import socket
import subprocess
import threading
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from many_backups import failing

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    FINGERPRINT,
    MEBI,
    PATIENCE,
    RANGE,
    SHIPPING,
    Proxy,
    Result,
    Site,
    Sshd,
    await_that,
    before_listing,
    killed,
    leave_free,
    spoil,
    through,
    tree,
    watched,
)

# -- the link ------------------------------------------------------------------------------------------------------


def test_f11_twenty_cuts_of_one_transfer(
    site: Site, proxy: Callable[..., Proxy], small_ranges: None, impatient: None
) -> None:
    size = 8 * MEBI
    path = site.blob(size=size)
    choose = random.Random(11)
    # Together, the cuts come before the end of the file, so that each of them happens.
    cuts = iter([choose.randrange(50_000, 400_000) for _index in range(20)])
    limits: dict[int, int] = {}

    def cut(seen: int, data: bytes) -> bytes | None:
        if link.connections not in limits:
            limits[link.connections] = next(cuts, 1 << 40)
        return None if seen + len(data) > limits[link.connections] else data

    link = proxy(site.sshd.port, cut)
    fails = 0
    while True:
        try:
            result = site.run(sources=[through(site, link)])
            break
        except DsmError as error:
            assert {reason.code for reason in error.reasons} <= {"CONNECTION_LOST", "SSH_REFUSED"}, error
            assert not site.published()
            fails += 1
            assert fails < 21
    assert link.connections > 20
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
    assert site.verdicts() == ["ok"]


def test_f10_a_bit_flipped_in_flight_never_lands(site: Site, proxy: Callable[..., Proxy], small_ranges: None) -> None:
    path = site.blob()
    flipped: list[int] = []

    def flip(seen: int, data: bytes) -> bytes:
        at = 1_000_000 - seen
        if not flipped and 0 <= at < len(data):
            flipped.append(link.connections)
            return data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :]
        return data

    link = proxy(site.sshd.port, flip)
    result = site.run(sources=[through(site, link)], workers=1)
    assert flipped == [1] and link.connections == 2, "the flipped bit went unnoticed"
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


def test_f11_a_stalled_link_is_given_up(
    site: Site, proxy: Callable[..., Proxy], impatient: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    site.blob()
    wake = threading.Event()
    stalled = threading.Event()

    def stall(seen: int, data: bytes) -> bytes:
        # After the stall only the small packets of an SSH handshake pass.
        if seen > 500_000 or (stalled.is_set() and len(data) > 3000):
            stalled.set()
            wake.wait(2 * PATIENCE)
        return data

    link = proxy(site.sshd.port, stall)
    codes = site.refused(sources=[through(site, link)], stall_timeout=0.5)
    wake.set()
    assert stalled.is_set() and codes == ["STALLED"]
    assert not site.published() and site.incoming, "what landed is kept"


@pytest.mark.parametrize("landed", [1, 30])
def test_f11_sshd_dies_and_comes_back(
    site: Site, own_server: Callable[..., Sshd], small_ranges: None, impatient: None, landed: int
) -> None:
    path = site.blob(size=6 * MEBI)
    site.sshd = own_server()
    steps = []

    def step(name: str) -> None:
        steps.append(name)
        if steps.count("range landed") == landed and name == "range landed":
            site.sshd.stop()

    assert set(site.refused(step, workers=1)) <= {"SSH_REFUSED", "CONNECTION_LOST"}
    site.sshd.start()
    result = site.run()
    assert result.bytes <= 6 * MEBI - landed * RANGE
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


def test_f11_a_source_that_takes_one_connection_only_is_enough(
    site: Site, proxy: Callable[..., Proxy], small_ranges: None
) -> None:
    """The proxy accepts a second connection and closes it, as sshd does when MaxStartups is exceeded."""
    path = site.blob()
    open_now: list[socket.socket] = []
    link = proxy(site.sshd.port, lambda _seen, data: data)
    create = socket.create_connection

    def one_at_a_time(address: Any, *arguments: Any) -> socket.socket:
        if address[1] == site.sshd.port and [item for item in open_now if item.fileno() >= 0]:
            raise ConnectionRefusedError
        made = create(address, *arguments)
        open_now.append(made)
        return made

    link.connect = one_at_a_time
    result = site.run(sources=[through(site, link)])
    assert result.workers == 1
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


def test_f11_a_source_that_lets_few_log_in_at_the_same_time_is_enough(
    site: Site, own_server: Callable[..., Sshd], small_ranges: None
) -> None:
    """Seven connections log in together, as for a large backup, and exceed MaxStartups."""
    path = site.blob()
    site.sshd = own_server("MaxStartups 1", "LogLevel VERBOSE")

    def step(name: str) -> None:
        if name == "range landed":
            await_that(lambda: "MaxStartups" in (site.sshd.directory / "log").read_text(), "no login was refused")

    result = site.run(step, workers=8)
    assert 1 <= result.workers <= 8
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


# -- the source ----------------------------------------------------------------------------------------------------


CHANGES: dict[str, Callable[[Path], object]] = {
    "rewritten": lambda path: path.write_bytes(b"y" * path.stat().st_size),
    "appended": lambda path: os.truncate(path, path.stat().st_size + 4),
    "truncated": lambda path: os.truncate(path, 1000),
    "replaced": lambda path: os.replace(shutil.copy(path, path.parent.parent), path),
    "removed": Path.unlink,
}


@pytest.mark.parametrize("how", CHANGES)
def test_f12_a_source_that_changes_while_it_is_read_is_never_published(
    site: Site, how: str, small_ranges: None
) -> None:
    path, changes = site.blob(), [CHANGES[how]]
    assert site.refused(lambda step: step == "range landed" and changes and changes.pop()(path)) == ["SOURCE_CHANGED"]
    assert not site.published() and not site.incoming
    if how != "removed":
        site.at(path, 300)
        assert site.run().backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


def test_f12_attempts_never_mix_two_versions_of_a_file(site: Site, small_ranges: None) -> None:
    path = site.blob()
    interrupt(site, 20)
    assert site.incoming
    path.write_bytes(random.Random(8).randbytes(path.stat().st_size))
    site.at(path, 300)
    result = site.run()
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
    assert any("its source has changed" in note for note in result.notes)
    assert result.bytes == 3 * MEBI and not site.incoming and result.backups[0]["sequence"] == 2


def test_a_drop_box_below_a_link_works_and_a_link_inside_it_is_not_followed(site: Site) -> None:
    site.blob("20261122/data.bin", 1000)
    (site.source.parent / "srv").symlink_to(site.source)
    source = {"path": f"{site.source.parent}/srv/*"}
    site.blob("../secret/data.bin", 1000)

    def swap(name: str) -> None:
        if name == "source noted":
            (site.source / "20261122").rename(site.source.parent / "aside")
            (site.source / "20261122").symlink_to(site.source.parent / "secret")

    assert site.refused(checkpoint=swap, sources=[source]) == ["SOURCE_CHANGED"] and not site.published()
    (site.source / "20261122").unlink()
    (site.source.parent / "aside").rename(site.source / "20261122")
    assert site.run(sources=[source]).changed


# -- death ---------------------------------------------------------------------------------------------------------


def interrupt(site: Site, landed: int, **changes: Any) -> None:
    """Kill a run when this number of ranges has landed and is in the journal."""
    assert killed(partial(site.run, workers=1, **changes), "range landed", landed)


@pytest.mark.parametrize("step", SHIPPING)
def test_f09_killed_at_every_step_and_run_again(site: Site, step: str, small_ranges: None) -> None:
    path = site.blob(size=MEBI)
    assert killed(partial(site.run, workers=1), step), "the step was never reached"
    assert all(item.archive and item.archive.sha256 for item in site.published().values())
    result = site.run()
    (backup,) = result.backups
    assert backup["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
    assert backup["already"] == (step in ("manifest written", "incoming removed", "recorded"))
    assert not site.incoming
    assert not (site.cluster / "lock").exists()
    assert len(list((site.cluster / "backups").iterdir())) == 1
    chain = ClusterStore.require(str(site.store), fingerprint=FINGERPRINT).ledger.require_intact()
    assert [event.kind for event in chain.events].count("shipped") == 1
    assert site.verdicts() == ["ok"]


def test_f12_a_delivery_that_vanished_while_it_was_waited_for_is_told(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = site.deliver("gone.tar.gz", age=0)
    site.deliver("there.tar.gz", age=900)
    before_listing(monkeypatch, site.source, lambda count: count == 2 and path.unlink())
    result = site.ship(quiet=1, patience=10)
    assert result.codes == ["SOURCE_CHANGED"] and "gone.tar.gz disappeared" in result.output, result.output
    assert len(site.published()) == 1


# -- two at once ---------------------------------------------------------------------------------------------------


def test_f08_no_other_run_changes_the_store_while_one_ships(site: Site) -> None:
    site.blob()
    others: list[Result] = []

    def step(name: str) -> None:
        if name == "source noted":
            others.extend([site.ship(), site.ship(check=True), site.do("backup_prune", keep=1)])

    assert site.run(step).changed and [one.error_code for one in others] == ["LOCKED"] * 3


# -- the disk ------------------------------------------------------------------------------------------------------


def test_f13_what_an_unfinished_transfer_has_not_written_yet_is_not_counted_as_room(
    site: Site, tiny: Callable[..., None], small_ranges: None
) -> None:
    """An unfinished file is sparse: it has its full length from the start."""
    tiny(site.store, 6 * 1024)
    site.blob()
    interrupt(site, 24)
    # 24 ranges are missing, and there is room for 16. This would be enough if the file had no holes.
    leave_free(site.store, 16 * RANGE)
    steps: list[str] = []
    assert site.refused(steps.append) == ["STORE_FULL"]
    assert "range landed" not in steps, "it was refused only when the disk was full"
    assert site.incoming, "what had landed is kept"
    leave_free(site.store, 3 * MEBI)
    assert site.run().bytes < 3 * MEBI


def test_f13_what_is_left_of_a_dead_source_goes_when_its_room_is_needed_and_not_before(
    site: Site, tiny: Callable[..., None], small_ranges: None
) -> None:
    """The disk of one source dies during a transfer, and another source continues to deliver."""
    tiny(site.store, 6 * 1024)
    dead = site.blob("../dead/a.bin", 4 * MEBI, 900).parent.resolve()
    interrupt(site, 40, sources=[site.sshd.login(path=f"{dead}/*")])
    (left,) = site.incoming
    sources = [site.sshd.login(path=f"{directory}/*") for directory in (dead, site.source)]
    dead.rename(dead.parent / "away")
    site.blob("b.bin", MEBI, 600)
    assert site.ship(sources=sources).codes == ["SOURCE_UNREADABLE"]
    assert len(site.published()) == 1 and site.incoming == [left]
    site.blob("c.bin", 3 * MEBI, 300)
    result = site.ship(sources=sources)
    assert result.codes == ["SOURCE_UNREADABLE"] and len(site.published()) == 2 and not site.incoming
    assert left.name in result.output and "its space is needed" in result.output


def test_f13_what_is_refused_now_goes_on_where_it_was(site: Site, small_ranges: None) -> None:
    """Another backup is shipped in between, and the store has room for both."""
    path = site.blob()
    content, times = path.read_bytes(), path.stat()
    interrupt(site, 44)
    path.write_bytes(b"")
    site.blob("earlier.bin", 300_000, age=900)
    assert site.ship().codes == ["ZERO_LENGTH"]
    assert len(site.published()) == 1 and len(site.incoming) == 1
    path.write_bytes(content)
    os.utime(path, ns=(times.st_atime_ns, times.st_mtime_ns))
    assert site.run().bytes < 3 * MEBI and len(site.published()) == 2 and not site.incoming


def test_f13_a_store_without_a_free_byte_recovers_with_the_override(site: Site, tiny: Callable[..., None]) -> None:
    """Pruning works on a full file system, and then the next backup is shipped."""
    tiny(site.store, 6 * 1024)
    for number in range(4):
        site.deliver(f"backup{number}.tar.gz", size=MEBI, age=900 - number)
    assert site.ship().changed and site.verdicts() == ["ok"] * 4
    known = set(site.published())
    site.deliver("backup9.tar.gz", size=MEBI + 300_000)
    leave_free(site.store, 0)
    assert os.statvfs(site.store).f_bavail == 0
    for _hour in range(3):
        assert site.ship().error_code == "STORE_FULL"
        result = site.do("backup_prune", keep=2, accept=["STORE_FULL"])
        assert not result.failed and result.verified_after >= 2, result.output
        if site.ship().changed:
            break
    assert set(site.published()) - known and len(known & set(site.published())) >= 2
    assert set(site.verdicts()) == {"ok"}


def test_f28_a_store_that_became_read_only_is_told(site: Site, tiny: Callable[..., None]) -> None:
    """The kernel remounts a file system read-only when its disk fails."""
    tiny(site.store, 6 * 1024)
    site.deliver("first.tar.gz", age=900)
    assert site.ship().changed
    known = sorted(site.published())
    site.deliver("second.tar.gz")
    subprocess.run(["mount", "-o", "remount,ro", str(site.store)], check=True)
    for result in (
        site.ship(run_id="run-2"),
        site.do("backup_prune", keep=1),
        site.do("backup_verify"),
        site.do("ledger", state="appended", kind="joined", subject="dr1"),
    ):
        assert result.failed and "STORE_UNWRITABLE" in result.codes and "dmesg" in result.remedy, result.output
    assert sorted(site.published()) == known
    assert not site.stage().failed
    subprocess.run(["mount", "-o", "remount,rw", str(site.store)], check=True)
    assert site.ship(run_id="run-3").changed and len(site.published()) == 2


@pytest.mark.parametrize(("number", "code"), [(errno.EROFS, "STORE_UNWRITABLE"), (errno.EIO, "TRANSFER_FAILED")])
def test_f28_a_backup_whose_place_cannot_be_written_stops_no_other(
    site: Site, small_ranges: None, monkeypatch: pytest.MonkeyPatch, number: int, code: str
) -> None:
    """The transferred data of that backup is kept for the next run."""
    site.deliver("first.tar.gz", age=900)
    second = site.deliver("second.tar.gz")
    with monkeypatch.context() as patch:
        failing(patch, os, "rename", "00000001-", number)
        assert site.refused() == [code]
    (published,) = site.published().values()
    assert published.source["path"] == str(second) and len(site.incoming) == 1
    assert site.run(run_id="run-2").bytes == 0 and len(site.published()) == 2


@pytest.mark.parametrize("meanwhile", [False, True])
def test_f13_a_node_that_is_full_keeps_nothing(site: Site, tiny: Callable[..., None], meanwhile: bool) -> None:
    site.blob()
    site.ship()
    tiny(site.node.parent, 4096 if meanwhile else 1024)
    with watched(lambda step: step == "node directory made" and leave_free(site.node.parent, 2 * MEBI)):
        result = site.stage()
    assert result.error_code == "NODE_FULL" and result.remedy, result.output
    assert site.node.exists() == meanwhile and not list(site.node.glob("*"))


# -- at rest -------------------------------------------------------------------------------------------------------


@pytest.fixture
def kept(site: Site) -> Site:
    """A store with three backups: a file, a directory, a file."""
    site.blob("one.tar.gz", 9000, 900)
    for name in ("a", "b"):
        site.blob(f"two/dc1-n1/{name}", 5000, 800)
    site.deliver("three.tar.gz", age=700)
    assert site.ship().changed
    return site


def middle(site: Site) -> Path:
    return sorted((site.cluster / "backups").iterdir())[1]


DAMAGES: dict[str, tuple[Callable[[Path], Any], str]] = {
    "flipped bit": (lambda path: spoil(path / "data" / "dc1-n1" / "a"), "CORRUPT"),
    "no data": (lambda path: shutil.rmtree(path / "data"), "UNREADABLE"),
    "cut manifest": (lambda path: os.truncate(path / "manifest.json", 300), "UNREADABLE"),
    "strange name": (lambda path: path.rename(path.parent / "00000002-yesterday"), "UNKNOWN"),
}


@pytest.mark.parametrize("name", DAMAGES)
def test_f23_f24_damage_is_found_reported_and_shipped_again(kept: Site, name: str) -> None:
    damage, code = DAMAGES[name]
    damage(middle(kept))
    result = kept.do("backup_verify")
    assert result.failed and code in result.codes, result.output
    assert sorted(item["verdict"] for item in result.details["verdicts"]) == ["failed", "ok", "ok"]
    listed = kept.do("backup_info")
    assert [item["verdict"] for item in listed.backups].count("failed") == 1
    again = kept.ship(run_id="run-2")
    assert again.changed and [item["already"] for item in again.backups] == [True, False, True], again.output
    assert kept.verdicts().count("ok") == 3
    newest = kept.do("backup_verify", newest=True)
    assert [item["verdict"] for item in newest.verdicts] == ["ok"]


def test_a_broken_ledger_does_not_stop_shipping_and_is_told(kept: Site) -> None:
    ledger = kept.cluster / "ledger.jsonl"
    ledger.write_bytes(ledger.read_bytes().replace(b"shipped", b"skipped", 1))
    kept.deliver("four.tar.gz", age=300)
    result = kept.ship()
    assert result.failed and result.codes == ["LEDGER_BROKEN"] and len(kept.published()) == 4
    assert not kept.ship(accept=["LEDGER_BROKEN"]).failed
    for state in ("verified", "appended"):
        answer = kept.do("ledger", state=state, kind="joined", subject="dr1")
        assert answer.failed and answer.error_code == "LEDGER_BROKEN" and answer.remedy
    assert kept.do("ledger").problems


def test_staging_refuses_a_damaged_copy(kept: Site) -> None:
    spoil(middle(kept) / "data" / "dc1-n1" / "a")
    result = kept.stage(id=middle(kept).name)
    assert result.error_code == "CORRUPT" and result.remedy and not tree(kept.node), result.output
    assert kept.stage(id="00000009-20261122T000000Z").error_code == "NOT_PUBLISHED"
    for path in ("relative", "/dev/null/nowhere"):
        assert kept.stage(push=kept.sshd.login(path=path)).error_code == "BAD_TARGET"


def test_f14_what_killed_stagings_left_on_the_node_goes_and_is_counted_as_room(
    site: Site, tiny: Callable[..., None], tmp_path: Path
) -> None:
    site.blob()
    (name,) = (item["id"] for item in site.ship().backups)
    target = site.node
    tiny(target, 5 * 1024)
    outside = tmp_path / "outside"
    outside.mkdir()
    (outside / "kept").write_bytes(b"kept")
    ids = {"own": name, "old": "00000007-20260101T000000Z", "young": "00000008-20260101T000000Z"}
    for which, backup_id in ids.items():
        data = target / f".{backup_id}.incoming" / "data"
        data.mkdir(parents=True)
        (data / "half").write_bytes(bytes(100_000 if which == "young" else 2_000_000))
        if which == "own":
            (data / "left over").symlink_to(outside)
        if which == "old":
            for path in (data / "half", data, data.parent):
                os.utime(path, (1, 1))
    strangers = [target / ".mine.incoming", target / "00000009-20260101T000000Z.incoming"]
    for path in strangers:
        path.mkdir()
        os.utime(path, (1, 1))
    # A run never leaves a link, so this one is not deleted.
    link = target / ".00000006-20260101T000000Z.incoming"
    link.symlink_to(outside)
    os.utime(link, (1, 1), follow_symlinks=False)
    before = tree(target)
    planned = site.stage(check=True)
    assert planned.changed and tree(target) == before
    done = site.stage()
    assert done.changed, done.output
    young = target / f".{ids['young']}.incoming"
    assert sorted(target.iterdir()) == sorted([target / name, young, link, *strangers])
    assert (outside / "kept").exists() and not site.stage().changed


# -- to the node -----------------------------------------------------------------------------------------------------


def test_f11_staging_over_a_link_that_is_cut(site: Site, proxy: Callable[..., Proxy], impatient: None) -> None:
    path = site.blob(size=8 * MEBI)
    site.ship()
    # Cut after a few confirmed writes.
    link = proxy(site.sshd.port, lambda seen, data: None if seen > 4_500 and link.connections < 3 else data)
    result = site.stage(push={**through(site, link), "path": str(site.node)})
    assert result.changed, result.output
    assert link.connections == 3, "each lost connection is built again, once"
    assert (site.node / result.staged["id"] / "data" / path.name).read_bytes() == path.read_bytes()
    assert not site.stage().changed


def test_a_tree_with_empty_files_is_staged_whole(site: Site) -> None:
    for number in range(40):
        site.blob(f"t/a/file {number}", number)
    site.blob("t/a/b/-x", 1)
    shipped = site.ship(accept=["ZERO_LENGTH_PART"])
    assert shipped.changed, shipped.output
    delivered = tree(site.source / "t")
    # A program would take this name for an option.
    delivered["a/b/_x"] = delivered.pop("a/b/-x")
    assert tree(site.node / site.stage().staged["id"] / "data") == delivered


def test_wrong_use_directories_without_end_on_the_node_end_in_no_traceback(site: Site) -> None:
    archive = site.deliver()
    (name,) = (item["id"] for item in site.ship().backups)
    target = site.node
    assert site.stage().changed
    # pytest cleans up with shutil.rmtree, which fails at about 900 nested directories.
    deep = "/".join("d" * 600)
    for top in (target / name / "data", target / f".{name}.incoming" / "data"):
        (target / name / "data" / "stray").touch()
        subprocess.run(["mkdir", "-p", top / deep], check=True)
        refused = site.stage()
        assert refused.error_code == "BAD_TARGET" and refused.remedy, refused.output
        assert (top / deep).exists() and (target / name / "data" / archive.name).exists()
        subprocess.run(["rm", "-r", top / "d"], check=True)
    assert site.stage().changed
    assert [path.name for path in (target / name / "data").iterdir()] == [archive.name]


def test_f28_what_a_dead_run_left_and_cannot_be_removed_stops_no_backup(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    """One leftover belongs to a published backup, the other one to no known delivery."""
    site.deliver()
    (published,) = site.run().backups
    for name in (published["id"], "00000009-20260101T000000Z"):
        (site.cluster / "incoming" / name).mkdir(parents=True)
        failing(monkeypatch, shutil, "rmtree", f"/incoming/{name}", errno.EPERM)
    site.deliver("second.tar.gz")
    assert site.refused() == ["CLEANUP_FAILED"] * 2 and len(site.published()) == 2


def test_f12_two_local_files_are_not_mixed_where_the_leftover_cannot_be_removed(
    site: Site, small_ranges: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = site.blob()
    times = path.stat()
    local = [{"path": f"{site.source}/*"}]
    interrupt(site, 24, sources=local)
    other = site.source.parent / "other"
    other.write_bytes(random.Random(8).randbytes(times.st_size))
    os.utime(other, ns=(times.st_atime_ns, times.st_mtime_ns))
    other.replace(path)
    (left,) = site.incoming
    failing(monkeypatch, shutil, "rmtree", f"/incoming/{left.name}", errno.EPERM)
    assert site.refused(sources=local)
    (manifest,) = site.published().values()
    assert manifest.files[0].sha256 == hashlib.sha256(path.read_bytes()).hexdigest()


def test_f28_one_leftover_that_cannot_be_removed_stops_none_that_was_killed_while_it_was_published(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    site.deliver()
    (published,) = site.run().backups
    site.deliver("second.tar.gz", 9000, age=700)
    assert killed(partial(site.run, workers=1), "data moved")
    (site.cluster / "incoming" / published["id"]).mkdir(parents=True)
    failing(monkeypatch, shutil, "rmtree", f"/incoming/{published['id']}", errno.EPERM)
    assert site.refused()
    assert len(site.published()) == 2

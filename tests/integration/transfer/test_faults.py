# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults during transfers, and damage to backups in the store."""

from __future__ import annotations

import contextlib
import errno
import hashlib
import itertools
import os
import random
import shutil
import signal
import socket
import subprocess
import threading
import time
from pathlib import Path
from typing import Any, Callable, Iterator

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    FINGERPRINT,
    PATIENCE,
    RANGE,
    Proxy,
    Site,
    Sshd,
    await_that,
    before_listing,
    run_module,
    staging,
    through,
    tree,
    watched,
)

MEBI = 1 << 20


def verified(site: Site) -> list[str]:
    """Verify the store, and return the verdict of each backup."""
    result = run_module("backup_verify", {"store": str(site.store), "report_only": True})
    return [item["verdict"] for item in result.verdicts]


#: Workers of a transfer. The unfinished data of each of them may be sent again.
WORKERS = 2


def big(site: Site, size: int = 3 * MEBI) -> Path:
    """Deliver a file of many ranges in no known format."""
    path = site.source / "backup.bin"
    path.write_bytes(random.Random(7).randbytes(size))
    site.at(path, 600)
    return path


# -- the link ------------------------------------------------------------------------------------------------------


def test_f11_twenty_cuts_of_one_transfer(
    site: Site, proxy: Callable[..., Proxy], small_ranges: None, impatient: None
) -> None:
    size = 8 * MEBI
    path = big(site, size)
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
            result = site.run(sources=[through(site, link)], workers=WORKERS)
            break
        except DsmError as error:
            assert {reason.code for reason in error.reasons} <= {"CONNECTION_LOST", "SSH_REFUSED"}, error
            assert not site.published()
            fails += 1
            assert fails < 21
    assert link.connections > 20
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
    assert verified(site) == ["ok"]


def test_f10_a_bit_flipped_in_flight_never_lands(site: Site, proxy: Callable[..., Proxy], small_ranges: None) -> None:
    path = big(site)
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
    big(site)
    wake = threading.Event()
    stalled = threading.Event()

    def stall(seen: int, data: bytes) -> bytes:
        # After the stall only the small packets of an SSH handshake pass.
        if seen > 500_000 or (stalled.is_set() and len(data) > 3000):
            stalled.set()
            wake.wait(2 * PATIENCE)
        return data

    link = proxy(site.sshd.port, stall)
    with pytest.raises(DsmError) as caught:
        site.run(sources=[through(site, link)], stall_timeout=0.5)
    wake.set()
    assert stalled.is_set()
    assert [reason.code for reason in caught.value.reasons] == ["STALLED"]
    assert not site.published() and site.incoming, "what landed is kept"


@pytest.mark.parametrize("landed", [1, 30])
def test_f11_sshd_dies_and_comes_back(
    site: Site, own_server: Callable[..., Sshd], small_ranges: None, impatient: None, landed: int
) -> None:
    path = big(site, 6 * MEBI)
    site.sshd = own_server()
    steps = []

    def step(name: str) -> None:
        steps.append(name)
        if steps.count("range landed") == landed and name == "range landed":
            site.sshd.stop()

    with pytest.raises(DsmError) as caught:
        site.run(checkpoint=step, workers=1)
    assert {reason.code for reason in caught.value.reasons} <= {"SSH_REFUSED", "CONNECTION_LOST"}
    site.sshd.start()
    result = site.run()
    assert result.bytes <= 6 * MEBI - landed * RANGE
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


def test_f11_a_source_that_takes_one_connection_only_is_enough(
    site: Site, proxy: Callable[..., Proxy], small_ranges: None
) -> None:
    """The proxy accepts a second connection and closes it, as sshd does when MaxStartups is exceeded."""
    path = big(site)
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
    site: Site,
    own_server: Callable[..., Sshd],
    small_ranges: None,
) -> None:
    """Seven connections log in together, as for a large backup, and exceed MaxStartups."""
    path = big(site)
    site.sshd = own_server("MaxStartups 1", "LogLevel VERBOSE")

    def step(name: str) -> None:
        if name == "range landed":
            await_that(lambda: "MaxStartups" in (site.sshd.directory / "log").read_text(), "no login was refused")

    result = site.run(step, workers=8)
    assert 1 <= result.workers <= 8
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


# -- the source ----------------------------------------------------------------------------------------------------


def test_f12_a_local_file_that_another_of_its_size_and_time_replaces_is_no_mixture_of_both(
    site: Site, small_ranges: None
) -> None:
    path = big(site)
    other = site.source.parent / "other"
    other.write_bytes(random.Random(9).randbytes(path.stat().st_size))

    def replaced(name: str) -> None:
        if name == "range landed" and other.exists():
            os.utime(other, (path.stat().st_mtime,) * 2)
            other.replace(path)

    assert (
        site.refused(replaced, sources=[{"path": f"{site.source}/*"}], workers=1) == ["SOURCE_CHANGED"]
        and not site.published()
    )
    result = site.run(sources=[{"path": f"{site.source}/*"}])
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


@pytest.mark.parametrize("how", ["rewritten", "appended", "truncated", "replaced", "removed"])
def test_f12_a_source_that_changes_while_it_is_read_is_never_published(
    site: Site, how: str, small_ranges: None
) -> None:
    path = big(site)
    done = []

    def step(name: str) -> None:
        if name != "range landed" or done:
            return
        done.append(name)
        if how == "rewritten":
            path.write_bytes(b"y" * path.stat().st_size)
        elif how == "appended":
            with open(path, "ab") as file:
                file.write(b"more")
        elif how == "truncated":
            os.truncate(path, 1000)
        elif how == "replaced":
            (site.source.parent / "new").write_bytes(b"z" * path.stat().st_size)
            os.replace(site.source.parent / "new", path)
        else:
            path.unlink()

    assert site.refused(checkpoint=step) == ["SOURCE_CHANGED"]
    assert not site.published() and not site.incoming
    if how != "removed":
        site.at(path, 300)
        result = site.run()
        assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


def test_f12_attempts_never_mix_two_versions_of_a_file(site: Site, small_ranges: None) -> None:
    path = big(site)
    interrupt(site, 20)
    assert site.incoming
    path.write_bytes(random.Random(8).randbytes(path.stat().st_size))
    site.at(path, 300)
    result = site.run()
    assert result.backups[0]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
    assert any("no longer the same" in note for note in result.notes)
    assert result.bytes == 3 * MEBI and not site.incoming


def test_a_drop_box_below_a_link_works_and_a_link_inside_it_is_not_followed(site: Site) -> None:
    (site.source / "20261122").mkdir()
    (site.source / "20261122" / "data.bin").write_bytes(b"x" * 1000)
    site.at(site.source / "20261122" / "data.bin", 600)
    (site.source.parent / "srv").symlink_to(site.source)
    source = {"path": f"{site.source.parent}/srv/*"}
    (site.source.parent / "secret").mkdir()
    (site.source.parent / "secret" / "data.bin").write_bytes(b"s" * 1000)
    site.at(site.source.parent / "secret" / "data.bin", 600)

    def swap(name: str) -> None:
        if name == "source noted":
            (site.source / "20261122").rename(site.source.parent / "aside")
            (site.source / "20261122").symlink_to(site.source.parent / "secret")

    assert site.refused(checkpoint=swap, sources=[source]) == ["SOURCE_CHANGED"] and not site.published()
    (site.source / "20261122").unlink()
    (site.source.parent / "aside").rename(site.source / "20261122")
    assert site.run(sources=[source]).changed


# -- death ---------------------------------------------------------------------------------------------------------


def kill_at(site: Site, name: str, after: int = 0, **changes: Any) -> bool:
    """Ship in a child process and kill it at a step, ``after`` so many of that name. Returns whether it was."""
    passed = itertools.count()

    def step(current: str) -> None:
        if current == name and next(passed) == after:
            os.kill(os.getpid(), signal.SIGKILL)

    child = os.fork()
    if child == 0:
        try:
            site.run(checkpoint=step, workers=1, **changes)
        finally:
            os._exit(0)
    _pid, status = os.waitpid(child, 0)
    return os.WIFSIGNALED(status)


def interrupt(site: Site, landed: int, **changes: Any) -> None:
    """Kill a run when this number of ranges has landed and is in the journal."""
    assert kill_at(site, "range landed", landed, **changes)


STEPS = [
    "cluster directory",
    "store.json",
    "incoming made",
    "source noted",
    "range landed",
    "pulled",
    "directory made",
    "data moved",
    "manifest written",
    "incoming removed",
    "recorded",
]


@pytest.mark.parametrize("step", STEPS)
def test_f09_killed_at_every_step_and_run_again(site: Site, step: str, small_ranges: None) -> None:
    path = big(site, MEBI)
    assert kill_at(site, step), "the step was never reached"
    assert all(item.archive and item.archive.sha256 for item in site.published().values())
    result = site.run()
    (backup,) = result.backups
    assert backup["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
    assert backup["already"] == (step in ("manifest written", "incoming removed", "recorded"))
    assert not site.incoming
    assert not (site.cluster / "lock").exists()
    assert len(list((site.cluster / "backups").iterdir())) == 1
    chain = ClusterStore.require(str(site.store), fingerprint=FINGERPRINT).ledger.trusted()
    assert [event.kind for event in chain.events].count("shipped") == 1
    assert verified(site) == ["ok"]


def test_f12_a_delivery_that_vanished_while_it_was_waited_for_is_told(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = site.deliver("gone.tar.gz", age=0)
    site.deliver("there.tar.gz", age=900)
    before_listing(monkeypatch, site.source, lambda count: count == 2 and path.unlink())
    result = site.ship(quiet=1, patience=10)
    assert result.codes == ["SOURCE_CHANGED"] and "gone.tar.gz vanished" in result.output, result.output
    assert len(site.published()) == 1


# -- two at once ---------------------------------------------------------------------------------------------------


def test_f08_a_second_shipper_is_refused_while_the_first_lives_and_takes_over_when_it_died(site: Site) -> None:
    big(site)
    ready, leave = os.pipe(), os.pipe()
    child = os.fork()
    if child == 0:
        try:

            def step(name: str) -> None:
                if name == "source noted":
                    os.write(ready[1], b"x")
                    os.read(leave[0], 1)

            site.run(checkpoint=step)
        finally:
            os._exit(0)
    os.close(ready[1])
    assert os.read(ready[0], 1) == b"x"
    for check in (False, True):
        refused = site.ship(check=check)
        assert refused.error_code == "LOCKED", refused.output
    assert run_module("backup_prune", {"store": str(site.store), "keep": 1}).error_code == "LOCKED"
    os.kill(child, signal.SIGKILL)
    os.waitpid(child, 0)
    result = site.ship()
    assert result.changed, result.output
    assert verified(site) == ["ok"]


# -- the disk ------------------------------------------------------------------------------------------------------


@pytest.fixture
def tiny(site: Site) -> Iterator[Callable[[int], None]]:
    """Return a function that mounts a file system of the given size in KiB as the store."""
    if os.geteuid() != 0:
        pytest.skip("needs root to mount")

    def mount(kibibytes: int) -> None:
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={kibibytes}k", "tmpfs", str(site.store)], check=True)

    yield mount
    subprocess.run(["umount", str(site.store)], check=False, capture_output=True)


def test_f13_what_an_unfinished_transfer_has_not_written_yet_is_not_counted_as_room(
    site: Site, tiny: Callable[[int], None], small_ranges: None
) -> None:
    """An unfinished file is sparse: it has its full length from the start."""
    tiny(6 * 1024)
    big(site)
    interrupt(site, 24)
    found = os.statvfs(site.store)
    # 24 ranges are missing, and there is room for 16. This would be enough if the file had no holes.
    (site.store / "filler").write_bytes(bytes(found.f_bavail * found.f_frsize - 16 * RANGE))
    steps: list[str] = []
    assert site.refused(steps.append) == ["STORE_FULL"]
    assert "range landed" not in steps, "it was refused only when the disk was full"
    assert site.incoming, "what had landed is kept"
    (site.store / "filler").unlink()
    assert site.run().bytes < 3 * MEBI


def blob(path: Path, size: int, age: float) -> Path:
    """Write a delivery in no known format. Its bytes depend on its name."""
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(random.Random(path.name).randbytes(size))
    moment = time.time() - age
    os.utime(path, (moment, moment))
    return path


def test_f13_what_is_left_of_a_dead_source_goes_when_its_room_is_needed_and_not_before(
    site: Site, tiny: Callable[[int], None], small_ranges: None
) -> None:
    """The disk of one source dies during a transfer, and another source continues to deliver."""
    tiny(6 * 1024)
    dead = blob(site.source.parent / "dead" / "a.bin", 4 * MEBI, 900).parent
    interrupt(site, 40, sources=[site.sshd.login(path=f"{dead}/*")])
    (left,) = site.incoming
    sources = [site.sshd.login(path=f"{directory}/*") for directory in (dead, site.source)]
    dead.rename(dead.parent / "away")
    blob(site.source / "b.bin", MEBI, 600)
    assert site.ship(sources=sources).codes == ["SOURCE_UNREADABLE"]
    assert len(site.published()) == 1 and site.incoming == [left]
    blob(site.source / "c.bin", 3 * MEBI, 300)
    result = site.ship(sources=sources)
    assert result.codes == ["SOURCE_UNREADABLE"] and len(site.published()) == 2 and not site.incoming
    assert left.name in result.output and "its space is needed" in result.output


def test_f13_what_is_refused_now_goes_on_where_it_was(site: Site, small_ranges: None) -> None:
    """Another backup is shipped in between, and the store has room for both."""
    path = big(site)
    content, times = path.read_bytes(), path.stat()
    interrupt(site, 44)
    path.write_bytes(b"")
    site.deliver(age=900)
    assert site.ship().codes == ["ZERO_LENGTH"]
    assert len(site.published()) == 1 and len(site.incoming) == 1
    path.write_bytes(content)
    os.utime(path, ns=(times.st_atime_ns, times.st_mtime_ns))
    assert site.run().bytes < 3 * MEBI and len(site.published()) == 2 and not site.incoming


def test_f13_a_store_without_a_free_byte_recovers_by_itself(site: Site, tiny: Callable[[int], None]) -> None:
    """Pruning works on a full file system, and then the next backup is shipped."""
    tiny(6 * 1024)
    for number in range(4):
        site.deliver(f"backup{number}.tar.gz", size=MEBI, age=900 - number)
    assert site.ship().changed and verified(site) == ["ok"] * 4
    known = set(site.published())
    site.deliver("backup9.tar.gz", size=MEBI + 300_000)
    filler = os.open(site.store / "filler", os.O_WRONLY | os.O_CREAT)
    with contextlib.suppress(OSError):
        while os.write(filler, bytes(4096)):
            pass
    os.close(filler)
    assert os.statvfs(site.store).f_bavail == 0
    for _hour in range(3):
        assert site.ship().error_code == "STORE_FULL"
        result = run_module("backup_prune", {"store": str(site.store), "keep": 2})
        assert not result.failed and result.verified_after >= 2, result.output
        if site.ship().changed:
            break
    assert set(site.published()) - known and len(known & set(site.published())) >= 2
    assert set(verified(site)) == {"ok"}


def test_f28_a_store_that_became_read_only_is_told(site: Site, tiny: Callable[[int], None]) -> None:
    """The kernel remounts a file system read-only when its disk fails."""
    tiny(6 * 1024)
    site.deliver("first.tar.gz", age=900)
    assert site.ship().changed
    known = sorted(site.published())
    site.deliver("second.tar.gz")
    store = {"store": str(site.store)}
    subprocess.run(["mount", "-o", "remount,ro", str(site.store)], check=True)
    for result in (
        site.ship(run_id="run-2"),
        run_module("backup_prune", {**store, "keep": 1}),
        run_module("backup_verify", store),
        run_module("ledger", {**store, "state": "appended", "kind": "joined", "subject": "dr1"}),
    ):
        assert result.failed and "STORE_UNWRITABLE" in result.codes and "dmesg" in result.remedy, result.output
    assert sorted(site.published()) == known
    assert not run_module("backup_ship", staging(site, site.store.parent / "node")).failed
    subprocess.run(["mount", "-o", "remount,rw", str(site.store)], check=True)
    assert site.ship(run_id="run-3").changed and len(site.published()) == 2


@pytest.mark.parametrize(("number", "code"), [(errno.EROFS, "STORE_UNWRITABLE"), (errno.EIO, "TRANSFER_FAILED")])
def test_f28_a_backup_whose_place_cannot_be_written_stops_no_other(
    site: Site, small_ranges: None, monkeypatch: pytest.MonkeyPatch, number: int, code: str
) -> None:
    """The transferred data of that backup is kept for the next run."""
    site.deliver("first.tar.gz", age=900)
    second = site.deliver("second.tar.gz")
    rename = os.rename

    def renamed(old: str, new: str) -> None:
        if "00000001-" in str(old):
            raise OSError(number, os.strerror(number), str(old))
        rename(old, new)

    with monkeypatch.context() as patch:
        patch.setattr(os, "rename", renamed)
        assert site.refused() == [code]
    (published,) = site.published().values()
    assert published.source["path"] == str(second) and len(site.incoming) == 1
    assert site.run(run_id="run-2").bytes == 0 and len(site.published()) == 2


def test_f13_a_node_that_is_full_gets_nothing(site: Site, tiny: Callable[[int], None], tmp_path: Path) -> None:
    big(site)
    store = tmp_path / "elsewhere"
    store.mkdir()
    shipped = site.ship(store=str(store))
    tiny(1024)
    args = {
        "state": "staged",
        "store": str(store),
        "cluster_id": shipped.cluster_id,
        "id": "newest",
        "push": site.sshd.login(path=str(site.store / "restore")),
    }
    result = run_module("backup_ship", args)
    assert result.error_code == "NODE_FULL" and result.remedy, result.output
    assert not (site.store / "restore").exists()


# -- at rest -------------------------------------------------------------------------------------------------------


@pytest.fixture
def kept(site: Site) -> Site:
    """A store with three backups: a file, a directory, a file."""
    site.deliver("one.tar.gz", age=900)
    (site.source / "two" / "dc1-n1").mkdir(parents=True)
    for name in ("a", "b"):
        (site.source / "two" / "dc1-n1" / name).write_bytes(name.encode() * 5000)
        site.at(site.source / "two" / "dc1-n1" / name, 800)
    site.deliver("three.tar.gz", age=700)
    assert site.ship().changed
    return site


def middle(site: Site) -> Path:
    return sorted((site.cluster / "backups").iterdir())[1]


def damage_flip(path: Path) -> None:
    target = path / "data" / "dc1-n1" / "a"
    data = bytearray(target.read_bytes())
    data[2500] ^= 1
    target.write_bytes(data)


DAMAGES: dict[str, tuple[Callable[[Path], Any], str]] = {
    "flipped bit": (damage_flip, "CORRUPT"),
    "no data": (lambda path: shutil.rmtree(path / "data"), "UNREADABLE"),
    "cut manifest": (lambda path: os.truncate(path / "manifest.json", 300), "UNREADABLE"),
    "strange name": (lambda path: path.rename(path.parent / "00000002-yesterday"), "UNKNOWN"),
}


@pytest.mark.parametrize("name", DAMAGES)
def test_f23_f24_damage_is_found_reported_and_shipped_again(kept: Site, name: str) -> None:
    damage, code = DAMAGES[name]
    damage(middle(kept))
    result = run_module("backup_verify", {"store": str(kept.store)})
    assert result.failed and code in result.codes, result.output
    assert sorted(item["verdict"] for item in result.details["verdicts"]) == ["failed", "ok", "ok"]
    listed = run_module("backup_info", {"store": str(kept.store)})
    assert [item["verdict"] for item in listed.backups].count("failed") == 1
    again = kept.ship(run_id="run-2")
    assert again.changed and [item["already"] for item in again.backups] == [True, False, True], again.output
    assert verified(kept).count("ok") == 3
    newest = run_module("backup_verify", {"store": str(kept.store), "newest": True})
    assert [item["verdict"] for item in newest.verdicts] == ["ok"]


def test_a_broken_ledger_does_not_stop_shipping_and_is_told(kept: Site) -> None:
    ledger = kept.cluster / "ledger.jsonl"
    ledger.write_bytes(ledger.read_bytes().replace(b"shipped", b"skipped", 1))
    kept.deliver("four.tar.gz", age=300)
    result = kept.ship()
    assert result.failed and result.codes == ["LEDGER_BROKEN"] and len(kept.published()) == 4
    assert not kept.ship(accept=["LEDGER_BROKEN"]).failed
    for state in ("verified", "appended"):
        answer = run_module("ledger", {"store": str(kept.store), "state": state, "kind": "joined", "subject": "dr1"})
        assert answer.failed and answer.error_code == "LEDGER_BROKEN" and answer.remedy
    assert run_module("ledger", {"store": str(kept.store)}).problems


def test_staging_refuses_a_damaged_copy(kept: Site) -> None:
    damage_flip(middle(kept))
    target = kept.store.parent / "node"
    args = {
        "state": "staged",
        "store": str(kept.store),
        "cluster_id": FINGERPRINT[:16],
        "id": middle(kept).name,
        "push": kept.sshd.login(path=str(target)),
    }
    result = run_module("backup_ship", args)
    assert result.error_code == "CORRUPT" and result.remedy, result.output
    assert not [path for path in target.rglob("*") if path.is_file()]
    args["id"] = "00000009-20261122T000000Z"
    assert run_module("backup_ship", args).error_code == "NOT_PUBLISHED"
    args["id"], args["push"]["path"] = "newest", "relative"
    assert run_module("backup_ship", args).error_code == "BAD_TARGET"
    args["push"]["path"] = "/dev/null/nowhere"
    assert run_module("backup_ship", args).error_code == "BAD_TARGET"


def test_staging_killed_half_way_is_repeated(kept: Site) -> None:
    target = kept.store.parent / "node"
    partial = target / f".{middle(kept).name}.incoming" / "data" / "dc1-n1"
    partial.mkdir(parents=True)
    (partial / "a").write_bytes(b"half")
    (partial / "left over").symlink_to("/etc/passwd")
    args = {
        "state": "staged",
        "store": str(kept.store),
        "cluster_id": FINGERPRINT[:16],
        "id": middle(kept).name,
        "push": kept.sshd.login(path=str(target)),
    }
    assert run_module("backup_ship", args).changed
    assert tree(target / middle(kept).name / "data") == tree(middle(kept) / "data")
    assert [path.name for path in target.iterdir()] == [middle(kept).name] and Path("/etc/passwd").exists()


def test_f14_what_killed_stagings_left_on_the_node_goes_and_is_counted_as_room(
    site: Site, tiny: Callable[[int], None], tmp_path: Path
) -> None:
    big(site)
    store = tmp_path / "elsewhere"
    store.mkdir()
    (name,) = (item["id"] for item in site.ship(store=str(store)).backups)
    tiny(5 * 1024)
    target = site.store / "restore"
    outside = tmp_path / "outside"
    outside.mkdir()
    (outside / "kept").write_bytes(b"kept")
    ids = {"own": name, "old": "00000007-20260101T000000Z", "young": "00000008-20260101T000000Z"}
    for which, backup_id in ids.items():
        data = target / f".{backup_id}.incoming" / "data"
        data.mkdir(parents=True)
        (data / "half").write_bytes(bytes(100_000 if which == "young" else 2_000_000))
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
    args = {**staging(site, target), "store": str(store)}
    planned = run_module("backup_ship", args, check=True)
    assert planned.changed and tree(target) == before
    done = run_module("backup_ship", args)
    assert done.changed, done.output
    young = target / f".{ids['young']}.incoming"
    assert sorted(target.iterdir()) == sorted([target / name, young, link, *strangers])
    assert (outside / "kept").exists() and not run_module("backup_ship", args).changed


def test_f14_leftovers_of_a_source_that_is_gone_are_cleared(site: Site, small_ranges: None) -> None:
    path = big(site)
    interrupt(site, 3)
    path.unlink()
    site.deliver()
    result = site.run()
    assert [item["id"][:8] for item in result.backups] == ["00000002"]
    assert not site.incoming


# -- to the node -----------------------------------------------------------------------------------------------------


def test_f11_staging_over_a_link_that_is_cut(site: Site, proxy: Callable[..., Proxy], impatient: None) -> None:
    path = big(site, 8 * MEBI)
    site.ship()
    target = site.store.parent / "node"
    # Cut after a few confirmed writes.
    link = proxy(site.sshd.port, lambda seen, data: None if seen > 4_500 and link.connections < 3 else data)
    args = staging(site, target, port=link.port, known_hosts=through(site, link)["known_hosts"])
    result = run_module("backup_ship", args)
    assert result.changed, result.output
    assert link.connections == 3, "each lost connection is built again, once"
    assert (target / result.staged["id"] / "data" / path.name).read_bytes() == path.read_bytes()
    assert not run_module("backup_ship", staging(site, target)).changed


def test_f13_a_node_that_fills_up_while_bytes_land(
    site: Site, tiny: Callable[[int], None], tmp_path: Path, small_ranges: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    big(site)
    store = tmp_path / "elsewhere"
    store.mkdir()
    shipped = site.ship(store=str(store))
    tiny(4096)
    args = {**staging(site, site.store / "restore"), "store": str(store)}
    with watched(lambda step: step == "node directory made" and (site.store / "filler").write_bytes(bytes(2 * MEBI))):
        result = run_module("backup_ship", args)
    assert result.error_code == "NODE_FULL" and result.remedy, result.output
    assert shipped.changed and not list((site.store / "restore").iterdir()), "what had landed is removed"


def test_a_tree_with_empty_files_is_staged_as_it_is(site: Site) -> None:
    top = site.source / "t"
    (top / "a" / "b").mkdir(parents=True)
    for number in range(40):
        (top / "a" / f"file {number}").write_bytes(os.urandom(number))
    (top / "a" / "b" / "-x").write_bytes(b"x")
    for path in top.rglob("*"):
        site.at(path, 600)
    shipped = site.ship(accept=["ZERO_LENGTH_PART"])
    assert shipped.changed, shipped.output
    target = site.store.parent / "node"
    staged = run_module("backup_ship", staging(site, target))
    assert tree(target / staged.staged["id"] / "data") == tree(top)


def test_wrong_use_directories_without_end_on_the_node_end_in_no_traceback(site: Site) -> None:
    archive = site.deliver()
    (name,) = (item["id"] for item in site.ship().backups)
    target = site.store.parent / "node"
    args = staging(site, target)
    assert run_module("backup_ship", args).changed
    # pytest cleans up with shutil.rmtree, which fails at about 900 nested directories.
    deep = "/".join("d" * 600)
    for top in (target / name / "data", target / f".{name}.incoming" / "data"):
        (target / name / "data" / "stray").touch()
        subprocess.run(["mkdir", "-p", top / deep], check=True)
        refused = run_module("backup_ship", args)
        assert refused.error_code == "BAD_TARGET" and refused.remedy, refused.output
        assert (top / deep).exists() and (target / name / "data" / archive.name).exists()
        subprocess.run(["rm", "-r", top / "d"], check=True)
    assert run_module("backup_ship", args).changed
    assert [path.name for path in (target / name / "data").iterdir()] == [archive.name]


def undeletable(monkeypatch: pytest.MonkeyPatch, part: str) -> None:
    """Let the removal of every path that contains ``part`` fail."""
    real = shutil.rmtree

    def rmtree(path: Any, *more: Any, **named: Any) -> None:
        if part in str(path):
            raise OSError(errno.EPERM, "Operation not permitted", str(path))
        real(path, *more, **named)

    monkeypatch.setattr(shutil, "rmtree", rmtree)


def half_landed_beside_a_newer_one(site: Site) -> Path:
    """Leave a partial transfer of a large delivery, then deliver a smaller one."""
    big(site)
    interrupt(site, 44)
    (left,) = site.incoming
    site.deliver("new.tar.gz", age=60)
    return left


def test_f28_what_a_dead_run_left_and_cannot_be_removed_stops_no_backup(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    """One leftover belongs to a published backup, the other one to no known delivery."""
    site.deliver()
    (published,) = site.run().backups
    for name in (published["id"], "00000009-20260101T000000Z"):
        (site.cluster / "incoming" / name).mkdir(parents=True)
        undeletable(monkeypatch, f"/incoming/{name}")
    site.deliver("second.tar.gz", 9000)
    with pytest.raises(DsmError) as caught:
        site.run()
    assert caught.value.code == "CLEANUP_FAILED" and len(caught.value.reasons) == 2
    assert len(site.published()) == 2


def test_f12_two_local_files_are_not_mixed_where_the_leftover_cannot_be_removed(
    site: Site, small_ranges: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = big(site)
    times = path.stat()
    local = [{"path": f"{site.source}/*"}]
    interrupt(site, 24, sources=local)
    other = site.source.parent / "other"
    other.write_bytes(random.Random(8).randbytes(times.st_size))
    os.utime(other, ns=(times.st_atime_ns, times.st_mtime_ns))
    other.replace(path)
    (left,) = site.incoming
    undeletable(monkeypatch, f"/incoming/{left.name}")
    with pytest.raises(DsmError):
        site.run(sources=local)
    (manifest,) = site.published().values()
    assert manifest.files[0].sha256 == hashlib.sha256(path.read_bytes()).hexdigest()


def test_f28_one_leftover_that_cannot_be_removed_stops_none_that_was_killed_while_it_was_published(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    site.deliver()
    (published,) = site.run().backups
    site.deliver("second.tar.gz", 9000, age=700)
    assert kill_at(site, "data moved")
    (site.cluster / "incoming" / published["id"]).mkdir(parents=True)
    undeletable(monkeypatch, f"/incoming/{published['id']}")
    with pytest.raises(DsmError):
        site.run()
    assert len(site.published()) == 2


def test_what_landed_of_a_backup_that_is_too_large_for_now_is_kept(
    site: Site, small_ranges: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The headroom was raised, and the transfer can continue when it is lowered again."""
    half_landed_beside_a_newer_one(site)
    with monkeypatch.context() as patch:
        patch.setattr(ClusterStore, "capacity", lambda _store: 3 << 20)
        with pytest.raises(DsmError):
            site.run()
    assert site.run().bytes < 3 * MEBI

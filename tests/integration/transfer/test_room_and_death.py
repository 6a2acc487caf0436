# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Full disks, killed and concurrent runs, and lost connections."""

from __future__ import annotations

import errno
import hashlib
import os
import random
import signal
import subprocess
from pathlib import Path
from typing import Any, Callable, Iterator

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    FINGERPRINT,
    RANGE,
    Proxy,
    Result,
    Site,
    Sshd,
    before_listing,
    run_here,
    run_module,
    staging,
    through,
    tree,
)

MEBI = 1 << 20
PAGE = 4096
pytestmark = pytest.mark.usefixtures("small_ranges")


def delivered(site: Site, name: str, size: int, age: float = 600) -> Path:
    path = site.source / name
    path.write_bytes(random.Random(name).randbytes(size))
    site.at(path, age)
    return path


# -- room ----------------------------------------------------------------------------------------------------------


@pytest.fixture
def resize(site: Site) -> Iterator[Callable[[int], None]]:
    """Mount a file system as the store. Returns a function that sets its free bytes."""
    if os.geteuid() != 0:
        pytest.skip("needs root to mount")
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", str(site.store)], check=True)

    def to(free: int) -> None:
        now = os.statvfs(site.store)
        size = (now.f_blocks - now.f_bfree) * now.f_frsize + free
        subprocess.run(["mount", "-o", f"remount,size={size}", str(site.store)], check=True)

    yield to
    subprocess.run(["umount", str(site.store)], check=False, capture_output=True)


@pytest.mark.parametrize(("where", "least", "most"), [("before", 0, 7), ("data", 7, 128), ("end", 128, 137)])
def test_f13_room_ends_at_any_byte(
    site: Site,
    resize: Callable[[int], None],
    monkeypatch: pytest.MonkeyPatch,
    where: str,
    least: int,
    most: int,
) -> None:
    """Published backups stay unchanged, and the next run succeeds when there is room again.
    Another process fills the disk after the check for free space."""
    source = [{"path": f"{site.source}/*"}]
    delivered(site, "first", 50_000)
    site.run(sources=source, quiet=0)
    monkeypatch.setattr(ClusterStore, "free", lambda _store: (1 << 40, 1 << 20))
    monkeypatch.setattr(ClusterStore, "capacity", lambda _store: 1 << 40)
    choose = random.Random(where)
    refused = 0
    for number in range(6):
        before = site.published()
        path = delivered(site, f"next {number}", MEBI // 2)
        resize(choose.randrange(least, most) * PAGE)
        try:
            site.run(sources=source, quiet=0, run_id=f"run-{number}")
        except DsmError as error:
            refused += 1
            assert {reason.code for reason in error.reasons} | {error.code} == {"STORE_FULL"}, error
            assert all(reason.remedy for reason in error.reasons or [error])
        after = site.published()
        assert before.items() <= after.items()
        for name, manifest in after.items():
            for entry in manifest.files:
                found = (site.cluster / "backups" / name / "data" / entry.path).read_bytes()
                assert hashlib.sha256(found).hexdigest() == entry.sha256
        resize(8 * MEBI)
        result = site.run(sources=source, quiet=0, run_id=f"again-{number}")
        assert len(site.published()) == 2 + number and not site.incoming
        assert result.backups[-1]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
        assert not ClusterStore.require(str(site.store), fingerprint=FINGERPRINT).ledger.chain().problems
    assert refused == 6 or (where == "end" and refused), "there was room"


def test_f13_the_next_backup_is_thought_of(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    """A backup that fits is shipped. A note says if the next one will not fit."""
    path = delivered(site, "now", 100_000)
    for free, said in ((220_000, False), (209_000, True)):
        monkeypatch.setattr(ClusterStore, "free", lambda _store, free=free: (free, 100))
        site.run(sources=[{"path": f"{site.source}/*"}], quiet=0)
        notes = site.run(sources=[{"path": f"{site.source}/*"}], quiet=0).notes
        assert not notes, "nothing came, so nothing has changed"
        site.at(path, 500 - said)
        notes = site.run(sources=[{"path": f"{site.source}/*"}], quiet=0).notes
        assert any("the next backup of 100000 bytes will not fit" in note for note in notes) is said
    assert len(site.published()) == 3


# -- to the node -----------------------------------------------------------------------------------------------------


def pushed(site: Site, target: Path, at: Callable[[str], Any] = str) -> Result:
    return run_here("backup_ship", staging(site, target), at)


STEPS = ["node directory made", "pushed", "manifest pushed", "old one removed", "renamed"]


def test_f09_killed_at_every_step_on_the_way_to_the_node(site: Site, tmp_path: Path) -> None:
    """At any time the node has the old copy, no copy or the complete new one, and the next run succeeds."""
    delivered(site, "backup.bin", MEBI)
    site.run(sources=[{"path": f"{site.source}/*"}], quiet=0)
    target = tmp_path / "node"
    (name,) = site.published()
    whole = tree(site.cluster / "backups" / name)
    old = None
    for step in STEPS:
        child = os.fork()
        if child == 0:
            try:
                pushed(site, target, lambda at, last=step: os.kill(os.getpid(), signal.SIGKILL) if at == last else None)
            finally:
                os._exit(0)
        assert os.WIFSIGNALED(os.waitpid(child, 0)[1]), "the step was never reached"
        there = tree(target / name) if (target / name).exists() else None
        assert there == {"old one removed": None, "renamed": whole}.get(step, old)
        result = pushed(site, target)
        assert result.changed == (step != "renamed")
        assert tree(target / name) == whole and [path.name for path in target.iterdir()] == [name]
        # The next step has to replace a damaged copy.
        (target / name / "manifest.json").write_bytes(b"{}")
        old = tree(target / name)


@pytest.fixture
def node(site: Site) -> Path:
    """Ship one backup. Returns the directory on the node to stage it in."""
    delivered(site, "backup.bin", MEBI)
    site.run(sources=[{"path": f"{site.source}/*"}], quiet=0)
    return site.store.parent / "node"


def pushed_meanwhile(site: Site, target: Path) -> str:
    """Start another push that ends after its first step. Returns the code of its refusal, or nothing."""
    reading, writing = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            pushed(site, target, lambda at: os._exit(0) if at == "node directory made" else None)
        except DsmError as error:
            os.write(writing, error.code.encode())
        finally:
            os._exit(0)
    os.close(writing)
    os.waitpid(child, 0)
    with open(reading, "rb") as file:
        return file.read().decode()


@pytest.mark.parametrize("alone", [False, True])
@pytest.mark.parametrize("step", ["node directory made", "pushed"])
def test_f08_one_run_at_a_time_pushes_a_backup_to_a_place(
    site: Site, node: Path, monkeypatch: pytest.MonkeyPatch, step: str, alone: bool
) -> None:
    """The first run continues on the store although its playbook was stopped, and the playbook is started again.
    ``alone``: the store is read-only, so there is one lock for all places instead of one for each."""
    plain = os.open

    def full(path: Any, flags: int, *arguments: Any, **named: Any) -> int:
        if "/staging." in str(path):
            raise OSError(errno.EROFS, os.strerror(errno.EROFS), path)
        return plain(path, flags, *arguments, **named)

    if alone:
        monkeypatch.setattr(os, "open", full)
    told: list[str] = []

    def look(at: str) -> None:
        if at == step and not told:
            told.extend(pushed_meanwhile(site, target) for target in (node, node.parent / "another"))

    assert pushed(site, node, look).changed
    assert told == ["LOCKED", "LOCKED" if alone else ""]
    (name,) = site.published()
    assert tree(node / name / "data") == tree(site.cluster / "backups" / name / "data")
    assert not pushed(site, node).changed


@pytest.mark.parametrize("size", [None, 1])
def test_what_somebody_else_changed_on_the_node_is_not_taken_for_the_backup(
    site: Site, node: Path, size: int | None
) -> None:
    """Another store does not share the locks of this one, so its run can change the files on the node."""

    def change(at: str) -> None:
        if at == "manifest pushed":
            (path,) = node.glob(".*.incoming/data/backup.bin")
            path.unlink()
            if size is not None:
                path.write_bytes(bytes(size))

    with pytest.raises(DsmError) as caught:
        pushed(site, node, change)
    assert caught.value.code == "LOCKED"
    (name,) = site.published()
    assert not (node / name).exists()
    assert pushed(site, node).changed
    assert tree(node / name / "data") == tree(site.cluster / "backups" / name / "data")


# -- the link ------------------------------------------------------------------------------------------------------


def test_f11_a_link_that_is_cut_while_the_source_is_looked_at(
    site: Site, proxy: Callable[..., Proxy], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The source is listed up to three times. If the connection is lost each time, no transfer is started."""
    delivered(site, "backup.bin", 100_000)
    link = proxy(site.sshd.port, lambda _seen, data: data)
    before_listing(monkeypatch, site.source, lambda count: count <= 5 and link.cut())
    with pytest.raises(DsmError) as caught:
        site.run(sources=[through(site, link)])
    assert link.connections == 3 and [reason.code for reason in caught.value.reasons] == ["CONNECTION_LOST"]
    assert not site.published() and not site.incoming
    assert site.run(sources=[through(site, link)]).changed


def test_f11_all_connections_are_lost_when_the_last_byte_is_here(
    site: Site, proxy: Callable[..., Proxy], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The next backup is shipped over new connections."""
    for name in ("one", "two"):
        delivered(site, name, MEBI)
    link = proxy(site.sshd.port, lambda _seen, data: data)
    landed: list[str] = []

    def step(name: str) -> None:
        landed.append(name)
        if name == "range landed" and landed.count(name) % (MEBI // RANGE) == 0:
            link.cut()

    result = site.run(checkpoint=step, sources=[through(site, link)], workers=2)
    assert result.bytes == 2 * MEBI
    assert len(site.published()) == 2


# -- transferred data ----------------------------------------------------------------------------------------------


def test_f09_what_landed_outlives_a_refused_login(
    site: Site, own_server: Callable[..., Sshd], proxy: Callable[..., Proxy]
) -> None:
    """A host refuses all logins while it shuts down."""
    delivered(site, "one", 4 * MEBI)
    site.sshd = own_server()
    link, allowed = proxy(site.sshd.port, lambda _seen, data: data), site.sshd.directory / "authorized"
    key, options = allowed.read_text(), {"sources": [through(site, link)], "workers": 1}
    with pytest.raises(DsmError, match="AUTH_REFUSED"):
        site.run(lambda step: step == "range landed" and (allowed.write_text(""), link.cut()), **options)
    allowed.write_text(key)
    assert site.run(**options).bytes < 4 * MEBI and len(site.published()) == 1 and not site.incoming


def test_f09_what_landed_outlives_a_tool_that_is_missing(site: Site) -> None:
    """The program that identifies the cluster was not installed. Tens of GB are not transferred again for that."""
    delivered(site, "one", MEBI)
    source = [{"path": f"{site.source}/*"}]
    result = site.ship(sources=source, identify_argv=["/nonexistent/identify", "{path}"])
    assert result.failed and not site.published() and len(site.incoming) == 1, result.output
    again = site.ship(sources=source)
    assert len(site.published()) == 1 and again.bytes == 0 and not site.incoming, again.output


def test_another_staging_that_ends_meanwhile_is_in_nobodys_way(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    delivered(site, "one", MEBI)
    site.run(sources=[{"path": f"{site.source}/*"}], quiet=0)
    node = site.store.parent / "node"
    other = node / ".00000077-20261122T005300Z.incoming"
    other.mkdir(parents=True)
    before_listing(monkeypatch, other, lambda _count: other.rmdir())
    args = {"state": "staged", "store": str(site.store), "cluster_id": site.cluster.name, "id": "newest"}
    result = run_module("backup_ship", {**args, "push": site.sshd.login(path=str(node))})
    assert result.changed and not other.exists(), result.output

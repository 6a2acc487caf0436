# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Full disks, killed and concurrent runs, and lost connections."""

from __future__ import annotations

import errno
import hashlib
import os
import random
from collections.abc import Callable

import pytest
from many_backups import failing

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    FINGERPRINT,
    MEBI,
    RANGE,
    STAGING,
    Proxy,
    Site,
    Sshd,
    before_listing,
    killed,
    leave_free,
    run_here,
    through,
    tree,
)

PAGE = 4096
pytestmark = pytest.mark.usefixtures("small_ranges")


# -- room ----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("where", "least", "most"), [("before", 0, 7), ("data", 7, 128), ("end", 128, 137)])
def test_f13_room_ends_at_any_byte(
    site: Site, tiny: Callable[..., None], monkeypatch: pytest.MonkeyPatch, where: str, least: int, most: int
) -> None:
    """Published backups stay unchanged, and the next run succeeds when there is room again.
    Another process fills the disk after the check for free space."""
    source = [{"path": f"{site.source}/*"}]
    tiny(site.store, 16 * 1024)
    site.blob("first", 50_000)
    site.run(sources=source, quiet=0)
    monkeypatch.setattr(ClusterStore, "free", lambda _store: (1 << 40, 1 << 20))
    monkeypatch.setattr(ClusterStore, "capacity", lambda _store: 1 << 40)
    choose = random.Random(where)
    refused = 0
    for number in range(6):
        before = site.published()
        path = site.blob(f"next {number}", MEBI // 2)
        leave_free(site.store, choose.randrange(least, most) * PAGE)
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
        leave_free(site.store, 8 * MEBI)
        result = site.run(sources=source, quiet=0, run_id=f"again-{number}")
        assert len(site.published()) == 2 + number and not site.incoming
        assert result.backups[-1]["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
        assert not ClusterStore.require(str(site.store), fingerprint=FINGERPRINT).ledger.chain().problems
    assert refused == 6 or (where == "end" and refused), "there was room"


def test_f13_the_next_backup_is_thought_of(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    """A backup that fits is shipped. A note says if the next one will not fit."""
    path = site.blob("now", 100_000)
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


@pytest.fixture
def name(site: Site) -> str:
    """Ship one backup. Returns its id."""
    site.blob(size=MEBI)
    return site.run(sources=[{"path": f"{site.source}/*"}], quiet=0).backups[0]["id"]


def test_f09_killed_at_every_step_on_the_way_to_the_node(site: Site, name: str) -> None:
    """At any time the node has the old copy, no copy or the complete new one, and the next run succeeds."""
    copy, whole, old = site.node / name, tree(site.cluster / "backups" / name), None
    for step in STAGING:
        assert killed(lambda at: run_here("backup_ship", site.staging(), at), step), "the step was never reached"
        assert (tree(copy) if copy.exists() else None) == {"old one removed": None, "renamed": whole}.get(step, old)
        assert site.stage().changed == (step != "renamed")
        assert tree(copy) == whole and list(site.node.iterdir()) == [copy]
        # The next step has to replace a damaged copy.
        (copy / "manifest.json").write_bytes(b"{}")
        old = tree(copy)


@pytest.mark.parametrize("alone", [False, True])
@pytest.mark.parametrize("step", ["node directory made", "pushed"])
def test_f08_one_run_at_a_time_pushes_a_backup_to_a_place(
    site: Site, name: str, monkeypatch: pytest.MonkeyPatch, step: str, alone: bool
) -> None:
    """The first run continues on the store although its playbook was stopped, and the playbook is started again.
    ``alone``: the store is read-only, so there is one lock for all places instead of one for each."""
    if alone:
        failing(monkeypatch, os, "open", "/staging.", errno.EROFS)
    told, targets = [], [site.node.parent / "another", site.node]

    def look(at: str) -> None:
        if at == step and targets:
            # The other runs are forked from this one, and must find the list empty.
            for target in [targets.pop(), targets.pop()]:
                told.append(site.stage(push=site.sshd.login(path=str(target))).value.get("error_code", ""))

    assert run_here("backup_ship", site.staging(), look).changed
    assert told == ["LOCKED", "LOCKED" if alone else ""]
    assert tree(site.node / name / "data") == tree(site.cluster / "backups" / name / "data")
    assert not site.stage().changed


@pytest.mark.parametrize("size", [None, 1])
def test_what_somebody_else_changed_on_the_node_is_not_taken_for_the_backup(
    site: Site, name: str, size: int | None
) -> None:
    """Another store does not share the locks of this one, so its run can change the files on the node."""

    def change(at: str) -> None:
        if at == "manifest pushed":
            (path,) = site.node.glob(".*.incoming/data/backup.bin")
            path.unlink()
            if size is not None:
                path.write_bytes(bytes(size))

    with pytest.raises(DsmError) as caught:
        run_here("backup_ship", site.staging(), change)
    assert caught.value.code == "LOCKED"
    assert not (site.node / name).exists()
    assert site.stage().changed
    assert tree(site.node / name / "data") == tree(site.cluster / "backups" / name / "data")


# -- the link ------------------------------------------------------------------------------------------------------


def test_f11_a_link_that_is_cut_while_the_source_is_looked_at(
    site: Site, proxy: Callable[..., Proxy], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The source is listed up to three times. If the connection is lost each time, no transfer is started."""
    site.blob("backup.bin", 100_000)
    link = proxy(site.sshd.port, lambda _seen, data: data)
    before_listing(monkeypatch, site.source, lambda count: count <= 5 and link.cut())
    assert site.refused(sources=[through(site, link)]) == ["CONNECTION_LOST"] and link.connections == 3
    assert not site.published() and not site.incoming
    assert site.run(sources=[through(site, link)]).changed


def test_f11_all_connections_are_lost_when_the_last_byte_is_here(
    site: Site, proxy: Callable[..., Proxy], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The next backup is shipped over new connections."""
    for name in ("one", "two"):
        site.blob(name, MEBI)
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
    site.blob("one", 4 * MEBI)
    site.sshd = own_server()
    link, allowed = proxy(site.sshd.port, lambda _seen, data: data), site.sshd.directory / "authorized"
    key, options = allowed.read_text(), {"sources": [through(site, link)], "workers": 1}
    with pytest.raises(DsmError, match="AUTH_REFUSED"):
        site.run(lambda step: step == "range landed" and (allowed.write_text(""), link.cut()), **options)
    allowed.write_text(key)
    assert site.run(**options).bytes < 4 * MEBI and len(site.published()) == 1 and not site.incoming


def test_another_staging_that_ends_meanwhile_is_in_nobodys_way(
    site: Site, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    other = site.node / ".00000077-20261122T005300Z.incoming"
    other.mkdir(parents=True)
    before_listing(monkeypatch, other, lambda _count: other.rmdir())
    assert site.stage().changed and not other.exists()

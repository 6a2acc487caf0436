# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files beside backups at a source: checksums, signatures, and leftovers of systems and uploads."""

from __future__ import annotations

import hashlib
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.archives import sidecar_files
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    Result,
    Site,
    run_module,
    spoil,
    tree,
)

DAY = 86_400


def nights(site: Site, count: int = 4) -> list[Path]:
    """Deliver one archive for each night, oldest first."""
    return [site.deliver(f"night-{n}.tar.gz", size=50_000, age=(count - n) * DAY + 600) for n in range(1, count + 1)]


def sums(path: Path, tool: str = "sha256sum") -> Path:
    """Write a checksum file beside a backup."""
    said = subprocess.check_output([tool, path.name], cwd=path.parent)
    sidecar = path.with_name(f"{path.name}.{tool.removesuffix('sum')}")
    sidecar.write_bytes(said)
    return sidecar


def told(result: Result, code: str) -> list[str]:
    return [reason["message"] for reason in result.reasons if reason["code"] == code]


@pytest.fixture(params=["host", "drop box"])
def source(request: pytest.FixtureRequest, site: Site) -> dict[str, Any]:
    """The same files as an SFTP source and as a local directory."""
    path = f"{site.source}/*"
    return site.sshd.login(path=path) if request.param == "host" else {"path": path}


def test_nightly_archives_with_checksums_are_all_that_counts(site: Site, source: dict[str, Any]) -> None:
    archives = nights(site)
    for archive in archives:
        sums(archive)
    sums(archives[3], "sha512sum")
    (site.source / "MD5SUMS").write_bytes(
        b"".join(subprocess.check_output(["md5sum", one.name], cwd=site.source) for one in archives)
    )
    (site.source / "night-4.tar.gz.asc").write_text("-----BEGIN PGP SIGNATURE-----\n")
    result = site.ship(sources=[source])
    assert not result.failed, result.output
    assert site.names() == [one.name for one in archives]
    assert {one["source"]["hash"] for one in result.backups} == {"sha256"}, "known from the source"
    kept = {path.name for path in site.cluster.glob("backups/00000004-*/beside/*")}
    assert kept == {"night-4.tar.gz.sha256", "night-4.tar.gz.sha512", "night-4.tar.gz.asc", "MD5SUMS"}
    assert site.verdicts() == ["ok"] * 4
    pruned = site.do("backup_prune", keep=4, max_copies=4)
    assert pruned.removed == [] and pruned.verified == 4
    before = tree(site.store)
    assert not site.ship(sources=[source], run_id="run-2").changed and tree(site.store) == before
    second = site.store.parent / "second"
    second.mkdir()
    assert site.do("backup_replicate", store=str(second), other={**source, "path": str(site.store)}).changed
    assert tree(second / site.cluster.name / "backups") == tree(site.cluster / "backups")


def test_a_checksum_file_that_contradicts_its_backup_refuses_that_one(site: Site, source: dict[str, Any]) -> None:
    good, bad = nights(site, 2)
    sums(good)
    sidecar = sums(bad)
    sidecar.write_text(sidecar.read_text().replace(sidecar.read_text()[:4], "0000", 1))
    result = site.ship(sources=[source])
    (message,) = told(result, "SOURCE_HASH")
    assert str(sidecar) in message and str(bad) in message and result.reasons[0]["remedy"]
    assert site.names() == [good.name] and not site.incoming
    sums(bad)
    assert site.ship(sources=[source], run_id="run-2").changed and site.names() == [good.name, bad.name]


@pytest.mark.parametrize("when", ["right", "wrong"])
def test_a_checksum_file_may_come_later(site: Site, source: dict[str, Any], when: str) -> None:
    """The published backup is kept and not shipped again, even if the checksum is wrong."""
    (archive,) = nights(site, 1)
    (site.source / f"{archive.name}.sha256").write_bytes(b"")
    assert site.ship(sources=[source]).changed
    sidecar = sums(archive)
    if when == "wrong":
        sidecar.write_text(f"{'0' * 64}  {archive.name}\n")
    result = site.ship(sources=[source], run_id="run-2")
    assert [one["already"] for one in (result.value.get("details") or result.value)["backups"]] == [True]
    assert site.names() == [archive.name]
    kept = [path.read_text() for path in site.cluster.glob("backups/*/beside/*")]
    if when == "right":
        assert not result.failed and kept == [sidecar.read_text()]
        return
    assert len(told(result, "SOURCE_HASH")) == 1 and kept == []
    assert not site.ship(sources=[source], run_id="run-3", accept=["SOURCE_HASH"]).failed


def test_a_checksum_file_in_utf_16_is_named_and_does_no_harm(site: Site, source: dict[str, Any]) -> None:
    (archive,) = nights(site, 1)
    sidecar = sums(archive)
    sidecar.write_text(sidecar.read_text(), "utf-16")
    for run_id in ("run-1", "run-2"):
        result = site.ship(sources=[source], run_id=run_id)
        assert not result.failed, result.output
        assert [note for note in result.value["notes"] if str(sidecar) in note and "UTF-16" in note]
    assert site.names() == [archive.name] and not list(site.cluster.glob("backups/*/beside"))


def test_a_checksum_file_that_says_nothing_of_a_backup_is_no_reason(site: Site, source: dict[str, Any]) -> None:
    (archive,) = nights(site, 1)
    (site.source / f"{archive.name}.sha256").write_text(f"{'0' * 64}  dump.tmp\n{'0' * 10}\n")
    (site.source / "SHA256SUMS").write_text(f"{'0' * 64}  yesterday/{archive.name}\n")
    (site.source / "gone.tar.gz.sha256").write_text(f"{'0' * 64}  gone.tar.gz\n")
    (site.source / f"{archive.name}.md5").symlink_to("/etc/hostname")
    result = site.ship(sources=[source])
    assert not result.failed, result.output
    assert site.names() == [archive.name] and not list(site.cluster.glob("backups/*/beside"))


def test_checksums_in_a_directory_are_checked_there(site: Site, source: dict[str, Any]) -> None:
    day = site.source / "20261122"
    data = site.blob("20261122/n1/data.db", 4)
    assert site.ship(sources=[source]).changed
    listed = day / "SHA256SUMS"
    listed.write_text(f"{hashlib.sha256(data.read_bytes()).hexdigest().upper()} *n1/data.db\r\n")
    site.at(listed, 600)
    again = site.ship(sources=[source], run_id="run-2")
    assert [one["already"] for one in again.backups] == [True] and not again.failed, "late, and the same backup"
    spoil(data)
    site.at(data, 500)
    refused = site.ship(sources=[source], run_id="run-3")
    (message,) = told(refused, "SOURCE_HASH")
    assert f"{listed} gives" in message
    assert len(site.published()) == 1


def test_what_systems_and_uploads_leave_is_told_and_stops_nothing(site: Site, source: dict[str, Any]) -> None:
    (archive,) = nights(site, 1)
    (site.source / "lost+found").mkdir(mode=0o700)
    (site.source / "@eaDir").mkdir()
    for name in ("night-2.tar.gz.part", "x.tmp", "Thumbs.db", "README.txt", "@eaDir/x", "notes.log"):
        (site.source / name).write_bytes(b"x" * 5000)
    result = site.ship(sources=[source], extend_exclude=["*.log"])
    assert not result.failed and site.names() == [archive.name], result.output
    assert {(one["host"], Path(one["path"]).name): one["pattern"] for one in result.excluded} == {
        (source.get("host", ""), name): pattern
        for name, pattern in {
            "@eaDir": "@eaDir",
            "README.txt": "README*",
            "Thumbs.db": "Thumbs.db",
            "lost+found": "lost+found",
            "night-2.tar.gz.part": "*.part",
            "notes.log": "*.log",
            "x.tmp": "*.tmp",
        }.items()
    }
    archive.unlink()
    nothing = site.ship(sources=[source], extend_exclude=["*.log"], run_id="run-2")
    assert nothing.error_code == "SOURCE_EMPTY" and "skipped by exclude" in nothing.msg


@pytest.mark.parametrize("select", ["all", "newest"])
def test_what_is_far_too_small_is_refused_by_name_until_it_is_accepted(
    site: Site, source: dict[str, Any], select: str
) -> None:
    (archive,) = nights(site, 1)
    small = site.blob("status", 10, 300)
    result = site.ship(sources=[source], select=select)
    (message,) = told(result, "TOO_SMALL")
    assert str(small) in message and site.names() == [archive.name]
    archive.unlink()
    again = site.ship(sources=[source], select=select, run_id="run-2")
    assert len(told(again, "TOO_SMALL")) == 1, "beside what came from there before"
    assert site.ship(sources=[source], select=select, run_id="run-3", accept=["TOO_SMALL"]).changed
    assert site.names() == [archive.name, small.name]


# -- stores of earlier releases ----------------------------------------------------------------------------------------


@pytest.fixture
def older(site: Site, monkeypatch: pytest.MonkeyPatch) -> Callable[[], None]:
    """Ship like old releases, which published every file as a backup, then verify."""

    def ship() -> None:
        with monkeypatch.context() as patch:
            patch.setattr(sidecar_files, "is_sidecar", lambda _name, _size: False)
            patch.setattr(sidecar_files, "match_sidecars_to_deliveries", lambda _lying, _names: {})
            site.run(exclude=[], accept=["SUSPECT", "TOO_SMALL"])
        for backup_id, manifest in site.published().items():
            data = {"verdict": "ok", "digest": manifest.digest, "bytes": manifest.bytes, "codes": []}
            event = {"kind": "verified", "subject": backup_id, "data": data, "state": "appended", "run_id": "old"}
            assert not run_module("ledger", {"store": str(site.store), **event}).failed

    return ship


def test_a_checksum_file_that_was_published_counts_for_nothing(site: Site, older: Callable[[], None]) -> None:
    """Retention does not count checksum files, and ``newest`` never selects one."""
    for number, archive in enumerate(nights(site)):
        site.at(sums(archive), (3 - number) * DAY + 590)
    older()
    assert len(site.published()) == 8 and site.names()[-1] == "night-4.tar.gz.sha256"
    backups = site.do("backup_info").backups
    assert [one["verdict"] for one in backups] == ["ok", "failed"] * 4
    assert backups[-1]["reasons"][0]["code"] == "CHECKSUM_FILE"
    checked = site.do("backup_verify", newest=True)
    assert not checked.failed and [one["id"] for one in checked.verdicts] == [backups[-2]["id"]]
    assert len(site.verdicts()) == 4 and site.stage().staged["id"] == backups[-2]["id"]
    pruned = site.do("backup_prune", keep=4, max_copies=4, failed_grace=0, max_age=10 * DAY)
    assert not pruned.failed and pruned.verified_after == 4, pruned.output
    assert [name for name in site.names() if name.endswith(".gz")] == [f"night-{n}.tar.gz" for n in (1, 2, 3, 4)]
    second = site.store.parent / "second"
    second.mkdir()
    other = {"store": str(second), "other": site.sshd.login(path=str(site.store), name="first")}
    assert len(run_module("backup_replicate", other).backups) == 4
    assert not run_module("backup_replicate", other).changed


def test_a_directory_that_was_published_with_its_checksums_does_not_come_again(
    site: Site, older: Callable[[], None]
) -> None:
    site.at(sums(site.blob("20261122/data.db", 4)), 600)
    older()
    result = site.ship(run_id="run-2")
    assert not result.changed and [one["already"] for one in result.backups] == [True]

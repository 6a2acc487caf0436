# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shipping, listing, verifying and staging against a real sshd."""

from __future__ import annotations

import hashlib
import os
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    FINGERPRINT,
    Site,
    Sshd,
    spoil,
    tree,
)

SEALED = [
    {
        "node": "dr1",
        "platform_id": "SERIAL-1",
        "version": "5.4.2031",
        "joined_at": "2026-11-21T10:00:00Z",
        "member": True,
    }
]


def test_a_delivery_is_published_listed_and_verified(site: Site) -> None:
    archive = site.deliver()
    result = site.ship(sealed_for=SEALED)
    assert not result.failed, result.output
    assert result.changed
    (backup,) = result.backups
    assert backup["published"] and not backup["already"]
    assert backup["sha256"] == hashlib.sha256(archive.read_bytes()).hexdigest()
    assert backup["sealed_for"] == SEALED and backup["provenance"] == "by_source"
    assert result.bytes == archive.stat().st_size and result.peak_rss > 0
    listed = site.do("backup_info")
    assert [item["id"] for item in listed.backups] == [backup["id"]]
    assert listed.backups[0]["verdict"] == "unverified"
    verified = site.do("backup_verify", run_id="run-1")
    assert [item["verdict"] for item in verified.verdicts] == ["ok"] and not verified.changed
    assert verified.verdicts[0]["structure"] == "archive"
    again = site.do("backup_info", cluster_id=result.cluster_id)
    assert again.backups[0]["verified"] is True
    kinds = [event["kind"] for event in site.do("ledger", state="verified").events]
    assert kinds == ["shipped", "observed_members", "verified"]


def test_bytes_behind_a_complete_archive_are_told_and_refuse_nothing(site: Site) -> None:
    archive = site.deliver("signed.tar.gz")
    with open(archive, "ab") as file:
        file.write(b"-- the signature of somebody --")
    site.at(archive, 600)
    told = "signed.tar.gz: the gzip data is complete, but extra bytes follow it"
    shipped = site.ship()
    assert not shipped.failed and any(note.startswith(told) for note in shipped.notes), shipped.output
    verified = site.do("backup_verify", run_id="run-1")
    assert [item["verdict"] for item in verified.verdicts] == ["ok"]
    assert verified.notes[0].startswith(f"{shipped.backups[0]['id']}: {told}")


def test_the_progress_is_in_the_system_log(site: Site, logged: list[str]) -> None:
    path = site.deliver()
    site.run()
    assert logged[-1].startswith(f"{path}: 293.") and " KB of 293." in logged[-1]


def test_several_sources_come_together_the_eldest_first_and_one_that_is_away_stops_no_other(
    site: Site, own_server: Callable[..., Sshd], tmp_path: Path
) -> None:
    """The sources are two hosts and a drop box. Then one of the hosts is down."""
    host, box = Site(own_server(), tmp_path / "host", site.store), Site(site.sshd, tmp_path / "box", site.store)
    for place in (host, box):
        place.source.mkdir()
    sources = [
        site.sshd.login(path=f"{site.source}/*"),
        host.sshd.login(path=f"{host.source}/*"),
        {"path": f"{box.source}/*"},
    ]
    for number, place in enumerate((box, host, site, host, box)):
        place.deliver(f"backup_{number}.tar.gz", size=50_000, age=900 - 100 * number)
    result = site.ship(sources=sources)
    assert not result.failed, result.output
    assert site.names() == [f"backup_{number}.tar.gz" for number in range(5)]
    host.sshd.stop()
    site.deliver("backup_5.tar.gz", age=90)
    box.deliver("backup_6.tar.gz", age=80)
    again = site.ship(sources=sources)
    assert again.error_code == "SSH_REFUSED" and len(site.published()) == 7, again.output
    assert not site.do("backup_verify", run_id="run-1").failed


def test_check_mode_predicts_exactly_and_writes_nothing(site: Site) -> None:
    site.deliver()
    before = tree(site.store)
    predicted = site.ship(check=True)
    assert predicted.changed and tree(site.store) == before
    real = site.ship()
    assert [item["id"] for item in predicted.backups] == [item["id"] for item in real.backups]
    assert predicted.diff == real.diff
    second = site.ship(run_id="run-2")
    assert not site.ship(check=True).changed and not second.changed and second.diff["before"] == second.diff["after"]


@pytest.mark.parametrize("layout", ["single", "per_node", "together"])
def test_it_is_told_where_each_file_lies_at_the_source_whatever_the_layout(site: Site, layout: str) -> None:
    """The path is returned in check mode, so that the file can be hashed at the source, and by every later run."""
    for name in ("n1/part-1", "n1/part-2", "n1/part-3"):
        site.blob(f"b/{name}", 9)
    (site.source / "b" / "n1" / "link").symlink_to("part-1")
    pattern = f"{site.source}/b/*" if layout == "single" else f"{site.source}/b/n1/part-*"
    sources = [site.sshd.login(path=pattern, layout=layout)]
    for result in (site.ship(check=True, sources=sources), site.ship(sources=sources), site.ship(sources=sources)):
        (backup,) = result.backups
        told = {file["path"]: file["source_path"] for file in backup["files"]}
        parts = {name: f"{site.source}/b/n1/{name}" for name in ("part-1", "part-2", "part-3")}
        assert told == (parts if layout != "single" else {**parts, "link": parts["part-1"]})


def test_a_local_drop_box_needs_no_ssh(site: Site) -> None:
    site.deliver()
    result = site.ship(sources=[{"path": f"{site.source}/*"}], request={"hide": ["paramiko"]})
    assert not result.failed, result.output
    assert result.backups[0]["published"]


def test_snapshot_started_makes_the_pair_golden(site: Site) -> None:
    site.deliver("old.tar.gz", age=3600)
    started = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 60))
    site.deliver("new.tar.gz", age=30)
    result = site.ship(sealed_for=SEALED, snapshot_started=started)
    assert not result.failed, result.output
    assert [(item["snapshot_started"], item["pairs"][0]["kind"]) for item in result.backups] == [
        (None, "presumed"),
        (started, "golden"),
    ]
    folded = site.do("ledger").folded
    assert [(item["id"], item["node"]) for item in folded["golden"]] == [(result.backups[1]["id"], "dr1")]


def test_staging_puts_the_published_bytes_on_the_node(site: Site) -> None:
    archive = site.deliver()
    (backup,) = site.ship().backups
    assert site.stage(check=True).changed and not site.node.exists()
    result, landed = site.stage(), site.node / backup["id"] / "data" / archive.name
    assert result.changed and (result.staged["sha256"], result.staged["path"]) == (backup["sha256"], str(landed))
    assert not site.stage(cluster_id=None, cluster={"fingerprint": backup["fingerprint"]}).changed
    assert spoil(landed) == archive.read_bytes()
    assert site.stage().changed and landed.read_bytes() == archive.read_bytes()


def test_a_name_that_could_be_code_gets_to_no_command_and_to_no_node(site: Site) -> None:
    archive = site.deliver()
    content = archive.read_bytes()
    archive.rename(archive.with_name("sdkms_backup_März $(touch ran).tar.gz"))
    script = f"cd {site.source.parent} && test -s {{path}} && echo {FINGERPRINT}"
    (backup,) = site.ship(identify_argv=["sh", "-c", script]).backups
    landed = site.node / backup["id"] / "data" / "sdkms_backup_März___touch_ran_.tar.gz"
    assert site.stage().staged["path"] == str(landed) and landed.read_bytes() == content
    assert not site.stage().changed and not (site.source.parent / "ran").exists()


def test_what_landed_goes_to_the_disk_while_the_rest_is_still_coming(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Each byte is written to the disk once, after it was hashed, so that there is no long wait at the end."""
    path = site.blob(size=5_000_000)
    given: list[tuple[int, int]] = []

    def note(_descriptor: int, at: int, length: int, advice: int) -> None:
        assert advice == os.POSIX_FADV_DONTNEED
        given.append((at, length))

    monkeypatch.setattr(os, "posix_fadvise", note)
    site.run(sources=[{"path": str(path)}])
    assert len(given) > 1 and given[0][0] == 0
    assert [at + length for at, length in given] == [*(at for at, _length in given[1:]), 5_000_000]


def test_hashes_hold_for_every_source_that_names_the_file(site: Site) -> None:
    """Overlapping sources deliver one backup, and a hash from any of them is checked."""
    archive = site.deliver()
    right, wrong = hashlib.sha256(archive.read_bytes()).hexdigest(), "0" * 64
    for first, second, third in [
        ({str(archive): wrong}, {}, {}),
        ({}, {str(archive): wrong}, {}),
        ({str(archive): right}, {str(archive): wrong}, {}),
        ({str(archive): right}, {str(archive): wrong}, {str(archive): right}),
    ]:
        sources = [
            site.sshd.login(path=str(archive), hashes=first),
            site.sshd.login(path=f"{site.source}/*", hashes=second),
            site.sshd.login(path=f"{site.source}/*.gz", hashes=third),
        ]
        result = site.ship(sources=sources)
        assert result.codes == ["SOURCE_HASH"] and result.remedy and not site.published(), result.output
    sources[1]["hashes"] = {str(archive): right, f"{archive}.typo": right}
    result = site.ship(sources=sources[:2])
    assert [manifest.source["hash"] for manifest in site.published().values()] == ["sha256"], result.output
    (note,) = [note for note in result.notes if "do not match any file" in note]
    assert f"{archive}.typo" in note


def test_two_hosts_behind_one_address_are_two_sources(site: Site, own_server: Callable[..., Sshd]) -> None:
    """The hosts are reached through a jump host. Name, size and time of their backups are equal."""
    # sshd requires that only root can write to the parents of a ChrootDirectory.
    with tempfile.TemporaryDirectory(dir="/var/lib") as top:
        logins = []
        for number in (1, 2):
            root = Path(top) / f"root{number}"
            (root / "backup").mkdir(parents=True)
            archive = root / "backup" / "dsm.img"
            archive.write_bytes(bytes([number]) * 200_000)
            os.utime(archive, (1_700_000_000, 1_700_000_000))
            logins.append(own_server(f"ChrootDirectory {root}").login(path="/backup/*"))
        Path(top).chmod(0o755)
        assert site.ship(sources=logins).changed
        assert len({manifest.digest for manifest in site.published().values()}) == 2
        assert not site.ship(sources=logins).changed


def test_f17_a_time_ahead_does_not_stay_the_newest(site: Site) -> None:
    site.deliver("tomorrow.tar.gz", age=-86400)
    assert site.ship(select="newest").changed
    site.deliver("now.tar.gz", age=10)
    result = site.ship(select="newest", run_id="run-2")
    assert result.changed and len(site.published()) == 2, result.output

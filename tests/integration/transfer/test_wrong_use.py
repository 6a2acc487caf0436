# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wrong use of backup_ship is refused with a code, all reasons and a remedy, and the store is unchanged.

Each store has one good backup that could be lost. test_refusals.py and test_faults.py test more variants.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    Result,
    Site,
    Sshd,
    free_port,
    growing,
    keygen,
    leave_free,
    tree,
)


@pytest.fixture
def kept(site: Site) -> Site:
    """A store with one good backup that the source no longer has."""
    path = site.deliver("kept.tar.gz", size=50_000, age=900)
    assert site.ship().changed
    path.unlink()
    return site


#: Where a store notes what it has refused
NOTES = ("ledger.jsonl", "repeated.json")


def refused(site: Site, expected: list[str], attempt: Callable[[], Result], error_code: str = "") -> Result:
    """Check that the run was refused for exactly these reasons, and that it changed only the event log of the store."""
    before = {path: digest for path, digest in tree(site.store).items() if not path.endswith(NOTES)}
    result = attempt()
    after = {path: digest for path, digest in tree(site.store).items() if not path.endswith(NOTES)}
    assert result.failed and "Traceback" not in result.output
    assert sorted(reason["code"] for reason in result.reasons) == sorted(expected), result.output
    assert result.error_code == (error_code or expected[0]), result.output
    assert all(reason["message"] and reason["remedy"] for reason in result.reasons)
    assert result.remedy and (result.changed, result.actions) == (False, [])
    assert after == before
    assert len(site.published()) == 1
    return result


def test_wrong_use_empty_truncated_and_growing_backup(kept: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    """All three deliveries are reported together, each by its name."""
    good = kept.deliver("cut.tar.gz").read_bytes()
    (kept.source / "cut.tar.gz").write_bytes(good[: len(good) // 2])
    (kept.source / "empty.tar.gz").touch()
    for name in ("cut.tar.gz", "empty.tar.gz"):
        kept.at(kept.source / name, 600)
    growing(kept.source / "growing.bin", monkeypatch)
    expected = ["GROWING", "TRUNCATED", "ZERO_LENGTH"]
    result = refused(kept, expected, lambda: kept.ship(quiet=1, patience=1), "SHIP_INCOMPLETE")
    assert all(name in result.msg for name in ("cut.tar.gz", "empty.tar.gz", "growing.bin"))


@pytest.fixture
def small(site: Site, tiny: Callable[..., None]) -> None:
    """The store is a file system of one MiB."""
    tiny(site.store, 1024)


def test_wrong_use_store_full(small: None, kept: Site) -> None:
    kept.deliver(size=900_000)
    result = refused(kept, ["STORE_FULL"], kept.ship)
    assert result.details["bytes"] == 0


def test_wrong_use_what_would_not_fit_into_the_empty_store_holds_nothing_else_up(small: None, kept: Site) -> None:
    """A sparse file can be that large. With a time in the future, it is always the newest delivery."""
    with (kept.source / "giant").open("wb") as file:
        file.truncate(8 << 40)
    kept.at(kept.source / "giant", -86400)
    before = len(kept.published())
    kept.deliver("good.tar.gz")
    result = kept.ship()
    assert result.codes == ["TOO_LARGE"] and result.remedy and len(kept.published()) == before + 1, result.output
    assert "no_room" not in (kept.cluster / "ledger.jsonl").read_text()


def test_wrong_use_store_full_to_the_last_byte(small: None, kept: Site) -> None:
    """There is not even room for an event."""
    kept.deliver()
    leave_free(kept.store, 0)
    refused(kept, ["STORE_FULL"], kept.ship)


def test_wrong_use_several_sources_are_told_at_once(kept: Site, tmp_path: Path) -> None:
    sources = [
        kept.sshd.login(path=f"{kept.source}/*", port=free_port()),
        kept.sshd.login(path=f"{kept.source}/*", key_file=str(keygen(tmp_path / "stranger"))),
    ]
    refused(kept, ["AUTH_REFUSED", "SSH_REFUSED"], lambda: kept.ship(sources=sources), "SHIP_INCOMPLETE")


@pytest.mark.parametrize(
    ("lacking", "code"), [({"hide": ["paramiko"]}, "NO_PARAMIKO"), ({"python": [99, 0]}, "PYTHON_TOO_OLD")]
)
def test_wrong_use_no_paramiko_or_python_too_old(kept: Site, lacking: dict[str, Any], code: str) -> None:
    kept.deliver()
    refused(kept, [code], lambda: kept.ship(request=lacking))


def test_wrong_use_rate_and_workers(kept: Site) -> None:
    kept.deliver()
    for changes in ({"rate_limit": 0}, {"rate_limit": -1}, {"workers": 0}, {"workers": 100}):
        refused(kept, ["BAD_OPTION"], lambda changes=changes: kept.ship(**changes))
    refused(kept, ["BAD_OPTION", "BAD_OPTION"], lambda: kept.ship(rate_limit=-1, workers=100))


def test_wrong_use_key_permissions_passphrase_and_unknown_host(kept: Site, tmp_path: Path) -> None:
    open_key, locked, nobody = keygen(tmp_path / "open"), keygen(tmp_path / "locked", "ed25519", "p"), tmp_path / "none"
    open_key.chmod(0o644)
    nobody.write_text("")
    for code, login in (
        ("KEY_PERMISSIONS", {"key_file": str(open_key)}),
        ("PASSPHRASE", {"key_file": str(locked)}),
        ("UNKNOWN_HOST", {"known_hosts": str(nobody)}),
    ):
        source = [kept.sshd.login(path=f"{kept.source}/*", **login)]
        refused(kept, [code], lambda source=source: kept.ship(sources=source))


def test_wrong_use_no_sftp_at_the_source(kept: Site, own_server: Callable[..., Sshd]) -> None:
    kept.deliver()
    source = [own_server("Subsystem none").login(path=f"{kept.source}/*")]
    refused(kept, ["SFTP_MISSING"], lambda: kept.ship(sources=source))

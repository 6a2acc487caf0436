# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab saves complete sites, and `up --from` refuses those that it cannot use."""

from __future__ import annotations

import os
import stat
from pathlib import Path

import pytest
from labctl import balancer, cli, disks, paths, saved, state
from labctl.errors import LabError, UsageError
from labctl.topology import load

SITE = load(paths.LAB / "topology", "small")


@pytest.fixture
def asked(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[list[str]]:
    """A stopped lab. Returns the recorded podman commands."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setattr(paths, "STATE", tmp_path / "run")
    monkeypatch.setattr(disks, "IMAGES", tmp_path / "disks")
    (tmp_path / "run" / "disks" / "store").mkdir(parents=True)
    (tmp_path / "run" / "secrets.yml").write_text("{}", encoding="ascii")
    (tmp_path / "run" / "secrets.yml").chmod(0o600)
    (tmp_path / "run" / "state.json").write_text("{}", encoding="ascii")
    (tmp_path / "disks").mkdir()
    (tmp_path / "disks" / "store.img").write_bytes(b"\0" * 2**20 + b"a backup")
    calls: list[list[str]] = []

    class Done:
        stdout = ""

    def podman(*argv: str, **_: object) -> Done:
        calls.append(list(argv))
        return Done()

    monkeypatch.setattr(saved, "podman", podman)
    monkeypatch.setattr("labctl.podman.podman", podman)
    return calls


def test_a_site_is_kept_whole_and_for_root_alone(asked: list[list[str]], tmp_path: Path) -> None:
    current = state.new("small", "a test").at(state.READY)
    saved.keep("prepared", SITE, current)
    assert sorted(argv[-1] for argv in asked if argv[0] == "commit") == sorted(
        saved.image_of("prepared", host) for host in SITE.hosts
    )
    assert saved.names() == ["prepared"]
    assert saved.read("prepared") == current
    (kept,) = (tmp_path / "cache" / "kmsops-lab").glob("site-*")
    assert sorted(path.name for path in (kept / "state").iterdir()) == ["secrets.yml"]
    assert stat.S_IMODE((kept / "state" / "secrets.yml").stat().st_mode) == 0o600
    assert (kept / "store.img").read_bytes() == (tmp_path / "disks" / "store.img").read_bytes()


def test_a_site_of_other_parts_is_refused(asked: list[list[str]], monkeypatch: pytest.MonkeyPatch) -> None:
    saved.keep("prepared", SITE, state.new("small", "a test"))
    monkeypatch.setattr(saved.image, "key", lambda: "another")
    with pytest.raises(LabError, match="parts have changed"):
        saved.read("prepared")


def test_what_was_never_saved_or_is_forgotten_is_refused(asked: list[list[str]]) -> None:
    with pytest.raises(UsageError, match="no saved site prepared") as caught:
        saved.read("prepared")
    assert "lab/lab save prepared" in caught.value.remedy
    saved.keep("prepared", SITE, state.new("small", "a test"))
    saved.keep("other", SITE, state.new("small", "a test"))
    saved.forget("prepared")
    with pytest.raises(UsageError) as caught:
        saved.read("prepared")
    assert "take one of other" in caught.value.remedy


def test_a_site_is_forgotten_on_a_machine_without_podman(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """make nightly forgets old sites before it installs the lab."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setenv("PATH", str(tmp_path))
    (paths.cache() / "site-prepared").mkdir(parents=True)
    saved.forget("never_saved")
    assert saved.names() == ["prepared"]
    saved.forget("prepared")
    assert saved.names() == []


@pytest.mark.parametrize("name", ["", "..", "a/../../b", "A", "a-b", "-a"])
def test_a_name_stays_in_its_place(asked: list[list[str]], name: str) -> None:
    for act in (saved.forget, saved.read):
        with pytest.raises(UsageError, match="no name for a site"):
            act(name)
    assert asked == []


def test_a_saved_site_has_its_own_profile_and_is_as_bare_as_it_was(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(cli.namespaces, "leave_lab", lambda: None)
    with pytest.raises(SystemExit):
        cli.read(["up", "--from", "prepared", "--profile", "newer"])
    assert "not allowed with" in capsys.readouterr().err
    assert cli.main(["up", "--from", "prepared", "--bare"]) == UsageError.code
    assert "leave --bare out" in capsys.readouterr().err


def test_the_socket_of_the_load_balancer_is_not_kept(asked: list[list[str]], tmp_path: Path) -> None:
    balancer.directory().mkdir()
    (balancer.directory() / "service.crt").touch()
    os.mknod(balancer.directory() / balancer.SOCKET, stat.S_IFSOCK)
    saved.keep("prepared", SITE, state.new("balanced", "a test").at(state.READY))
    assert [path.name for path in (tmp_path / "cache").rglob("balancer/*")] == ["service.crt"]

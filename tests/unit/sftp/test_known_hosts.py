# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of host keys in the format of known_hosts, also against ssh-keygen."""

from __future__ import annotations

import subprocess
from pathlib import Path

import paramiko
import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.known_hosts import PinnedHostKeys

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBkQkQ1y8l3cQ3mX9n8mQm5b8o1n7G3q8G6b7Vn3Tq0Y"
OTHER = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIC2l3cQ3mX9n8mQm5b8o1n7G3q8G6b7Vn3Tq0YBkQkQ1"


def lookup(text: str, host: str = "", port: int = 22) -> PinnedHostKeys:
    return PinnedHostKeys(paramiko, "known_hosts", text, host, port)


def found(text: str, host: str = "", port: int = 22) -> list[paramiko.PKey]:
    return lookup(text, host, port).keys


@pytest.mark.parametrize(
    ("line", "host", "port", "matches"),
    [
        (f"landing {KEY}", "landing", 22, True),
        (f"landing {KEY} a comment", "landing", 22, True),
        (f"LANDING {KEY}", "landing", 22, True),
        (f"landing,192.0.2.1 {KEY}", "192.0.2.1", 22, True),
        (f"landing {KEY}", "landing", 2222, False),
        (f"[landing]:2222 {KEY}", "landing", 2222, True),
        (f"[landing]:2222 {KEY}", "landing", 22, False),
        (f"land?ng {KEY}", "landing", 22, True),
        (f"landing {KEY}\r", "landing.", 22, True),
        (f"2001:DB8::11 {KEY}", "2001:db8:0:0:0:0:0:11", 22, True),
        (f"[2001:db8::11]:2222 {KEY}", "2001:DB8:0::11", 2222, True),
        (f"2001:db8:0::11 {KEY}", "2001:db8:0::11", 22, True),
        (f"*.example.org,!bad.example.org {KEY}", "good.example.org", 22, True),
        (f"*.example.org,!bad.example.org {KEY}", "bad.example.org", 22, False),
        (f"!landing {KEY}", "landing", 22, False),
        (f"# landing {KEY}", "landing", 22, False),
        (f"@cert-authority landing {KEY}", "landing", 22, False),
        (f"|1|not base64|x {KEY}", "landing", 22, False),
        ("", "landing", 22, False),
    ],
)
def test_patterns(line: str, host: str, port: int, matches: bool) -> None:
    assert bool(found(line, host, port)) is matches


def test_an_entry_without_a_port_counts_where_the_port_has_none() -> None:
    """Like ``ssh``, which looks for ``[landing]:2222`` and then for ``landing``."""
    pinned = lookup(f"landing {KEY}\n", "Landing", 2222)
    assert pinned.keys == [] and pinned.accepted == found(KEY)
    pinned = lookup(f"landing {KEY}\n[landing]:2222 {OTHER}\n", "Landing", 2222)
    assert pinned.accepted == found(OTHER)
    assert lookup(f"[landing]:2222 {KEY}\n", "landing", 22).accepted == []
    assert lookup(f"@revoked landing {KEY}\n", "landing", 2222).revoked


def test_revoked_keys_are_kept_apart() -> None:
    pinned = lookup(f"landing {KEY}\n@revoked * {OTHER}\n", "landing", 22)
    assert pinned.keys == found(KEY)
    assert pinned.revoked == found(OTHER)


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("landing ssh-ed25519 !!!!", "not a key"),
        (f"landing {KEY[:50]}", "truncated"),
        (f"landing {KEY[:-4]}", "truncated"),
    ],
)
def test_lines_that_cannot_be_read_are_named(line: str, why: str) -> None:
    (told,) = lookup(f"\n{line}\n", "landing", 22).unread
    assert told.startswith("line 2 ") and why in told


def test_windows_line_ends_are_accepted() -> None:
    assert found(f"landing {KEY} comment\r\n") == found(KEY) != []


def test_a_host_may_have_several_keys() -> None:
    pinned = lookup(f"{KEY}\n{KEY[:50]}\n\n{OTHER}\n{KEY} again\n")
    assert set(pinned.accepted) == {*found(KEY), *found(OTHER)}
    assert [one[:19] for one in pinned.unread] == ["line 2 is truncated"]


@pytest.mark.parametrize("kind", ["rsa", "ecdsa", "ed25519"])
def test_a_key_that_is_cut_off_is_never_another_key(kind: str, tmp_path: Path) -> None:
    subprocess.run(["ssh-keygen", "-q", "-t", kind, "-N", "", "-f", str(tmp_path / "key")], check=True)
    whole = " ".join((tmp_path / "key.pub").read_text().split()[:2])
    assert found(whole)[0].get_name() == whole.split()[0]
    for length in range(len(whole)):
        assert not found(whole[:length])


@pytest.mark.parametrize(
    "text", ["", "ssh-ed25519", "ssh-ed25519 ????", "ssh-rsa " + KEY.split()[1], "ssh-ed25519 AAAA"]
)
def test_what_is_no_public_key_is_refused(text: str) -> None:
    assert not found(text)


def test_agrees_with_ssh_keygen(tmp_path: Path) -> None:
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(tmp_path / "key")], check=True)
    public = (tmp_path / "key.pub").read_text()
    listed = subprocess.check_output(["ssh-keygen", "-lf", str(tmp_path / "key.pub")], text=True)
    assert found(public)[0].fingerprint == listed.split()[1]
    hosts = tmp_path / "known_hosts"
    hosts.write_text(f"[192.0.2.9]:2222 {public}dsm-dr1.example.com {public}2001:db8::11 {public}")
    subprocess.run(["ssh-keygen", "-q", "-H", "-f", str(hosts)], check=True, capture_output=True)
    assert hosts.read_text().count("|1|") == 3
    assert found(hosts.read_text(), "192.0.2.9", 2222) and not found(hosts.read_text(), "192.0.2.9", 22)
    assert found(hosts.read_text(), "DSM-DR1.example.com") and found(hosts.read_text(), "2001:DB8:0::11")

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logins work as with ``ssh``, and a failed one names its stage."""

from __future__ import annotations

import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import sftp
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import Site, Sshd, keygen


@pytest.mark.parametrize(
    ("setting", "stage", "remedy"),
    [
        ("Ciphers chacha20-poly1305@openssh.com", "no SSH algorithm in common", "Ciphers"),
        ("MaxSessions 0", "refused to open a session", "MaxSessions"),
        ("AuthenticationMethods publickey,publickey", "second factor", "AuthenticationMethods"),
    ],
)
def test_a_failed_login_names_its_stage(
    site: Site, own_server: Callable[..., Sshd], setting: str, stage: str, remedy: str
) -> None:
    result = site.ship(sources=[own_server(setting).login(path=f"{site.source}/*")])
    assert stage in result.msg
    assert remedy in result.remedy
    assert "authorized_keys" not in result.remedy


def test_an_expired_certificate_does_not_hide_its_key(
    site: Site, own_server: Callable[..., Sshd], tmp_path: Path
) -> None:
    server = own_server()
    expired = ["-s", str(keygen(tmp_path / "ca")), "-I", "store", "-V", "-2d:-1d", f"{server.client_key}.pub"]
    subprocess.run(["ssh-keygen", "-q", *expired], check=True)
    site.deliver()
    assert site.ship(sources=[server.login(path=f"{site.source}/*")]).changed


def test_a_server_that_allows_one_open_file(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    """The client is made to ask for a file that cannot be opened whenever it has one open already."""
    send, held, refused = sftp.SftpSession._send, [], []

    def limited(session: sftp.SftpSession, kind: int, payload: bytes) -> Any:
        if kind == sftp._OPEN and held:
            refused.append(payload)
            payload = sftp.encode_string("/" + "x" * 300) + payload[-8:]
        elif kind == sftp._OPEN:
            held.append(payload)
        elif kind == sftp._CLOSE:
            held.clear()
        return send(session, kind, payload)

    for name in "abc":
        site.blob(f"backup/{name}", 600_000)
    monkeypatch.setattr(sftp.SftpSession, "_send", limited)
    assert site.run(workers=1).bytes == 1_800_000
    assert refused

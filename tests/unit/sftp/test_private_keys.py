# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of loading private keys in the formats that OpenSSH and OpenSSL write."""

from __future__ import annotations

import base64
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.private_keys import (
    list_keys_to_offer,
    load_private_key,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.ssh import load_paramiko

PHRASE = "a phrase"
KINDS = {"rsa": "2048", "ecdsa": "384", "ed25519": "256"}


def keygen(path: Path, *options: str, phrase: str = "") -> Path:
    # One round of the key derivation is read in the same way as the usual 16.
    subprocess.run(["ssh-keygen", "-q", "-a", "1", "-N", phrase, "-f", str(path), *options], check=True)
    return path


def openssl(path: Path, *command: str) -> Path:
    subprocess.run(["openssl", *command, "-out", str(path)], check=True, capture_output=True)
    path.chmod(0o600)
    return path


def public(path: Path, phrase: str) -> str:
    """Type and public part of a private key after loading it."""
    key = load_private_key(load_paramiko(), str(path), phrase)
    return f"{key.get_name()} {key.get_base64()}"


def refused(path: Path, phrase: str, code: str) -> str:
    with pytest.raises(Refused) as caught:
        load_private_key(load_paramiko(), str(path), phrase)
    assert caught.value.code == code and caught.value.remedy and PHRASE not in caught.value.message
    return caught.value.message


@pytest.mark.parametrize("phrase", ["", PHRASE])
@pytest.mark.parametrize("form", ["RFC4716", "PEM", "PKCS8"])
@pytest.mark.parametrize("kind", KINDS)
def test_every_form_that_ssh_takes_is_taken(kind: str, form: str, phrase: str, tmp_path: Path) -> None:
    path = keygen(tmp_path / "key", "-t", kind, "-b", KINDS[kind], "-m", form, phrase=phrase)
    assert public(path, phrase) == " ".join((tmp_path / "key.pub").read_text().split()[:2])
    if phrase:
        assert "is encrypted and no passphrase was given" in refused(path, "", "PASSPHRASE")
        assert "cannot be decrypted" in refused(path, "wrong", "PASSPHRASE")
    else:
        assert "is not encrypted, but a passphrase was given" in refused(path, "needless", "PASSPHRASE")


@pytest.mark.parametrize(
    "command",
    [
        ["genpkey", "-algorithm", "ed25519"],
        ["genpkey", "-algorithm", "ed25519", "-aes256", "-pass", f"pass:{PHRASE}"],
        ["ecparam", "-name", "prime256v1", "-genkey"],
    ],
    ids=["ed25519", "encrypted", "parameters first"],
)
def test_what_openssl_writes_is_taken(command: list[str], tmp_path: Path) -> None:
    """OpenSSH accepts Ed25519 keys in PKCS#8 since version 9.6."""
    path = openssl(tmp_path / "key", *command)
    phrase = PHRASE if "ENCRYPTED" in path.read_text() else ""
    told = ["openssl", "pkey", "-in", str(path), "-passin", f"pass:{phrase}", "-pubout", "-outform", "DER"]
    # Both forms end with the point on the curve.
    assert base64.b64decode(public(path, phrase).split()[1])[-32:] == subprocess.check_output(told)[-32:]


@pytest.mark.parametrize("form", ["RFC4716", "PEM", "PKCS8"])
@pytest.mark.parametrize(
    "save",
    [
        lambda text: text.replace("\n", "\r\n"),
        lambda text: text.rstrip("\n"),
        lambda text: "\ufeff" + text,
        lambda text: "Bag Attributes\n    friendlyName: dsm\n" + text,
        lambda text: "Schl\udcfcssel\n" + text,
    ],
    ids=["windows", "no end of line", "byte-order mark", "attributes", "latin-1"],
)
def test_a_key_that_was_copied_is_taken(save: Callable[[str], str], form: str, tmp_path: Path) -> None:
    path = keygen(tmp_path / "key", "-t", "ecdsa", "-m", form)
    before = public(path, "")
    path.write_bytes(save(path.read_text()).encode("utf-8", "surrogateescape"))
    assert public(path, "") == before


def test_a_key_of_another_type_is_refused(tmp_path: Path) -> None:
    path = tmp_path / "key"
    openssl(path, "genpkey", "-algorithm", "ed448")
    assert "cannot be used for SSH" in refused(path, "", "KEY_UNREADABLE")


def test_a_certificate_beside_the_key_is_shown_to_the_host(tmp_path: Path) -> None:
    authority, path = keygen(tmp_path / "ca", "-t", "ed25519"), keygen(tmp_path / "key", "-t", "ecdsa", "-m", "PKCS8")
    subprocess.run(["ssh-keygen", "-q", "-s", str(authority), "-I", "dsm", f"{path}.pub"], check=True)
    certified, alone = list_keys_to_offer(load_private_key(load_paramiko(), str(path), ""), str(path))
    assert certified.public_blob.key_type == "ecdsa-sha2-nistp256-cert-v01@openssh.com"
    assert alone.public_blob is None


@pytest.mark.parametrize("phrase", ["", PHRASE])
@pytest.mark.parametrize("form", ["RFC4716", "PEM", "PKCS8"])
def test_a_file_that_is_no_key_is_not_blamed_on_the_passphrase(form: str, phrase: str, tmp_path: Path) -> None:
    path = keygen(tmp_path / "key", "-t", "ecdsa", "-m", form, phrase=phrase)
    text = path.read_text()
    for data in (b"", text[:150].encode(), text.encode("utf-16"), (tmp_path / "key.pub").read_bytes()):
        path.write_bytes(data)
        assert str(path) in refused(path, phrase, "KEY_UNREADABLE")

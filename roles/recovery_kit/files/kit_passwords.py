# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the password that encrypts a recovery kit, and detects files that contain a kit or vault password."""

from __future__ import annotations

import functools
import hashlib
import hmac
import re
from typing import Iterable, Mapping, NamedTuple, Sequence

import kit_secrets
from kit_files import Refusal, SiteFile

VAULT_ID = "recovery_kit"
#: A shorter password is not searched inside of words, where it occurs by chance.
_SHORTEST_SEARCHED = 8
#: The words of files up to this size are tried as passwords of vaults that the run cannot open (bytes).
_LARGEST_TRIED = 512
_WORD = re.compile(rb"""[^\s"'=]+""")
_QUOTED = re.compile(rb"""(?<=")[^"\n]+(?=")|(?<=')[^'\n]+(?=')""")


class Key(NamedTuple):
    """The vault identity that encrypts a kit's files. ``is_own`` is false if it is shared with a site vault."""

    label: str
    password: bytes
    is_own: bool = True

    def encrypted(self, data: bytes) -> bytes:
        """Return the data as an Ansible vault. Its salt depends on the content, so equal files give equal vaults."""
        from ansible.parsing.vault import VaultLib, VaultSecret

        salt = hmac.new(_stretched(self.password), data, hashlib.sha256).hexdigest()[:32]
        return bytes(VaultLib().encrypt(data, VaultSecret(self.password), self.label, salt))


@functools.cache
def _stretched(password: bytes) -> bytes:
    """Derive the key for salts. Salts are public, so they must not allow faster password guessing than a vault."""
    return hashlib.pbkdf2_hmac("sha256", password, b"salts of a recovery kit", 50_000)


class Passwords:
    """All passwords that are known.

    :param own: the password of the kit, empty if it has none
    :param of_run: the vault passwords that the playbook got
    """

    def __init__(self, own: bytes, of_run: Sequence[bytes], files: Sequence[SiteFile]) -> None:
        self._known = [password for password in (own, *of_run) if password]
        self.key = Key(VAULT_ID, own) if own else _key_of_inventory(of_run, files)
        closed = [vault for vault in _vaults(files).values() if not _opening(vault, self._known)]
        for vault in closed:
            if password := _opening(vault, _candidates(files)):
                self._known.append(password)

    def is_one(self, data: bytes) -> bool:
        """Return whether a file contains only a password."""
        return data.strip() in self._known

    def are_in(self, data: bytes) -> bool:
        """Return whether a password occurs in a file."""
        return any(_occurs(password, data) for password in self._known)


def _occurs(password: bytes, data: bytes) -> bool:
    if password not in data:
        return False
    return len(password) >= _SHORTEST_SEARCHED or password in _words(data)


def _key_of_inventory(of_run: Sequence[bytes], files: Sequence[SiteFile]) -> Key | None:
    """Return the identity of an inventory vault, whose password is required during a recovery anyway."""
    for label, vault in sorted(_vaults(file for file in files if file.is_needed).items()):
        if password := _opening(vault, of_run):
            return Key(label, password, is_own=False)
    return None


def _vaults(files: Iterable[SiteFile]) -> Mapping[str, bytes]:
    """Return one vault for each identity."""
    return {label: vault for file in files for label, vault in kit_secrets.labels(file.data).items()}


def _candidates(files: Iterable[SiteFile]) -> list[bytes]:
    """Return the strings in small files that could be passwords."""
    small = (file.data for file in files if len(file.data) <= _LARGEST_TRIED and kit_secrets.VAULT not in file.data)
    return sorted({word for data in small for word in _words(data)})


def _words(data: bytes) -> set[bytes]:
    """Return the lines, the words and the quoted texts of a file."""
    return {*map(bytes.strip, data.splitlines()), *_WORD.findall(data), *_QUOTED.findall(data)} - {b""}


def _opening(vault: bytes, passwords: Iterable[bytes]) -> bytes:
    """Return the first password that decrypts a vault, or empty bytes if none does."""
    from ansible.errors import AnsibleError
    from ansible.parsing.vault import VaultLib, VaultSecret

    for password in passwords:
        try:
            VaultLib([("default", VaultSecret(password))]).decrypt(vault)
        except AnsibleError:
            continue
        return password
    return b""


def password_of(path: str) -> bytes:
    """Return the password from a file or from the output of a program, like Ansible. Without a path it is empty."""
    if not path:
        return b""
    from ansible.errors import AnsibleError
    from ansible.parsing.dataloader import DataLoader
    from ansible.parsing.vault import get_file_vault_secret

    try:
        secret = get_file_vault_secret(filename=path, vault_id=VAULT_ID, loader=DataLoader())
        secret.load()
    except AnsibleError as error:
        remedy = "put only the password in the file specified by dsm_recovery_kit_password_file"
        raise Refusal("PASSWORD_FILE", f"cannot read a password from {path}: {error}", remedy) from None
    return bytes(secret.bytes)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Loads private keys in every format that ``ssh`` accepts: OpenSSH, PKCS#8 and traditional PEM, encrypted or not.

paramiko cannot read PKCS#8, so cryptography reads the key and converts it to OpenSSH format in memory. cryptography
cannot distinguish a damaged encrypted key from a wrong passphrase, so the key's length is checked first.
"""

from __future__ import annotations

import copy
import io
import os
import shlex
import typing as t

from .._base.errors import Refused
from .._base.filesystem import text_encoding
from .._base.parsers import certificate, pem

_USUAL = "Use a private key of type Ed25519, ECDSA or RSA ('ssh-keygen -t ed25519')."
_AGAIN = "Copy the whole file again from its original location, and check it with 'ssh-keygen -y -f KEY'."
_OWN = b"openssh-key-v1\0"
_PUBLIC = ("is a public key", "Use the private key, which usually has the same name without .pub.")
#: Files that are often mistaken for a private key: prefix -> description and fix
_MISTAKEN = {
    "PuTTY-User-Key-File": ("is a PuTTY key", "Convert it: 'puttygen KEY -O private-openssh -o NEW'."),
    "ssh-": _PUBLIC,
    "ecdsa-": _PUBLIC,
    "---- BEGIN SSH2 PUBLIC KEY": _PUBLIC,
}


def load_private_key(library: t.Any, path: str, passphrase: str) -> t.Any:
    """Load a private key file as a ``library`` (paramiko) key object.

    Raises :class:`Refused` (KEY_UNREADABLE, KEY_PERMISSIONS, PASSPHRASE).
    """
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import serialization

    quoted = shlex.quote(path)

    def refusal(what: str, remedy: str, code: str = "KEY_UNREADABLE") -> Refused:
        return Refused(f"The key {path} {what}.", code, remedy)

    try:
        with open(path, "rb") as file:
            mode = os.fstat(file.fileno()).st_mode & 0o7777
            text = text_encoding.decode_text(file.read())
        if mode & 0o077:
            remedy = f"chmod 0600 {quoted}, and consider creating a new key."
            raise refusal(f"has mode {mode:04o}, so other users may be able to access it", remedy, "KEY_PERMISSIONS")
        found = next(pem.parse_pem_blocks(text, "PRIVATE KEY"))
    except OSError as error:
        raise refusal(f"cannot be read: {error.strerror}", "Check key_file on the store.") from None
    except pem.DamagedPemError as error:
        mistaken = (explanation for begin, explanation in _MISTAKEN.items() if text.lstrip().startswith(begin))
        raise refusal(*next(mistaken, (f"cannot be used: {error}", _AGAIN))) from None
    if not _is_complete(found):
        raise refusal(f"is damaged: a part is missing from the block that starts at line {found.line}", _AGAIN)

    # OpenSSH's own format looks like PEM, but needs another loader.
    own = found.content.startswith(_OWN)
    load = serialization.load_ssh_private_key if own else serialization.load_pem_private_key
    encrypted = not found.content.startswith(_OWN + b"\0\0\0\4none") if own else "ENCRYPTED" in found.text
    if encrypted and not passphrase:
        remedy = "Set passphrase, or load the key into an agent and omit key_file."
        raise refusal("is encrypted and no passphrase was given", remedy, "PASSPHRASE")
    if passphrase and not encrypted:
        remedy = f"Omit passphrase, or check key_file. To encrypt this key: `ssh-keygen -p -f {quoted}`."
        raise refusal("is not encrypted, but a passphrase was given", remedy, "PASSPHRASE")
    try:
        key: t.Any = load(found.text.encode("ascii"), passphrase.encode("utf-8") or None)
    except UnsupportedAlgorithm:
        remedy = f"Re-encrypt it with a common cipher: `ssh-keygen -p -Z aes256-ctr -f {quoted}`."
        raise refusal("uses an unsupported algorithm", remedy) from None
    except (ValueError, TypeError):
        if encrypted:
            remedy = (
                f"Check the passphrase with `ssh-keygen -y -f {quoted}`. If no passphrase works, copy the whole "
                "file again."
            )
            raise refusal("cannot be decrypted with the given passphrase", remedy, "PASSPHRASE") from None
        raise refusal("is damaged: its content is not a valid key", _AGAIN) from None

    try:
        public = key.public_key().public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH)
        kind = {b"ssh-ed": library.Ed25519Key, b"ssh-rs": library.RSAKey, b"ecdsa-": library.ECDSAKey}[public[:6]]
        form = serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, serialization.NoEncryption()
        taken = kind.from_private_key(io.StringIO(key.private_bytes(*form).decode("ascii")))
    except (ValueError, KeyError, UnsupportedAlgorithm):
        raise refusal("is of a type that cannot be used for SSH", _USUAL) from None
    return taken


def list_keys_to_offer(key: t.Any, path: str) -> list[t.Any]:
    """Return the keys to offer at login: first the key with its certificate, if readable, then the plain key."""
    certified = copy.copy(key)
    try:
        certified.load_certificate(f"{path}-cert.pub")
    except Exception:  # paramiko raises nearly anything for a damaged file
        return [key]
    return [certified, key]


def _is_complete(key: pem.PemBlock) -> bool:
    """Return whether a key's actual length matches its declared length.

    For traditional encrypted PEM, the only check is that it consists of whole blocks.
    """
    if key.cipher:
        return len(key.content) % (8 if "DES" in key.cipher else 16) == 0
    if key.content.startswith(_OWN):
        end = len(_OWN)
        # There are five length-prefixed fields. The number of keys precedes the fourth.
        for gap in (0, 0, 0, 4, 0):
            end += gap + 4 + int.from_bytes(key.content[end + gap : end + gap + 4], "big")
        # Ciphers with authentication (AEAD) append a tag of 16 bytes.
        return len(key.content) - end in (0, 16)
    try:
        return certificate.parse_der_element(key.content).end == len(key.content)
    except ValueError:
        return False

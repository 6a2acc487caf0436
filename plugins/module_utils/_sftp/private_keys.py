# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Loads private keys in every format that ``ssh`` accepts: OpenSSH, PKCS#8 and traditional PEM, encrypted or not.

paramiko cannot read PKCS#8, so cryptography reads the key and converts it to OpenSSH format in memory.
"""

from __future__ import annotations

import copy
import io
import os
import shlex
import typing as t

from .._base.errors import Refused

_USUAL = "Use a private key of type Ed25519, ECDSA or RSA ('ssh-keygen -t ed25519')."
_NO_KEY = "is damaged, or is not a private key in OpenSSH or PEM format"
_CONVERT = "Copy the original private key again. Public keys, PuTTY keys, DER and UTF-16 files cannot be used."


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
            data = file.read()
        if mode & 0o077:
            remedy = f"chmod 0600 {quoted}, and consider creating a new key."
            raise refusal(f"has mode {mode:04o}, so other users may be able to access it", remedy, "KEY_PERMISSIONS")
    except OSError as error:
        raise refusal(f"cannot be read: {error.strerror}", "Check key_file on the store.") from None

    # OpenSSH's own format looks like PEM, but needs another loader.
    is_openssh = b"BEGIN OPENSSH PRIVATE KEY" in data
    load = serialization.load_ssh_private_key if is_openssh else serialization.load_pem_private_key
    try:
        key: t.Any = load(data, passphrase.encode("utf-8") or None)
    except TypeError:
        if passphrase:
            remedy = f"Omit passphrase, or check key_file. To encrypt this key: `ssh-keygen -p -f {quoted}`."
            raise refusal("is not encrypted, but a passphrase was given", remedy, "PASSPHRASE") from None
        remedy = "Set passphrase, or load the key into an agent and omit key_file."
        raise refusal("is encrypted and no passphrase was given", remedy, "PASSPHRASE") from None
    except UnsupportedAlgorithm:
        remedy = f"Re-encrypt it with a common cipher: `ssh-keygen -p -Z aes256-ctr -f {quoted}`."
        raise refusal("uses an unsupported algorithm", remedy) from None
    except ValueError:
        if _is_encrypted(load, data):
            remedy = (
                f"Check the passphrase with `ssh-keygen -y -f {quoted}`. If no passphrase works, copy the whole "
                "file again."
            )
            raise refusal("cannot be decrypted with the given passphrase", remedy, "PASSPHRASE") from None
        raise refusal(_NO_KEY, _CONVERT) from None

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


def _is_encrypted(load: t.Callable[[bytes, None], object], data: bytes) -> bool:
    """Return whether cryptography asks for a passphrase, which it does by raising :class:`TypeError`."""
    try:
        load(data, None)
    except (TypeError, ValueError) as error:
        return isinstance(error, TypeError)
    return False

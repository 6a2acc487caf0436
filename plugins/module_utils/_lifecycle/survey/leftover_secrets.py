# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds secrets that were left on a node and are no longer needed by any run."""

from __future__ import annotations

import os
import re

from ..._base.filesystem import text_encoding
from ..._store.bundle_rules import is_encrypted

#: Lists each ``authorized_keys`` file to which a run added the backup store's key to transfer a backup.
STORE_KEY_NOTE = "/var/lib/kmsops/store-key-files"
#: Matches that key's line, as written by the ``store_access`` module
STORE_KEY = r'^restrict,expiry-time="\d+",command="(internal-sftp" |.*/kmsops-sftp\.py)'
_MOST_BYTES = 1 << 20


def list_store_key_files() -> list[str]:
    """Return the files in which an interrupted backup transfer left the backup store's SSH key authorised."""
    noted = text_encoding.decode_text(_read_file_start(STORE_KEY_NOTE)).splitlines()
    return [
        path for path in noted if re.search(STORE_KEY, text_encoding.decode_text(_read_file_start(path)), re.MULTILINE)
    ]


def has_plain_secrets(path: str) -> bool:
    """Return whether the file containing production's Kubernetes secrets exists and is unencrypted."""
    head = _read_file_start(path)
    return bool(head.strip()) and not is_encrypted(head)


def _read_file_start(path: str) -> bytes:
    """Return the beginning of a regular file, or empty bytes if it cannot be read."""
    try:
        if not os.path.isfile(path):
            return b""
        with open(path, "rb") as file:
            return file.read(_MOST_BYTES)
    except OSError:
        return b""

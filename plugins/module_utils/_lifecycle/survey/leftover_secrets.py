# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds secrets that lie on a node although no run needs them."""

from __future__ import annotations

import os
import re

from ..._base.filesystem import text_encoding
from ..._store.bundle_rules import is_encrypted

#: Lists each ``authorized_keys`` to which a run has added the key of the store, for the copy of a backup.
STORE_KEY_NOTE = "/var/lib/kmsops/store-key-files"
#: The line of that key, as module ``store_access`` writes it
STORE_KEY = r'^restrict,expiry-time="\d+",command="(internal-sftp" |.*/kmsops-sftp\.py)'
_MOST_BYTES = 1 << 20


def list_store_key_files() -> list[str]:
    """Return the files that still let the store in, because the run that copied a backup was killed."""
    noted = text_encoding.decode_text(_read_file_start(STORE_KEY_NOTE)).splitlines()
    return [
        path for path in noted if re.search(STORE_KEY, text_encoding.decode_text(_read_file_start(path)), re.MULTILINE)
    ]


def has_plain_secrets(path: str) -> bool:
    """Return whether the file for production's Kubernetes secrets exists, and is not encrypted."""
    head = _read_file_start(path)
    return bool(head.strip()) and not is_encrypted(head)


def _read_file_start(path: str) -> bytes:
    """Return the beginning of a regular file, or nothing."""
    try:
        if not os.path.isfile(path):
            return b""
        with open(path, "rb") as file:
            return file.read(_MOST_BYTES)
    except OSError:
        return b""

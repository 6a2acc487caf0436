# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Incompressible files and their hashes."""

from __future__ import annotations

import hashlib
import os
import random
import time
from pathlib import Path

_PIECE = 1 << 20
#: Modification time of test files: a day ago, so that backup_ship does not wait for further changes.
DELIVERED = time.time() - 86400


def make_file(path: Path, size: int, seed: int) -> str:
    """Write ``size`` incompressible bytes to the disk, and return their SHA-256."""
    source = random.Random(seed)
    whole = hashlib.sha256()
    with open(path, "wb") as file:
        for offset in range(0, size, _PIECE):
            piece = source.randbytes(min(_PIECE, size - offset))
            file.write(piece)
            whole.update(piece)
        file.flush()
        os.fsync(file.fileno())
    os.utime(path, (DELIVERED, DELIVERED))
    return whole.hexdigest()


def sha256(path: Path) -> str:
    """SHA-256 of a file."""
    whole = hashlib.sha256()
    with open(path, "rb") as file:
        while piece := file.read(_PIECE):
            whole.update(piece)
    return whole.hexdigest()

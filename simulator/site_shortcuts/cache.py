# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values that all runs of a checkout share, in ``build/site-cache``. It can be deleted at any time."""

from __future__ import annotations

import contextlib
import hashlib
import marshal
import os
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible.release import __version__

DIRECTORY = Path(__file__).resolve().parents[2] / "build" / "site-cache" / f"{__version__}-{sys.hexversion:x}"


class Cache:
    """Files that are named by the digest of all that their value depends on, so that none can be outdated.

    Files are opened through the descriptor of the directory, because a simulated host gives paths another meaning.
    """

    def __init__(self, directory: Path) -> None:
        self._directory: int | None = None
        with contextlib.suppress(OSError):
            directory.mkdir(parents=True, exist_ok=True)
            self._directory = os.open(directory, os.O_RDONLY)

    def fetch(self, key: object, make: Callable[[], Any]) -> Any:
        """Return the value for a key. It is made and stored if its file is missing or cut off."""
        if self._directory is None:
            return make()
        name = hashlib.sha256(marshal.dumps(key, 2)).hexdigest()
        with contextlib.suppress(OSError, EOFError, ValueError):
            return self._read(name)
        value = make()
        # The disk may be full or read-only, and marshal does not know every type.
        with contextlib.suppress(OSError, ValueError):
            self._write(name, marshal.dumps(value))
        return value

    def _read(self, name: str) -> Any:
        with open(os.open(name, os.O_RDONLY, dir_fd=self._directory), "rb") as file:
            return marshal.loads(file.read())

    def _write(self, name: str, content: bytes) -> None:
        partial = f"{name}.{os.getpid()}"
        with open(os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644, dir_fd=self._directory), "wb") as file:
            file.write(content)
        os.rename(partial, name, src_dir_fd=self._directory, dst_dir_fd=self._directory)


SHARED = Cache(DIRECTORY)

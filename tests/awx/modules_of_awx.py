# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides the collection ``awx.awx`` from the wheel of ``ansible`` that ``requirements/awx.txt`` pins."""

from __future__ import annotations

import hashlib
import os
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

LOCK = Path(__file__).resolve().parents[2] / "requirements" / "awx.txt"


def provide() -> Path:
    """Return the directory with ``ansible_collections/awx``. It is downloaded once; later runs need no network."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "kmsops-lab"
    target = cache / f"awx-{hashlib.sha256(LOCK.read_bytes()).hexdigest()[:16]}"
    if target.is_dir():
        return target
    cache.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=cache) as scratch:
        wheels, unpacked = Path(scratch, "wheels"), Path(scratch, "unpacked")
        argv = [sys.executable, "-m", "pip", "download", "--quiet", "--disable-pip-version-check", "--no-deps"]
        argv += ["--require-hashes", "--only-binary", ":all:"]
        subprocess.run([*argv, "--requirement", str(LOCK), "--dest", str(wheels)], check=True, stdin=subprocess.DEVNULL)
        (wheel,) = wheels.iterdir()
        with zipfile.ZipFile(wheel) as archive:
            archive.extractall(
                unpacked, [name for name in archive.namelist() if name.startswith("ansible_collections/awx/")]
            )
        try:
            unpacked.rename(target)
        except OSError:
            # Another run was faster.
            if not target.is_dir():
                raise
    return target

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Points a link to a new virtual environment, if a program succeeds there.

Usage: switch_venv.py LINK NEW PROGRAM. The environment before it stays, because a job may still run there.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

DAY = 86400


def put_directory_aside(link: Path, aside: Path) -> None:
    """Make room for the link. Only a virtual environment or an empty directory is moved."""
    if not (link / "pyvenv.cfg").exists() and any(link.iterdir()):
        sys.exit(f"{link} is not a virtual environment: move it elsewhere, or correct dsm_store_venv")
    link.rename(aside)


def remove_old_environments(link: Path, in_use: set[Path]) -> None:
    """Remove environments from earlier runs. Recent directories are kept, because a concurrent run may own them."""
    for path in link.parent.iterdir():
        is_unused = path.name.startswith(f"{link.name}.built-") and path.resolve() not in in_use
        if is_unused and path.lstat().st_mtime < time.time() - DAY:
            shutil.rmtree(path, ignore_errors=True)


def switch_venv(link: Path, new: Path, program: str) -> None:
    if code := subprocess.call([new / "bin/python3", "-c", program], stdin=subprocess.DEVNULL):
        sys.exit(code)
    remove_old_environments(link, in_use={link.resolve(), new.resolve()})
    next_link = new / "next-link"
    next_link.symlink_to(new.name)
    if link.is_dir() and not link.is_symlink():
        put_directory_aside(link, Path(str(new).replace(".built-", ".before-")))
    os.replace(next_link, link)


switch_venv(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3])

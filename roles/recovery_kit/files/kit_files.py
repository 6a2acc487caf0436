# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads site files on the controller for inclusion in a recovery kit."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Iterator, NamedTuple

#: Names that no recovery needs: version control, caches, and leftovers of editors and Ansible.
_LEFT_OUT = re.compile(
    r"\.git|\.hg|\.svn|\.venv|\.cache|\.ansible|__pycache__|\.DS_Store"
    r"|.*(~|\.pyc|\.retry|\.sw[a-p]|\.bak|\.orig|\.rej)|#.*#"
)


class Refusal(Exception):
    """No kit can be built. ``args``: code, message, remedy."""


class SiteFile(NamedTuple):
    """A site file. ``path`` is its location in the kit; ``origin`` identifies it in messages."""

    path: str
    origin: str
    data: bytes
    is_program: bool = False
    #: whether a recovery is known to read it, so that the kit is useless without it
    is_needed: bool = True


def read(file: Path, path: str, is_needed: bool = True) -> SiteFile:
    """Read a file on the controller and assign it this path in the kit."""
    return SiteFile(path, str(file), file.read_bytes(), os.access(file, os.X_OK), is_needed)


def files_below(root: Path) -> Iterator[Path]:
    """Yield all files, following links to directories. Each directory is visited once."""
    seen = set()
    waiting = [root]
    while waiting:
        directory = waiting.pop()
        if directory.resolve() in seen:
            continue
        seen.add(directory.resolve())
        for path in sorted(directory.iterdir()):
            if _LEFT_OUT.fullmatch(path.name):
                continue
            if path.is_dir():
                waiting.append(path)
            elif path.is_file():
                yield path

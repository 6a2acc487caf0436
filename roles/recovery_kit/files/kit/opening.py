# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decrypts the site files for one run of a recovery kit, and deletes them afterwards."""

from __future__ import annotations

import contextlib
import fcntl
import os
import shutil
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path
from typing import Container, Iterator, Mapping, Sequence

MEMORY = Path("/dev/shm")
#: Where the collections are that task files use
COLLECTIONS = "site/.collections"
_PREFIX = "dsm-kit-run-"


class StaysClosed(Exception):
    """A file could not be decrypted. The argument is Ansible's error message."""


def place_for_secrets() -> Path:
    """Return where decrypted files are kept: in memory, if this host allows it."""
    return MEMORY if os.access(MEMORY, os.W_OK) else Path(tempfile.gettempdir())


@contextlib.contextmanager
def private_directory(parent: Path) -> Iterator[Path]:
    """Yield a private directory and delete it afterwards. Also deletes directories left by killed runs."""
    for other in parent.glob(f"{_PREFIX}*"):
        with contextlib.suppress(OSError), _locked(other):
            shutil.rmtree(other)
    # It gets the name that other runs look for once it is locked.
    new = Path(tempfile.mkdtemp(prefix="dsm-kit-new-", dir=parent))
    with _locked(new):
        directory = new.rename(parent / new.name.replace("dsm-kit-new-", _PREFIX))
        try:
            yield directory
        finally:
            shutil.rmtree(directory, ignore_errors=True)


@contextlib.contextmanager
def _locked(directory: Path) -> Iterator[None]:
    """Lock a directory. The lock is released if this process dies. Raises :class:`OSError` if it is held."""
    descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        yield
    finally:
        os.close(descriptor)


def copy_site(kit: Path, private: Path, encrypted: Container[Path]) -> None:
    """Copy all site files together, because they refer to each other by relative paths."""

    def copy_or_link(source: str, target: str) -> None:
        """Link unencrypted wheels instead of copying them, because they would fill the memory."""
        if source.endswith(".whl") and Path(target) not in encrypted:
            os.symlink(source, target)
        else:
            shutil.copy(source, target)

    for name in ("inventory", "site", "files"):
        if (kit / name).is_dir():
            shutil.copytree(kit / name, private / name, copy_function=copy_or_link)


def decrypt(files: Sequence[Path], options: Sequence[str], environment: Mapping[str, str]) -> None:
    """Decrypt files in place using Ansible's vault ``options``. Raises :class:`StaysClosed` on failure."""
    if not files:
        return
    argv = [sys.executable, "-m", "ansible.cli.vault", "decrypt", *options, *map(str, files)]
    done = subprocess.run(argv, env=dict(environment), capture_output=True, text=True, errors="replace", check=False)
    if done.returncode != 0:
        lines = done.stderr.strip().splitlines()
        raise StaysClosed(lines[-1] if lines else "no reason given")


def unpack_collections(private: Path) -> None:
    """Replace the decrypted archives of collections by their files."""
    for path in (private / COLLECTIONS).glob("*.zip"):
        with zipfile.ZipFile(path) as archive:
            archive.extractall(path.parent)
        path.unlink()


def make_runnable(programs: Sequence[Path], elsewhere: Path) -> None:
    """Make programs executable. If the host forbids execution from memory, move each program and leave a link."""
    for number, program in enumerate(programs):
        program.chmod(0o700)
        if not os.access(program, os.X_OK):
            moved = elsewhere / f"{number}-{program.name}"
            shutil.move(program, moved)
            program.symlink_to(moved)

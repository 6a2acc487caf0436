# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The wheels of paramiko for the store, whose host has no network. Run as a program, this prints their directory.

With --timers: include ansible-core and pip, for a store with timers and for recovery kits.
"""

from __future__ import annotations

import argparse
import fcntl
import hashlib
import os
import pathlib
import shutil
import subprocess
import sys

from packaging.requirements import Requirement

LISTS = pathlib.Path(__file__).resolve().parents[2] / "roles" / "backup_store" / "files"
WANTED = (LISTS / "requirements.txt",)
WITH_TIMERS = (*WANTED, LISTS / "timers.txt", LISTS.parents[1] / "recovery_kit" / "files" / "pip.txt")
PYTHON = "3.11"  # the version on the lab's hosts
PLATFORMS = ("manylinux_2_34_x86_64", "manylinux_2_17_x86_64", "manylinux2014_x86_64")


class NoWheels(Exception):
    """The wheels are not in the cache and cannot be downloaded."""


def directory(wanted: tuple[pathlib.Path, ...]) -> pathlib.Path:
    """The cache directory for the wheels of these requirements files."""
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "kmsops-lab"
    asked = b"".join(path.read_bytes() for path in wanted) + repr((PYTHON, PLATFORMS)).encode()
    return cache / f"wheelhouse-{hashlib.sha256(asked).hexdigest()[:16]}"


def provide(wanted: tuple[pathlib.Path, ...] = WANTED) -> pathlib.Path:
    """Return the directory with the wheels. They are downloaded only once, with their hashes checked."""
    target = directory(wanted)
    if target.is_dir():
        return target
    target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    with open(target.parent / "wheels.lock", "w", encoding="ascii") as lock:
        # Another run would delete the wheels that this one has downloaded so far.
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not target.is_dir():
            download(wanted, target)
    return target


def select_pins(text: str) -> str:
    """Return the pins of a requirements file that apply to the lab's hosts, without their markers.

    pip would evaluate the markers for its own Python version, even with ``--python-version``.
    """
    selected = ""
    for line in text.replace("\\\n", " ").splitlines():
        pin, option, hashes = line.partition("#")[0].partition("--hash")
        if not pin.strip():
            continue
        wanted = Requirement(pin)
        if wanted.marker is None or wanted.marker.evaluate({"python_version": PYTHON}):
            selected += f"{wanted.name}{wanted.specifier} {option}{hashes}\n"
    return selected


def download(wanted: tuple[pathlib.Path, ...], target: pathlib.Path) -> None:
    """Download the wheels. The directory appears only when it has all of them."""
    partial = target.with_suffix(".partial")
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir()
    pins = partial / "pins.txt"
    pins.write_text("".join(select_pins(path.read_text(encoding="utf-8")) for path in wanted), encoding="utf-8")
    argv = [sys.executable, "-m", "pip", "download", "--quiet", "--disable-pip-version-check", "--require-hashes"]
    argv += ["--no-deps", "--only-binary", ":all:", "--implementation", "cp", "--python-version", PYTHON]
    argv += [word for platform in PLATFORMS for word in ("--platform", platform)]
    argv += ["--requirement", str(pins), "--dest", str(partial)]
    if subprocess.run(argv, check=False, stdin=subprocess.DEVNULL).returncode != 0:
        names = " and ".join(path.name for path in wanted)
        raise NoWheels(
            f"the wheels of {names} could not be downloaded (see the output of pip above). What to do: "
            "connect this machine to a package index and run this again; later runs need no network"
        )
    pins.unlink()
    partial.rename(target)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Prints the directory of the wheels. The first run downloads them.")
    parser.add_argument(
        "--timers", action="store_true", help="include ansible-core and pip, for timers and recovery kits"
    )
    try:
        print(provide(WITH_TIMERS if parser.parse_args().timers else WANTED))
    except NoWheels as failure:
        sys.exit(f"wheelhouse: {failure}.")

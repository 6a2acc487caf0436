# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Downloads a kit's hash-pinned wheels: ansible-core, pip, the task files' imports and their dependencies."""

from __future__ import annotations

import hashlib
import importlib.util
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Iterable, Mapping, Sequence

from kit_files import Refusal
from packaging.markers import Marker

PLATFORMS = ("manylinux_2_34", "manylinux_2_28", "manylinux_2_17", "manylinux2014")
#: What the packages of ready task files depend on
DEPENDENCIES = {"boto3": ("botocore", "jmespath", "python-dateutil", "s3transfer", "tzdata", "urllib3")}


@dataclass(frozen=True)
class Pin:
    """A release of a package, and the SHA-256 of each of its files."""

    package: str
    version: str
    hashes: tuple[str, ...]

    def __str__(self) -> str:
        return " ".join([f"{self.package}=={self.version}", *(f"--hash=sha256:{digest}" for digest in self.hashes)])


#: The pins for each Python version
Wanted = Mapping[str, Sequence[Pin]]


def requirements(lists: Sequence[str], python: str) -> list[Pin]:
    """Merge the pins in these lists for one Python version.

    Markers are evaluated here, because pip would use its own Python version even with ``--python-version``.
    """
    found = {}
    for path in lists:
        text = re.sub(r"(?m)^\s*#.*\n", "", Path(path).read_text("utf-8")).replace("\\\n", " ")
        for line in filter(str.strip, text.split("\n")):
            requirement, *hashes = map(str.strip, line.split("--hash=sha256:"))
            release, _semicolon, marker = requirement.partition(";")
            package, _equals, version = release.strip().partition("==")
            if not marker or Marker(marker).evaluate({"python_version": python}):
                found[package] = Pin(package, version, tuple(hashes))
    return list(found.values())


def of_packages(packages: Sequence[str], available: Iterable[Pin], present: Sequence[Pin]) -> list[Pin]:
    """Return the available pins for some packages and their dependencies, without those that are present."""
    names = {name for package in packages for name in (package, *DEPENDENCIES.get(package, ()))}
    return [pin for pin in available if pin.package in names and pin not in present]


def pinned_hashes(wanted: Wanted) -> set[str]:
    """Return the SHA-256 of all files that the pins allow."""
    return {digest for pins in wanted.values() for pin in pins for digest in pin.hashes}


def ansible_versions(wanted: Wanted) -> dict[str, str]:
    """Return the version of ansible-core for each Python version."""
    return {python: pin.version for python, pins in wanted.items() for pin in pins if pin.package == "ansible-core"}


def wheels(wanted: Wanted, machines: Sequence[str], wheelhouse: str) -> dict[str, bytes]:
    """Return the wheels by their names. They are downloaded once, and again if their cache has been changed."""
    described = json.dumps([wanted, sorted(machines)], sort_keys=True, default=str)
    key = hashlib.sha256(described.encode()).hexdigest()[:16]
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "kmsops-recovery-kit" / f"wheels-{key}"
    if found := _verified(cache, wanted):
        return found
    shutil.rmtree(cache, ignore_errors=True)
    _fill(cache, wanted, machines, wheelhouse)
    if found := _verified(cache, wanted):
        return found
    raise Refusal(
        "WHEELS_MISSING",
        f"the wheels in {cache} do not match their pinned hashes and could not be replaced",
        "find out who changed them, delete that directory, then rerun",
    )


def _verified(cache: Path, wanted: Wanted) -> dict[str, bytes]:
    """Return the wheels in a directory, or nothing if a release is missing or a wheel does not match its hashes."""
    found = {wheel.name: wheel.read_bytes() for wheel in sorted(cache.glob("*.whl"))}
    present = {(_package(name.partition("-")[0]), hashlib.sha256(data).hexdigest()) for name, data in found.items()}
    releases = [{(_package(pin.package), digest) for digest in pin.hashes} for pins in wanted.values() for pin in pins]
    is_complete = all(files & present for files in releases)
    are_pinned = present <= set().union(*releases)
    return found if is_complete and are_pinned else {}


def _package(name: str) -> str:
    return re.sub(r"[-_.]+", "-", name.strip().lower())


def _fill(cache: Path, wanted: Wanted, machines: Sequence[str], wheelhouse: str) -> None:
    """Create the wheel cache atomically."""
    cache.parent.mkdir(parents=True, exist_ok=True)
    partial = Path(tempfile.mkdtemp(prefix="partial-", dir=cache.parent))
    try:
        for python, pins in wanted.items():
            (partial / "wanted.txt").write_text("".join(f"{pin}\n" for pin in pins), "utf-8")
            for machine in machines:
                download(partial, python, machine, wheelhouse)
        (partial / "wanted.txt").unlink()
        try:
            partial.rename(cache)
        except OSError:  # another run was faster
            if not cache.is_dir():
                raise
    finally:
        shutil.rmtree(partial, ignore_errors=True)


def find_pip() -> list[str]:
    """Return a command that runs pip. pipx and uv may install Ansible without pip, so the system's pip also works."""
    if importlib.util.find_spec("pip"):
        return [sys.executable, "-m", "pip"]
    if program := shutil.which("pip3"):
        return [program]
    raise Refusal(
        "WHEELS_MISSING",
        "cannot download the wheels because pip is not installed on the controller",
        f"install the package python3-pip, or run: {shlex.quote(sys.executable)} -m ensurepip",
    )


def download(target: Path, python: str, machine: str, wheelhouse: str) -> None:
    """Download the wheels for one Python version and one architecture, and check their hashes."""
    argv = [*find_pip(), "download", "--quiet", "--disable-pip-version-check", "--require-hashes"]
    argv += ["--no-deps", "--only-binary", ":all:", "--implementation", "cp", "--python-version", python]
    argv += [word for platform in PLATFORMS for word in ("--platform", f"{platform}_{machine}")]
    argv += ["--requirement", str(target / "wanted.txt"), "--dest", str(target)]
    if wheelhouse:
        argv += ["--no-index", "--find-links", wheelhouse]
    done = subprocess.run(argv, capture_output=True, text=True, errors="replace", stdin=subprocess.DEVNULL, check=False)
    if done.returncode != 0:
        lines = [line for line in done.stderr.splitlines() if line.startswith("ERROR")] or done.stderr.splitlines()
        raise Refusal(
            "WHEELS_MISSING",
            f"pip could not download the wheels for Python {python} on {machine}: "
            f"{' '.join(lines[-1:]) or 'no output'}",
            "connect the controller to a package index, or set dsm_recovery_kit_wheelhouse to a directory that "
            "contains these wheels (docs/options/recovery-kit.md)",
        )

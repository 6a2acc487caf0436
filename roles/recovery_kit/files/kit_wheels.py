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
from pathlib import Path
from typing import Sequence

from kit_files import Refusal

PLATFORMS = ("manylinux_2_34", "manylinux_2_28", "manylinux_2_17", "manylinux2014")
_FOR_OLDER_PYTHON = re.compile(r'python_version (< "3\.1[01]"|== "3\.10")')
#: What the packages of ready task files depend on
DEPENDENCIES = {"boto3": ("botocore", "jmespath", "python-dateutil", "s3transfer", "tzdata", "urllib3")}


def requirements(lists: Sequence[str]) -> str:
    """Merge the pinned packages of these lists for Python 3.11 and newer."""
    found = {}
    for path in lists:
        text = re.sub(r"(?m)^\s*#.*\n", "", Path(path).read_text("utf-8")).replace("\\\n", " ")
        for line in filter(str.strip, text.split("\n")):
            name, _equals, _rest = line.partition("==")
            if not _FOR_OLDER_PYTHON.search(line):
                found[name] = re.sub(r";[^-]*", "", line)
    return "\n".join(found.values()) + "\n"


def of_packages(packages: Sequence[str], lists: Sequence[str], present: str) -> str:
    """Return the pins in these lists for some packages and their dependencies, without those that are present."""
    if not packages:
        return ""
    names = {name for package in packages for name in (package, *DEPENDENCIES.get(package, ()))}
    names -= {line.partition("==")[0] for line in present.splitlines()}
    return "".join(line for line in requirements(lists).splitlines(keepends=True) if line.partition("==")[0] in names)


def pinned_hashes(wanted: str) -> set[str]:
    """Return the SHA-256 of all files that requirements allow."""
    return set(re.findall(r"--hash=sha256:([0-9a-f]{64})", wanted))


def wheels(wanted: str, pythons: Sequence[str], machines: Sequence[str], wheelhouse: str) -> dict[str, bytes]:
    """Return the wheels by their names. They are downloaded once, and again if their cache has been changed."""
    key = hashlib.sha256(json.dumps([wanted, sorted(pythons), sorted(machines)]).encode()).hexdigest()[:16]
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "kmsops-recovery-kit" / f"wheels-{key}"
    if found := _verified(cache, wanted):
        return found
    shutil.rmtree(cache, ignore_errors=True)
    _fill(cache, wanted, pythons, machines, wheelhouse)
    if found := _verified(cache, wanted):
        return found
    raise Refusal(
        "WHEELS_MISSING",
        f"the wheels in {cache} do not match their pinned hashes and could not be replaced",
        "find out who changed them, delete that directory, then rerun",
    )


def _verified(cache: Path, wanted: str) -> dict[str, bytes]:
    """Return the wheels in a directory, or nothing if a package is missing or a wheel does not match its hashes."""
    found = {wheel.name: wheel.read_bytes() for wheel in sorted(cache.glob("*.whl"))}
    hashes = {_package(line.partition("==")[0]): pinned_hashes(line) for line in wanted.splitlines()}
    packages = {name: _package(name.partition("-")[0]) for name in found}
    if set(packages.values()) != set(hashes):
        return {}
    are_pinned = all(hashlib.sha256(data).hexdigest() in hashes[packages[name]] for name, data in found.items())
    return found if are_pinned else {}


def _package(name: str) -> str:
    return re.sub(r"[-_.]+", "-", name.strip().lower())


def _fill(cache: Path, wanted: str, pythons: Sequence[str], machines: Sequence[str], wheelhouse: str) -> None:
    """Create the wheel cache atomically."""
    cache.parent.mkdir(parents=True, exist_ok=True)
    partial = Path(tempfile.mkdtemp(prefix="partial-", dir=cache.parent))
    try:
        (partial / "wanted.txt").write_text(wanted, "utf-8")
        for machine in machines:
            for python in pythons:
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

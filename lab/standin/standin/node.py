# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Configuration, platform identity and membership of a host."""

from __future__ import annotations

import base64
import contextlib
import datetime as dt
import hashlib
import json
import os
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from standin import appliance

ETC = Path("/etc/standin")
STATE_DIR = Path("/var/lib/standin")
PLATFORM_DIR = Path("/var/lib/standin-platform")
KUBERNETES_DIR = Path("/etc/kubernetes")
ETCD_DIR = appliance.THIS.etcd_directory
CASSANDRA_DIR = appliance.THIS.database_directory

MARKER = STATE_DIR / "member"
"""Exists while this host is a member: ``standin-boot.service`` starts the services after a reboot only then."""

SELF_SIGNED = STATE_DIR / "self-signed"
"""Exists while the cluster has no certificate of its own. An operator installs one, or a restore brings it."""

UNITS = (
    "standin-etcd",
    "standin-apiserver",
    "standin-controllers",
    "standin-execd",
    "standin-cassandra",
    "standin-membership",
    "standin-agent",
    "standin-api",
)

PLATFORM_SECRET_BYTES = 32

COMMAND_LOG = Path("/var/log/standin-commands.log")
"""One line for each of the vendor's commands that was started here; ``reset`` leaves it, so that tests can count."""


class StandinError(Exception):
    """An error whose message is shown to the user."""


@dataclass(frozen=True)
class NodeConfig:
    """The identity of this machine, from ``/etc/standin/node.json``, which the lab writes."""

    name: str
    address: str
    prefix: int
    site: str
    version: str
    serial: str
    versions: tuple[str, ...] = ()
    profile: str = "small"
    service_addresses: tuple[str, ...] = ()


def parse_config(document: dict[str, Any]) -> NodeConfig:
    """Create a NodeConfig from the parsed ``node.json``. Raises StandinError if keys are missing."""
    missing = [key for key in ("name", "address", "site", "version", "serial") if not document.get(key)]
    if missing:
        raise StandinError(f"stand-in: node.json lacks {', '.join(missing)}")
    return NodeConfig(
        name=str(document["name"]),
        address=str(document["address"]),
        prefix=int(document.get("prefix", 24)),
        site=str(document["site"]),
        version=str(document["version"]),
        serial=str(document["serial"]),
        versions=tuple(str(version) for version in document.get("versions", ())),
        profile=str(document.get("profile", "small")),
        service_addresses=tuple(str(address) for address in document.get("service_addresses", ())),
    )


def load(path: Path = ETC / "node.json") -> NodeConfig:
    """Read this host's configuration."""
    try:
        document = json.loads(path.read_text(encoding="utf-8"))
    except (OSError, ValueError) as error:
        raise StandinError(f"stand-in: cannot read {path}: {error}") from error
    return parse_config(document)


def platform_secret(cfg: NodeConfig, directory: Path = PLATFORM_DIR) -> bytes:
    """Return the platform secret of this machine (32 bytes), which is created on first use.

    It stands for the sealing identity of the CPU: ``reset --delete-data`` keeps it, but it changes with the hardware or
    the owner epoch. Without it, the sealed copies of this host cannot be opened.
    """
    del cfg
    path = directory / "secret"
    with contextlib.suppress(FileNotFoundError):
        return path.read_bytes()
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    handle, temporary = tempfile.mkstemp(dir=directory)
    try:
        with os.fdopen(handle, "wb") as stream:
            stream.write(os.urandom(PLATFORM_SECRET_BYTES))
            stream.flush()
            os.fsync(stream.fileno())
        with contextlib.suppress(FileExistsError):
            os.link(temporary, path)
    finally:
        os.unlink(temporary)
    return path.read_bytes()


def platform_id(cfg: NodeConfig) -> str:
    """Return the public identity of the platform, as in an AllowList (SHA-256, base64)."""
    digest = hashlib.sha256(b"stand-in platform identity\0" + platform_secret(cfg)).digest()
    return base64.b64encode(digest).decode("ascii")


# -- state of the membership ------------------------------------------------------------------------------------------
def write_file(path: Path, data: bytes, mode: int = 0o600) -> None:
    """Write a file atomically. By default, only root can read it."""
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    handle, temporary = tempfile.mkstemp(dir=path.parent)
    try:
        with os.fdopen(handle, "wb") as stream:
            stream.write(data)
            os.fchmod(stream.fileno(), mode)
        os.replace(temporary, path)
    except BaseException:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(temporary)
        raise


def read_state(directory: Path = STATE_DIR) -> dict[str, Any]:
    """Return the saved state of this host's membership, or {}."""
    try:
        state = json.loads((directory / "state.json").read_text(encoding="utf-8"))
    except (FileNotFoundError, ValueError):
        return {}
    return state if isinstance(state, dict) else {}


def write_state(changes: dict[str, Any], directory: Path = STATE_DIR) -> dict[str, Any]:
    """Change keys of the state (None deletes a key), and return the new state."""
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    with _locked(directory / ".lock"):
        state = read_state(directory)
        state.update(changes)
        state = {key: value for key, value in state.items() if value is not None}
        write_file(directory / "state.json", json.dumps(state, indent=1, sort_keys=True).encode() + b"\n")
    return state


@contextlib.contextmanager
def _locked(path: Path) -> Iterator[None]:
    import fcntl

    with open(path, "w", encoding="utf-8") as stream:
        fcntl.flock(stream, fcntl.LOCK_EX)
        yield


def is_member() -> bool:
    """Whether this host has completed ``create`` or ``join``, and was not removed since."""
    return MARKER.exists()


def note_command(name: str) -> None:
    """Log that the command ``name`` was started, without its arguments, which may contain a token."""
    with COMMAND_LOG.open("a", encoding="utf-8") as stream:
        stream.write(f"{utc_now()} {os.getpid()} {name}\n")


# -- common functions -------------------------------------------------------------------------------------------------
def utc_now() -> str:
    """Return the current time in the format of Kubernetes, e.g. 2026-11-22T01:02:03Z."""
    return dt.datetime.now(dt.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def systemctl(*arguments: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    """Run systemctl. Raises StandinError with its error output if it fails."""
    done = subprocess.run(
        ["systemctl", *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if check and done.returncode:
        raise StandinError(f"stand-in: systemctl {' '.join(arguments)} failed: {done.stderr.strip()}")
    return done


def start_units(*units: str) -> None:
    """Start systemd units without waiting for them."""
    systemctl("reset-failed", *units, check=False)
    systemctl("start", "--no-block", *units)


def stop_units(units: Iterable[str] = UNITS) -> None:
    """Stop systemd units in reverse order, and wait until their processes have ended."""
    systemctl("stop", *reversed(tuple(units)), check=False)
    systemctl("reset-failed", *units, check=False)


def kill_units(units: Iterable[str] = UNITS) -> None:
    """Kill the processes of systemd units, and wait until they have ended."""
    systemctl("kill", "--signal=KILL", *units, check=False)
    stop_units(units)


def port_open(address: str, port: int, timeout: float = 1.0) -> bool:
    """Whether a port accepts TCP connections."""
    try:
        with socket.create_connection((address, port), timeout=timeout):
            return True
    except OSError:
        return False


def patience(seconds: float) -> float:
    """Extend a time limit, which is meant for an idle machine, by the current load."""
    return seconds * max(1.0, os.getloadavg()[0] / (os.cpu_count() or 1))


def wait_until(condition: Callable[[], bool], timeout: float, what: str, interval: float = 0.1) -> None:
    """Wait until ``condition`` is true. Raises StandinError with ``what`` after ``timeout`` (see :func:`patience`)."""
    began = time.monotonic()
    while not condition():
        if time.monotonic() - began >= patience(timeout):
            raise StandinError(f"stand-in: {what} did not happen within {timeout:.0f} s")
        time.sleep(interval)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs commands and functions in the network namespaces of the lab, outside of which its addresses do not exist.

Uses ``nsenter --net`` and not ``ip netns exec``, which remounts /sys and hides the control groups.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import signal
import socket
import threading
from collections.abc import Callable
from pathlib import Path

from labctl import paths
from labctl.process import await_condition, run
from labctl.topology import CONTROLLER_NAMESPACE, OUTSIDE_NAMESPACE

_CLONE_NEWNET = 0x40000000
_libc = ctypes.CDLL(None, use_errno=True)


def _enter(namespace: Path) -> None:
    handle = os.open(namespace, os.O_RDONLY)
    try:
        if _libc.setns(handle, _CLONE_NEWNET) != 0:
            number = ctypes.get_errno()
            raise OSError(number, os.strerror(number), str(namespace))
    finally:
        os.close(handle)


def leave_lab() -> None:
    """Move this process to the network that the lab was started from, in case it was called inside of ``lab exec``."""
    here = os.stat("/proc/self/ns/net").st_ino
    controller, outside = paths.namespace(CONTROLLER_NAMESPACE), paths.namespace(OUTSIDE_NAMESPACE)
    if controller.exists() and outside.exists() and controller.stat().st_ino == here:
        _enter(outside)


def remember_outside() -> None:
    """Name the network namespace of this process, so that later commands can return to it."""
    run(["ip", "netns", "attach", OUTSIDE_NAMESPACE, str(os.getpid())])


def command(name: str, *argv: str) -> list[str]:
    """The command that runs ``argv`` in a namespace of the lab."""
    return ["nsenter", f"--net={paths.namespace(name)}", *argv]


def exists(name: str) -> bool:
    return paths.namespace(name).exists()


def inside[Result](name: str, action: Callable[[], Result]) -> Result:
    """Run ``action`` in a new thread in namespace ``name``. Each thread can have its own network namespace."""
    result: list[Result] = []
    failure: list[BaseException] = []

    def body() -> None:
        try:
            _enter(paths.namespace(name))
            result.append(action())
        except BaseException as error:
            failure.append(error)

    thread = threading.Thread(target=body, name=f"in-{name}")
    thread.start()
    thread.join()
    if failure:
        raise failure[0]
    return result[0]


def processes(networks: set[int]) -> list[int]:
    """The processes in these network namespaces (inode numbers)."""
    found = []
    for place in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (place / "ns" / "net").stat().st_ino in networks:
                found.append(int(place.name))
    return found


def end_processes(name: str) -> None:
    """Kill the processes in a namespace of the lab, if it exists."""
    if not exists(name):
        return
    network = paths.namespace(name).stat().st_ino

    def ended() -> bool:
        running = processes({network})
        for process in running:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
        return not running

    await_condition(f"the end of the processes in {name}", ended, timeout=10)


def answers(name: str, address: str, port: int, *, timeout: float = 1.0) -> bool:
    """Whether a TCP connection from namespace ``name`` is accepted within ``timeout`` seconds."""

    def attempt() -> bool:
        try:
            with socket.create_connection((address, port), timeout=timeout):
                return True
        except OSError:
            return False

    return inside(name, attempt)


def ssh_banner(name: str, address: str, *, timeout: float = 1.0) -> bool:
    """Whether an SSH server responds to namespace ``name`` within ``timeout`` seconds."""

    def attempt() -> bool:
        try:
            with socket.create_connection((address, 22), timeout=timeout) as connection:
                connection.settimeout(timeout)
                return connection.recv(4) == b"SSH-"
        except OSError:
            return False

    return inside(name, attempt)

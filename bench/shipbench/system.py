# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""System calls that not every Python provides, and data about processes and networks from /proc."""

from __future__ import annotations

import contextlib
import ctypes
import os
import re
import signal
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from shipbench.errors import BenchError

_NEWNS, _NEWIPC, _NEWNET, _NEWPID = 0x00020000, 0x08000000, 0x40000000, 0x20000000
_MS_REC_PRIVATE = 0x4000 | (1 << 18)
_MS_BIND = 0x1000
_PDEATHSIG = 1
_SYS_PIDFD_OPEN = 434
TICK = os.sysconf("SC_CLK_TCK")
_libc = ctypes.CDLL(None, use_errno=True)


def _check(result: int, what: str) -> None:
    if result < 0:
        number = ctypes.get_errno()
        raise OSError(number, f"{what}: {os.strerror(number)}")


def process_handle(pid: int) -> int:
    """Return a file descriptor that becomes readable when the process ends."""
    handle: int = _libc.syscall(_SYS_PIDFD_OPEN, pid, 0)
    _check(handle, "pidfd_open")
    return handle


def new_process_namespace() -> None:
    """Make the next child PID 1 of a new namespace. When it ends, the kernel kills all processes in there."""
    _check(_libc.unshare(_NEWPID), "unshare")


def new_world() -> None:
    """Give this process its own mount, network and IPC namespaces."""
    _check(_libc.unshare(_NEWNS | _NEWNET | _NEWIPC), "unshare")
    _check(_libc.mount(b"none", b"/", None, _MS_REC_PRIVATE, None), "mount / private")
    mount("proc", "/proc", "proc")


def mount(source: str, target: str, kind: str, options: str = "") -> None:
    """Mount a file system of type ``kind`` in the namespace of this process."""
    _check(_libc.mount(source.encode(), os.fsencode(target), kind.encode(), 0, options.encode()), f"mount {target}")


def hide(path: str) -> None:
    """Make an existing file appear empty in the mount namespace of this process."""
    if os.path.exists(path):
        _check(_libc.mount(b"/dev/null", os.fsencode(path), None, _MS_BIND, None), f"hide {path}")


def die_with_parent() -> None:
    """Let the kernel kill this process when its parent ends."""
    _check(_libc.prctl(_PDEATHSIG, int(signal.SIGKILL), 0, 0, 0), "prctl")


def real_time() -> bool:
    """Whether processes may use real-time priority on this machine."""
    try:
        os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(1))
    except PermissionError:
        return False
    os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
    return True


def ahead(argv: Sequence[str], priority: int) -> list[str]:
    """Return the command that runs ``argv`` with a real-time priority, if that is allowed."""
    return ["chrt", "--rr", str(priority), *argv] if real_time() else list(argv)


def network_of(pid: int | str = "self") -> int:
    """Identify the network namespace of a process."""
    return os.stat(f"/proc/{pid}/ns/net").st_ino


def processes_in(network: int) -> Iterator[int]:
    """The processes in a network namespace."""
    for place in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if network_of(place.name) == network:
                yield int(place.name)


def children(pid: int) -> list[int]:
    """Children of a process, including those that it has not reaped yet."""
    found = []
    for place in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if parse_parent((place / "stat").read_text(encoding="utf-8", errors="replace")) == pid:
                found.append(int(place.name))
    return found


def parse_parent(text: str) -> int:
    """Return the parent's process ID from the text of /proc/PID/stat."""
    return int(text.rpartition(")")[2].split()[1])


def memory_of(pid: int) -> int:
    """Memory (PSS, in bytes) of a process, or 0 if it has ended."""
    with contextlib.suppress(OSError):
        return parse_pss(Path(f"/proc/{pid}/smaps_rollup").read_text(encoding="ascii"))
    return 0


def parse_pss(text: str) -> int:
    """Return the PSS (bytes) from the text of smaps_rollup, or 0 if the process has already released its memory."""
    found = re.search(r"^Pss:\s+(\d+) kB$", text, re.MULTILINE)
    return int(found.group(1)) * 1024 if found else 0


def processor_time(pid: int, *, children: bool = False) -> float:
    """Processor time (s) of a process, with ``children`` including those that it has reaped."""
    return parse_processor_time(Path(f"/proc/{pid}/stat").read_text(encoding="utf-8"), children=children)


def parse_processor_time(text: str, *, children: bool) -> float:
    """Return the processor time (s) from the text of /proc/PID/stat. Command names may have spaces and brackets."""
    fields = text.rpartition(")")[2].split()
    return sum(int(value) for value in fields[11 : 15 if children else 13]) / TICK


def machine_busy() -> float:
    """Busy time (s) of all processors since boot, without interrupts."""
    return parse_busy(Path("/proc/stat").read_text(encoding="ascii"))


def parse_busy(text: str) -> float:
    """Return the busy time (s; user, nice, system) from the text of /proc/stat."""
    return sum(int(value) for value in text.split("\n", 1)[0].split()[1:4]) / TICK


def interface_bytes(pid: int, device: str) -> tuple[int, int]:
    """Bytes (received, sent) of an interface in the network namespace of a process."""
    return parse_interface(Path(f"/proc/{pid}/net/dev").read_text(encoding="ascii"), device)


def parse_interface(text: str, device: str) -> tuple[int, int]:
    """Return the bytes (received, sent) of an interface from the text of /proc/net/dev."""
    for line in text.splitlines():
        name, _colon, rest = line.partition(":")
        if name.strip() == device:
            fields = rest.split()
            return int(fields[0]), int(fields[8])
    return 0, 0


def retransmitted(pid: int) -> int:
    """Number of retransmitted TCP segments in the network namespace of a process."""
    return parse_retransmitted(Path(f"/proc/{pid}/net/snmp").read_text(encoding="ascii"))


def parse_retransmitted(text: str) -> int:
    """Return RetransSegs from the text of /proc/net/snmp."""
    names, values = (line.split() for line in text.splitlines() if line.startswith("Tcp:"))
    return int(dict(zip(names, values, strict=False))["RetransSegs"])


def available_memory() -> int:
    """Available memory (bytes)."""
    found = re.search(r"^MemAvailable:\s+(\d+) kB$", Path("/proc/meminfo").read_text(encoding="ascii"), re.MULTILINE)
    return int(found.group(1)) * 1024 if found else 0


def output(argv: Sequence[str], limit: float, *, missing: tuple[str, str], failed: str) -> str:
    """Return the output of a command. Raises BenchError with ``missing`` (message and remedy) if the command does not
    exist, and with ``failed`` and its error output if it fails."""
    try:
        done = subprocess.run(argv, capture_output=True, text=True, check=False, timeout=limit)
    except FileNotFoundError:
        raise BenchError(*missing) from None
    if done.returncode != 0:
        raise BenchError(f"{failed}: {done.stderr.strip()}")
    return done.stdout

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The link between the two ends: a pair of interfaces, shaped by netem or by the emulator in wan.c."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import time
from collections.abc import Mapping
from pathlib import Path
from types import TracebackType

from shipbench import system
from shipbench.ends import DEVICE, NETWORK, PREFIX, SOURCE, STORE, End, start, tail, wait
from shipbench.errors import BenchError
from shipbench.links import ETHERNET, HEADER, Link

#: Default limits of socket memory (bytes). They replace those of the machine, so that results can be compared.
SETTINGS = {
    "net.ipv4.tcp_rmem": "4096 131072 6291456",
    "net.ipv4.tcp_wmem": "4096 16384 4194304",
    "net.ipv4.tcp_no_metrics_save": "1",
}
CONGESTION = "cubic"
#: Largest unsegmented packet (bytes) that the kernel passes to the emulator. It limits the precision of the timing.
GRAIN = 32768
SEED = 20220126

Counters = Mapping[str, Mapping[str, int]]


def compile_emulator(source: Path, directory: Path) -> Path:
    """Compile the emulator if its source has changed. Raises BenchError with the compiler's output if that fails."""
    made = directory / f"kmsops-wan-{hashlib.sha256(source.read_bytes()).hexdigest()[:16]}"
    if not made.exists():
        for old in directory.glob("kmsops-wan-*"):
            old.unlink()
        unfinished = directory / f"kmsops-wan-{os.getpid()}.new"
        command = ["gcc", "-std=c23", "-O2", "-Wall", "-Wextra", "-pthread", "-o", str(unfinished), str(source)]
        missing = ("There is no gcc for the link emulator.", "Install GCC 16 and the C library's headers.")
        system.output(command, 120, missing=missing, failed="The link emulator, which needs GCC 16, does not compile")
        unfinished.replace(made)
    return made


def netem_works(end: End) -> bool:
    """Whether this kernel has netem. It is tried on the loopback interface of an end."""
    try:
        end.run(["tc", "qdisc", "add", "dev", "lo", "root", "netem", "delay", "1ms"])
    except BenchError:
        return False
    end.run(["tc", "qdisc", "del", "dev", "lo", "root"])
    return True


def netem_argv(link: Link) -> list[str]:
    """The command that shapes one direction of a link with netem."""
    return [
        *("tc", "qdisc", "add", "dev", DEVICE, "root", "netem", "limit", str(link.queue_packets())),
        *("delay", f"{link.rtt * 500:g}ms", "rate", f"{link.rate}bit", str(ETHERNET - HEADER)),
        *(("loss", f"{link.loss * 100:g}%") if link.loss else ()),
    ]


def emulator_argv(program: Path, source: End, store: End, link: Link) -> list[str]:
    """The command of the emulator. In its counters, a is the source and b the store."""
    numbers = (link.rate, int(link.rtt * 500_000), int(link.loss * 1_000_000), int(link.queue * 1_000_000), SEED)
    return [str(program), source.namespace, store.namespace, DEVICE, *(str(number) for number in numbers)]


class Wire:
    """A context manager that sets up a link, and removes it at the end."""

    def __init__(self, link: Link, source: End, store: End, *, emulator: Path, netem: bool, scratch: Path) -> None:
        self.link, self.source, self.store = link, source, store
        self._program, self._scratch = emulator, scratch
        self.means = "pair" if not link.shaped else "netem" if netem else "emulator"
        self._pid = 0
        self._ask: int | None = None
        self._told = scratch / "emulator"
        self._read = 0

    def __enter__(self) -> Wire:
        try:
            self._up()
        except BaseException:
            self._down()
            raise
        return self

    def __exit__(
        self, kind: type[BaseException] | None, value: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._down()

    def _up(self) -> None:
        if self.means == "emulator":
            self._start_emulator()
        else:
            ends = ("type", "veth", "peer", "name", DEVICE, "netns", str(self.store.holder))
            self.source.run(["ip", "link", "add", DEVICE, *ends])
        for end, address in ((self.source, SOURCE), (self.store, STORE)):
            self._configure(end, address)
        for end, address in ((self.source, SOURCE), (self.store, STORE)):
            self._route(end, address)
        if self.means == "netem":
            for end in (self.source, self.store):
                end.run(netem_argv(self.link))

    def _configure(self, end: End, address: str) -> None:
        end.run(["ip", "address", "add", f"{address}/{PREFIX}", "dev", DEVICE])
        end.run(["sysctl", "-q", "-w", *(f"{name}={value}" for name, value in SETTINGS.items())])
        end.run(["ip", "link", "set", DEVICE, "up"])
        if self.means == "emulator":
            end.run(["ip", "link", "set", DEVICE, "txqueuelen", "10000", "gso_max_size", str(GRAIN)])
        elif self.means == "netem":
            # netem delays and drops whole packets, so the kernel must pass single segments.
            end.run(["ip", "link", "set", DEVICE, "gso_max_segs", "1"])

    def _route(self, end: End, address: str) -> None:
        """Set the route with its congestion control, because the machine may not allow to set it for the namespace."""
        kernel = ("proto", "kernel", "scope", "link", "src", address)
        end.run(["ip", "route", "replace", NETWORK, "dev", DEVICE, *kernel, "congctl", CONGESTION])

    def _start_emulator(self) -> None:
        reading, self._ask = os.pipe()
        try:
            argv = emulator_argv(self._program, self.source, self.store, self.link)
            # Real-time priority, so that the timing does not depend on the load by tools and probes.
            self._pid = start(system.ahead(argv, 2), output=self._told, stdin=reading)
        finally:
            os.close(reading)
        if self._answer(5.0) != "ready":
            raise BenchError(f"The link emulator did not start: {tail(self._told)}")

    def _answer(self, limit: float) -> str:
        """Return the next line of the emulator, or '' if it ends or prints none within ``limit`` seconds."""
        end = time.monotonic() + limit
        while time.monotonic() < end:
            with open(self._told, encoding="utf-8", errors="replace") as file:
                file.seek(self._read)
                line = file.readline()
            if line.endswith("\n"):
                self._read += len(line)
                return line.strip()
            if wait(self._pid, 0.01, 0.01, lambda: None):
                break
        return ""

    def _down(self) -> None:
        if self._pid:
            if self._ask is not None:
                os.close(self._ask)
            if not wait(self._pid, 3.0, 3.0, lambda: None):
                os.kill(self._pid, 9)
            os.waitpid(self._pid, 0)
            self._pid, self._ask = 0, None
        else:
            with contextlib.suppress(BenchError):
                self.source.run(["ip", "link", "delete", DEVICE])

    def counters(self) -> Counters:
        """Counters of the emulator for each direction. Empty without an emulator."""
        if not self._pid or self._ask is None:
            return {}
        os.write(self._ask, b"?\n")
        line = self._answer(5.0)
        if not line:
            raise BenchError("The link emulator gives no answer.")
        value: Counters = json.loads(line)
        return value

    @property
    def processes(self) -> set[int]:
        """The process of the emulator, if there is one."""
        return {self._pid} if self._pid else set()

    def processor_time(self) -> float:
        """Processor time (s) of the emulator."""
        return system.processor_time(self._pid) if self._pid else 0.0

    def wire_bytes(self) -> dict[str, int]:
        """Bytes that each end has sent and received, including headers."""
        counters = self.counters()
        if counters:
            there, back = counters["a_to_b"], counters["b_to_a"]
            return {
                "source_sent": there["offered_bytes"],
                "store_received": there["delivered_bytes"],
                "store_sent": back["offered_bytes"],
                "source_received": back["delivered_bytes"],
            }
        source = system.interface_bytes(self.source.holder, DEVICE)
        store = system.interface_bytes(self.store.holder, DEVICE)
        return {
            "source_sent": source[1],
            "store_received": store[0],
            "store_sent": store[1],
            "source_received": source[0],
        }

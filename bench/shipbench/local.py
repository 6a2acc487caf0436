# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measurements without a link: verification of stored backups, and a catalogue of 10 000 backups."""

from __future__ import annotations

import importlib
import os
import sys
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from shipbench import ends, files, ours
from shipbench.errors import BenchError
from shipbench.figures import shuffled
from shipbench.options import Asked
from shipbench.ours import CLUSTER_ID, FINGERPRINT, Modules
from shipbench.report import Rows

#: Number of backups that are verified together, so that the start of the process matters less.
AT_REST = 4
CATALOGUE = 10_000
LIMIT = 1800.0
#: A common retention policy, which keeps some of the backups and removes others.
RETENTION = {"keep": 3, "max_age": 90 * 86400.0, "need": 0}

Say = Callable[[str], None]


def run_module(
    modules: Modules, name: str, options: Mapping[str, Any], *, check: bool = False
) -> tuple[dict[str, Any], float]:
    """Run a module on this machine. Return its result and how long it took (s). Raises BenchError if it fails."""
    output = modules.scratch / f"{name}.result"
    argv = modules.argv(name, options, check=check)
    started = time.monotonic()
    pid = ends.start(argv, output=output, environment=modules.environment)
    if not ends.wait(pid, LIMIT, LIMIT, lambda: None):
        os.kill(pid, 9)
    seconds = time.monotonic() - started
    os.waitpid(pid, 0)
    return ours.parse_result(output.read_text(encoding="utf-8", errors="replace")), seconds


def _local_source(path: Path) -> dict[str, Any]:
    return {"cluster": {"fingerprint": FINGERPRINT}, "sources": [{"path": str(path)}], "run_id": "bench"}


class AtRest:
    """Compare backup_verify with reading the same files and with hashing as many bytes, from a cold page cache."""

    def __init__(self, modules: Modules, disk: Path, scratch: Path, size: int) -> None:
        self._modules, self._disk, self._scratch, self._size = modules, disk, scratch, size

    def prepare(self) -> None:
        """Ship backups from a directory in memory to a store on the disk."""
        store = self._disk / "store"
        store.mkdir(mode=0o700)
        drop_box = self._scratch / "drop-box"
        drop_box.mkdir(mode=0o700)
        for number in range(AT_REST):
            path = drop_box / f"backup-{number}"
            files.make_file(path, self._size, number)
            run_module(self._modules, "backup_ship", {"store": str(store), **_local_source(path)})
            path.unlink()
        drop_box.rmdir()
        self.paths = sorted(path for path in (store / CLUSTER_ID / "backups").glob("*/data/*") if path.is_file())
        if len(self.paths) != AT_REST:
            raise BenchError(f"{len(self.paths)} of {AT_REST} backups were published.")

    def round(self, number: int, seed: int) -> dict[str, float]:
        """Speed (bytes/s) of reading, hashing and verifying."""
        total = self._size * AT_REST
        measure: dict[str, Callable[[], float]] = {
            "disk": lambda: files.read_rate(self.paths),
            "hashlib": lambda: files.hash_rate(total),
            "verify": lambda: total / self._verify(),
        }
        rates = {}
        for name in shuffled(sorted(measure), seed=seed, link="verify", round_number=number):
            for path in self.paths:
                files.evict(path)
            rates[name] = measure[name]()
        return rates

    def _verify(self) -> float:
        options = {
            "store": str(self._disk / "store"),
            "cluster_id": CLUSTER_ID,
            "ids": [p.parts[-3] for p in self.paths],
        }
        result, seconds = run_module(self._modules, "backup_verify", options)
        verdicts = result.get("verdicts", [])
        if (
            sum(verdict.get("verdict") == "ok" and verdict.get("bytes") == self._size for verdict in verdicts)
            != AT_REST
        ):
            raise BenchError("backup_verify did not read all bytes and call them good.")
        return seconds


def at_rest(modules: Modules, asked: Asked, disk: Path, scratch: Path, rows: Rows, say: Say) -> None:
    """Measure the goal ``verify-at-rest``."""
    say("Verify at rest")
    subject = AtRest(modules, disk, scratch, asked.size)
    subject.prepare()
    for number in range(1, asked.rounds + 1):
        rates = subject.round(number, asked.seed)
        ratio = rates["verify"] / min(rates["disk"], rates["hashlib"])
        size = asked.size * AT_REST
        rows.add({"kind": "verify", "part": "verify", "round": number, "bytes": size, "value": ratio, **rates})
        shown = ", ".join(f"{name} {rate / 1e6:.0f} MB/s" for name, rate in sorted(rates.items()))
        say(f"  {number}  {shown}: {ratio:.2f}")


def make_catalogue(modules: Modules, support: Path, scratch: Path, count: int) -> tuple[Path, str]:
    """Create a store with ``count`` verified backups, one per hour until now. Return its path and the cluster ID."""
    store = scratch / f"catalogue-{count}"
    store.mkdir(mode=0o700)
    sys.path[:0] = [str(modules.collections), str(support)]
    return store, str(importlib.import_module("many_backups").fill_store(store, count))


def time_catalogue(modules: Modules, store: Path, cluster_id: str, count: int) -> dict[str, float]:
    """Return the seconds that it takes to list the backups of a store, and to plan their pruning."""
    common = {"store": str(store), "cluster_id": cluster_id}
    listed, listing = run_module(modules, "backup_info", {**common, "details": False})
    planned, planning = run_module(modules, "backup_prune", {**common, **RETENTION}, check=True)
    for found, what in ((listed["backups"], "lists"), (planned["plan"], "plans for")):
        if len(found) != count:
            raise BenchError(f"It {what} {len(found)} of {count} backups.")
    return {"listing": listing, "planning": planning}


def catalogue(modules: Modules, asked: Asked, support: Path, scratch: Path, rows: Rows, say: Say) -> None:
    """Measure the goal ``catalogue``: what ten times the backups cost, for the module that grows more."""
    say("Catalogue")
    count = min(CATALOGUE, 200) if asked.smoke else CATALOGUE
    stores = {size: make_catalogue(modules, support, scratch, size) for size in (count // 10, count)}
    for number in range(1, asked.rounds + 1):
        tenth, whole = (time_catalogue(modules, *store, size) for size, store in stores.items())
        ratio = max(whole[work] / tenth[work] for work in whole)
        row = {"backups": count, **whole, "tenth": tenth, "value": ratio}
        rows.add({"kind": "catalogue", "part": "catalogue", "round": number, **row})
        shown = ", ".join(f"{work} {whole[work]:.2f} s against {tenth[work]:.2f} s" for work in whole)
        say(f"  {number}  {count} backups against {count // 10}: {shown}: {ratio:.2f}")

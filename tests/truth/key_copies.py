# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks which DR node opens which backup: `report_readiness` against the cryptography of the stand-in for DSM.

A random history of joins, removals, upgrades, rotations, replaced hardware and backups runs on a database in memory,
with the sealing code of the stand-in. The store records what the collection would have recorded. At the end, the
stand-in tries to open the master key in each backup on each node in its current state. No container is needed.

Two points are no cryptography. A backup is restored with the release that made it, as the vendor requires. And it is
unknown whether DSM deletes the copy of a removed node, so histories cover both. Only *presumed* may be wrong.
"""

from __future__ import annotations

import copy
import random
import tempfile
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from many_backups import FINGERPRINT, Filler
from memory_store import MemoryStore
from module_run import run
from standin import sealing
from standin.backend import begin_generation, open_master_key
from whole_log import parse_event_log

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest_entries import SealedKeyCopy
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping import ship_plan

EXPECTED = {"golden": {True}, "proved": {True}, "impossible": {False}, "presumed": {True, False}}
RELEASES = [f"5.{minor}.2031" for minor in range(4, 40)]


@dataclass
class Machine:
    """A node: its hardware, its installed release, and whether it is a member."""

    name: str
    secret: bytes
    serial: str
    release: str
    member: bool = False


@dataclass
class History:
    """The history of a cluster, and the events that the store records of it."""

    chance: random.Random
    filler: Filler
    purges: bool
    now: float
    database: MemoryStore = field(default_factory=MemoryStore)
    production: Machine = field(init=False)
    standby: list[Machine] = field(default_factory=list)
    key: tuple[bytes, int] = field(init=False)
    rotated_at: str = ""
    backups: dict[str, tuple[MemoryStore, str]] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.production = self._machine("dc1-n1", RELEASES[0])
        self.production.member = True
        self.standby = [self._machine(name, RELEASES[0]) for name in ("dr1", "dr2")]
        self.key = sealing.new_cmk(), 1
        self._seal(self.production)
        self._observe()

    def _machine(self, name: str, release: str) -> Machine:
        return Machine(name, self.chance.randbytes(32), f"SN-{self.chance.randrange(10**6)}", release)

    def _seal(self, machine: Machine) -> None:
        copied = sealing.seal(*self.key, machine.secret, machine.release)
        self.database.put_sealed_copy(machine.name, self.key[1], copied)
        if open_master_key(self.database, machine.secret, machine.release) is None:
            raise RuntimeError(f"{machine.name} cannot open the key that was just sealed for it")

    def _members(self) -> list[Machine]:
        return [one for one in (self.production, *self.standby) if one.member]

    def _record(self, kind: str, subject: str, **data: Any) -> None:
        self.now += 60
        self.filler.event(kind, subject, data, self.now)

    def _observe(self) -> None:
        members = [{"name": one.name} for one in self._members()]
        self._record("observed_members", "c", fingerprint=FINGERPRINT, version=self.production.release, members=members)

    # -- events ---------------------------------------------------------------------------------------------------
    def join(self) -> None:
        """Remove the current DR member, and let a DR node join with the release of production."""
        self.leave()
        machine = self.chance.choice(self.standby)
        machine.release, machine.member = self.production.release, True
        self._seal(machine)
        self._record(
            "joined",
            machine.name,
            joined_at=format_utc_time(self.now),
            version=machine.release,
            platform_id=machine.serial,
        )

    def leave(self) -> None:
        for machine in (one for one in self.standby if one.member):
            machine.member = False
            if self.purges:
                self.database.sealed = [one for one in self.database.sealed if one.node != machine.name]
            self._record("removed", machine.name, version=self.production.release)
            self._record("set_aside", machine.name)

    def upgrade(self) -> None:
        """Upgrade production. Only members can seal the master key for the new release."""
        following = RELEASES[RELEASES.index(self.production.release) + 1]
        for machine in self._members():
            machine.release = following
            self._seal(machine)

    def upgrade_standby(self) -> None:
        machine = self.chance.choice(self.standby)
        if not machine.member:
            machine.release = self.production.release

    def rotate(self) -> None:
        """Encrypt the data with a new master key, which only the members get."""
        self.key = sealing.new_cmk(), self.key[1] + 1
        begin_generation(self.database, sealing.RowCipher(*self.key))
        for machine in self._members():
            self._seal(machine)
        self.now += 60
        self.rotated_at = format_utc_time(self.now)

    def exchange(self) -> None:
        number = self.chance.randrange(len(self.standby))
        old = self.standby[number]
        if not old.member:
            self.standby[number] = self._machine(old.name, old.release)

    def back_up(self) -> None:
        """Take a scheduled or a requested backup. Only requested ones record whether a node was a member."""
        self.now += 60
        folded = ledger_state.replay_events(parse_event_log(b"".join(self.filler.lines)).events).as_dict()
        seen = {"fingerprint": FINGERPRINT, "version": self.production.release}
        seen["nodes"] = [{"name": one.name} for one in self._members()]
        asked = self.chance.random() < 0.5
        sealed = [SealedKeyCopy(**one) for one in ship_plan.build_cluster_options(folded, seen)["sealed_for"]]
        sealed = [
            one if asked else SealedKeyCopy(one.node, one.platform_id, one.version, one.joined_at, False)
            for one in sealed
        ]
        name = self.filler.publish(
            sealed=tuple(sealed),
            # The release that made the first scheduled backup after an upgrade is unknown.
            version=self.production.release if asked or folded["version"] == self.production.release else "",
            snapshot_started=format_utc_time(self.now) if asked else None,
            snapshot_source="observed" if asked else "unknown",
            when=self.now,
        )
        self.backups[name] = copy.deepcopy(self.database), self.production.release
        self._observe()

    # -- truth and report -------------------------------------------------------------------------------------------
    def opens(self, name: str, machine: Machine) -> bool:
        database, made_by = self.backups[name]
        known = open_master_key(copy.deepcopy(database), machine.secret, machine.release)
        return known is not None and made_by == machine.release

    def said(self, root: Path) -> Iterator[tuple[str, str, str]]:
        """Yield the backup, node and kind of each pair in the report."""
        written = self.filler.lines[:]
        self.filler.close()
        self.filler.lines = written
        states = {
            one.name: {"kind": "standby", "version": one.release, "platform_id": one.serial} for one in self.standby
        }
        options = {
            "store": str(root),
            "production": {"version": self.production.release},
            "standby": [{"name": name, "role": "dr", "state": state} for name, state in states.items()],
            "rotated_at": self.rotated_at,
        }
        (report,) = run("report_readiness", options).result["reports"]
        for backup in report["backups"]:
            for node, kind in backup["pairs"].items():
                yield backup["id"], node, kind


def compare(seed: int, steps: int = 40) -> tuple[Counter[str], list[str]]:
    """Return the number of pairs of each kind in a history, and the pairs that the stand-in contradicts."""
    chance = random.Random(seed)
    with tempfile.TemporaryDirectory() as directory:
        filler = Filler(Path(directory), 24 * 30)
        history = History(chance, filler, purges=seed % 2 == 1, now=filler.start)
        actions = [
            history.join,
            history.leave,
            history.upgrade,
            history.upgrade_standby,
            history.rotate,
            history.exchange,
        ]
        for _number in range(steps):
            history.now += chance.randrange(3600)
            chance.choices([history.back_up, *actions], weights=[8, 3, 3, 1, 1, 1, 1])[0]()
        kinds: Counter[str] = Counter()
        wrong = []
        machines = {one.name: one for one in history.standby}
        for backup, node, kind in history.said(Path(directory)):
            kinds[kind] += 1
            if history.opens(backup, machines[node]) not in EXPECTED[kind]:
                wrong.append(f"seed {seed}: {backup} on {node} is said to be {kind}")
    return kinds, wrong

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Caches the states that hosts report during this run on the controller (safety rule "evidence of this run").

The action plugin stores them in the private temporary directory that Ansible creates for each run and deletes
afterwards. It passes recent states to the ``plan`` module and to the modules that can destroy data.

A killed run leaves the directory behind, so the cache must never hold module arguments or other secrets.
"""

from __future__ import annotations

import hashlib
import json
import os
import pathlib
import tempfile
import time
import typing as t

from ansible import constants as C

from .._common.host_access import AccessProblem
from .._plan.observe.host_reports import ModuleReports
from .._plan.observe.observed_service import has_connected

#: Seconds for which a collected state is valid.
MAX_AGE = 120.0
#: Results of ``cluster_info`` that need an option. A later run without the option does not forget them.
_OPTIONAL = ("release", "schedule", "create_config")


def _expires_on_change(entry: t.Mapping[str, t.Any]) -> bool:
    """Return whether a cluster change invalidates a result. For example, a restore can bring back a missing app."""
    result = entry.get("result") or {}
    is_failed_write = entry["kind"] == "canary" and bool(result.get("wrote") and result.get("failed"))
    # A host that has reached production may have been isolated again for a new cluster.
    is_breach = entry["kind"] == "isolation_probe" and has_connected(entry["result"])
    return is_failed_write or is_breach or entry["kind"] == "cluster_copies"


class ObservationWindow(t.NamedTuple):
    """The earliest times from which results are valid for a plan.

    All plans for one goal share the first plan's window. Results therefore do not expire during slow steps, and results
    from an earlier playbook in the same run stay excluded.
    """

    results: float = 0.0
    silences: float = 0.0


WHOLE_RUN = ObservationWindow()


class ObservationCache:
    """A result cache shared by all workers of an Ansible process. Ages are measured with the monotonic clock."""

    def __init__(self, directory: str | None = None, clock: t.Callable[[], float] = time.monotonic) -> None:
        self.directory = directory or os.path.join(C.DEFAULT_LOCAL_TMP, "kmsops_observations")
        self._clock = clock

    def put(self, kind: str, host: str, result: dict[str, t.Any], question: str = "") -> None:
        """Store a result, replacing any earlier result for the same module and host.

        :param kind: the module name
        :param host: the inventory name of the host that the module ran on
        :param question: a digest of the module's arguments
        """
        known = self.last(kind, host)
        kept = {name: known[name] for name in _OPTIONAL if known.get(name) is not None and result.get(name) is None}
        self._write(kind, host, result={**result, **kept}, question=question)

    def last(self, kind: str, host: str) -> dict[str, t.Any]:
        """Return the latest result regardless of its age, or {} if there is none."""
        return dict((self._read(kind, host) or {}).get("result") or {})

    def take(self, kind: str, host: str) -> dict[str, t.Any]:
        """Remove and return the latest result, or {} if there is none."""
        result = self.last(kind, host)
        self._write(kind, host)
        return result

    def recall(self, kind: str, host: str, question: str | None, max_age: float) -> dict[str, t.Any] | None:
        """Return a result that is at most ``max_age`` seconds old and newer than the last change.

        :param question: the argument digest that the result must match, or None to match any arguments
        """
        report = self._read(kind, host)
        if report is None or question not in (None, report.get("question")) or self._clock() - report["at"] > max_age:
            return None
        return dict(report["result"]) if report["at"] > max(self._changed(), self._changed(host)) else None

    def note_change(self, store: str = "") -> None:
        """Record that a cluster or a store may have changed, which invalidates earlier results."""
        self._write("changed", store)

    def _changed(self, store: str = "") -> float:
        return float((self._read("changed", store) or {}).get("at", 0.0))

    def note_observation(self, task: str) -> None:
        """Record the start of an observation of the site. The first host that the task queries sets the time."""
        if (self._read("observation", "") or {}).get("task") != task:
            self._write("observation", "", task=task)

    def note_silence(self, host: str, problem: AccessProblem) -> None:
        """Record that a host could not be queried."""
        self._write("silent", host, result=problem.as_dict())

    def silence(self, host: str, max_age: float) -> AccessProblem | None:
        """Return the reason why a host was unreachable, or None if it has responded since or ``max_age`` has passed."""
        silent = self._read("silent", host)
        report = self._read("cluster_info", host)
        if silent is None or (report is not None and report["at"] >= silent["at"]):
            return None
        return AccessProblem.from_dict(silent["result"]) if self._clock() - silent["at"] <= max_age else None

    def _read(self, kind: str, host: str) -> dict[str, t.Any] | None:
        try:
            with open(self._path(kind, host), encoding="utf-8") as handle:
                entry: dict[str, t.Any] = json.load(handle)
        except FileNotFoundError:
            return None
        return entry if entry["at"] <= self._clock() else None

    def _path(self, kind: str, host: str) -> str:
        return os.path.join(self.directory, hashlib.sha256(f"{kind}\0{host}".encode()).hexdigest() + ".json")

    def _write(self, kind: str, host: str, **more: t.Any) -> None:
        os.makedirs(self.directory, mode=0o700, exist_ok=True)
        with tempfile.NamedTemporaryFile("w", encoding="utf-8", dir=self.directory, delete=False) as handle:
            # Ansible adds objects of its own to results of failed tasks.
            handle.write(json.dumps({"kind": kind, "host": host, "at": self._clock(), **more}, default=str))
        os.replace(handle.name, self._path(kind, host))

    @property
    def process_name(self) -> str:
        """An identifier for this run, derived from the random name of Ansible's temporary directory."""
        return hashlib.sha256(os.fsencode(self.directory)).hexdigest()[:16]

    def build_observations(self, run_name: str = "") -> dict[str, t.Any]:
        """Build the ``observations`` option from the valid results.

        Results that predate the last change are marked ``outdated``.
        """
        changed = self._changed()
        found: dict[str, t.Any] = {"peers": {}, "health": {}, "ledger": None, "planned": self.last("plan", "")}
        found.update(process=run_name or self.process_name, time=time.time())
        for entry in self._entries():
            if not 0 <= self._clock() - entry["at"] <= MAX_AGE:
                continue
            if entry["kind"] == "ledger":
                found["ledger"] = entry["result"]
            elif entry["kind"] == "health_info":
                found["health"][entry["host"]] = entry["result"]
            elif entry["kind"] == "cluster_info":
                found["peers"][entry["host"]] = dict(entry["result"], outdated=changed >= entry["at"])
        return found

    def window(self, expires: bool = True, just_observed: bool = False) -> ObservationWindow:
        """Return the window for a goal's first plan. The window starts after the most recent cluster change.

        :param expires: include only results from the last :data:`MAX_AGE` seconds
        :param just_observed: true if the plan directly follows an observation. Ages are then measured from the start of
            that observation, so that a slow host does not cause other hosts' results to expire.
        """
        observation = self._read("observation", "") if just_observed else None
        moment = observation["at"] if observation else self._clock()
        oldest = moment - MAX_AGE if expires else 0.0
        # A cluster change never starts a host, so it does not invalidate records of unreachable hosts.
        return ObservationWindow(results=max(oldest, self._changed()), silences=oldest)

    def collect_reports(self, window: ObservationWindow) -> ModuleReports:
        """Return the latest results, keyed by module and host.

        The ``silent`` key maps each host that could not be queried to the fields of its ``AccessProblem``.
        """
        found: dict[str, dict[str, t.Any]] = {kind: {} for kind in ModuleReports.__annotations__}
        for entry in self._entries():
            if entry["at"] <= (window.silences if entry["kind"] == "silent" else window.results):
                # A host that has responded since is not silent any more.
                if entry["kind"] == "cluster_info":
                    found["silent"].pop(entry["host"], None)
                continue
            host = entry["host"]
            kind = "silent" if entry["kind"] == "failed" else entry["kind"]
            if kind in ("silent", "cluster_info"):
                found["silent"].pop(host, None)
                found["cluster_info"].pop(host, None)
            if kind in found and (not _expires_on_change(entry) or entry["at"] > self._changed()):
                found[kind][host] = entry.get("result", {})
        # The keys are taken from the type, and the results are JSON that modules wrote.
        return t.cast(ModuleReports, found)

    def _entries(self) -> list[dict[str, t.Any]]:
        """Return all entries, oldest first."""
        found = [json.loads(path.read_bytes()) for path in pathlib.Path(self.directory).glob("*.json")]
        return sorted(found, key=lambda entry: float(entry["at"]))


def read_reported_fingerprint(host: str) -> str:
    """Return the cluster fingerprint that a host most recently reported in this run, or ""."""
    return str(ObservationCache().last("cluster_info", host).get("fingerprint") or "")

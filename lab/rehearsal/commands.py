# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the lab's command and the playbooks of the collection, each with its own log."""

from __future__ import annotations

import itertools
import json
import os
import pathlib
import signal
import subprocess
import threading
import time
import typing as t

from labctl import controller

from rehearsal.desk import Desk

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
LAB = CHECKOUT / "lab" / "lab"
STOP_GRACE = 20.0
#: Environment variable that marks the processes of a rehearsal. Its value is the path of the checkout.
TAG = "KMSOPS_REHEARSAL"


class CommandFailed(Exception):
    """A command failed; `log` has its output."""

    def __init__(self, argv: list[str], rc: int, log: pathlib.Path) -> None:
        super().__init__(f"{' '.join(argv[:4])} failed with exit code {rc}, see {log}")
        self.rc = rc
        self.log = log


#: The time of a playbook is split into these parts, by the modules of its tasks. The rest is Ansible's own work.
PARTS = {
    # These run the vendor's commands, and wait until the cluster has carried them out.
    "in_commands": frozenset(
        [
            "backup_run",
            "cluster_create",
            "cluster_join",
            "cluster_remove",
            "cluster_reset",
            "cluster_wait_for",
            "datacenter_label",
            "join_token",
            "restore",
        ]
    ),
    "in_reading": frozenset(("canary", "cluster_info", "health_info", "observe_api", "observe_host", "observe_node")),
    "in_backups": frozenset(("backup_ship", "backup_verify", "delivery_listing", "source_hash")),
}


def spent(entries: t.Iterable[dict[str, t.Any]], modules: t.Container[str]) -> float:
    """Seconds in which one of these modules ran on at least one host."""
    total = until = 0.0
    ran = (one for one in entries if "seconds" in one and one["action"].rpartition(".")[2] in modules)
    for begin, end in sorted((one["at"] - one["seconds"], one["at"]) for one in ran):
        total += max(0.0, end - max(begin, until))
        until = max(until, end)
    return total


def slowest(entries: t.Iterable[dict[str, t.Any]], count: int = 20) -> list[dict[str, t.Any]]:
    """The tasks that took longest, measured until the next task began."""
    begun = [one for one in entries if one["kind"] in ("task", "stats")]
    spans = [
        {"task": one["task"], "seconds": round(after["at"] - one["at"], 1)}
        for one, after in itertools.pairwise(begun)
        if one["kind"] == "task"
    ]
    return sorted(spans, key=lambda one: -one["seconds"])[:count]


class Commands:
    """Runs all processes of the rehearsal, in separate sessions. They are stopped when the rehearsal ends."""

    def __init__(self, logs: pathlib.Path, progress: t.Callable[[str], None], verbose: bool) -> None:
        self.logs = logs
        self.progress = progress
        self.verbose = verbose
        self.children: set[subprocess.Popen[bytes]] = set()
        #: seconds of all playbooks so far, by :data:`PARTS`
        self.spent = dict.fromkeys(PARTS, 0.0)
        #: evidence of the playbooks in the current step
        self.evidence: list[dict[str, t.Any]] = []
        self._number = 0

    def lab(self, *words: str, log: str) -> str:
        """Run `lab/lab WORDS`, and return its standard output."""
        return self.run([str(LAB), *words], self._log(log))

    def playbook(self, desk: Desk, words: t.Sequence[str], log: str) -> list[dict[str, t.Any]]:
        """Run `ansible-playbook WORDS` on the customer's controller, and return the evidence of its tasks."""
        path = self._log(log)
        evidence = desk.place / path.with_suffix(".jsonl").name
        evidence.touch()
        os.chown(evidence, controller.USER_ID, controller.USER_ID)
        typed = desk.add_passwords(["ansible-playbook", *words])
        record = f"KMSOPS_EVIDENCE={controller.WORKING_DIRECTORY / evidence.name}"
        try:
            with _Follower(evidence, self.progress):
                self.run([str(LAB), "controller", record, *typed.argv], path, answers=typed.answers)
        except CommandFailed as failure:
            raise CommandFailed(typed.argv, failure.rc, path) from None
        finally:
            evidence = evidence.rename(path.with_suffix(".jsonl"))
        found = read_evidence(evidence)
        for part, modules in PARTS.items():
            self.spent[part] += spent(found, modules)
        self.evidence += found
        return found

    @property
    def secrets(self) -> pathlib.Path:
        """The file with the lab's secrets."""
        return pathlib.Path(os.environ.get("KMSOPS_LAB_STATE", "/run/kmsops-lab")) / "secrets.yml"

    def run(
        self, argv: list[str], log: pathlib.Path, environment: dict[str, str] | None = None, answers: bytes = b""
    ) -> str:
        """Run a command and return its standard output. V=1 also shows the output."""
        said: list[bytes] = []
        with open(log, "ab") as stream:
            child = subprocess.Popen(
                argv,
                cwd=CHECKOUT,
                env={**os.environ, **(environment or {}), TAG: str(CHECKOUT)},
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=stream if not self.verbose else subprocess.STDOUT,
                start_new_session=True,
            )
            self.children.add(child)
            try:
                with child.stdin as prompts:
                    prompts.write(answers)
                for line in child.stdout or ():
                    stream.write(line)
                    stream.flush()
                    said.append(line)
                    if self.verbose:
                        os.write(1, line)
                rc = child.wait()
            finally:
                self._stop(child)
        if rc != 0:
            raise CommandFailed([os.path.basename(argv[0]), *argv[1:]], rc, log)
        return b"".join(said).decode("utf-8", "replace")

    def stop(self) -> None:
        """Stop the running children and their children."""
        for child in tuple(self.children):
            self._stop(child)

    def _stop(self, child: subprocess.Popen[bytes]) -> None:
        """Interrupt a child and its children, and kill them if they do not end."""
        self.children.discard(child)
        if child.poll() is not None:
            return
        for number in (signal.SIGINT, signal.SIGKILL):
            try:
                os.killpg(child.pid, number)
                child.wait(timeout=STOP_GRACE)
                return
            except ProcessLookupError:
                return
            except subprocess.TimeoutExpired:
                continue

    def _log(self, name: str) -> pathlib.Path:
        self._number += 1
        self.logs.mkdir(parents=True, exist_ok=True)
        return self.logs / f"{self._number:02d}-{name}.log"


class _Follower:
    """Shows the running task, by following the evidence file."""

    def __init__(self, path: pathlib.Path, progress: t.Callable[[str], None]) -> None:
        self.path = path
        self.progress = progress
        self.over = threading.Event()
        self.thread = threading.Thread(target=self._follow, daemon=True)

    def __enter__(self) -> _Follower:
        self.thread.start()
        return self

    def __exit__(self, *unused: object) -> None:
        self.over.set()
        self.thread.join()

    def _follow(self) -> None:
        """Show a task only if it is still running at the next check. This leaves out skipped tasks."""
        running = told = ""
        with open(self.path, encoding="utf-8") as stream:
            while not self.over.wait(0.25):
                before = running
                for line in stream:
                    entry = _decoded(line)
                    if entry.get("kind") == "task":
                        own = entry["action"].startswith("kmsops.")
                        running = entry["task"].split(" : ", 1)[-1] if own else ""
                if running and running == before and running != told:
                    told = running
                    self.progress(running)


def read_evidence(path: pathlib.Path) -> list[dict[str, t.Any]]:
    """The evidence of a playbook, oldest first."""
    with open(path, encoding="utf-8") as stream:
        return [entry for entry in (_decoded(line) for line in stream) if entry]


def results(evidence: list[dict[str, t.Any]], module: str) -> list[dict[str, t.Any]]:
    """The results of a module of the collection, without skipped ones."""
    action = f"kmsops.fortanix_dsm.{module}"
    return [
        entry["result"]
        for entry in evidence
        if entry.get("action") == action and entry["kind"] == "ok" and not entry["result"].get("skipped")
    ]


def _decoded(line: str) -> dict[str, t.Any]:
    try:
        entry = json.loads(line)
    except ValueError:  # the last line of a playbook that was killed
        return {}
    return entry if isinstance(entry, dict) else {}


def end_orphans(checkout: pathlib.Path = CHECKOUT) -> int:
    """Kill processes that an earlier rehearsal of this checkout left behind, and return their number.

    They are identified by :data:`TAG`. Container monitors (conmon) also have it, but ``lab/lab down`` ends them.
    """
    mark = f"{TAG}={checkout}".encode()
    ended = 0
    for entry in pathlib.Path("/proc").iterdir():
        try:
            if not entry.name.isdigit() or (entry / "comm").read_text(encoding="utf-8").strip() == "conmon":
                continue
            if mark in (entry / "environ").read_bytes().split(b"\0"):
                os.kill(int(entry.name), signal.SIGKILL)
                ended += 1
        except OSError:  # it ended meanwhile
            continue
    return ended


def elapsed(since: float) -> float:
    """Seconds since a moment of the monotonic clock."""
    return time.monotonic() - since

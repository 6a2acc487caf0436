# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of a rehearsal. It is written from the start, so that a killed rehearsal leaves an `aborted` one."""

from __future__ import annotations

import datetime
import json
import os
import pathlib
import tempfile
import typing as t

from rehearsal.commands import PARTS

PASSED, FAILED, ABORTED = "passed", "failed", "aborted"


def utc(moment: float) -> str:
    """Convert seconds since the epoch to an ISO time in UTC."""
    return datetime.datetime.fromtimestamp(moment, tz=datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def human(seconds: float | None) -> str:
    """Format a duration. None is `not proven`."""
    if seconds is None:
        return "not proven"
    if seconds < 60:
        return f"{seconds:.1f} s"
    return f"{int(seconds // 60)} min {int(seconds % 60):02d} s"


class Report:
    """The results of the rehearsal. Both files are written after each change."""

    def __init__(self, directory: pathlib.Path, started: float, scenario: str = "disaster") -> None:
        self.directory = directory
        self.data: dict[str, t.Any] = {
            "scenario": scenario,
            "verdict": ABORTED,
            "reason": "the rehearsal did not finish",
            "started": utc(started),
            "seconds": 0.0,
            "aborted_in": None,
            "steps": [],
            "recovery_time_seconds": None,
            "recovery_point_seconds": None,
            "restored_backup": None,
            "canaries": [],
            "known_ciphertexts": None,
            "production_before": None,
            "cluster_after": {"nodes": []},
            "stand_in": "This was a rehearsal with a stand-in for DSM, not with DSM itself.",
        }

    def begin(self, name: str, title: str, moment: float) -> dict[str, t.Any]:
        """Add a step. Until it is finished, the report names it as the one in which the rehearsal was aborted."""
        step = {"name": name, "title": title, "start": utc(moment), "seconds": None, "outcome": None, "evidence": None}
        self.data["steps"].append(step)
        self.data["aborted_in"] = name
        self.write()
        return step

    def finish(self, step: dict[str, t.Any], outcome: str, seconds: float, evidence: t.Any) -> None:
        """Record the outcome of a step. Without evidence, a passed step is `not_proven`."""
        if outcome == PASSED and not evidence:
            outcome = "not_proven"
        step.update(outcome=outcome, seconds=round(seconds, 1), evidence=evidence)
        self.write()

    def conclude(self, verdict: str, reason: str, seconds: float) -> None:
        """Record the result of the rehearsal."""
        self.data.update(verdict=verdict, reason=reason, seconds=round(seconds, 1))
        if verdict != ABORTED:
            self.data["aborted_in"] = None
        self.write()

    def write(self) -> None:
        """Write report.json and report.md atomically."""
        self.directory.mkdir(parents=True, exist_ok=True)
        _replace(self.directory / "report.json", json.dumps(self.data, indent=2) + "\n")
        _replace(self.directory / "report.md", self.markdown())

    def markdown(self) -> str:
        """The content of report.md."""
        data = self.data
        lines = [
            f"# Rehearsal: {data['scenario']}",
            "",
            f"**{data['verdict'].upper()}** ({data['reason']}).",
            f"Started {data['started']}, took {human(data['seconds'])}.",
            "",
            f"> {data['stand_in']}",
            "",
        ]
        if data["aborted_in"]:
            lines += [f"It stopped in step `{data['aborted_in']}`.", ""]
        lines += [
            "| measurement | value |",
            "|---|---|",
            *(f"| {what} | {measured} |" for what, measured in measures(data)),
            "",
            "| step | start | duration | vendor's commands | reading the state | backups | other work | result |",
            "|---|---|---|---|---|---|---|---|",
        ]
        for step in data["steps"]:
            took = human(step["seconds"]) if step["seconds"] is not None else "-"
            parts = [human(step[part]) if step.get(part) else "-" for part in (*PARTS, "in_other_work")]
            cells = [step["title"], step["start"], took, *parts, step["outcome"] or "not finished"]
            lines.append(f"| {' | '.join(cells)} |")
        lines.append("")
        for step in data["steps"]:
            if step["evidence"]:
                evidence = json.dumps(step["evidence"], indent=2)
                lines += [f"## {step['title']}", "", "```json", evidence, "```", ""]
            if step.get("slowest"):
                tasks = [f"| {one['task']} | {one['seconds']} |" for one in step["slowest"]]
                lines += ["| slowest tasks | seconds |", "|---|---|", *tasks, ""]
        return "\n".join(lines)


def measures(data: dict[str, t.Any]) -> list[tuple[str, str]]:
    """The measurements of a rehearsal, as names and values."""
    if data["scenario"] == "read-only":
        return [
            ("ciphertexts decrypted without quorum", _ciphertexts(data["known_ciphertexts"])),
            ("writes without quorum", data.get("writes_without_quorum") or "not proven"),
            ("time from power on until writes worked", human(data["recovery_time_seconds"])),
        ]
    nodes = ", ".join(node["name"] for node in data["cluster_after"]["nodes"]) or "not proven"
    if data["scenario"] == "way-home":
        return [
            ("time for the three runs of fail_back", human(data.get("way_home_seconds"))),
            ("ciphertexts decrypted at home", _ciphertexts(data["known_ciphertexts"])),
            ("nodes of production", nodes),
        ]
    served = data.get("served", {})
    return [
        ("time of fail_over until clients were served", human(served.get("seconds"))),
        ("the playbook's share of it", human(served.get("own"))),
        ("its SSH and SFTP runs until then", str(served.get("ssh_runs", "not proven"))),
        ("time from the power cut until three nodes served clients", human(data["recovery_time_seconds"])),
        ("restored backup", data["restored_backup"] or "not proven"),
        ("age of its newest value at the power cut", human(data["recovery_point_seconds"])),
        ("canary checks passed", _proved(data["canaries"])),
        ("ciphertexts of production decrypted", _ciphertexts(data["known_ciphertexts"])),
        ("nodes in the restored cluster", nodes),
    ]


def _proved(canaries: list[dict[str, t.Any]]) -> str:
    if not canaries:
        return "not proven"
    return f"{sum(1 for canary in canaries if canary['proved'])} of {len(canaries)}"


def _ciphertexts(known: dict[str, t.Any] | None) -> str:
    return f"{known['decrypted']} of {known['known']}" if known else "not proven"


def _replace(path: pathlib.Path, text: str) -> None:
    descriptor, temporary = tempfile.mkstemp(dir=path.parent, prefix=path.name)
    try:
        with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
            stream.write(text)
            stream.flush()
            os.fsync(stream.fileno())
        os.chmod(temporary, 0o644)
        os.replace(temporary, path)
    except BaseException:
        os.unlink(temporary)
        raise

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rehearsal passes only with the newest backup, which the stand-in made on its own schedule."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

import pytest
from labctl import balancer
from rehearsal import report
from rehearsal.plan import NotProven, Plan

GOLDEN, SCHEDULED = "00000001-20261122T005300Z", "00000002-20261122T010000Z"
DUE = 1_795_309_200
CANARY = {"sequence": 2, "written_at": "2026-11-22T00:59:00Z", "proofs": {"decrypt": True}}


class Commands:
    """The places that a plan asks its commands for."""

    logs, secrets = Path("logs"), Path("secrets.yml")


class Answers(Commands):
    """Fakes playbooks that return these results, by module."""

    def __init__(self, **results: dict[str, Any]) -> None:
        self.results = results

    def playbook(self, *_: Any, **__: Any) -> list[dict[str, Any]]:
        return [
            {"kind": "ok", "at": time.time(), "action": f"kmsops.fortanix_dsm.{module}", "result": result}
            for module, result in self.results.items()
        ]


def plan(tmp_path: Path, **results: dict[str, Any]) -> Plan:
    answers = Answers(**{"drill": {"drill": {"served": {"seconds": 50, "own": 30}}}, **results})
    answers.logs = tmp_path / "logs"
    one = Plan(answers, tmp_path / "owner")
    one.desk.place.mkdir()
    (one.desk.place / "ssh-runs").touch()
    one.backup_due, one.scheduled_backup, one.newest = float(DUE), SCHEDULED, CANARY
    one.disaster_at = DUE + 120.0
    return one


def shipped(number: str, mtime: int, already: bool = False) -> dict[str, Any]:
    return {"id": number, "published": True, "already": already, "files": [{"mtime": mtime}]}


def test_the_scheduled_backup_is_restored(tmp_path: Path) -> None:
    one = plan(tmp_path, restore={"restored_id": SCHEDULED}, canary=CANARY)
    assert one.fail_over()["restored"] == SCHEDULED
    measured = dict(report.measures({**report.Report(tmp_path, 0.0).data, **one.findings}))
    assert measured["restored backup"] == SCHEDULED
    assert measured["age of its newest value at the power cut"] == "3 min 00 s"


def test_an_older_backup_is_not_enough(tmp_path: Path) -> None:
    older = {**CANARY, "sequence": 1, "written_at": "2026-11-22T00:50:00Z"}
    one = plan(tmp_path, restore={"restored_id": GOLDEN}, canary=older)
    with pytest.raises(NotProven, match=f"{GOLDEN} was restored instead of {SCHEDULED}"):
        one.fail_over()
    assert one.findings["restored_backup"] == GOLDEN
    assert one.findings["recovery_point_seconds"] == 720.0


def test_a_restore_without_served_clients_is_not_enough(tmp_path: Path) -> None:
    one = plan(tmp_path, restore={"restored_id": SCHEDULED}, canary=CANARY, drill={"drill": {"steps": []}})
    with pytest.raises(NotProven, match="that clients were served"):
        one.fail_over()


@pytest.mark.parametrize("wrong", [{"dsm": []}, {"dsm": ["dc1-n1", "dr1"]}, {"kmip": ["dc1-n1"]}])
def test_only_the_dr_node_may_get_clients(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, wrong: dict[str, list[str]]
) -> None:
    monkeypatch.setattr(balancer, "nodes", lambda backend: dict.fromkeys(wrong.get(backend, ["dr1"]), True))
    with pytest.raises(NotProven, match="the load balancer uses"):
        plan(tmp_path).use_service()


def test_an_older_canary_is_not_enough(tmp_path: Path) -> None:
    with pytest.raises(NotProven, match="number 1"):
        plan(tmp_path, restore={"restored_id": SCHEDULED}, canary={**CANARY, "sequence": 1}).fail_over()


@pytest.mark.parametrize(
    "backups",
    [
        [shipped(GOLDEN, DUE - 60, already=True)],
        [shipped(GOLDEN, DUE - 60, already=True), shipped(SCHEDULED, DUE - 1)],
        [shipped(GOLDEN, DUE + 5), shipped(SCHEDULED, DUE + 9)],
    ],
)
def test_only_the_scheduled_backup_is_shipped(tmp_path: Path, backups: list[dict[str, Any]]) -> None:
    with pytest.raises(NotProven, match="instead of the scheduled backup alone"):
        plan(tmp_path, backup_ship={"backups": backups}).ship()


def test_the_shipped_backup_is_remembered(tmp_path: Path) -> None:
    one = plan(tmp_path, backup_ship={"backups": [shipped(GOLDEN, DUE - 60, already=True), shipped("new", DUE + 9)]})
    assert one.ship()["backup"] == one.scheduled_backup == "new"


class Service(Commands):
    """Fakes a lab in which a request through the service name ends with this status."""

    def __init__(self, status: str) -> None:
        self.status = status

    def lab(self, *_: str, log: str) -> str:
        return self.status


def test_the_load_balancer_answers_503_without_production(tmp_path: Path) -> None:
    assert Plan(Service("503"), tmp_path / "owner").no_service()["status"] == 503


@pytest.mark.parametrize("status", ["204", "500", ""])
def test_no_other_answer_of_the_load_balancer_is_enough(tmp_path: Path, status: str) -> None:
    with pytest.raises(NotProven, match=f"answers {status or 'nothing'}, not 503"):
        Plan(Service(status), tmp_path / "owner").no_service()

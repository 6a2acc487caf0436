# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""After the runbook, clients have the data of the last good time, and the new production is backed up."""

from __future__ import annotations

import datetime
import json
import os
import pathlib
import subprocess
import typing as t

import pytest

LAB = pathlib.Path(__file__).resolve().parents[3] / "lab" / "lab"
STORE = "/srv/dsm-store"
PLACES = ("service", "dr1", "spare1", "spare2")


def load(*words: str) -> t.Any:
    """What a client of the lab finds."""
    return json.loads(subprocess.run([str(LAB), "load", *words], stdout=subprocess.PIPE, check=False).stdout)


@pytest.fixture
def corruption() -> dict[str, str]:
    """The last good time, and the keys that were deleted and created after it."""
    path = pathlib.Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "first-day", "corruption.json")
    return json.loads(path.read_text(encoding="utf-8"))


@pytest.fixture
def backups(host, of) -> list[dict[str, t.Any]]:
    """The manifests of the store. Skips the check on all other hosts."""
    of("store")
    with host.sudo():
        paths = host.check_output(f"ls {STORE}/*/backups/*/manifest.json").split()
        return [json.loads(host.file(path).content_string) for path in paths]


def test_clients_decrypt_with_the_last_good_key(of):
    of("dr1")
    proved = load("--prove", *PLACES)
    assert proved["problems"] == [] and proved["decrypted"] == proved["known"] > 0


def test_the_corruption_is_absent(of, corruption):
    of("dr1")
    names = load("--list", "service")
    assert corruption["deleted"] in names and corruption["created"] not in names


def test_a_newer_backup_was_in_the_store_and_was_passed_over(backups, events, corruption):
    last_good_time = datetime.datetime.fromisoformat(corruption["last_good_time"])
    restored = [event for event in events if event["kind"] == "restored"][-1]
    (good,) = [backup for backup in backups if backup["id"] == restored["data"]["backup"]]
    assert datetime.datetime.fromisoformat(good["published_at"]) > last_good_time, "it was shipped too early"
    delivered = [
        min(file["mtime"] for file in backup["files"])
        for backup in backups
        if backup["fingerprint"] == good["fingerprint"]
    ]
    assert max(delivered) > last_good_time.timestamp()


def test_the_store_has_a_verified_backup_of_the_new_production(backups, events):
    (new,) = [event["data"]["fingerprint"] for event in events if event["kind"] == "accepted"]
    verdicts = {event["subject"]: event["data"]["verdict"] for event in events if event["kind"] == "verified"}
    first = next(backup for backup in backups if backup["fingerprint"] == new)
    assert verdicts[first["id"]] == "ok"
    assert first["source"]["path"].startswith("/home/dsmbackup/recovery/")

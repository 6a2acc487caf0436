# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run signs its events and its report with a key that only the controller has, and an auditor verifies both."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import pytest
from playbook_site import ROOT, STORE, Site

SCRIPT = ROOT / "roles" / "evidence" / "files" / "verify_evidence.py"


def signing(site: Site) -> dict[str, Any]:
    """Make a key, and return the variables with which a run writes a page and signs it."""
    key = site.top / "key"
    if not key.exists():
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    return {"dsm_evidence_key": str(key), **unsigned(site)}


def unsigned(site: Site) -> dict[str, Any]:
    """Return the variables with which a run writes an unsigned page."""
    return {"dsm_report_directory": str(site.top / "pages")}


def page(site: Site, pattern: str = "drill-*") -> Path:
    """Return the newest page of a run."""
    return max((site.top / "pages").glob(f"{pattern}.html"), key=lambda path: path.stat().st_mtime_ns)


def audit(site: Site, *reports: Path) -> tuple[int, str]:
    """Follow docs/options/evidence.md. Returns the exit code and the output."""
    (evidence,) = site.file("store1", STORE).glob("*/evidence")
    command = [sys.executable, "-I", SCRIPT, evidence.parent, f"{site.top / 'key'}.pub", *reports]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.stderr == ""
    return done.returncode, done.stdout


def count_events(site: Site) -> int:
    (log,) = site.file("store1", STORE).glob("*/ledger.jsonl")
    return len(log.read_bytes().splitlines())


def test_a_rehearsal_signs_its_events_and_its_report(prepared: Site) -> None:
    before = len(prepared.events("joined", "shipped", "verified", "set_aside", "observed_members", "backup_started"))
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1", **signing(prepared))
    assert played.code == 0, played.output
    report = page(prepared)
    code, told = audit(prepared, report)
    assert code == 3 and f"{report}: signed 20" in told and "INTACT, but not all is signed" in told, told
    events = [line for line in told.splitlines() if line.startswith("  ")]
    assert len(events) >= before and not any('"proved"' in line or '"trial_reset"' in line for line in events)
    assert "public key of key" in report.read_text(
        "utf-8"
    ) and "Last event</dt><dd><code>unknown" not in report.read_text("utf-8")
    # The report may have any name when it reaches the auditor.
    renamed = report.rename(prepared.top / "report for the auditor.html")
    assert audit(prepared, renamed)[0] == 3
    renamed.write_text(renamed.read_text("utf-8").replace("Passed", "Failed"), "utf-8")
    code, told = audit(prepared, renamed)
    assert code == 1 and f"{renamed}: changed after it was signed 20" in told and "FAILED" in told, told
    # A later run without the key.
    assert prepared.play("report_readiness", dsm_fail_when="not_ready", **unsigned(prepared)).code == 0
    readiness = page(prepared, "readiness")
    code, told = audit(prepared, readiness)
    assert code == 4 and f"{readiness}: not signed" in told and "NOT SIGNED" in told, told


def test_readiness_is_signed_each_time(prepared: Site) -> None:
    kept = prepared.top / "sent.html"
    for _run in range(2):
        played = prepared.play("report_readiness", dsm_fail_when="not_ready", **signing(prepared))
        assert played.code == 0 and "AT RISK" in played.output.upper(), played.output
        report = page(prepared, "readiness")
        assert f"{report}: signed 20" in audit(prepared, report)[1]
        if not kept.exists():
            kept.write_bytes(report.read_bytes())
    assert kept.read_bytes() != report.read_bytes() and f"{kept}: signed 20" in audit(prepared, kept)[1]


def test_readiness_is_told_although_the_key_is_missing(prepared: Site) -> None:
    played = prepared.play("report_readiness", dsm_evidence_key="/no/key", **unsigned(prepared))
    assert played.code != 0 and "EVIDENCE_KEY_MISSING" in played.output
    assert "AT RISK" in played.output.rpartition("TASK [")[2].upper(), played.output


@pytest.mark.slow(reason="it guards no data, and unit tests cover signing and verification")
@pytest.mark.parametrize("playbook", ["rehearse", "fail_over"])
def test_a_run_that_failed_is_signed_as_well(prepared: Site, playbook: str) -> None:
    if playbook == "fail_over":
        prepared.lose_production()
    prepared.fail("restore", "dr1", "OUT_OF_ORDER")
    before = count_events(prepared)
    played = prepared.play(playbook, dsm_confirm="dr1", **signing(prepared))
    assert played.code != 0 and "OUT_OF_ORDER" in played.codes
    assert (
        f" events, {count_events(prepared) - before} signed" in audit(prepared)[1] and count_events(prepared) > before
    )
    report = page(prepared, "*")
    assert f"{report}: signed 20" in audit(prepared, report)[1] and "OUT_OF_ORDER" in report.read_text("utf-8")


@pytest.mark.slow(reason="it guards no data, and unit tests cover signing and verification")
def test_without_a_key_nothing_is_signed(prepared: Site) -> None:
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1", **unsigned(prepared))
    assert played.code == 0, played.output
    assert played.ran("evidence") == [] and not list(prepared.file("store1", STORE).glob("*/evidence"))


@pytest.mark.slow(reason="it guards no data, and unit tests cover signing and verification")
def test_a_key_that_is_not_there_is_told(prepared: Site) -> None:
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1", dsm_evidence_key="/no/key")
    assert played.code != 0 and "EVIDENCE_KEY_MISSING" in played.output


def test_a_recovery_signs_its_report_where_files_are_kept(prepared: Site) -> None:
    prepared.lose_production()
    prepared.world.controllers = ["localhost", "store1"]
    variables = {**signing(prepared), "dsm_control_host": "store1"}
    played = prepared.play("fail_over", dsm_confirm="dr1", **variables)
    assert played.code == 0, played.output
    report = page(prepared, "*")
    code, told = audit(prepared, report)
    assert code == 3 and f"{report}: signed 20" in told, told
    events = [line for line in told.splitlines() if line.startswith("  ")]
    assert not any('"restored"' in line or '"fenced"' in line for line in events)


def test_a_recovery_does_not_fail_for_want_of_a_key(prepared: Site) -> None:
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_evidence_key="/no/key", **unsigned(prepared))
    assert played.code == 0 and "EVIDENCE_KEY_MISSING" in played.output


def test_a_recovery_continues_although_the_store_fails_while_it_signs(prepared: Site) -> None:
    prepared.lose_production()
    prepared.fail("evidence", "store1", "DISK_FULL")
    played = prepared.play("fail_over", dsm_confirm="dr1", **signing(prepared))
    # The first attempt to sign has failed, and a later one has made up for it.
    assert played.code == 0 and "DISK_FULL" not in played.summary, played.output
    assert '"fenced"' not in audit(prepared, page(prepared, "recovery-*"))[1]

    prepared.world.lost_at["evidence"] = "store1"
    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, **signing(prepared))
    assert prepared.served_by() == prepared.cluster_on("dr1"), played.output
    assert "on store1 are not signed" in played.field("Warning"), played.output


def test_a_shipment_only_warns_if_it_cannot_sign(prepared: Site) -> None:
    prepared.deliver_scheduled("new")
    before = len(prepared.events("shipped"))
    played = prepared.play("ship_backups", dsm_evidence_key="/no/key")
    assert played.code == 0 and "EVIDENCE_KEY_MISSING" in played.data.codes("warning"), played.output
    assert len(prepared.events("shipped")) == before + 1


def test_a_key_that_only_the_role_has_signs_the_earlier_events_of_its_run(prepared: Site) -> None:
    record = {"store": STORE, "state": "appended", "kind": "joined", "subject": "own-node"}
    role = {"name": "kmsops.fortanix_dsm.evidence"}
    key = {"dsm_evidence_key": signing(prepared)["dsm_evidence_key"]}
    tasks = [{"kmsops.fortanix_dsm.ledger": record}, {"ansible.builtin.include_role": role, "vars": key}]
    path = prepared.top / "own.yml"
    path.write_text(json.dumps([{"hosts": "store1", "gather_facts": False, "tasks": tasks}]), "utf-8")
    played = prepared.play(str(path))
    assert played.code == 0, played.output
    told = audit(prepared)[1]
    assert " events, 1 signed" in told and "own-node" not in told, told


def test_the_next_run_writes_and_signs_the_report_of_an_interrupted_rehearsal(cut_off: Site) -> None:
    played = cut_off.play("abort_recovery", dsm_confirm="dr1", **signing(cut_off))
    report = page(cut_off)
    assert played.code == 0 and report.name in played.summary, played.output
    assert "Aborted" in report.read_text("utf-8") and "clean up: dr1" in report.read_text("utf-8")
    assert f"{report}: signed 20" in audit(cut_off, report)[1]


def run_printed_commands(site: Site, start: str, end: str) -> subprocess.CompletedProcess[str]:
    """Run the commands of the evidence page for a period. ``ssh`` and ``sudo`` only run their command here."""
    desk = Path(tempfile.mkdtemp(dir=site.top))
    for name, script in {"ssh": 'shift; exec "$@"', "sudo": 'exec "$@"'}.items():
        (desk / name).write_text(f"#!/bin/sh\n{script}\n", "utf-8")
        (desk / name).chmod(0o700)
    (desk / ".ansible").mkdir()
    (desk / ".ansible/collections").symlink_to(site.top)
    shutil.copy(site.top / "key.pub", desk / "dsm-evidence.pub")
    _key, example, *commands = re.findall(
        r"(?s)```console\n(.*?)```", (ROOT / "docs/options/evidence.md").read_text("utf-8")
    )
    (log,) = site.file("store1", STORE).glob("*/ledger.jsonl")
    own = {"store": "store1", "cluster": log.parent, "reports": site.top / "pages", "from": start, "before": end}
    assert re.findall(r"(\w+)=", example) == list(own)
    script = "\n".join([*(f"{name}={shlex.quote(str(value))}" for name, value in own.items()), *commands])
    environment = {"HOME": str(desk), "PATH": f"{desk}:{os.environ['PATH']}"}
    return subprocess.run(["sh", "-ec", script], cwd=desk, env=environment, capture_output=True, text=True, check=False)


@pytest.mark.slow(reason="it guards no data, and unit tests cover signing and verification")
@pytest.mark.parametrize("days", [1, 7])
def test_the_printed_commands_verify_a_site_and_detect_a_forged_rehearsal(site: Site, days: int) -> None:
    def run(playbook: str, **variables: Any) -> None:
        played = site.play(playbook, **variables)
        assert played.code == 0 and "not signed" not in played.output, played.output

    site.variables.update(signing(site))
    run("prepare_dr_node", dsm_confirm="dr1")
    run("rehearse", dsm_rehearsal_host="dr1")
    for day in range(days):
        site.wait(24 * 3600)
        site.deliver_scheduled(f"day {day}")
        for job in ("ship_backups", "verify_backups", "prune_backups"):
            run(job)
        run("report_readiness", dsm_fail_when="never")
    done = run_printed_commands(site, "2020-01-01", "2100-01-01")
    assert done.returncode == 0 and done.stdout.endswith("\nINTACT\n"), done.stdout + done.stderr
    assert f"{page(site).name}: signed 20" in done.stdout and "readiness.html: signed 20" in done.stdout
    earlier = run_printed_commands(site, "2020-01-01", "2020-04-01")
    assert earlier.returncode == 0 and page(site).name not in earlier.stdout and "readiness.html" in earlier.stdout

    (record,) = site.file("store1", STORE).glob("*/drills/*.json")
    year = record.name[len("drill-") :][:4]
    forged = record.with_name(record.name.replace(year, "2020", 1))
    forged.write_text(re.sub(rf'("|drill-){year}', r"\g<1>2020", record.read_text("utf-8")), "utf-8")
    done = run_printed_commands(site, "2020-01-01", "2100-01-01")
    assert done.returncode == 1 and done.stdout.count("WRONG") == 1, done.stdout + done.stderr
    assert f"WRONG: {forged.name}: the event log does not contain this rehearsal" in done.stdout
    forged.unlink()
    record.write_text(record.read_text("utf-8").replace('"operator":"', '"operator":"not '), "utf-8")
    assert f"WRONG: {record.name}: changed after it" in run_printed_commands(site, "2020-01-01", "2100-01-01").stdout


@pytest.mark.parametrize("is_required", [True, False])
def test_the_role_fails_without_a_signature_only_if_one_is_required(prepared: Site, is_required: bool) -> None:
    call = {"role": "kmsops.fortanix_dsm.evidence", "evidence_required": is_required}
    (prepared.top / "own.yml").write_text(json.dumps([{"hosts": "store1", "gather_facts": False, "roles": [call]}]))
    prepared.fail("evidence", "store1", "DISK_FULL")
    played = prepared.play("own.yml", **signing(prepared))
    assert (played.code != 0) == is_required, played.output
    assert ("DISK_FULL" in played.output.partition("ROLE SUMMARY")[2]) == is_required, played.output

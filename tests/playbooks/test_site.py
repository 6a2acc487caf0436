# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the simulated site itself."""

from __future__ import annotations

import json
import os
import re
import time
from pathlib import Path

import pytest
from playbook_site import DROP, ROOT, STORE, Site
from site_playbook import watch


def test_nothing_is_changed_outside_of_the_site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    watch("open", (str(tmp_path / "inside"), "w", os.O_WRONLY))
    watch("open", ("/etc/hosts", "r", os.O_RDONLY))
    for event in (("open", "/etc/hosts", "w", os.O_WRONLY), ("os.rename", str(tmp_path / "inside"), b"/etc/hosts")):
        with pytest.raises(PermissionError):
            watch(event[0], event[1:])


def test_a_site_goes_back_to_what_it_was(site: Site) -> None:
    saved = site.save()
    ledger = site.file("store1", STORE) / "new"
    ledger.write_text("new")
    config = site.file("dr1", "/etc/dsm/config.yaml")
    before = (config.read_text(), config.stat())
    config.write_text("other")
    site.wait(3600)
    assert site.write("today")
    site.lose_production()

    site.go_back(saved)
    assert not ledger.exists()
    assert (config.read_text(), config.stat().st_mode, config.stat().st_mtime_ns) == (
        before[0],
        before[1].st_mode,
        before[1].st_mtime_ns,
    )
    assert site.world.now() - saved.now < 3600
    assert site.world.works(site.production)
    assert not site.world.clusters[site.production].keys


def test_playbooks_have_the_clock_of_the_site(prepared: Site) -> None:
    """After some days the newest backup is stale, and a new backup has the date of the simulated clock."""
    prepared.variables["dsm_backup"] = None
    prepared.wait(4 * 24 * 3600)
    stale = prepared.play("verify_backups")
    assert stale.code != 0
    assert "STALE" in stale.output
    assert prepared.play("ship_backups", dsm_backup_now=True).code == 0
    newest = prepared.events("shipped")[-1][1]
    assert time.strftime("-%Y%m%d", time.gmtime(prepared.world.now())) in newest


def test_an_exchanged_machine_opens_no_backup_of_the_one_before(prepared: Site) -> None:
    prepared.exchange("dr1")
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code != 0
    cluster = prepared.world.clusters.get(prepared.cluster_on("dr1"))
    assert cluster is None or not cluster.opens


def test_clients_write_and_the_schedule_delivers_while_a_quorum_lives(site: Site) -> None:
    site.world.hosts["dc3-n1"].alive = False
    assert site.write("today")
    assert site.back_up("dc1-n1", "scheduled")
    delivery = site.file("store1", DROP) / "scheduled"
    assert "today" in json.loads(delivery.read_text())[0]
    site.world.hosts["dc2-n1"].alive = False
    assert not site.write("tomorrow")
    assert not site.back_up("dc1-n1", "late")


def test_the_site_sets_no_variable_that_a_customer_would_leave_out(site: Site) -> None:
    """A variable that is always set here hides the faults of its default."""
    asked_for = set(re.findall(r"`(dsm_\w+)`", (ROOT / "docs/first-day.md").read_text("utf-8")))
    # Only sites that back up their audit log, have labelled nodes, or want pages have these.
    asked_for -= {"dsm_audit_backup", "dsm_datacenter", "dsm_report_directory"}
    written_by_discover = {"dsm_api_ca", "dsm_service_name", "dsm_backup_source"}
    assert {name for name in site._variables() if name.startswith("dsm_")} == asked_for | written_by_discover

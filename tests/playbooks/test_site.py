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
from guide_site import (
    DELIVERED,
    FILLED_IN,
    HOSTS_FILE,
    LANDING,
    RECOVERED,
    SCP_PASSWORD,
    SECRETS,
    SOURCE,
    VARIABLES_FILE,
    GuideSite,
    examples,
)
from playbook_site import API_KEY, ROOT, Site
from site_playbook import watch

#: What the guide names besides: variables of some sites, those that discover writes, and a group
OPTIONAL = {
    "dsm_api_key",
    "dsm_evidence_key",
    "dsm_heartbeat_url",
    "dsm_datacenter",
    "dsm_isolation_allow",
    "dsm_keep_history",
    "dsm_recovery_backup",
    "dsm_store_path",
    "dsm_target_data_loss",
    "dsm_version_argv",
}


@pytest.mark.core
def test_nothing_is_changed_outside_of_the_site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    watch("open", (str(tmp_path / "inside"), "w", os.O_WRONLY))
    watch("open", ("/etc/hosts", "r", os.O_RDONLY))
    for event in (("open", "/etc/hosts", "w", os.O_WRONLY), ("os.rename", str(tmp_path / "inside"), b"/etc/hosts")):
        with pytest.raises(PermissionError):
            watch(event[0], event[1:])


@pytest.mark.core
def test_a_site_goes_back_to_what_it_was(site: Site) -> None:
    saved = site.save()
    ledger = site.file("store1", "/srv/new")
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
    prepared.variables.update(dsm_backup=None, dsm_backup_source=SOURCE)
    prepared.wait(4 * 24 * 3600)
    stale = prepared.play("verify_backups")
    assert stale.code != 0
    assert "STALE" in stale.output
    assert prepared.play("ship_backups", dsm_backup_now=True).code == 0
    newest = prepared.events("shipped")[-1][1]
    assert time.strftime("-%Y%m%d", time.gmtime(prepared.world.now())) in newest


def test_an_exchanged_machine_opens_no_backup_of_the_one_before(prepared: GuideSite) -> None:
    prepared.exchange("dr1")
    prepared.enter_serial("dr1")
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code != 0
    cluster = prepared.world.clusters.get(prepared.cluster_on("dr1"))
    assert cluster is None or not cluster.opens


@pytest.mark.core
def test_clients_write_and_the_schedule_delivers_while_a_quorum_lives(site: Site) -> None:
    site.world.hosts["dc3-n1"].alive = False
    assert site.write("today")
    assert site.back_up("dc1-n1", "scheduled")
    delivery = site.file(LANDING, DELIVERED) / "scheduled"
    assert "today" in json.loads(delivery.read_text())[0]
    site.world.hosts["dc2-n1"].alive = False
    assert not site.write("tomorrow")
    assert not site.back_up("dc1-n1", "late")


def test_a_cluster_delivers_to_where_its_config_yaml_says(recovered: GuideSite) -> None:
    """Until clients are redirected, the recovery has no destination that it could reach."""
    before = recovered.deliveries()
    assert not recovered.back_up("dr1", "nowhere") and recovered.deliveries() == before
    assert recovered.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada").code == 0
    assert recovered.back_up("dr1", "new") and (recovered.file("store1", RECOVERED) / "new").exists()
    recovered.bring_production_back()
    assert recovered.back_up("dc1-n1", "old") and (recovered.file(LANDING, DELIVERED) / "old").exists()
    recovered.world.hosts[LANDING].alive = False
    assert not recovered.back_up("dc1-n1", "lost")
    recovered.world.clusters[recovered.cluster_on("dr1")].backup = {}
    assert not recovered.back_up("dr1", "without a section")


CLOCKS = """
- hosts: landing,store1
  gather_facts: false
  tasks:
    - {ansible.builtin.command: {argv: [date, +%s]}, register: date}
    - {ansible.builtin.lineinfile: {path: /etc/written, create: true, line: "{{ date.stdout }}"}}
"""


def test_a_wrong_clock_shifts_the_time_and_the_files_of_its_host_alone(site: GuideSite) -> None:
    day = 24 * 3600
    site.wait(day)
    site.shift_delivery_clock(-day)
    site.deliver_scheduled("today")
    (site.top / "clocks.yml").write_text(CLOCKS)
    assert site.play("clocks.yml").code == 0

    def days_ahead(moment: float) -> int:
        return round((moment - site.world.now()) / day)

    for host, wanted in ((LANDING, -1), ("store1", 0)):
        written = site.file(host, "/etc/written")
        assert days_ahead(float(written.read_text())) == days_ahead(written.stat().st_mtime) == wanted
    assert [days_ahead(path.stat().st_mtime) for path in site.deliveries()] == [-1]


def test_secrets_are_in_a_vault_that_can_be_closed(site: GuideSite) -> None:
    task = {"ansible.builtin.assert": {"that": f"dsm_api_key == '{API_KEY}'"}}
    (site.top / "own.yml").write_text(json.dumps([{"hosts": "dr1", "gather_facts": False, "tasks": [task]}]))
    assert site.play("own.yml").code == 0
    texts = [path.read_text() for path in (site.top / "inventory").rglob("*") if path.is_file()]
    assert [secret for secret in (*SECRETS.values(), SCP_PASSWORD) if secret in "".join(texts)] == []
    site.vault_is_open = False
    assert "no vault secrets" in site.play("own.yml").output


@pytest.mark.core
def test_the_site_fills_in_what_the_guide_asks_for_and_nothing_else(site: GuideSite) -> None:
    """A variable that is always set here hides the faults of its default."""
    page = (ROOT / "docs/first-day.md").read_text("utf-8")
    asked_for = examples(page)
    # DSM already makes backups, so discover has written the section, and it needs no password.
    del asked_for["dsm_backup"]["scp"]["password"]
    # The guide asks people to redirect clients, and this site has none. test_task_files.py plays that.
    asked_for["dsm_open_service_steps"] = FILLED_IN["dsm_open_service_steps"]
    assert {name: site.setting(name) for name in asked_for} == asked_for
    assert FILLED_IN.keys() <= asked_for.keys()
    assert set(re.findall(r"(?m)^\| `(vault_\w+)`", page)) == {*SECRETS, "vault_dsm_scp_password"}
    assert set(re.findall(r"`(dsm_\w+)[`:]", page)) - asked_for.keys() == OPTIONAL

    site.prepare()
    for name in (HOSTS_FILE, VARIABLES_FILE):
        _header, _line_end, text = (site.top / "inventory" / name).read_text().partition("\n")
        assert "UNKNOWN" not in text

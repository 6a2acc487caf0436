# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ship_backups`` copies each backup that DSM delivers to the store once."""

from __future__ import annotations

import time

import pytest
from guide_site import LANDING, LANDING_ADDRESS
from playbook_site import Site

#: For so long, a shipment reuses an event log that the run has read.
REUSE_SECONDS = 30


@pytest.mark.core
def test_a_backup_is_taken_shipped_and_verified_and_not_shipped_again(site: Site) -> None:
    played = site.play("ship_backups", dsm_backup_now=True)
    assert played.code == 0, played.output
    assert played.ran("backup_run", "backup_ship", "backup_verify") == [
        ("backup_run", "dc1-n1"),
        ("backup_ship", "store1"),
        ("backup_verify", "store1"),
    ]
    began = time.monotonic()
    again = site.play("ship_backups")
    expiries = (time.monotonic() - began) // REUSE_SECONDS
    assert (again.code, again.ran("backup_run", "backup_verify")) == (0, []), again.output
    assert len(site.events("shipped")) == 1
    reads = again.ran("ledger")
    assert set(reads) == {("ledger", "store1")}
    assert len(reads) <= 1 + expiries, "the event log is read once, and again only when that read has expired"


def test_check_mode_shows_the_steps_of_the_planner(prepared: Site) -> None:
    prepared.deliver_scheduled("new")
    played = prepared.play("ship_backups", "--check")
    assert played.code == 0 and "\n1. copy new backups to the store\n" in played.output, played.output
    assert len(prepared.events("shipped")) == 1


def test_a_delivery_host_in_fips_mode_has_no_ed25519_key(site: Site) -> None:
    usual = site.file(LANDING, "/etc/ssh/ssh_host_ed25519_key.pub")
    usual.unlink()
    usual.with_name("ssh_host_ecdsa_key.pub").write_text("ecdsa-sha2-nistp256 AAAA root@landing\n")
    site.play("ship_backups")
    pinned = site.file("store1", "/etc/kmsops/known_hosts").read_text().splitlines()
    assert pinned[1:] == [f"{LANDING_ADDRESS} ecdsa-sha2-nistp256 AAAA"]
    usual.with_name("ssh_host_ecdsa_key.pub").unlink()
    played = site.play("ship_backups")
    assert "HOST_KEY_MISSING" in played.codes and "host_key_file" in played.output


def test_a_delivery_host_with_another_key_is_refused_until_a_person_accepts_it(prepared: Site) -> None:
    pins = prepared.file("store1", "/etc/kmsops/known_hosts")
    before = pins.read_text()
    prepared.file(LANDING, "/etc/ssh/ssh_host_ed25519_key.pub").write_text("ssh-ed25519 BBBB root@landing\n")
    prepared.deliver_scheduled("new")
    refused = prepared.play("ship_backups")
    assert refused.code != 0, refused.output
    assert (pins.read_text(), len(prepared.events("shipped"))) == (before, 1)
    accepted = prepared.paste(refused.command_with("HOST_KEY_CHANGED:SHA256:"))
    assert accepted.code == 0, accepted.output
    assert pins.read_text().splitlines()[1:] == [f"{LANDING_ADDRESS} ssh-ed25519 BBBB"]


def test_shipping_goes_on_after_a_first_run_that_found_no_backup(site: Site) -> None:
    first = site.play("ship_backups")
    assert first.codes == {"SOURCE_EMPTY"}, first.output
    site.deliver_scheduled("new")
    second = site.play("ship_backups")
    assert (second.code, len(site.events("shipped"))) == (0, 1), second.output


def test_a_new_store_does_not_record_a_production_without_a_majority(site: Site) -> None:
    for name in ("dc2-n1", "dc3-n1"):
        site.world.hosts[name].alive = False
    played = site.play("ship_backups")
    assert played.code != 0 and "NO_HEALTHY_MEMBER" in played.summary, played.output


def test_a_second_store_finds_a_first_one_that_the_inventory_only_names(prepared: Site) -> None:
    prepared.groups["dsm_second_store"] = ["dr2"]
    prepared.hostvars["dr2"] = {"dsm_address": None}
    prepared.world.hosts["dr2"].has_dsm = False
    for path in ("/srv/dsm-store", "/etc/kmsops"):
        prepared.file("dr2", path).mkdir(parents=True, mode=0o700)
    prepared.hostvars["dr2"]["dsm_bandwidth_limit"] = "1GB/s"
    played = prepared.play("replicate_backups")
    assert played.code == 0, played.output
    assert [int(call.args["rate_limit"]) for call in played.calls if call.module == "backup_replicate"] == [10**9]
    (line,) = prepared.file("store1", "/home/root/.ssh/authorized_keys").read_text().splitlines()
    assert line.endswith('/kmsops-sftp.py read /srv/dsm-store" ssh-ed25519 AAAA kmsops pull from dr2')
    assert list(prepared.file("dr2", "/srv/dsm-store").glob("*/backups/*/manifest.json"))

    prepared.lose_production()
    prepared.world.hosts["store1"].alive = False
    planned = prepared.play("fail_over", "--check", dsm_confirm="dr1", dsm_store_group="dsm_second_store")
    assert planned.code == 0 and "dsm_recovery_sources to dr2" in planned.summary, planned.output

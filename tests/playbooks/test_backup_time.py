# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup is as old as its data, and belongs to the cluster that is known to have made it."""

from __future__ import annotations

import json
import os
import re
import time
from pathlib import Path

import pytest
from guide_site import LANDING, GuideSite
from playbook_site import NODES, STORE

HOUR = 3600
OPENING = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}


def before_now(site: GuideSite) -> str:
    return time.strftime("before:%Y-%m-%dT%H:%M:%SZ", time.gmtime(site.world.now()))


def wait_until_minute(site: GuideSite, minute: int) -> None:
    """Let at least an hour pass. Backups are due at minute 10."""
    site.wait(2 * HOUR - site.world.now() % HOUR + minute * 60)


def restored(site: GuideSite) -> set[str]:
    return set(site.world.clusters[site.cluster_on("dr1")].keys)


def id_of(site: GuideSite, delivery: str) -> str:
    (file,) = site.file("store1", STORE).glob(f"*/backups/*/data/{delivery}")
    return file.parents[1].name


@pytest.mark.parametrize("hours_ahead", [-30, 0, 5])
def test_the_last_good_backup_is_restored_although_it_is_shipped_late(prepared: GuideSite, hours_ahead: int) -> None:
    prepared.shift_delivery_clock(hours_ahead * HOUR)
    wait_until_minute(prepared, 12)
    prepared.deliver_scheduled("good key")
    last_good = before_now(prepared)
    wait_until_minute(prepared, 12)
    prepared.deliver_scheduled("corruption")
    shipped = prepared.play("ship_backups")
    assert shipped.code == 0, shipped.output
    assert ("CLOCK_SKEW" in shipped.summary) == bool(hours_ahead)

    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=last_good)
    assert played.code == 0, played.output
    assert restored(prepared) & {"good key", "corruption"} == {"good key"}
    assert f"The next backup is {id_of(prepared, 'scheduled corruption')}" in played.summary
    for_people = re.search(r"the backup of \d+ \w+ \d+, (\d\d:\d\d) UTC", played.output)
    in_the_plan = re.search(r"after backup \S+ taken \d+ \w+ \d+, (\d\d:\d\d)", played.field("Data loss"))
    assert for_people, played.output
    assert in_the_plan, played.summary
    assert for_people[1] == in_the_plan[1]


def test_a_clock_that_is_set_while_backups_wait_lets_no_damage_through(prepared: GuideSite) -> None:
    wait_until_minute(prepared, 12)
    prepared.deliver_scheduled("good key")
    last_good = before_now(prepared)
    prepared.wait(35 * 60)
    prepared.deliver_scheduled("corruption")
    prepared.shift_delivery_clock(45 * 60)
    assert prepared.play("ship_backups").code == 0
    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=last_good)
    assert restored(prepared) & {"good key", "corruption"} == {"good key"}, played.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_backup_that_waited_at_the_lost_site_is_saved_although_its_nodes_are_gone(prepared: GuideSite) -> None:
    prepared.deliver_scheduled("last key")
    prepared.lose_production()
    played = prepared.play("fail_over", **OPENING)
    assert "cannot read the delivery host" in played.summary, played.output
    prepared.world.hosts[LANDING].alive = True
    assert prepared.play("discover").code == 0

    saved = prepared.play("save_former_production")
    assert "NO_FORMER_PRODUCTION" in saved.codes
    assert id_of(prepared, "scheduled last key") in saved.field("Note"), saved.output
    assert prepared.play("ship_backups").code == 0


def test_the_old_site_is_shipped_when_it_answers_and_may_be_silent(replaced: GuideSite) -> None:
    assert replaced.play("discover").code == 0
    silent = replaced.play("ship_backups")
    assert silent.code == 0 and "SOURCE_SKIPPED" in silent.summary, silent.output

    assert replaced.write("new key")
    replaced.bring_production_back()
    replaced.world.clusters[replaced.production].keys["only there"] = {"kid": "only there"}
    assert replaced.back_up("dc1-n1", "of the old site") and replaced.back_up("dr1", "of production")
    replaced.wait(600)
    played = replaced.play("ship_backups")
    assert played.code == 0 and id_of(replaced, "of production"), played.output
    assert f"The latest is {id_of(replaced, 'of the old site')}" in played.summary


def test_a_mistyped_name_does_not_restore_the_newest_backup(prepared: GuideSite) -> None:
    wanted = before_now(prepared)
    played = prepared.play("fail_over", dsm_confirm="dr1", before=wanted.partition(":")[2])
    assert "VARIABLE_UNKNOWN" in played.codes and not played.calls, played.output
    assert f"fail_over -e dsm_confirm=dr1 -e dsm_backup_id={wanted}" in played.data.commands("next")[0]
    override = "VARIABLE_UNKNOWN:before"
    assert f"fail_over -e dsm_confirm=dr1 -e dsm_accept={override}" in played.data.commands("override")[0]
    planned = prepared.play("fail_over", "--check", dsm_confirm="dr1", before=wanted, dsm_accept=override)
    assert planned.code == 0 and "VARIABLE_UNKNOWN" not in planned.summary, planned.output


def test_a_mistyped_name_fails_a_shipment_but_does_not_stop_it(prepared: GuideSite) -> None:
    wait_until_minute(prepared, 15)
    prepared.deliver_scheduled("new")
    played = prepared.play("ship_backups", dsm_bandwith_limit="10M")
    assert played.code != 0 and "VARIABLE_UNKNOWN" in played.codes, played.output
    assert id_of(prepared, "scheduled new")


def test_a_backup_that_may_be_good_is_named(prepared: GuideSite) -> None:
    wait_until_minute(prepared, 15)
    while_it_is_made = before_now(prepared)
    prepared.wait(10 * 60)
    prepared.deliver_scheduled("slow")
    assert prepared.play("ship_backups").code == 0
    played = prepared.play("fail_over", "--check", dsm_confirm="dr1", dsm_backup_id=while_it_is_made)
    assert f"Backup {id_of(prepared, 'scheduled slow')} may be good" in played.summary, played.output


def test_data_loss_counts_from_the_backup_and_an_old_one_that_returns_is_not_the_newest(prepared: GuideSite) -> None:
    wait_until_minute(prepared, 12)
    prepared.deliver_scheduled("old")
    (old,) = [path for path in prepared.deliveries() if path.name == "scheduled old"]
    archived = old.rename(prepared.top / "archived")
    wait_until_minute(prepared, 12)
    prepared.deliver_scheduled("new")
    prepared.wait(10 * HOUR)
    assert prepared.play("ship_backups").code == 0
    os.rename(archived, old)
    assert prepared.play("ship_backups").code == 0

    prepared.play("report_readiness", dsm_readiness_output="/srv/readiness.json")
    report = json.loads(prepared.file("store1", "/srv/readiness.json").read_text())
    assert report["recovery"]["backup"] == id_of(prepared, "scheduled new")
    assert report["data_loss"]["seconds"] // HOUR == 10


@pytest.fixture
def sharing(prepared: GuideSite) -> GuideSite:
    """dr1 is production, and delivers into the directory of the former one, which has power again."""
    prepared.share_directory()
    prepared.lose_production()
    played = prepared.play("fail_over", **OPENING)
    assert played.code == 0, played.output
    prepared.wait(HOUR)
    prepared.bring_production_back()
    return prepared


def test_a_backup_of_the_former_production_never_becomes_the_newest(sharing: GuideSite) -> None:
    sharing.world.clusters[sharing.production].keys["only there"] = {"kid": "only there"}
    assert sharing.back_up("dc1-n1", "seen running")
    shipped = sharing.play("ship_backups")
    assert shipped.code != 0 and "delivers to the same directory" in shipped.summary, shipped.output

    sharing.world.clusters[sharing.production].keys["also only there"] = {"kid": "also only there"}
    assert sharing.back_up("dc1-n1", "just before it is switched off")
    for name in NODES:
        sharing.world.hosts[name].alive = False
    assert sharing.play("ship_backups").code != 0
    sharing.wait(HOUR)
    assert sharing.write("new key") and sharing.back_up("dr1", "of production")
    assert sharing.play("ship_backups").code == 0
    rows = {line.split()[0]: line for line in sharing.play("list_backups").summary_lines if line.strip()}
    assert "suspect" in rows[id_of(sharing, "seen running")].lower()
    assert "suspect" not in rows[id_of(sharing, "of production")].lower()


def test_the_first_delivery_after_a_request_is_no_last_backup_in_a_shared_directory(sharing: GuideSite) -> None:
    saved = sharing.play("save_former_production")
    assert saved.code == 0, saved.output
    assert "is kept as suspect, because another cluster" in saved.summary
    (notes,) = sharing.file("store1", STORE).glob("*/backups/*/notes.json")
    backups = sorted(notes.parents[1].iterdir())
    assert notes.parent == backups[-1]
    assert [is_suspect(backup) for backup in backups][-2:] == [True, False]


def is_suspect(backup: Path) -> bool:
    return "suspect" in json.loads((backup / "manifest.json").read_text())

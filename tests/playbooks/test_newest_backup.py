# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery restores the newest intact backup that the DR node can open."""

from __future__ import annotations

import re
import time

import pytest
from guide_site import GuideSite
from playbook_site import NODES, RELEASE, Played, Site

NEWER = "5.6.1000"


def restored(site: Site) -> set[str]:
    """Return the names of the keys in the cluster on dr1."""
    cluster = site.world.clusters.get(site.cluster_on("dr1"))
    return set(cluster.keys) if cluster else set()


def attempts(played: Played) -> list[str]:
    """Backups that were restored, in the order of the attempts."""
    return [call.args["candidates"][0]["id"] for call in played.calls if call.module == "restore"]


def reported_origins(played: Played) -> list[str]:
    """Return the backups after which the summary reports that all writes are lost."""
    return re.findall(r"after backup ([\w-]+)", played.field("Data loss"))


def ship(site: Site, *values: str) -> list[str]:
    """DSM makes a backup on its schedule after each value, and the store pulls them. Returns all ids, oldest first."""
    for value in values:
        site.deliver_scheduled(value)
    assert site.play("ship_backups").code == 0
    return [backup for _kind, backup in site.events("shipped")]


def test_backups_that_dsm_made_on_its_schedule_are_restored(prepared: Site) -> None:
    newest = ship(prepared, "monday", "tuesday", "wednesday")[-1]
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and {"monday", "tuesday", "wednesday"} <= restored(prepared), played.output
    assert attempts(played) == [newest] and f"Selected backup {newest}" in played.output


def test_a_backup_that_was_never_verified_is_verified_now(prepared: Site) -> None:
    prepared.deliver_scheduled("today")
    prepared.kill_before("backup_verify", "store1")
    assert prepared.play("ship_backups").code != 0
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and "today" in restored(prepared), played.output
    changes = [module for module, _host in played.ran("backup_verify", "isolate", "cluster_create")]
    assert changes == ["backup_verify", "isolate", "cluster_create"]


def test_a_damaged_backup_is_passed_over_before_anything_changes(prepared: Site) -> None:
    prepared.deliver_scheduled("today")
    prepared.kill_before("backup_verify", "store1")
    prepared.play("ship_backups")
    golden, damaged = (backup for _kind, backup in prepared.events("shipped"))
    (data,) = prepared.file("store1", "/srv/dsm-store").glob(f"*/backups/{damaged}/data/*")
    data.chmod(0o600)
    data.write_bytes(b"x" * data.stat().st_size)
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and damaged not in attempts(played), played.output
    assert f"skipped (DAMAGED): {damaged}" in played.output
    assert reported_origins(played) == [golden]


def test_a_slow_start_is_waited_for(prepared: Site) -> None:
    newest = ship(prepared, "today")[-1]
    prepared.lose_production()
    prepared.world.slow_start = 1200
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and attempts(played) == [newest] and "today" in restored(prepared), played.output


@pytest.mark.parametrize("code", ["NOT_SERVING", "NO_CANDIDATE"])
def test_whatever_else_goes_wrong_wipes_nothing_and_is_continued(prepared: Site, code: str) -> None:
    """DSM has not started in time, or the disk is too small."""
    newest = ship(prepared, "today")[-1]
    prepared.lose_production()
    prepared.fail("restore", "dr1", code)
    stopped = prepared.play("fail_over", dsm_confirm="dr1")
    here = prepared.cluster_on("dr1")
    assert stopped.code != 0 and here and not stopped.ran("cluster_reset"), stopped.output
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and attempts(played) == [newest], played.output
    assert prepared.cluster_on("dr1") == here and "today" in restored(prepared)


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_where_removal_deletes_the_key_the_golden_backup_follows_and_then_comes_first(site: Site) -> None:
    site.world.purges = True
    assert site.play("prepare_dr_node", dsm_confirm="dr1").code == 0
    golden, _untried, second, newest = ship(site, "monday", "tuesday", "wednesday")
    rehearsed = site.play("rehearse", dsm_rehearsal_host="dr1")
    assert rehearsed.code == 0 and attempts(rehearsed) == [newest, second, golden], rehearsed.output
    advice = f"could not decrypt the master key in {newest}. A recovery will lose all data written since the last"
    advice += " preparation, so prepare the node every 3 days"
    assert advice in " ".join(rehearsed.output.split())
    assert re.findall(r"Selected backup ([\w-]+)", rehearsed.summary) == [golden]
    assert advice in site.play("cluster_status").summary
    checked = site.play("prepare_dr_node", "--check", dsm_confirm="dr1")
    assert advice in checked.summary and "1. join dr1 to production" in checked.summary, checked.output

    newest = ship(site, "thursday")[-1]
    site.lose_production()
    played = site.play("fail_over", dsm_confirm="dr1", dsm_tries=1)
    assert played.code == 0 and attempts(played) == [golden], played.output
    assert newest in played.summary
    assert reported_origins(played) == [golden]
    assert site.events("restored")[-1] == ("restored", "dr1")


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_rotation_that_is_recorded_after_a_fallback_brings_back_the_backups_before_it(prepared: Site) -> None:
    prepared.deliver_scheduled("monday")
    prepared.wait(3600)
    production = prepared.world.clusters[prepared.production]
    production.sealed_for = [prepared.world.hosts[name].machine for name in production.nodes]
    rotated_at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(prepared.world.now()))
    prepared.wait(3600)
    golden, before, after = ship(prepared, "tuesday")
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_tries=2)
    assert played.code == 0 and attempts(played) == [after, golden], played.output
    assert reported_origins(played) == [golden]
    assert f"skipped (KEY_DID_NOT_OPEN): {after}, because" in played.summary
    assert f"not be tried (KEY_DID_NOT_OPEN): {before}, because" in played.summary

    prepared.variables["dsm_master_key_rotated_at"] = rotated_at
    assert "NEWER_BACKUP" in prepared.play("fail_over", dsm_confirm="dr1").codes
    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_start_over=True, dsm_attested_by="Ada")
    assert attempts(played) == [before] and "monday" in restored(prepared), played.output


def test_nobody_is_told_to_start_over_on_a_spare_node(expanded: GuideSite) -> None:
    expanded.let_delivery_host_survive()
    expanded.wait(3600)
    expanded.deliver_scheduled("last minute")
    expanded.world.hosts["dr1"].alive = False
    on_spare = {"dsm_dr_host": "spare1", "dsm_confirm": "spare1"}
    refused = expanded.play("fail_over", dsm_open_service=True, dsm_accepted_by="Ada", **on_spare)
    assert "NEWER_BACKUP" in refused.codes and "Do not start over on spare1" in refused.summary, refused.output
    assert "dsm_start_over" not in refused.summary

    expanded.groups.update(dsm_dr_nodes=["dr1", "spare1"], dsm_spare_nodes=["spare2"])
    played = expanded.play("fail_over", dsm_accept="NEWER_BACKUP", **on_spare)
    assert "NEWER DATA EXISTS" in played.summary and "dsm_start_over" not in played.summary, played.output

    refused = expanded.play("fail_over", dsm_start_over=True, dsm_attested_by="Ada", **on_spare)
    assert "wiping it may lose all keys" in refused.summary and not refused.ran("cluster_reset"), refused.output


@pytest.mark.slow(reason="several restores, and a second preparation")
def test_a_node_that_opens_only_golden_backups_is_prepared_again_in_time(site: Site) -> None:
    site.world.purges = True
    assert site.play("prepare_dr_node", dsm_confirm="dr1").code == 0
    ship(site, "monday")
    assert site.play("rehearse", dsm_rehearsal_host="dr1").code == 0
    # At once, because a newer backup has not opened. From then on, whenever the golden backup is too old.
    assert site.play("prepare_dr_node", dsm_confirm="dr1").ran("cluster_join")
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0 and not played.ran("cluster_join"), played.output
    played = site.play("prepare_dr_node", dsm_confirm="dr1", dsm_backup_max_age=1)
    assert played.code == 0 and played.ran("cluster_join"), played.output


def test_what_the_delivery_host_still_has_is_shipped_without_production(prepared: GuideSite) -> None:
    prepared.let_delivery_host_survive()
    prepared.deliver_scheduled("last minute")
    prepared.lose_production()
    ship(prepared)
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and "last minute" in restored(prepared), played.output


def test_only_production_was_upgraded(prepared: Site) -> None:
    """Backups that dr1 cannot open are skipped without an attempt. The output says why, and what is lost.

    The last backup from before the upgrade was shipped after it, so the store cannot know which release made it.
    """
    prepared.deliver_scheduled("before the upgrade")
    prepared.upgrade(NEWER, *NODES)
    good = ship(prepared)[-1]
    newer = ship(prepared, "monday", "tuesday", "wednesday", "thursday")[-4:]
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and attempts(played) == [good], played.output
    assert "before the upgrade" in restored(prepared)
    assert [module for module, _host in played.ran("cluster_create", "cluster_reset")] == ["cluster_create"]
    assert f"skipped (VERSION): {newer[-1]} and 3 more" in played.output
    assert NEWER in played.output
    assert RELEASE in played.output
    assert reported_origins(played) == [good]


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_dr_node_that_was_upgraded_with_production_is_prepared_again(prepared: Site) -> None:
    prepared.variables["dsm_version_argv"] = ["dsm-release"]
    prepared.upgrade(NEWER, "dr1", *NODES)
    ship(prepared, "monday")
    warnings = prepared.play("cluster_status").field("Warning")
    assert "sealed for DSM 5.4.2031, and dr1 now runs 5.6.1000" in warnings
    assert "failover to dr1 would be refused" in warnings
    checked = prepared.play("check_setup")
    assert checked.code != 0 and "dr1 cannot decrypt backups taken" in checked.summary, checked.output
    planned = prepared.play("fail_over", "--check", dsm_confirm="dr1")
    assert planned.code != 0 and "NO_BACKUP" in planned.codes and RELEASE in planned.output, planned.output
    played = prepared.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0 and played.ran("cluster_join"), played.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_only_the_dr_node_was_upgraded(prepared: Site) -> None:
    """Without dsm_version_argv, its release is known only once dr1 has a cluster. Then nothing is wiped or restored."""
    prepared.upgrade(NEWER, "dr1")
    checked = prepared.play("check_setup", dsm_version_argv=["dsm-release"])
    assert "DSM 5.6.1000 is installed on dr1, but production runs 5.4.2031" in checked.output, checked.output
    refused = prepared.play("prepare_dr_node", dsm_confirm="dr1", dsm_version_argv=["dsm-release"])
    assert refused.code != 0 and "VERSION" in refused.output and not refused.ran("cluster_join"), refused.output
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code != 0 and attempts(played) == [] and "dr1 now runs 5.6.1000" in played.output, played.output


@pytest.mark.parametrize("wish", ["before:2026-01-01T00:00:00Z", "the golden one"])
def test_another_backup_than_the_one_that_is_restored(prepared: Site, wish: str) -> None:
    golden, newest = ship(prepared, "corrupted")
    prepared.lose_production()
    assert prepared.play("fail_over", dsm_confirm="dr1").code == 0
    wish = wish if ":" in wish else golden
    refused = prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=wish)
    assert refused.code != 0 and "OTHER_BACKUP_RESTORED" in refused.codes, refused.output
    assert newest in refused.output and "dsm_start_over=true" in refused.output
    assert prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=newest).code == 0
    if wish == golden:
        again = {"dsm_start_over": True, "dsm_attested_by": "Ada"}
        played = prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=golden, **again)
        assert played.code == 0 and "corrupted" not in restored(prepared), played.output


def test_a_dr_node_that_was_reinstalled_does_not_pass_over_what_it_has_delivered(replaced: GuideSite) -> None:
    replaced.wait(1800)
    assert replaced.write("since the failover") and replaced.back_up("dr1", "scheduled on dr1")
    replaced.wait(300)
    replaced.exchange("dr1")
    replaced.world.hosts["dr1"].exchanged = 0
    refused = replaced.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada")
    assert "NEWER_BACKUP" in refused.codes, refused.summary
    shipped = replaced.paste(refused.command_with(".ship_backups"))
    assert shipped.code == 0, shipped.summary
    served = replaced.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada")
    assert served.code == 0, served.summary
    assert "since the failover" in replaced.world.clusters[replaced.served_by()].keys

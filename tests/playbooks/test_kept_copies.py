# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A wipe keeps the database on its node, the summary and the status name that copy, and a later run deletes it."""

from __future__ import annotations

import re

import pytest
from playbook_site import Played, Site

DAY = 86400
KEY = "only on dr1"


def with_a_key(site: Site) -> Site:
    site.world.clusters[site.cluster_on("dr1")].keys[KEY] = {"kid": KEY}
    return site


def clean_up(site: Site, *options: str, **variables: object) -> Played:
    """Wipe what an interrupted rehearsal has left. dr1 is prepared, so nothing else happens."""
    return site.play("prepare_dr_node", *options, dsm_confirm="dr1", **variables)


@pytest.mark.core
def test_the_key_of_a_wiped_cluster_is_in_its_copy_until_that_expires(cut_off: Site) -> None:
    site = with_a_key(cut_off)
    played = clean_up(site, dsm_keep_wiped_days=2)
    assert played.code == 0, played.output
    assert site.cluster_on("dr1") == ""
    ((path, keys),) = site.kept("dr1").items()
    assert KEY in keys
    assert re.search(rf"Kept the database of dr1 until \d+ \w+ \d+ in {path}", played.summary), played.summary

    site.world.hosts["dr1"].clock_ahead = 3 * DAY
    assert clean_up(site).code == 0
    assert list(site.kept("dr1")) == [path]

    site.world.hosts["dr1"].clock_ahead = 0
    site.wait(3 * DAY)
    assert f"It has expired, so you may delete it: {path}" in site.play("cluster_status").summary
    clean_up(site, "--check")
    assert list(site.kept("dr1")) == [path]
    played = clean_up(site)
    assert f"Deleted an expired database copy on dr1: {path}" in played.summary, played.output
    assert site.kept("dr1") == {}


@pytest.mark.core
def test_without_room_the_printed_command_wipes_without_a_copy(cut_off: Site) -> None:
    site = with_a_key(cut_off)
    site.world.hosts["dr1"].free_bytes = 10
    refused = clean_up(site, dsm_accept="NO_SPACE")
    assert "NO_SPACE" in refused.codes, refused.output
    assert site.cluster_on("dr1")
    assert "NO_SPACE:" not in " ".join(refused.data.commands("next")), "the first command must keep a copy"
    (command,) = refused.data.commands("override")
    played = site.paste(command)
    assert played.code == 0, played.output
    assert (site.cluster_on("dr1"), site.kept("dr1")) == ("", {})
    assert "No copy of the database on dr1 was kept" in played.summary


@pytest.mark.core
def test_a_guest_that_was_removed_leaves_no_copy(prepared: Site) -> None:
    assert prepared.kept("dr1") == {}


def test_a_rehearsal_keeps_that_of_an_earlier_run_and_not_its_own(cut_off: Site) -> None:
    site = with_a_key(cut_off)
    played = site.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code == 0, played.output
    assert len(played.ran("cluster_reset")) == 2
    assert [KEY in keys for keys in site.kept("dr1").values()] == [True]


def test_a_restore_without_room_names_the_copies(cut_off: Site) -> None:
    assert clean_up(cut_off).code == 0
    (path,) = cut_off.kept("dr1")
    cut_off.world.hosts["dr1"].free_bytes = 10
    cut_off.lose_production()
    refused = cut_off.play("fail_over", dsm_confirm="dr1")
    assert "NO_SPACE" in refused.codes, refused.output
    assert path in refused.summary


@pytest.mark.parametrize(
    ("trait", "value", "key", "setting"),
    [
        ("also_deletes", ("/var/lib/kmsops-kept",), "kept_path", "/srv/kept"),
        ("shreds", True, "reset_unlinks", False),
    ],
)
def test_the_test_of_a_node_finds_a_reset_that_harms_a_copy(site: Site, trait, value, key, setting) -> None:
    setattr(site.world.appliance, trait, value)
    played = site.play("test_dr_node", dsm_confirm="dr1")
    assert played.code != 0
    assert "APPLIANCE_DIFFERS" in played.codes, played.output
    assert f"dsm_appliance.{key} is wrong" in played.summary

    site.variables["dsm_appliance"] = {key: setting}
    played = site.play("test_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert site.kept("dr1") == {}

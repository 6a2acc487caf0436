# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``prepare_dr_node -e dsm_back_out=true``, and the events of a preparation that was interrupted."""

from __future__ import annotations

import json

import pytest
from guide_site import GuideSite
from playbook_site import NODES, STORE, Played

CHANGES = ("cluster_join", "backup_run", "cluster_remove", "cluster_reset")
BACK_OUT = {"dsm_confirm": "dr1", "dsm_back_out": "true"}


@pytest.fixture(scope="module")
def stopped(tmp_path_factory: pytest.TempPathFactory) -> tuple[GuideSite, Played]:
    """The store fails during the join, so dr1 is in production and the event log does not have the join."""
    site = GuideSite(tmp_path_factory.mktemp("stopped"))
    site.world.lost_at["cluster_join"] = "store1"
    played = site.play("prepare_dr_node", dsm_confirm="dr1", dsm_run_id="CHG-7", awx_user_name="ada")
    site.world.hosts["store1"].alive = True
    assert played.code and site.cluster_on("dr1") == site.production, played.output
    return site, played


@pytest.fixture
def guest(stopped: tuple[GuideSite, Played], tmp_path) -> GuideSite:
    return stopped[0].copy(tmp_path)


def read_events(site: GuideSite) -> list[dict]:
    (log,) = site.file("store1", STORE).glob("*/ledger.jsonl")
    return [event for event in map(json.loads, log.read_text().splitlines()) if event["subject"] == "dr1"]


def test_the_command_that_a_failure_prints_last_backs_the_node_out(stopped, guest: GuideSite) -> None:
    commands = [line for line in stopped[1].summary_lines if "prepare_dr_node -e" in line]
    assert ["dsm_back_out=true" in command for command in commands] == [False, True], stopped[1].summary
    production = guest.world.clusters[guest.production]
    production.tokens.add(description="kmsops.fortanix_dsm run=none")
    production.tokens.add(token="admin1.0123456789abcdef", description="of an administrator")

    played = guest.paste(f"{stopped[1].command_with('dsm_back_out')} -e awx_user_name=bob")
    assert played.code == 0, played.output
    assert [module for module, _host in played.ran(*CHANGES)] == ["cluster_remove", "cluster_reset"]
    production = guest.world.clusters[guest.production]
    assert (sorted(production.nodes), guest.cluster_on("dr1")) == (sorted(NODES), "")
    assert [token["description"] for token in production.tokens.tokens] == ["of an administrator"]
    assert "BACKED OUT" in played.field("Result") and "prepared" not in played.field("Result")
    assert "rehearse" not in played.field("Next")
    assert [(event["kind"], event["data"]["login"], event["run_id"]) for event in read_events(guest)] == [
        ("set_aside", "ada", "CHG-7"),
        *((kind, "bob", "CHG-7") for kind in ("joined", "removed", "set_aside")),
    ]

    again = guest.play("prepare_dr_node", **BACK_OUT)
    assert (again.code, again.ran("join_token", *CHANGES)) == (0, []), again.output
    assert "Nothing to back out" in again.field("Result")


def test_the_first_rerun_records_the_join_and_finishes(guest: GuideSite) -> None:
    played = guest.play("prepare_dr_node", dsm_confirm="dr1")
    assert (played.code, guest.cluster_on("dr1")) == (0, ""), played.output
    (manifest,) = guest.file("store1", STORE).glob("*/backups/*/manifest.json")
    assert [(copy["node"], copy["member"]) for copy in json.loads(manifest.read_text())["sealed_for"]] == [
        ("dr1", True)
    ]


def test_the_node_leaves_although_its_whole_site_is_unreachable(guest: GuideSite) -> None:
    guest.world.hosts["store1"].alive = guest.world.hosts["dr1"].alive = False
    failed = guest.play("prepare_dr_node", dsm_confirm="dr1")
    played = guest.paste(failed.command_with("dsm_back_out"))
    assert "dr1 has left production, but has not been wiped" in played.field("Warning")
    assert played.code and "NODE_UNREADABLE" in played.codes, played.output
    assert sorted(guest.world.clusters[guest.production].nodes) == sorted(NODES)


def test_the_role_backs_out_while_the_store_is_down(guest: GuideSite) -> None:
    (guest.top / "own.yml").write_text("[{hosts: dr1, gather_facts: false, roles: [kmsops.fortanix_dsm.dr_node]}]")
    guest.world.hosts["store1"].alive = False
    played = guest.play("own.yml", **BACK_OUT)
    assert played.code and "the back-out is not recorded" in played.output, played.output
    assert (sorted(guest.world.clusters[guest.production].nodes), guest.cluster_on("dr1")) == (sorted(NODES), "")


def test_check_mode_shows_the_steps(guest: GuideSite) -> None:
    played = guest.play("prepare_dr_node", "--check", **BACK_OUT)
    assert (played.code, guest.cluster_on("dr1")) == (0, guest.production), played.output
    assert "remove dr1 from the cluster" in played.field("Plan") and "backup" not in played.field("Plan")


@pytest.mark.slow(reason="the model and the lab play this story, too")
def test_a_partly_joined_node_needs_no_override(site: GuideSite) -> None:
    site.world.appliance.late_join_error = "the sealed key could not be stored"
    failed = site.play("prepare_dr_node", dsm_confirm="dr1")
    played = site.paste(failed.command_with("dsm_back_out"))
    assert (played.code, site.cluster_on("dr1")) == (0, ""), played.output


def test_a_job_in_awx_is_told_to_launch_the_same_template(guest: GuideSite) -> None:
    guest.world.hosts["dr1"].alive = False
    job = {"awx_job_template_name": "DSM prepare dr node", "awx_user_name": "ada", "dsm_confirm": "dr1"}
    failed = guest.play("prepare_dr_node", **job)
    launch = 'launch "DSM prepare dr node" with {"dsm_confirm": "dr1", "dsm_back_out": "true"}'
    assert launch in failed.field("Next"), failed.output

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A site with two DR nodes is upgraded, keeps a rollback node, and is rolled back."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from guide_site import GuideSite
from playbook_site import NODES, RELEASE, Played

NEW = "5.5.2100"
SPARES = ("spare1", "spare2")
VERSION_ARGV = {"dsm_version_argv": ["dsm-release"]}


def succeed(site: GuideSite, playbook: str, **variables) -> Played:
    played = site.play(playbook, **variables)
    assert played.code == 0, played.output
    return played


def list_installations(played: Played) -> list[tuple[str, tuple[str, ...]]]:
    return [(clause.detail, clause.hosts) for clause in played.data.clauses("next") if clause.action == "INSTALL"]


def list_rehearsed_nodes(site: GuideSite) -> list[str]:
    return [node for _kind, node in site.events("proved")]


@pytest.fixture(scope="module")
def two_nodes(preparation: tuple[GuideSite, Played], tmp_path_factory: pytest.TempPathFactory) -> GuideSite:
    """Both DR nodes are prepared, and dr1 has been rehearsed. dr1 comes first, and will be left on the old version."""
    site = preparation[0].copy(tmp_path_factory.mktemp("two_nodes"))
    site.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    site.variables["dsm_rehearsal_host"] = ["dr1", "dr2"]
    succeed(site, "prepare_dr_node", dsm_confirm="dr2")
    site.write("before the upgrade")
    succeed(site, "ship_backups", dsm_backup_now=True)
    succeed(site, "rehearse")
    return site


@pytest.fixture(scope="module")
def rollback_node(two_nodes: GuideSite, tmp_path_factory: pytest.TempPathFactory) -> GuideSite:
    """Everything except dr1 has been upgraded, and dr2 has been prepared and rehearsed again."""
    site = two_nodes.copy(tmp_path_factory.mktemp("rollback_node"))
    site.wait(600)
    site.upgrade(NEW, *NODES, *SPARES, "dr2")
    succeed(site, "prepare_dr_node", dsm_confirm="dr2")
    site.write("after the upgrade")
    succeed(site, "ship_backups", dsm_backup_now=True)
    succeed(site, "rehearse")
    return site


@pytest.fixture
def kept(rollback_node: GuideSite, tmp_path: Path) -> GuideSite:
    site = rollback_node.copy(tmp_path)
    site.rewind_clock()
    return site


def test_the_only_node_that_can_restore_is_not_upgraded(two_nodes: GuideSite, tmp_path: Path) -> None:
    site = two_nodes.copy(tmp_path)
    site.variables.update(VERSION_ARGV)
    site.upgrade(NEW, *NODES, "spare1", "dr1")
    played = site.play("report_readiness")
    assert list_installations(played) == [(NEW, ("spare2",))], played.output
    assert played.data.commands("next")[0].endswith("prepare_dr_node -e dsm_confirm=dr1")
    assert f"Leave DSM {RELEASE} on dr2" in played.data.clauses("next")[-1].text


@pytest.mark.slow(reason="it guards no data: it checks the printed advice")
def test_the_backup_before_the_first_rehearsal_is_advised_only_once(two_nodes: GuideSite, tmp_path: Path) -> None:
    site = two_nodes.copy(tmp_path)
    site.groups["dsm_dr_nodes"] = site.variables["dsm_rehearsal_host"] = ["dr2"]
    site.wait(600)
    site.upgrade(NEW, *NODES, *SPARES, "dr2")
    succeed(site, "prepare_dr_node", dsm_confirm="dr2")
    for playbook in ("ship_backups", "rehearse"):
        command = site.play("report_readiness").data.commands("next")[0]
        assert f".{playbook} " in command
        if playbook == "ship_backups":
            assert site.paste(command).code == 0


def test_a_scheduled_rehearsal_takes_turns(two_nodes: GuideSite, tmp_path: Path) -> None:
    site = two_nodes.copy(tmp_path)
    succeed(site, "rehearse")
    assert list_rehearsed_nodes(site) == ["dr1", "dr2"]


def test_a_rollback_node_is_not_rehearsed(kept: GuideSite) -> None:
    assert list_rehearsed_nodes(kept) == ["dr1", "dr2"]
    kept.variables["dsm_rehearsal_host"] = "dr1"
    refused = kept.play("rehearse")
    assert refused.data.codes("error") == ["VERSION"], refused.output
    assert "dsm_rehearsal_host=dr2" in refused.data.commands()[0]


def test_spare_nodes_are_a_risk_until_the_printed_entries_attest_their_version(kept: GuideSite) -> None:
    asked = kept.play("report_readiness")
    assert asked.code != 0 and asked.data.subjects("NODE_RELEASE") == list(SPARES), asked.output
    assert list_installations(asked) == [(NEW, SPARES)]
    printed = re.search(r"(?s)\[\{code.*\}\]", "\n".join(asked.summary_lines))[0]
    kept.variables.update(yaml.safe_load(f"dsm_attested: {printed.replace('YOUR-NAME', 'Ada')}"))
    succeed(kept, "report_readiness")


def test_a_rollback_node_is_named_and_is_no_risk(kept: GuideSite) -> None:
    kept.variables.update(VERSION_ARGV, dsm_report_directory=str(kept.top / "reports"))
    named = re.compile(
        rf"the rollback node for DSM {RELEASE} until \d+ \w+ \d+\. A rollback would restore backup 00000003"
    )
    for playbook in ("report_readiness", "cluster_status"):
        played = succeed(kept, playbook)
        assert any(named.search(entry.text) for entry in played.data.entries), played.output
        assert not list_installations(played)
    (page,) = (kept.top / "reports").glob("*.html")
    assert named.search(page.read_text("utf-8"))
    assert "VERSION" not in succeed(kept, "check_setup").data.codes()


@pytest.mark.parametrize(("window", "code", "installations"), [(0, "ROLLBACK_NODE", 1), (30, "RETENTION_UNCLEAR", 0)])
def test_only_a_clear_window_ends_the_rollback_option(kept: GuideSite, window, code, installations) -> None:
    kept.variables.update(VERSION_ARGV, dsm_rollback_window=window)
    played = kept.play("report_readiness")
    assert played.code != 0 and played.data.codes("warning") == [code], played.output
    assert list_installations(played) == [(NEW, ("dr1",))] * installations
    assert ("ends the option of a rollback" in " ".join(played.output.split())) == bool(installations)


def test_a_failover_does_not_choose_the_rollback_node(kept: GuideSite) -> None:
    kept.lose_production()
    kept.hostvars.update({name: {"dsm_confirm": name} for name in ("dr1", "dr2")})
    succeed(kept, "fail_over")
    assert (kept.cluster_on("dr1"), bool(kept.cluster_on("dr2"))) == ("", True)


def test_a_rollback_leads_to_three_nodes_of_the_old_version(kept: GuideSite) -> None:
    kept.lose_production()
    asked = kept.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada")
    assert asked.data.codes("error")[0] == "NEWER_BACKUP" and not kept.served_by(), asked.output
    rolled_back = kept.paste(asked.data.commands("override")[0])
    assert rolled_back.code == 0 and list_installations(rolled_back) == [(RELEASE, SPARES)], rolled_back.output
    # The joins that fail leave the restored cluster's marker on dr2.
    assert kept.play("expand_cluster").code != 0
    kept.upgrade(RELEASE, *SPARES)
    assert kept.paste(rolled_back.data.commands("next")[0]).code == 0
    assert set(kept.world.clusters[kept.served_by()].nodes) == {"dr1", *SPARES}
    succeed(kept, "discover")
    assert list_installations(succeed(kept, "ship_backups", dsm_backup_now=True)) == [(RELEASE, ("dr2",))]
    rehearsed = succeed(kept, "rehearse", dsm_rehearsal_host="dr2")
    assert not kept.cluster_on("dr2") and "dsm_isolation_allow" not in " ".join(rehearsed.summary_lines)


@pytest.mark.slow(reason="it guards no data: it checks the printed advice")
def test_the_printed_rehearsal_works_with_the_settings_of_a_wider_one(just_prepared: GuideSite) -> None:
    site = just_prepared
    site.variables.update(dsm_rehearsal_host=["dr1", *SPARES], dsm_rehearsal_expand=True)
    (command,) = {command for command in site.play("report_readiness").data.commands() if ".rehearse " in command}
    played = site.paste(command)
    assert played.code == 0 and "after spare1, spare2 joined" in " ".join(played.output.split()), played.output


def test_a_wider_rehearsal_does_not_wait_for_the_spare_nodes_to_be_upgraded(kept: GuideSite) -> None:
    kept.variables.update(VERSION_ARGV, dsm_rehearsal_host=["dr1", "dr2", *SPARES], dsm_rehearsal_expand=True)
    kept.upgrade(RELEASE, "spare1")
    refused = kept.play("rehearse")
    assert list_installations(refused) == [(NEW, ("spare1",))] and not kept.cluster_on("dr2"), refused.output
    kept.upgrade("5.6.1", *NODES)
    steps = kept.play("report_readiness").data.commands("next")
    # The node with the oldest DSM version goes first.
    assert steps[0].endswith("dsm_confirm=dr1"), steps
    assert steps[2].endswith("rehearse -e dsm_rehearsal_host=dr1 -e dsm_rehearsal_expand=false"), steps


def test_nothing_is_upgraded_while_the_members_of_production_differ(just_prepared: GuideSite) -> None:
    site = just_prepared
    site.variables.update(VERSION_ARGV)
    site.upgrade(NEW, next(iter(NODES)))
    played = site.play("report_readiness")
    assert "UNFINISHED_UPGRADE" in played.data.codes() and not list_installations(played), played.output
    site.upgrade(NEW, "dr1")
    refused = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert refused.code != 0 and "different DSM versions" in " ".join(refused.output.split()), refused.output

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which cluster of an inventory a run is for, and how the next command chooses the same one."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import pytest
from site_constants import ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_rerun
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import read_ways
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import pasteable_commands
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.host_selection import read_host_selection
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.playbook_needs import (
    PLAYBOOK_NEEDS,
    PlaybookNeeds,
)

PROD, STAGING = ["dr.prod", "node.prod", "store.prod"], ["dr.staging", "node.staging", "store.staging"]
KINDS = ("dr_nodes", "nodes", "store")
GROUPS = {
    "all": [*PROD, *STAGING, "web"],
    **{f"dsm_{kind}": [host] for kind, host in zip(KINDS, PROD, strict=False)},
    **{f"staging_{kind}": [host] for kind, host in zip(KINDS, STAGING, strict=False)},
}
RENAMED = {f"dsm_{kind}_group": f"staging_{kind}" for kind in KINDS}
OF_STAGING = {**RENAMED, "dsm_second_store_group": "staging_copies", "dsm_rehearsal_host": "dr.staging"}


def select(limit: Sequence[str] = (), renaming: Sequence[str] = STAGING, **typed: str) -> dict[str, Any]:
    """Return the selection if production has the usual groups, and the hosts in ``renaming`` name those of staging."""
    hostvars = {host: {**(OF_STAGING if host in renaming else {}), **typed} for host in GROUPS["all"]}
    for number, host in enumerate([*PROD[:2], *STAGING[:2]]):
        hostvars[host].update(dsm_address=f"192.0.2.{number}", dsm_node_name=host.partition(".")[0])
    return read_host_selection(hostvars, GROUPS, limit or GROUPS["all"], "typed" if limit else "")


@pytest.mark.parametrize("limit", [(), ["web"], ["node.prod", "node.staging"], ["node.prod", "store.staging"]])
def test_a_run_that_chooses_neither_cluster_or_both_is_refused(limit: Sequence[str]) -> None:
    assert {problem["code"] for problem in select(limit)["problems"]} == {"SELECTION_AMBIGUOUS"}


def test_two_names_for_one_group_are_refused_within_a_cluster_too() -> None:
    named = {"dr.prod": {"dsm_store_group": "vault"}, "store.prod": {"dsm_store_group": "dsm_store"}}
    (problem,) = read_host_selection({host: named.get(host, {}) for host in GROUPS["all"]}, GROUPS, PROD)["problems"]
    assert "dsm_store_group is dsm_store for store.prod and vault for dr.prod" in problem["message"]


def test_the_refusal_has_one_way_to_each_cluster() -> None:
    (problem,) = select()["problems"]
    commands = [way.command for way in read_ways(problem) if way.command]
    assert commands == [build_rerun(dsm_nodes_group="dsm_nodes"), build_rerun(dsm_nodes_group="staging_nodes")]


@pytest.mark.parametrize("renaming", [STAGING, ["store.staging"]])
@pytest.mark.parametrize("choice", [{"limit": PROD}, {"limit": ["dr.prod"]}, {"dsm_nodes_group": "dsm_nodes"}])
def test_production_gets_nothing_of_staging(choice: dict[str, Any], renaming: list[str]) -> None:
    found = select(renaming=renaming, **choice)
    assert found.pop("of_other_clusters") == STAGING
    assert not found["problems"] and "staging" not in str(found)


@pytest.mark.parametrize(
    "choice", [{"limit": STAGING}, {"limit": ["dr.staging"]}, {"dsm_nodes_group": "staging_nodes"}]
)
def test_staging_gets_all_of_its_groups(choice: dict[str, Any]) -> None:
    found = select(**choice)
    assert found.items() >= OF_STAGING.items() and (found["problems"], found["of_other_clusters"]) == ([], PROD)


def test_renamed_nodes_that_name_no_store_do_not_get_that_of_production() -> None:
    assert select(renaming=["store.staging"], dsm_nodes_group="staging_nodes")["problems"]


def test_nodes_with_the_same_names_are_left_alone_if_the_command_names_all_groups() -> None:
    found = select((), (), **RENAMED)
    assert (found["problems"], found["of_other_clusters"]) == ([], ["dr.prod", "node.prod"])


def test_a_second_store_can_be_chosen_in_a_disaster() -> None:
    found = select(PROD, dsm_store_group="dsm_second_store")
    assert (found["problems"], found["of_other_clusters"]) == ([], STAGING)


def test_other_commands_keep_a_limit_only_as_far_as_it_chooses_the_cluster() -> None:
    assert select(PROD)["cluster_limit"] == "typed"
    assert select(["dr.staging"])["cluster_limit"] == "staging_nodes,staging_dr_nodes,staging_store"
    assert select(["dr.prod"], renaming=())["cluster_limit"] == ""
    assert select(["dr.prod"], dsm_nodes_group="dsm_nodes")["cluster_limit"] == ""


def test_the_limit_has_localhost_for_each_playbook_that_runs_there() -> None:
    for path in ROOT.glob("playbooks/*.yml"):
        added = ",localhost" if PLAYBOOK_NEEDS.get(path.stem, PlaybookNeeds()).on_controller else ""
        assert pasteable_commands.format_cluster_limit("prod:&eu", path.stem) == f" --limit 'prod:&eu{added}'"

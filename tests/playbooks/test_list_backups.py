# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbook ``list_backups``."""

from __future__ import annotations

import re

from playbook_site import Played, Site


def cells(played: Played) -> list[list[str]]:
    """Return cluster, verified, opens on and kept because of each row in the summary."""
    assert played.code == 0, played.output
    return [re.split(r"  +", line)[3:] for line in played.summary_lines if re.match(r"\d{8}-", line)]


def test_it_asks_the_store_alone_while_all_nodes_are_down(prepared: Site) -> None:
    prepared.rename_groups()
    prepared.groups["my_dr_nodes"] = ["standby", "dr2"]
    prepared.hostvars["standby"] = {"dsm_node_name": "dr1"}
    for name, host in prepared.world.hosts.items():
        host.alive = name in ("localhost", "store1")
    played = prepared.play("list_backups")
    kept = "known to decrypt, among the newest, a node may need it"
    assert cells(played) == [[prepared.production[:16], "checksums only", "standby (golden)", kept]]
    assert [(call.module, call.host) for call in played.calls] == [("backup_table", "store1")]


def test_after_a_failover_it_tells_the_clusters_apart(replaced: Site) -> None:
    newest, golden = cells(replaced.play("list_backups"))
    assert newest[0] == replaced.cluster_on("dr1")[:16]
    assert golden[:3] == [f"{replaced.production[:16]} (replaced)", "checksums only", "dr1 (proved)"]


def test_a_store_that_is_empty_or_missing_is_explained(site: Site) -> None:
    site.create_store_directories()
    empty = site.play("list_backups")
    assert empty.code == 0, empty.output
    assert "has no backups" in empty.field("Warning"), empty.summary
    assert empty.command_with("ship_backups")
    missing = site.play("list_backups", dsm_store_path="/srv/elsewhere")
    assert missing.code != 0 and "/srv/elsewhere cannot be listed" in missing.summary, missing.output

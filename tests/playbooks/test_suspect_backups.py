# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A suspect delivery neither stops a failover, nor is it restored."""

from __future__ import annotations

from guide_site import SOURCE, GuideSite


def test_a_failover_passes_over_a_suspect_backup_and_names_it(prepared: GuideSite) -> None:
    prepared.variables["dsm_backup_source"] = {**SOURCE, "audit_log": True}
    prepared.let_delivery_host_survive()
    prepared.deliver_scheduled("suspect")
    prepared.lose_production()
    shipped = prepared.play("ship_backups")
    assert shipped.code != 0
    assert "state=cleared" in shipped.summary, shipped.output
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert len(prepared.events("shipped")) == 2
    assert "suspect" not in prepared.world.clusters[prepared.cluster_on("dr1")].keys
    assert "dsm_backup_id=00000002" in played.output, played.output

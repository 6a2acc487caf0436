# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup store without a free byte keeps its backups, and does not block a failover."""

from __future__ import annotations

from explore.on_call import Paster
from playbook_site import Site


def test_a_full_store_keeps_its_backups_and_serves_a_failover(prepared: Site) -> None:
    for hour in range(6):
        prepared.wait(3600)
        prepared.deliver_scheduled(f"key of hour {hour}")
    assert prepared.play("ship_backups").code == 0
    prepared.world.store_is_full = True

    shipped = prepared.play("ship_backups")
    (command,) = [line.strip() for line in shipped.summary_lines if "fortanix_dsm.prune_backups" in line]
    pruned = prepared.paste(command)
    assert pruned.code != 0 and "dsm_accept=STORE_FULL" in pruned.summary, pruned.output
    assert len(list(prepared.file("store1", "/srv/dsm-store").glob("*/backups/*/manifest.json"))) == 7

    prepared.lose_production()
    shift = Paster(prepared, "dr1").work("-e dsm_confirm=dr1")
    assert not shift.stuck and prepared.served_by() == prepared.cluster_on("dr1"), shift.transcript
    assert "key of hour 5" in prepared.world.clusters[prepared.served_by()].keys

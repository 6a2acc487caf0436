# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Missing copies fail an expansion, but never stop a playbook before it has redirected clients."""

from __future__ import annotations

import json

import pytest
from guide_site import GuideSite

pytestmark = pytest.mark.slow(reason="tests/model/test_expanded_copies.py checks the decisions")


def test_a_failed_replication_stops_an_expansion_only_once_clients_are_served(prepared: GuideSite) -> None:
    prepared.lose_production()
    assert prepared.play("fail_over", dsm_confirm="dr1").code == 0
    restored = prepared.cluster_on("dr1")
    prepared.world.clusters[restored].copies = {"dc1": 1}
    broken = [{"name": "copies", "argv": ["set-copies", "{unknown}"]}]
    play = {"hosts": "dsm_spare_nodes", "serial": 1, "gather_facts": False}
    (prepared.top / "own.yml").write_text(json.dumps([{**play, "roles": ["kmsops.fortanix_dsm.expand_cluster"]}]))

    isolated = prepared.play("own.yml", dsm_replication_steps=broken)
    assert isolated.code == 0 and "TOO_FEW_COPIES" in isolated.output, isolated.output
    assert len(prepared.world.clusters[restored].nodes) == 3

    assert prepared.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada").code == 0
    failed = prepared.play("own.yml", dsm_replication_steps=[])
    assert failed.code != 0 and "TOO_FEW_COPIES" in failed.output, failed.output
    assert prepared.play("expand_cluster", dsm_replication_steps=broken).code != 0
    raised = prepared.play("expand_cluster")
    assert raised.code == 0 and prepared.world.clusters[restored].copies == {"dc1": 3}, raised.output

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``abort_recovery`` ends a recovery after a false alarm, and the DR node is ready again."""

from __future__ import annotations

import pytest
from playbook_site import OUT_OF_REGION, Site

CALLED_OFF = {"dsm_confirm": "dr1", "dsm_attested_by": "Ada"}


def test_a_recovery_is_called_off_once_production_is_back(recovered: Site) -> None:
    recovery = recovered.cluster_on("dr1")
    refused = recovered.play("abort_recovery", dsm_confirm="dr1")
    assert refused.code != 0 and {"PRODUCTION_SILENT", "NOT_ATTESTED"} <= refused.codes, refused.output
    assert recovered.cluster_on("dr1") == recovery

    recovered.bring_production_back()
    played = recovered.play("abort_recovery", dsm_confirm="dr1", dsm_attested_by="Ada")
    assert played.code == 0, played.output
    assert recovered.cluster_on("dr1") == "" and not recovered.world.hosts["dr1"].isolated
    assert recovered.events("trial_reset") == [("trial_reset", "dr1")]

    prepared = recovered.play("prepare_dr_node", dsm_confirm="dr1")
    assert (prepared.code, prepared.ran("cluster_join", "cluster_reset")) == (0, []), prepared.output


def test_a_named_host_needs_no_group_of_dr_nodes(recovered: Site) -> None:
    recovered.bring_production_back()
    recovered.groups["dsm_spare_nodes"] = ["dr1"]
    recovered.groups["dsm_dr_nodes"] = []
    played = recovered.play("abort_recovery", dsm_dr_host="dr1", **CALLED_OFF)
    assert played.code == 0, played.output
    assert recovered.cluster_on("dr1") == ""


@pytest.mark.core
def test_the_name_of_another_dr_node_cancels_nothing_and_is_not_green(recovered: Site) -> None:
    recovered.bring_production_back()
    recovered.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    played = recovered.play("abort_recovery", dsm_confirm="dr2", dsm_attested_by="Ada")
    assert played.code != 0 and played.codes == {"RECOVERY_ELSEWHERE"}, played.output
    assert "dsm_confirm=dr1" in played.output


@pytest.mark.core
def test_a_recovery_of_three_nodes_is_wiped_as_a_whole_or_not_at_all(expanded: Site) -> None:
    expanded.bring_production_back()
    expanded.variables.update(dsm_service_name="spare1", dsm_service_address=OUT_OF_REGION["spare1"])
    refused = expanded.play("abort_recovery", **CALLED_OFF)
    assert refused.code != 0 and "SERVICE_LEADS_HERE" in refused.codes, refused.output
    assert refused.ran("cluster_reset") == []

    expanded.variables.clear()
    expanded.world.hosts["spare2"].alive = False
    refused = expanded.play("abort_recovery", **CALLED_OFF)
    assert refused.code != 0 and "MEMBER_SILENT" in refused.codes and refused.ran("cluster_reset") == [], refused.output

    played = expanded.play("abort_recovery", dsm_accept=["MEMBER_SILENT"], **CALLED_OFF)
    assert (played.code, played.ran("cluster_reset")) == (0, [("cluster_reset", one) for one in ("spare1", "dr1")])
    assert not expanded.world.hosts["dr1"].isolated and expanded.events("trial_reset") == [("trial_reset", "dr1")]

    expanded.world.hosts["spare2"].alive = True
    finished = expanded.play("abort_recovery", **CALLED_OFF)
    assert (finished.code, finished.ran("cluster_reset")) == (0, [("cluster_reset", "spare2")]), finished.output
    again = expanded.play("abort_recovery", **CALLED_OFF)
    assert (again.code, again.ran("cluster_reset")) == (0, []), again.output

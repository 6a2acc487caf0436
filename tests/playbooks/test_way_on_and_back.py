# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover goes on without the store, and can be undone after it was accepted."""

from __future__ import annotations

import pytest
from guide_site import GuideSite
from playbook_site import NODES, STORE, Site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_state import replay_events
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

OPENING = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}
NAMED = {"dsm_confirm": "dr1", "dsm_attested_by": "Ada"}


def production(site: Site) -> tuple[str, set[str]]:
    """Return the cluster that the event log has as production, and its members."""
    state = replay_events(ClusterStore.require(str(site.file("store1", STORE))).ledger.chain().events)
    return state.accepted_fingerprint, {one["name"] for one in state.accepted_members}


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_what_a_read_only_store_has_missed_is_recorded_later(prepared: Site) -> None:
    prepared.lose_production()
    prepared.world.store_read_only = True
    for playbook, variables in (("fail_over", {"dsm_confirm": "dr1"}), ("expand_cluster", {})):
        played = prepared.play(playbook, **variables)
        assert played.code == 0, played.output
    played = prepared.play("fail_over", **OPENING)
    assert played.code != 0 and "STORE_NOT_WRITABLE" in played.codes, played.output
    assert prepared.served_by() == prepared.cluster_on("dr1") and prepared.back_up("dr1", "scheduled")

    prepared.world.store_read_only = False
    played = prepared.play("fail_over", **OPENING)
    assert (played.code, played.ran("lead", "restore", "backup_run")) == (0, [("backup_run", "dr1")]), played.output
    assert production(prepared) == (prepared.cluster_on("dr1"), {"dr1", "spare1", "spare2"})


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
@pytest.mark.parametrize("balancer", [False, True])
def test_a_failed_redirection_is_called_off(recovered: Site, balancer: bool) -> None:
    recovered.world.balancer = balancer
    recovered.fail("lead", "localhost", "DNS_API_DOWN")
    failed = recovered.play("fail_over", **OPENING)
    assert failed.code != 0, failed.output
    assert "REDIRECT_FAILED" in failed.codes, failed.output
    assert "switch DNS" in failed.field("Error"), failed.output
    recovered.bring_production_back()
    played = recovered.paste(recovered.play("abort_recovery", **NAMED).command_with("WAS_OPENED"))
    assert played.code == 0 and not recovered.world.hosts["dr1"].cluster, played.output
    assert "dc1-n1" in played.field("Result") + played.field("Clients"), played.summary
    assert "Do not start" not in played.summary
    assert "powered off" not in played.summary
    assert production(recovered) == (recovered.production, set(NODES))
    assert "server_ip" in recovered.file("dc1-n1", "/etc/dsm/config.yaml").read_text()
    prepared = recovered.play("prepare_dr_node", dsm_confirm="dr1")
    assert prepared.code == 0, prepared.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_an_opened_recovery_is_started_over_behind_a_load_balancer(replaced: Site) -> None:
    first, golden = replaced.cluster_on("dr1"), replaced.events("shipped")[0][1]
    replaced.world.balancer = True
    over = {**NAMED, "dsm_start_over": True, "dsm_backup_id": golden}
    refused = replaced.play("fail_over", **over)
    assert refused.code != 0 and "NODE_SERVES" in refused.codes and "dsm_accept" not in refused.summary, refused.output

    replaced.world.service = replaced.production
    played = replaced.paste(replaced.play("fail_over", **over).command_with("WAS_OPENED"))
    assert played.code == 0 and replaced.cluster_on("dr1") not in ("", first), played.output
    status = replaced.play("cluster_status")
    assert status.field("Result").startswith("DOWN."), status.summary
    assert "abort_recovery" not in status.summary
    played = replaced.play("fail_over", **OPENING, dsm_backup_id=golden)
    assert "IS ALIVE" not in played.output
    assert played.code == 0 and replaced.served_by() == replaced.cluster_on("dr1"), played.output
    assert production(replaced) == (replaced.cluster_on("dr1"), {"dr1"})


def test_a_recovery_stays_when_the_store_gets_a_newer_backup(recovered: GuideSite) -> None:
    recovered.let_delivery_host_survive()
    recovered.wait(7200)
    recovered.deliver_scheduled("last hour")
    refused = recovered.play("fail_over", **OPENING)
    assert refused.code != 0 and "NEWER_BACKUP" in refused.codes, refused.output
    assert "ship_backups" in refused.summary and "dsm_start_over=true" in refused.summary
    assert refused.ran("cluster_reset", "lead") == []


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_the_choice_of_an_interrupted_run_is_not_forgotten(prepared: Site) -> None:
    ((_kind, golden),) = prepared.events("shipped")
    prepared.lose_production()
    prepared.kill_before("cluster_create", "dr1")
    assert prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=golden).code != 0
    refused = prepared.play("fail_over", **OPENING)
    assert refused.codes == {"BACKUP_WAS_CHOSEN"} and f"dsm_backup_id={golden}" in refused.summary, refused.output
    played = prepared.play("fail_over", **OPENING, dsm_backup_id=golden)
    assert played.code == 0 and not prepared.file("dr1", "/var/lib/kmsops/requested").exists(), played.output


def test_clients_are_redirected_in_one_run_while_the_store_is_silent(recovered: Site) -> None:
    recovered.world.balancer, recovered.world.hosts["store1"].alive = True, False
    played = recovered.play("fail_over", **OPENING, dsm_accept="STORE_UNREADABLE")
    assert played.code == 0 and recovered.served_by() == recovered.cluster_on("dr1"), played.output
    assert played.field("Clients").startswith("Served by dr1")
    assert "NO BACKUP IS STORED" in played.field("Warning")


def test_a_failover_outlives_its_store_which_catches_up_later(prepared: Site) -> None:
    prepared.lose_production()
    prepared.world.lost_at["cluster_create"] = "store1"
    stopped = prepared.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada")
    served = prepared.paste(stopped.command_with("dsm_accept=STORE_UNREADABLE"))
    assert served.code != 0 and served.command_with("expand_cluster"), served.summary
    assert prepared.served_by() == prepared.cluster_on("dr1")
    assert "backups are enabled on dr1, but the run has not seen one arrive" in served.field("Error")

    prepared.world.hosts["store1"].alive = True
    grown = prepared.play("expand_cluster")
    assert grown.code == 0, grown.summary
    assert [kind for kind, _subject in prepared.events("restored", "accepted")] == ["restored", "accepted"]


def test_an_operator_whose_vpn_is_down_is_led_back(prepared: Site) -> None:
    prepared.world.cut_off = True
    restored = prepared.play("fail_over", dsm_confirm="dr1")
    assert "this controller cannot log in" in restored.field("Clients")
    steps = restored.field("Next")
    assert steps.index("abort_recovery") < steps.index("powered off") < steps.index("dsm_open_service")
    assert prepared.paste(restored.command_with("abort_recovery")).code == 0
    assert not prepared.cluster_on("dr1")

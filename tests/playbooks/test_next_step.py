# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""After an ordinary failure, the summary names the state, and its first command changes that state."""

from __future__ import annotations

from guide_site import SCP_PASSWORD, GuideSite
from playbook_site import NODES, Played

DAY = 86400
STILL_A_MEMBER = "dr1 is still a member of production and counts towards its quorum."


def find_command(played: Played, part: str) -> str:
    commands = [line.strip() for line in played.summary_lines if line.strip().startswith("ansible-playbook ")]
    matching = [command for command in commands if part in command]
    assert matching, played.summary
    return matching[0].replace("YOUR-NAME", "Ada")


def first_command(played: Played) -> str:
    return find_command(played, "")


def test_a_failed_preparation_and_the_status_lead_the_guest_out_of_production(site: GuideSite) -> None:
    site.world.hosts["landing"].scp_password = "expired"
    failed = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert failed.code != 0 and STILL_A_MEMBER in failed.field("Warning"), failed.summary

    site.world.hosts["landing"].scp_password = SCP_PASSWORD
    status = site.play("cluster_status")
    assert STILL_A_MEMBER in status.field("Warning") and "dsm_nodes" not in status.summary, status.summary
    finished = site.paste(first_command(status))
    assert finished.code == 0 and site.cluster_on("dr1") == "", finished.output
    assert "still a member" not in finished.summary


def test_shipping_and_readiness_begin_with_a_backup_job_that_has_stopped(prepared: GuideSite) -> None:
    prepared.wait(4 * DAY)
    shipped, report = prepared.play("ship_backups"), prepared.play("report_readiness")
    for played in (shipped, report):
        assert "DSM has not delivered a new backup" in played.field("Warning"), played.summary
        assert first_command(played).endswith(".ship_backups -e dsm_backup_now=true")
    assert shipped.code == 0, shipped.summary
    assert report.summary.count("dsm_backup_now") == 1, report.summary
    assert report.field("Next").count("DSM's backup job") == 1, report.summary

    repaired = prepared.paste(first_command(report))
    assert repaired.code == 0 and "dsm_backup_now" not in repaired.summary, repaired.summary


def test_shipping_leads_on_to_the_failover_if_production_is_down(prepared: GuideSite) -> None:
    prepared.lose_production()
    played = prepared.play("ship_backups")
    assert played.code != 0 and "Not detected on any cluster" in played.field("Clients"), played.summary
    assert ".fail_over -e dsm_confirm=dr1 --check" in played.field("Next")


def test_keys_of_a_saved_former_production_are_restored_with_its_other_nodes_off(prepared: GuideSite) -> None:
    assert prepared.write("late key")
    prepared.lose_production()
    assert prepared.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada").code == 0
    prepared.groups.update(dsm_nodes=["dr1"], dsm_home_nodes=list(NODES), dsm_dr_nodes=["dc1-n1"])
    prepared.bring_production_back()
    assert prepared.play("save_former_production").code == 0
    pinned = max(path.name for path in prepared.file("store1", "/srv/dsm-store").glob("*/backups/0*"))
    prepared.world.hosts["dc2-n1"].alive = prepared.world.hosts["dc3-n1"].alive = False

    refused = prepared.play("fail_over", dsm_confirm="dc1-n1", dsm_backup_id=pinned, dsm_attested_by="Ada")
    assert refused.codes == {"WRITES_MISSING"} and "dc1-n1" in refused.field("Warning"), refused.summary
    (accepting,) = (line.strip() for line in refused.summary_lines if ".fail_over " in line)
    assert prepared.paste(accepting).code == 0
    assert "late key" in prepared.world.clusters[prepared.cluster_on("dc1-n1")].keys
    assert prepared.served_by() == prepared.cluster_on("dr1")

    status = prepared.play("cluster_status")
    assert ".abort_recovery " in first_command(status) and "dsm_open_service" not in status.summary, status.summary


def test_the_status_recovers_the_keys_of_a_lost_restored_cluster_on_a_former_member(prepared: GuideSite) -> None:
    prepared.lose_production()
    assert prepared.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada").code == 0
    assert prepared.write("new key")
    assert prepared.play("ship_backups", dsm_backup_now=True).code == 0
    prepared.world.hosts["dr1"].alive = False
    prepared.bring_production_back()

    status = prepared.play("cluster_status")
    saved = prepared.paste(find_command(status, ".save_former_production"))
    assert "emove dc1-n1 from dsm_nodes" in saved.field("Next"), saved.summary
    prepared.world.hosts["dc2-n1"].alive = prepared.world.hosts["dc3-n1"].alive = False
    prepared.groups.update(dsm_nodes=["dc2-n1", "dc3-n1"], dsm_dr_nodes=["dr1", "dc1-n1"])

    refused = prepared.paste(find_command(saved, ".fail_over "))
    restored = prepared.paste(find_command(refused, "dsm_accept="))
    assert restored.code == 0, restored.summary
    assert "new key" in prepared.world.clusters[prepared.cluster_on("dc1-n1")].keys

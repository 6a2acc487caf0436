# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``dsm_control_host``: where commands of the site run, and where files are kept, if the controller is a container."""

from __future__ import annotations

import pytest
from playbook_site import STORE, TLS, Site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

#: Variables that AWX passes to every job.
JOB = {"awx_job_id": 7, "awx_user_name": "Ada L."}


def test_a_recovery_from_awx_uses_the_control_host_and_names_its_job(prepared: Site) -> None:
    prepared.isolate_by_commands()
    prepared.lose_production()
    prepared.world.controllers = ["localhost", "store1"]
    authority = prepared.top / "api-ca.pem"
    certificate = "-----BEGIN" + TLS.read_text("ascii").rpartition("-----BEGIN")[2].partition("\n---\n")[0] + "\n"
    authority.write_text(certificate)
    variables = {
        "dsm_control_host": "store1",
        "dsm_api_ca": str(authority),
        "dsm_report_directory": str(prepared.top / "pages"),
        "dsm_open_service": True,
    }
    played = prepared.play("fail_over", dsm_dr_host="dr1", dsm_confirm="dr1", **variables, **JOB)
    assert played.code == 0, played.output
    kept = {"isolate", "unisolate", "lead", "canary", "report_page"}
    assert {(call.module, call.host) for call in played.calls if call.module in kept} == {
        (one, "store1") for one in kept
    }
    asked = [call.args for call in played.calls if call.module == "canary"]
    assert {(one.get("ca_path"), one["ca_pem"]) for one in asked} == {(None, certificate)}
    events = ClusterStore.require(str(prepared.file("store1", STORE))).ledger.chain().events
    runs = {event.run_id for event in events if event.kind in ("trial_created", "restored", "proved", "fenced")}
    assert [run.rpartition("-")[0] for run in runs] == ["awx-7-Ada_L."]


@pytest.mark.slow(reason="it guards no data, and CI plays a failover with a control host")
def test_discover_writes_where_files_are_kept(site: Site) -> None:
    target = site.top / "found"
    played = site.play("discover", dsm_control_host="store1", dsm_discover_directory=str(target))
    assert played.code == 0 and "These files are on store1" in played.output, played.output
    assert {call.host for call in played.calls if call.module in ("file", "copy")} == {"store1"}
    assert (target / "hosts.yml").exists()
    again = site.play("discover", dsm_control_host="store1", dsm_discover_directory=str(target))
    assert again.code == 0 and not [call for call in again.calls if call.module == "copy"], again.output


def test_clients_are_redirected_from_another_host_when_the_control_host_is_lost(recovered: Site) -> None:
    recovered.isolate_by_commands()
    recovered.world.controllers = ["localhost", "store1", "spare1"]
    recovered.world.hosts["store1"].alive = False
    given = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada", "dsm_accept": "STORE_UNREADABLE"}
    refused = recovered.play("fail_over", dsm_control_host="store1", **given)
    assert "HOST_UNREACHABLE" in refused.codes, refused.output
    played = recovered.paste(refused.command_with("=OTHER-HOST").replace("OTHER-HOST", "spare1"))
    assert recovered.world.service == recovered.cluster_on("dr1"), played.output
    assert {call.host for call in played.calls if call.module in ("unisolate", "lead")} == {"spare1"}

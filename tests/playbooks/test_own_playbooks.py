# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A role that is called from a user's playbook is as safe as the collection's playbook."""

from __future__ import annotations

import json
import re
import shlex
import shutil

import pytest
from guide_site import SCP_PASSWORD, SOURCE
from own_plays import import_, include, play_own
from playbook_site import NODES, ROOT

EXAMPLE = ROOT / "examples/roles.yml"


def call(site, hosts, role, *options, **variables):
    roles = [{"role": f"kmsops.fortanix_dsm.{role}", "vars": variables}]
    (site.top / "own.yml").write_text(json.dumps([{"hosts": hosts, "gather_facts": False, "roles": roles}]))
    return site.play("own.yml", *options)


def test_the_example_runs_a_whole_disaster_with_the_printed_commands(site):
    page = (ROOT / "docs/options/own-playbooks.md").read_text("utf-8")
    assert re.search(r"(?s)```yaml\n(.*?)```", page)[1] in EXAMPLE.read_text("utf-8")
    shutil.copy(EXAMPLE, site.top)
    commands = [f"roles.yml {line}" for line in re.findall(r"(?m)^ansible-playbook roles.yml -i inventory (.*)", page)]
    prepare, ship, recover = (
        shlex.split(line.replace("oor-dsm1", "dr1").replace("YOUR-NAME", "Ada")) for line in commands
    )

    prepared = site.play(*prepare)
    assert prepared.code == 0 and prepared.ran("cluster_reset") and not site.cluster_on("dr1"), prepared.output
    site.deliver_scheduled("after the preparation")
    shipped = site.play(*ship)
    assert shipped.code == 0 and len(site.events("shipped")) == 2, shipped.output

    site.lose_production()
    recovered = site.play(*recover)
    assert recovered.code == 0 and site.served_by(), recovered.output
    restored = site.world.clusters[site.cluster_on("dr1")]
    assert list(restored.nodes) == ["dr1", "spare1", "spare2"]
    assert site.world.clusters[site.production].keys.keys() <= restored.keys.keys()

    calls, summaries = zip(*recovered.role_summaries, strict=True)
    expansions = ("expand_cluster on spare1", "expand_cluster on spare2")
    assert calls == ("dr_restore on dr1", *expansions, "open_service on dr1", *expansions)
    assert summaries[0].startswith("Result: Restored on dr1.") and "dsm_open_service=true" in summaries[0]
    assert summaries[2].startswith("Result: The cluster has 3 nodes: dr1, spare1, spare2. Clients: ")
    assert summaries[3].startswith("Result: FAILOVER COMPLETE.") and " Next: " in summaries[3]
    secrets = (site.setting("dsm_api_key"), SCP_PASSWORD)
    assert not any(secret in recovered.output for secret in secrets)


@pytest.mark.parametrize("role", ["dr_node", "expand_cluster", "join_node"])
def test_no_role_joins_two_nodes_at_once(site, role):
    played = call(site, "dsm_spare_nodes", role, dsm_confirm="{{ inventory_hostname }}")
    assert played.code != 0 and "add serial: 1" in played.output and not played.calls, played.output


@pytest.mark.parametrize(("hosts", "role"), [("dr1", "backup_store"), ("dc1-n1", "backup_ship")])
def test_no_role_turns_a_node_into_a_store(site, hosts, role):
    played = call(site, hosts, role)
    assert played.code != 0 and "set hosts: store1 in the role's play" in played.output, played.output
    assert not site.file(hosts, "/srv/dsm-store").exists()


def test_no_node_joins_if_no_delivery_host_is_known(site):
    site.create_store_directories()
    site.groups["dsm_backup_sources"] = []
    played = call(site, "dr1", "dr_node", dsm_confirm="dr1")
    assert played.code != 0 and "GROUP_EMPTY" in played.output and not played.ran("cluster_join"), played.output


def test_options_take_the_place_of_groups_that_the_collection_does_not_know(site):
    site.create_store_directories()
    site.rename_groups(declared=False)
    hosts = {"dr_node_members": list(NODES), "dr_node_store": "store1", "dr_node_backup_sources": [SOURCE]}
    played = call(site, "dr1", "dr_node", "--check", dsm_confirm="dr1", **hosts)
    assert played.code == 0 and "join dr1" in played.output, played.output
    ((_call, summary),) = played.role_summaries
    assert summary.startswith("Result: CHECK MODE. dr_node made no changes") and "join dr1" in summary
    assert "prepared" not in summary and summary.endswith("rerun without check mode.")

    site.deliver_scheduled("today")
    shipped = call(site, "store1", "backup_ship", backup_ship_members=list(NODES), backup_ship_sources=[SOURCE])
    assert shipped.code == 0 and site.events("shipped"), shipped.output


def test_a_node_joins_production_by_default_only_if_it_is_confirmed(site):
    played = call(site, "dr1", "join_node")
    assert "CONFIRM_MISSING" in played.output and not played.ran("join_token"), played.output


@pytest.mark.parametrize(
    ("host", "role", "variables", "code"),
    [
        ("spare1", "dr_restore", {"dsm_confirm": "spare1"}, "HOST_NOT_DECLARED"),
        ("dr1", "dr_restore", {"dsm_confirm": "dr1", "dsm_disaster_at": "yesterday"}, "TIME_INVALID"),
        (
            "dr1",
            "dr_restore",
            {"dsm_confirm": "dr1", "dsm_backupid": "before:2026-01-01T00:00:00Z"},
            "VARIABLE_UNKNOWN",
        ),
        ("dc1-n1", "label_datacenters", {}, "VARIABLE_MISSING"),
        ("store1", "backup_prune", {"dsm_max_age": "1d", "dsm_kep": 50}, "VARIABLE_UNKNOWN"),
        ("store1", "source_clean", {"dsm_source_keep": 50}, "VARIABLE_UNKNOWN"),
    ],
)
def test_a_role_makes_the_checks_of_its_playbook(prepared, host, role, variables, code):
    played = call(prepared, host, role, "--check", **variables)
    assert played.code != 0 and code in played.output, played.output
    ((_call, summary),) = played.role_summaries
    assert summary.startswith(f"Result: REFUSED. {role} made no changes.") and code in summary, summary
    assert "ansible-playbook -i " in summary.partition(" Next: ")[2], summary


def test_a_failed_step_is_summarised_with_a_command_that_does_not_start_over_again(recovered):
    recovered.fail("restore", "dr1", "TIMED_OUT")
    task = include("dr_restore", vars={"dsm_start_over": True, "dsm_attested_by": "Ada"})
    failed = play_own(recovered, {"hosts": "dr1", "tasks": [task]}, dsm_confirm="dr1")
    ((_call, summary),) = failed.role_summaries
    assert failed.code != 0 and summary.startswith("Result: FAILED. dr_restore did not finish."), summary
    assert "TIMED_OUT" in summary and "Restored on" not in summary
    assert summary.endswith("own.yml -e dsm_confirm=dr1 -e dsm_start_over="), summary


def test_a_call_reports_neither_an_earlier_result_nor_an_excluded_host(prepared):
    """The second call shows no summary: Ansible hides a module's failure from a role whose caller has a rescue."""
    verify = import_("backup_verify", when="inventory_hostname == 'store1'")
    failing = verify | {"vars": {"backup_verify_ids": ["00000099-20260101T000000Z"]}}
    rescued = {"block": [failing], "rescue": [{"ansible.builtin.debug": {}}]}
    played = play_own(prepared, {"hosts": "dr1:store1", "tasks": [verify, rescued, failing]})
    calls, summaries = zip(*played.role_summaries, strict=True)
    assert played.code != 0 and set(calls) == {"backup_verify on store1"}, played.output
    assert [summary.startswith("Result: FAILED.") for summary in summaries] == [False, True], summaries
    assert "checksums" in summaries[0] and "checksums" not in summaries[1] and "own.yml" in summaries[1]


def test_no_backup_is_pruned_while_the_inventory_lists_the_former_production(replaced):
    played = call(replaced, "store1", "backup_prune")
    assert "INVENTORY_OUTDATED" in played.output and not played.ran("backup_prune"), played.output


def test_a_mistyped_restore_point_on_an_imported_playbook_is_refused(prepared):
    imported = {
        "import_playbook": "kmsops.fortanix_dsm.fail_over",
        "vars": {"dsm_backupid": "before:2026-01-01T00:00Z"},
    }
    (prepared.top / "own.yml").write_text(json.dumps([imported]))
    played = prepared.play("own.yml", dsm_confirm="dr1")
    assert "VARIABLE_UNKNOWN" in played.codes and not played.calls, played.output

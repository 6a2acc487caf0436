# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options and variables of a role call take precedence over the inventory, and count for that call only."""

from __future__ import annotations

import json
import re
import time
from typing import Any

from guide_site import SOURCE, GuideSite
from playbook_site import API_KEY, NODES, STORE, Played, Site


def role(name: str, options: dict[str, Any], **play: Any) -> dict[str, Any]:
    """A play that runs a role on dr1. Its options are given without the name of the role, and variables in full."""
    given = {key if key.startswith("dsm_") else f"{name}_{key}": value for key, value in options.items()}
    include = {"ansible.builtin.include_role": {"name": f"kmsops.fortanix_dsm.{name}"}, "vars": given}
    return {"hosts": "dr1", "gather_facts": False, "tasks": [include], **play}


def own(site: Site, *plays: dict[str, Any], check: bool = False, **variables: Any) -> Played:
    (site.top / "own.yml").write_text(json.dumps(plays))
    return site.play("own.yml", *(["--check"] if check else []), **{"dsm_confirm": "dr1", **variables})


def arguments(played: Played, module: str, name: str) -> list[Any]:
    return [call.args.get(name) for call in played.calls if call.module == module and not call.check]


def test_a_drill_is_a_rehearsal_that_stays_for_own_checks(prepared: Site) -> None:
    played = own(prepared, role("dr_restore", {"drill": True}))
    assert played.code == 0 and arguments(played, "cluster_create", "purpose") == ["drill"], played.output
    assert prepared.cluster_on("dr1") and prepared.world.hosts["dr1"].isolated
    (record,) = prepared.file("store1", STORE).glob("*/drills/drill-*.json")
    assert json.loads(record.read_text())["result"] == "passed"
    planned = prepared.play("prepare_dr_node", "--check", dsm_confirm="dr1")
    assert planned.code == 0 and "1. wipe dr1" in planned.summary, planned.output


def test_the_variables_of_a_role_call_win_over_the_inventory_and_do_not_change_it(prepared: Site) -> None:
    """The inventory has wrong values. The variables are unchanged in the next play."""
    prepared.lose_production()
    prepared.hostvars["store1"] = {"dsm_store_path": "/srv/other"}
    prepared.variables.update(dsm_isolation=None, dsm_api_ca="other.pem", dsm_api_key="wrong")
    options = {
        "dsm_store_path": STORE,
        "dsm_api_key": API_KEY,
        "dsm_api_ca": "dsm-ca.pem",
        "dsm_isolate_argv": ["isolate", "dr1"],
        "staging": "/var/own-staging",
        "production_endpoints": [{"address": "192.0.2.250", "port": 8443}],
    }
    unchanged = ["dsm_backup.scp is defined", "dsm_store_path is undefined", "dsm_api_ca == 'other.pem'"]
    later = {"hosts": "dr1", "gather_facts": False, "tasks": [{"ansible.builtin.assert": {"that": unchanged}}]}
    played = own(prepared, role("dr_restore", options), later)
    assert played.code == 0 and prepared.events("proved") == [("proved", "dr1")], played.output
    assert API_KEY not in played.output and list(prepared.file("dr1", "/var/own-staging").iterdir())
    (isolation,) = arguments(played, "cluster_create", "isolation")
    assert [one["address"] for one in isolation["production_endpoints"]] == [*NODES.values(), "192.0.2.250"]


def test_the_variables_of_a_role_call_reach_the_roles_that_a_role_calls(site: Site) -> None:
    site.create_store_directories()
    site.variables.update(dsm_store_path="/srv/other", dsm_backup_now_argv=["other"], dsm_kubeconfig="/etc/other")
    options = {
        "dsm_store_path": STORE,
        "dsm_backup_now_argv": ["backup-now"],
        "dsm_kubeconfig": "/etc/kubernetes/admin.conf",
        "backup_sources": [SOURCE],
    }
    played = own(site, role("dr_node", options))
    assert played.code == 0 and len(site.events("shipped", "verified")) == 2, played.output
    assert arguments(played, "backup_run", "argv") == [["backup-now"]]


def test_the_variables_of_one_run_of_a_role_do_not_count_for_the_next(prepared: Site) -> None:
    first, second = role("node_state", {"dsm_store_path": "/srv/other"}), role("dr_restore", {})
    played = own(prepared, first, second, check=True)
    assert played.code == 0 and "4. restore backup" in played.output, played.output


def test_variables_of_a_play_count_like_those_of_the_inventory(prepared: GuideSite) -> None:
    usual = {name: prepared.setting(name) for name in ("dsm_restore_steps", "dsm_isolation", "dsm_api_key")}
    prepared.variables.update(dict.fromkeys(usual))
    played = own(prepared, role("dr_restore", {}, vars=usual), check=True)
    assert played.code == 0 and "2. isolate dr1" in played.output, played.output


def test_fail_over_twice_in_one_playbook(prepared: Site) -> None:
    """The data is only recent enough by the time of the disaster, which counts only where it is given."""
    lost_at = {"dsm_disaster_at": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(prepared.world.now()))}
    prepared.lose_production()
    prepared.wait(3 * 86400)
    fail_over = {"ansible.builtin.import_playbook": "kmsops.fortanix_dsm.fail_over"}
    opening = {"dsm_open_service": True, "dsm_accepted_by": "Ada"}
    stopped = own(prepared, {**fail_over, "vars": lost_at}, {**fail_over, "vars": opening})
    assert stopped.codes == {"NEWER_BACKUP"} and stopped.ran("restore") and not prepared.served_by(), stopped.output
    played = own(prepared, {**fail_over, "vars": lost_at}, {**fail_over, "vars": {**opening, **lost_at}})
    assert played.code == 0 and played.ran("backup_run") and prepared.events("accepted"), played.output


def test_clients_are_not_redirected_while_a_listed_node_responds(recovered: Site) -> None:
    """Neither the inventory nor the store knows that node."""
    world = recovered.world
    world.join(world.hosts["dr2"], world.found(), recovered.file("dr2", "/"))
    listed = [{"name": "forgotten", "address": world.hosts["dr2"].address}]
    played = own(recovered, role("open_service", {"dsm_accepted_by": "Ada", "production": listed}))
    assert played.code != 0, played.output
    assert re.search(r"NOT_FENCED: [^.]*\bforgotten\b", played.output), played.output
    assert not played.ran("lead")


def test_no_backup_is_restored_beside_the_cluster_that_has_replaced_production(replaced: Site) -> None:
    replaced.groups["dsm_dr_nodes"].append("dr2")
    play = role("dr_restore", {"inventory_outdated": True, "dsm_accept": ["NO_BACKUP"]}, hosts="dr2")
    played = own(replaced, play, dsm_confirm="dr2")
    assert played.code != 0 and "PRODUCTION_RESTORED" in played.codes and not played.ran("isolate"), played.output


def test_the_second_store_is_named_as_the_inventory_names_it(prepared: Site) -> None:
    prepared.world.hosts["store1"].alive = False
    played = own(prepared, role("dr_restore", {"dsm_second_store_group": "far_away"}), check=True)
    assert "-e dsm_store_group=far_away" in played.output, played.output


def test_a_preparation_checks_its_options_before_the_join(site: Site) -> None:
    site.create_store_directories()
    site.world.clusters[site.production].labels = {name: name[:3] for name in NODES}
    played = own(site, role("dr_node", {"store_datacenter": "dc2", "minimum_size": 4}))
    assert "The store is in dc2, the same data centre as production" in played.output, played.output
    assert "BELOW_MINIMUM: production has only 3 of the required 4 nodes" in played.output
    assert not played.ran("cluster_join")


def test_a_run_tries_no_more_backups_than_it_may(prepared: GuideSite) -> None:
    """No backup opens, because the hardware is new."""
    for value in ("monday", "tuesday"):
        prepared.deliver_scheduled(value)
    assert prepared.play("ship_backups").code == 0
    prepared.exchange("dr1")
    prepared.enter_serial("dr1")
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_accept="NO_BACKUP", dsm_tries=1)
    assert "TOO_MANY_TRIES" in played.codes and len(played.ran("restore")) == 1, played.output


def test_open_service_opens_the_recovery_that_there_is_and_makes_none(prepared: Site) -> None:
    ((_kind, good),) = prepared.events("shipped")
    prepared.deliver_scheduled("corrupted")
    assert prepared.play("ship_backups").code == 0
    prepared.lose_production()
    opening = role("open_service", {"dsm_accepted_by": "Ada"})
    refused = own(prepared, opening, check=True)
    assert refused.code != 0 and "NOT_RESTORED" in refused.codes, refused.output

    restored = prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=good)
    assert f"""'YOUR-NAME'" -e dsm_backup_id={good}""" in restored.summary, restored.output
    planned = own(prepared, role("dr_restore", {}), opening, check=True, dsm_backup_id=good)
    assert planned.code == 0 and "redirect clients" in planned.output and "wipe dr1" not in planned.output, (
        planned.output
    )


def test_a_drill_keeps_to_the_rules_of_rehearsals_and_a_rehearsal_to_the_choice_of_a_backup(prepared: Site) -> None:
    forbidden = own(prepared, role("dr_restore", {"drill": True}), check=True, dsm_rehearsal_allowed=False)
    assert "REHEARSAL_NOT_ALLOWED" in forbidden.codes, forbidden.output
    too_early = own(prepared, role("rehearsal", {}), check=True, dsm_backup_id="before:2020-01-01T00:00:00Z")
    assert "NO_BACKUP" in too_early.codes, too_early.output

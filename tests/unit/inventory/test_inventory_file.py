# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``discover`` updates an inventory that a person has edited, after a recovery or if production has new hosts."""

from __future__ import annotations

import base64
from typing import Any

import pytest
import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import (
    discovery,
    inventory_file,
    inventory_filters,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.discovery import (
    DiscoveredHost,
    NewProduction,
)

GROUPS = {group: group for group in discovery.GROUPS}
HOSTS, VARIABLES = "i/hosts.yml", "i/group_vars/all/dsm.yml"
COMPLETED = """\
# Written by playbook discover. Replace what is marked UNKNOWN.
---
all:
  vars: {site: ours}
  children:
    dsm_nodes:  # the members of production; nodes that are down stay in the list
      hosts:
        dc1-n1: {ansible_host: 192.0.2.11}
        # broken fan
        dc2-n1:
          dsm_address: 192.0.2.75
          secret: !vault |
            61
    dsm_dr_nodes:
      hosts: {dr1: {dsm_address: 203.0.113.11, rack: "{{ site }}-7"}, dr2: {}}  # Madrid
    dsm_spare_nodes:
      hosts:
        # bought in May
        spare1:
    dsm_backup_sources:
      hosts:
        landing: {ansible_host: 192.0.2.50}
    dsm_store:
      hosts:
        store1: {ansible_host: 203.0.113.50}
    dsm_second_store:
      hosts: {store2: {}}
    rack7:
      hosts: {dr1: {}}
# the end
"""
GIVEN = """\
# Written by playbook discover. Replace what is marked UNKNOWN.
---
# 2 nodes, fingerprint of the Kubernetes CA: f0
# UNLABELLED: dc2-n1

dsm_backup:  # as config.yaml has it
  cron_schedule: "10 * * * *"
# dsm_restore_steps: UNKNOWN
dsm_recovery_backup:
  # to Madrid
  scp: {server_ip: 203.0.113.50, password: "{{ vault_scp }}"}
dsm_keep: 7
"""
SOURCE = {"path": "/srv/drop/*"}
SUCCESSOR = NewProduction(
    ["dr1"], ["dc1-n1", "dc2-n1"], [SOURCE], True, {discovery.HOME: ["dc1-n1"]}, [{"path": "/old"}]
)


def host(name: str, address: str, group: str, *nodes: str, **more: Any) -> DiscoveredHost:
    """A host of the inventory, and the nodes of the cluster that it is a member of."""
    listed = [{"name": node, "addresses": [], "datacenter": None} for node in nodes]
    cluster = {"fingerprint": f"of {nodes}", "nodes": listed, "thin_spots": []} if nodes else None
    found = {"host": {"name": name}, "membership": "member" if nodes else "none", "cluster": cluster, "marker": None}
    return DiscoveredHost(name, address, [group], {**found, **more})


OLD = host("dc1-n1", "192.0.2.11", "dsm_nodes", "dc1-n1", "dc2-n1")


def recovered() -> discovery.DiscoveredInventory:
    """After a recovery, dr1 and spare1 are production, and the old production is running again."""
    seen = [
        OLD,
        host("dr1", "203.0.113.11", "dsm_dr_nodes", "dr1", "spare1", marker={"opened": True}),
        host("dr2", "dr2", "dsm_dr_nodes"),
        host("spare1", "spare1", "dsm_spare_nodes"),
        host("landing", "192.0.2.50", "dsm_backup_sources"),
        host("store1", "203.0.113.50", "dsm_store"),
    ]
    assert discovery.check_discovered_hosts(seen, "dsm_nodes", SUCCESSOR) == []
    return discovery.build_inventory(seen, GROUPS, SUCCESSOR)


def followed(there: dict[str, str]) -> tuple[dict[str, str], dict[str, str]]:
    found = recovered()
    return inventory_file.update_inventory_files(
        discovery.build_inventory_files(found, "i", "new\n"), there, found, SUCCESSOR
    )


def groups(text: str) -> dict[str, Any]:
    plain = yaml.safe_load(text.replace("!vault", ""))["all"]["children"]
    return {group: content["hosts"] for group, content in plain.items()}


def test_what_a_person_wrote_follows_the_new_production() -> None:
    texts, foreign = followed({HOSTS: COMPLETED, VARIABLES: GIVEN})
    assert (list(texts), foreign) == ([VARIABLES, HOSTS], {})
    assert groups(texts[HOSTS]) == {
        "dsm_nodes": {"dr1": {"dsm_address": "203.0.113.11", "rack": "{{ site }}-7"}, "spare1": None},
        "dsm_home_nodes": {"dc1-n1": {"ansible_host": "192.0.2.11"}},
        "dsm_dr_nodes": {"dr2": {}},
        "dsm_spare_nodes": {},
        "dsm_backup_sources": {"store1": {"ansible_host": "203.0.113.50", "dsm_backup_source": SOURCE}},
        "dsm_store": {"store1": {"ansible_host": "203.0.113.50"}},
        "dsm_second_store": {"store2": {}},
        "rack7": {"dr1": {}},
    }
    kept = ("# bought in May", "# Madrid", "# the end", "#   # broken fan", "#     secret: !vault |", "{site: ours}")
    assert [text for text in kept if text not in texts[HOSTS]] == []
    assert "#   store2" not in texts[HOSTS]

    before, after = yaml.safe_load(GIVEN), yaml.safe_load(texts[VARIABLES])
    assert after == {**before, "dsm_backup": before["dsm_recovery_backup"], discovery.FORMER: [{"path": "/old"}]}
    assert "# 2 nodes, fingerprint of the Kubernetes CA: of ('dr1', 'spare1')\n\n" in texts[VARIABLES]
    assert "for failback:\n# dsm_backup:" in texts[VARIABLES]
    assert "\ndsm_backup:\n  # to Madrid\n" in texts[VARIABLES]
    # If a run was interrupted between the two files, the next one completes the second.
    assert followed({HOSTS: COMPLETED, VARIABLES: texts[VARIABLES]}) == (texts, {})


def test_an_inventory_that_is_right_stays_as_it_is() -> None:
    found = discovery.build_inventory([OLD], GROUPS)
    there = {HOSTS: COMPLETED, VARIABLES: GIVEN}
    new = discovery.build_inventory_files(found, "i", "new\n")
    assert inventory_file.update_inventory_files(new, there, found, None) == (dict(reversed(there.items())), {})
    found = found._replace(hosts={**found.hosts, "dsm_spare_nodes": {"spare2": {"dsm_address": "203.0.113.22"}}})
    texts, _foreign = inventory_file.update_inventory_files(new, there, found, None)
    assert list(groups(texts[HOSTS])["dsm_spare_nodes"]) == ["spare1", "spare2"]
    assert texts[HOSTS].replace("        spare2: {dsm_address: 203.0.113.22}\n", "") == COMPLETED


@pytest.mark.parametrize(
    ("path", "text"),
    [
        (HOSTS, COMPLETED.replace("# Written by playbook discover.", "# Ours.")),
        (HOSTS, COMPLETED.replace("all:", "everything:")),
        (HOSTS, COMPLETED.replace("    dsm_nodes:", "    members:")),
        (HOSTS, COMPLETED.replace("{dsm_address: 203", "&dr {dsm_address: 203").replace("dr2: {}", "dr2: *dr")),
        (HOSTS, COMPLETED + "]"),
        (VARIABLES, GIVEN.replace("dsm_recovery_backup", "dsm_later")),
        (VARIABLES, GIVEN.replace("  scp: {server", '  cron_schedule: "{{ dsm_backup.cron }}"\n  scp: {server')),
        (VARIABLES, GIVEN.replace("backup:  #", "backup: &old  #").replace("keep: 7", "keep: *old")),
    ],
)
def test_what_cannot_be_kept_is_not_touched(path: str, text: str) -> None:
    there = {HOSTS: COMPLETED, VARIABLES: GIVEN, path: text}
    assert list(followed(there)[1]) == [path]


def test_the_nodes_of_another_cluster_are_not_mixed_in() -> None:
    found = discovery.build_inventory([host("x1", "198.51.100.1", "dsm_nodes", "x1")], GROUPS)
    new = discovery.build_inventory_files(found, "i", "new\n")
    assert list(inventory_file.update_inventory_files(new, {HOSTS: COMPLETED, VARIABLES: GIVEN}, found, None)[1]) == [
        HOSTS
    ]


def test_a_person_is_told_what_to_change() -> None:
    told = "\n".join(
        discovery.format_manual_changes(recovered(), GROUPS, SUCCESSOR, "hosts.ini was not written by discover")
    )
    assert "dsm_nodes: dr1, spare1\ndsm_dr_nodes: dr2\ndsm_spare_nodes: no host\ndsm_backup_sources: store1\n" in told
    assert 'dsm_backup_source of store1: {"path": "/srv/drop/*"}' in told
    assert "dsm_backup: the current value of dsm_recovery_backup" in told
    assert "dsm_home_nodes: dc1-n1" in told
    assert "Do not start dc1-n1, dc2-n1" in told


def written(*seen: DiscoveredHost) -> tuple[discovery.DiscoveredInventory, dict[str, str]]:
    found = discovery.build_inventory(seen, GROUPS)
    return found, discovery.build_inventory_files(found, "i", discovery.format_variables_file(found, (), {}, "/c"))


def test_files_are_replaced_until_somebody_edits_them() -> None:
    (few, first), (found, second) = written(OLD), written(OLD, host("store1", "203.0.113.50", "dsm_store"))
    assert (
        first[VARIABLES] != second[VARIABLES] and inventory_file.replace_unedited_files(second, first, found) == second
    )
    edited = {**first, VARIABLES: f"{first[VARIABLES]}dsm_keep: 7\n"}
    assert inventory_file.replace_unedited_files(second, edited, found) == {**edited, HOSTS: second[HOSTS]}
    assert inventory_file.replace_unedited_files(first, second, few) == second
    other, foreign = written(host("x1", "198.51.100.1", "dsm_nodes", "x1"))
    assert inventory_file.replace_unedited_files(foreign, first, other) == first


def test_the_login_is_written_once_and_an_older_inventory_keeps_its_own() -> None:
    found, without_login = written(OLD)
    new = discovery.build_inventory_files(found, "i", without_login[VARIABLES], {"ansible_user": "ada"})
    edited = {**new, f"i/{discovery.LOGIN_FILE}": "ansible_user: bob\n"}
    assert inventory_file.update_inventory_files(new, edited, found, None) == (edited, {})

    older = {**without_login, HOSTS: new[HOSTS].replace(discovery.SITE_GROUP, "ours")}
    kept = inventory_file.replace_unedited_files({**new, VARIABLES: "lacks the login"}, older, found)
    assert inventory_file.update_inventory_files(new, kept, found, None) == (older, {})


def test_a_host_without_variables_is_added_to_an_edited_file() -> None:
    found, new = written(OLD, host("store1", "store1", "dsm_store"))
    texts, foreign = inventory_file.update_inventory_files(
        new, {HOSTS: f"{written(OLD)[1][HOSTS]}# mine\n"}, found, None
    )
    assert not foreign and groups(texts[HOSTS])["dsm_store"] == {"store1": {}}


def test_a_destination_that_another_file_overrides_does_not_become_that_of_production() -> None:
    found = recovered()
    successor = SUCCESSOR._replace(scp={"server_ip": "198.51.100.7", "path": "/ours"})
    there = {HOSTS: COMPLETED, VARIABLES: GIVEN}
    assert list(
        inventory_file.update_inventory_files(
            discovery.build_inventory_files(found, "i", "new\n"), there, found, successor
        )[1]
    ) == [VARIABLES]


@pytest.mark.parametrize(("mark", "ending"), [("\ufeff", "\n"), ("", "\r\n"), ("\ufeff", "\r\n")])
def test_files_that_were_saved_on_windows_are_still_ours(mark: str, ending: str) -> None:
    def read_back(texts: dict[str, str]) -> dict[str, str]:
        saved = {path: base64.b64encode((mark + text.replace("\n", ending)).encode()) for path, text in texts.items()}
        stat = {"__discover_there": {"stat": {"mode": "0600"}}}
        return inventory_filters._read_existing_files(
            {"source": path, "content": saved[path], **stat} for path in saved
        )[0]

    edited = {HOSTS: COMPLETED, VARIABLES: GIVEN}
    assert followed(read_back(edited)) == followed(edited)
    assert discovery.is_unedited(read_back(discovery.build_inventory_files(recovered(), "i", "new\n"))[HOSTS])


@pytest.mark.parametrize("above", ["# Owned by the key team\n", "# Copyright\n\n  # Licence\n#\n"])
def test_files_are_still_ours_below_a_comment_which_is_kept(above: str) -> None:
    found, new = written(OLD, host("store1", "store1", "dsm_store"))
    there = {HOSTS: above + written(OLD)[1][HOSTS]}
    assert inventory_file.replace_unedited_files(new, there, found) == there
    texts, foreign = inventory_file.update_inventory_files(new, there, found, None)
    assert not foreign and texts[HOSTS].startswith(above) and groups(texts[HOSTS])["dsm_store"] == {"store1": {}}
    without = {HOSTS: texts[HOSTS].removeprefix(above)}
    assert discovery.format_next_steps({HOSTS: texts[HOSTS]}, "i") == discovery.format_next_steps(without, "i")


def test_a_file_that_only_quotes_the_header_below_its_own_content_is_not_ours() -> None:
    assert not discovery.is_written_by_discover(f"ours: true  # really\n{GIVEN}")

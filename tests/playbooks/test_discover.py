# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``discover`` writes an inventory from the name of one node, and updates it after a recovery."""

from __future__ import annotations

import re

import pytest
import yaml
from guide_site import LANDING_ADDRESS, SIMULATION
from playbook_site import NODES, Host, Site

#: The delivery host as ``discover`` names it if only config.yaml tells of it
UNNAMED = Host(f"landing-{LANDING_ADDRESS}", LANDING_ADDRESS, production=True, alive=False)


def test_one_node_is_enough_for_an_inventory(undiscovered: Site) -> None:
    site = undiscovered
    site.inventory = "dc1-n1,dr1,spare1,"
    played = site.play("discover", "--user=operator", **SIMULATION)
    assert played.code == 0, played.output
    assert "UNKNOWN" in played.output and "/inventory kmsops.fortanix_dsm.check_setup" in played.output

    groups = yaml.safe_load((site.top / "inventory" / "hosts.yml").read_text())["all"]["children"]
    production = groups["dsm_nodes"]["hosts"]
    assert {name: host["dsm_address"] for name, host in production.items()} == NODES
    assert {host["dsm_serial"] for host in production.values()} == {f"SN-{name}" for name in NODES}
    assert all(host["ansible_pipelining"] for host in production.values())
    assert [*groups["dsm_dr_nodes"]["hosts"], *groups["dsm_spare_nodes"]["hosts"]] == ["dr1", "spare1"]
    known = (site.top / "inventory" / "group_vars" / "all" / "dsm.yml").read_text()
    login = yaml.safe_load((site.top / "inventory" / "group_vars" / "dsm_site.yml").read_text())
    assert (login["ansible_user"], login["ansible_become"]) == ("operator", True) and "ansible_" not in known
    assert "hunter2" not in known and yaml.safe_load(known)["dsm_backup"]["scp"]["username"] == "dsmbackup"

    site.inventory = "inventory"
    assert site.play("check_inventory", dsm_needed_groups=["dsm_nodes", "dsm_dr_nodes"]).code == 0

    changed = site.top / "inventory" / "hosts.yml"
    mine = f"# mine\n{changed.read_text()}# mine\n"
    changed.write_text(mine)
    site.world.hosts[UNNAMED.name] = UNNAMED
    (site.top / "ansible.cfg").unlink()
    again = site.play("discover", **SIMULATION)
    assert again.code == 0 and " changed=0 " in again.output, again.output
    foreign = mine.replace("Written by playbook discover", "Written by us")
    changed.write_text(foreign)
    again = site.play("discover", **SIMULATION)
    assert again.code != 0 and "FILE_EXISTS" in again.codes, again.output
    assert changed.read_text() == foreign


def test_host_keys_are_kept_beside_the_inventory_and_only_replaced_on_request(undiscovered: Site) -> None:
    site = undiscovered
    site.inventory = "dc1-n1,dr1,"
    site.file("dr1", "/etc/ssh/ssh_host_ed25519_key.pub").write_text("ssh-ed25519 AAAA {{ 6 * 7 }}\n")
    site.world.hosts["dc3-n1"].alive = False
    played = site.play("discover", **SIMULATION, ansible_port=2222)
    assert f"no SSH host key for {NODES['dc3-n1']}" in played.field("Warning"), played.output
    file = site.top / "inventory/group_vars/known_hosts"
    names = [line.split()[0] for line in file.read_text().splitlines()[1:]]
    assert names == ["[dc1-n1]:2222", "[dr1]:2222", f"[{NODES['dc2-n1']}]:2222"]

    ours = f"{file.read_text()}jump ssh-ed25519 CCCC {{{{ kept }}}}\n"
    file.write_text(ours)
    site.file("dr1", "/etc/ssh/ssh_host_ed25519_key.pub").write_text("ssh-ed25519 BBBB\n")
    played = site.play("discover", **SIMULATION, ansible_port=2222, dsm_discover_replace=True)
    assert (played.code, file.read_text()) == (0, ours), played.output
    token = re.findall(r"HOST_KEY_CHANGED:\S+", played.command_with("HOST_KEY_CHANGED"))[0]
    site.play("discover", **SIMULATION, ansible_port=2222, dsm_accept=token)
    assert file.read_text() == ours.replace("[dr1]:2222 ssh-ed25519 AAAA\n", "") + "[dr1]:2222 ssh-ed25519 BBBB\n"


def test_what_cannot_be_read_is_no_inventory(undiscovered: Site) -> None:
    site = undiscovered
    site.inventory = "dc1-n1,dr1,"
    site.lose_production()
    played = site.play("discover", **SIMULATION)
    assert played.code != 0 and {"HOST_UNREACHABLE", "NO_MEMBER"} <= played.codes, played.output
    assert not (site.top / "inventory").exists()


@pytest.mark.slow(reason="one more run of discover")
def test_the_inventory_is_written_even_if_the_answers_cannot_be(undiscovered: Site) -> None:
    (undiscovered.top / "a-file").touch()
    played = undiscovered.play("discover", **SIMULATION, dsm_report_directory="a-file/reports")
    assert played.code == 0 and "appliance-answers.json could not be written" in played.field("Warning"), played.output
    assert played.field("Result").startswith("The inventory is in") and played.entries("Error") == []


@pytest.fixture
def completed(replaced: Site) -> Site:
    """dr1 is production. The inventory is that of the first day, with a comment of its owner."""
    hosts = replaced.top / "inventory" / "hosts.yml"
    hosts.write_text(hosts.read_text().replace("        store1: {", "        # second floor\n        store1: {"))
    return replaced


def test_the_inventory_follows_a_recovery(completed: Site) -> None:
    played = completed.play("discover", "-v", "--diff")
    assert played.code == 0 and "Do not start dc1-n1, dc2-n1, dc3-n1" in played.field("Warning"), played.output
    assert "hunter2" not in played.output
    text = (completed.top / "inventory" / "hosts.yml").read_text()
    groups = {name: list(group["hosts"]) for name, group in yaml.safe_load(text)["all"]["children"].items()}
    assert groups == {
        "dsm_nodes": ["dr1"],
        "dsm_home_nodes": list(NODES),
        "dsm_dr_nodes": [],
        "dsm_spare_nodes": ["spare1", "spare2"],
        "dsm_backup_sources": ["store1"],
        "dsm_store": ["store1"],
    }
    assert "# second floor" in text
    known = yaml.safe_load((completed.top / "inventory" / "group_vars" / "all" / "dsm.yml").read_text())
    assert known["dsm_backup"] == known["dsm_recovery_backup"]
    assert [one["address"] for one in known["dsm_former_sources"]] == [LANDING_ADDRESS]

    again = completed.play("discover")
    assert again.code == 0 and " changed=1 " not in again.output, again.output
    assert (completed.top / "inventory" / "hosts.yml").read_text() == text
    told = completed.play("cluster_status").output
    assert "Reads and writes work" in told and "outdated" not in told.lower(), told


@pytest.mark.slow(reason="the whole way home once more")
def test_the_inventory_follows_production_home(completed: Site) -> None:
    hosts = completed.top / "inventory" / "hosts.yml"
    at_first = yaml.safe_load(hosts.read_text())["all"]["children"]
    assert completed.play("expand_cluster").code == 0
    assert completed.play("discover").code == 0
    completed.world.hosts["dc2-n1"].alive = True
    assert "No DR node is prepared" in completed.play("report_readiness").field("Warning")
    # The old cluster's keys must be saved before any of its hosts is wiped.
    steps = completed.play("report_readiness", "-v").field("Next")
    assert "save_former_production" in steps
    assert "prepare_dr_node -e dsm_confirm=dc2-n1" not in steps
    head, group, rest = hosts.read_text().partition("    dsm_dr_nodes:")
    hosts.write_text(head + group + rest.replace("hosts: {}", "hosts: {dc2-n1: {}}", 1))
    # One node alone cannot take a last backup of the former production.
    played = completed.play("prepare_dr_node", dsm_confirm="dc2-n1", dsm_attested_by="Ada", dsm_accept="WRITES_MISSING")
    assert played.code == 0, played.output

    completed.bring_production_back()
    names = {"dsm_confirm": "dr1,spare1,spare2", "dsm_attested_by": "Ada", "dsm_accepted_by": "Ada"}
    for playbook, given in (
        ("fail_back", {**names, "dsm_open_service": True}),
        ("discover", {}),
    ):
        played = completed.play(playbook, **given)
        print(played.output.partition("\nSUMMARY ")[2])
        assert played.code == 0, played.output
    groups = yaml.safe_load(hosts.read_text())["all"]["children"]
    assert groups == {**at_first, "dsm_home_nodes": {"hosts": {}}}
    assert completed.setting("dsm_backup")["scp"]["server_ip"] == LANDING_ADDRESS


def test_the_groups_are_printed_for_an_inventory_of_another_kind(replaced: Site) -> None:
    hosts = replaced.top / "inventory" / "hosts.yml"
    own = yaml.safe_dump(yaml.safe_load(hosts.read_text()))
    hosts.write_text(own)
    played = replaced.play("discover")
    assert played.code == 0 and "discover did not write it" in played.summary, played.output
    assert "\ndsm_nodes: dr1\n" in played.output and "hunter2" not in played.output
    assert hosts.read_text() == own


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
@pytest.mark.parametrize(("command", "seconds"), [("-pwf", 30), ("jmxremote.password", 3600)])
def test_an_attempt_that_times_out_is_repeated_or_called_that(undiscovered: Site, command: str, seconds: int) -> None:
    site = undiscovered
    site.contradict()
    site.inventory = "dc1-n1,"
    site.world.hosts["dc1-n1"].slow_commands[command] = seconds
    played = site.play("discover", **SIMULATION)
    assert played.code == 0, played.output
    written = (site.top / "inventory/group_vars/all/dsm.yml").read_text()
    if seconds < 60:
        assert "\n  nodetool_login: [" in written and "Timed out" not in played.summary
    else:
        assert "nodetool: UNKNOWN" not in written and "Timed out twice on dc1-n1: kubectl exec" in played.summary

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's inventory has the groups of a real site, each host once, and connection variables without templates."""

from __future__ import annotations

from pathlib import Path

import yaml
from labctl import inventory, paths, topology

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import appliance


def rendered(profile: str = "small") -> dict:
    site = topology.load(paths.LAB / "topology", profile)
    text = inventory.render(
        site,
        state=Path("/run/kmsops-lab"),
        command=Path("/somewhere/lab/lab"),
        serials={host.name: host.serial() for host in site.hosts},
    )
    return yaml.safe_load(text)["all"]


def test_every_host_stands_in_its_group() -> None:
    groups = {name: sorted(group["hosts"]) for name, group in rendered()["children"].items()}
    assert groups == {
        "dsm_nodes": ["dc1-n1", "dc2-n1", "dc3-n1"],
        "dsm_dr_nodes": ["dr1"],
        "dsm_spare_nodes": ["spare1", "spare2"],
        "dsm_rollback_nodes": [],
        "dsm_backup_sources": ["landing"],
        "dsm_store": ["store"],
    }


def test_connections_hold_no_template() -> None:
    everything = rendered()
    variables = [everything["vars"]]
    variables += [host for group in everything["children"].values() for host in group["hosts"].values()]
    connection = [(key, value) for each in variables for key, value in each.items() if key.startswith("ansible_")]
    assert ("ansible_user", "administrator") in connection
    assert not [key for key, value in connection if "{{" in str(value)]


def test_hosts_are_known_by_name_and_their_keys_are_checked() -> None:
    assert rendered()["vars"]["ansible_ssh_common_args"] == "-F /run/kmsops-lab/ssh_config"
    text = inventory.ssh_config(topology.load(paths.LAB / "topology", "small"), Path("/run/kmsops-lab"))
    assert "Host store 10.66.9.50\n  HostName 10.66.9.50\n" in text
    assert "StrictHostKeyChecking yes" in text and "UserKnownHostsFile /run/kmsops-lab/known_hosts" in text


def test_no_secret_is_written_down() -> None:
    assert rendered()["vars"]["dsm_backup"]["scp"]["password"] == "{{ dsm_scp_password }}"


def test_hosts_have_the_variables_that_discover_writes() -> None:
    groups = rendered()["children"]
    ours = {key: value for key, value in groups["dsm_dr_nodes"]["hosts"]["dr1"].items() if not key.startswith("lab_")}
    assert ours == {"dsm_address": "10.66.9.11", "dsm_datacenter": "oor", "dsm_serial": "STANDIN-DR1-001"}
    assert "dsm_address" not in groups["dsm_store"]["hosts"]["store"]


def test_isolation_and_service_name_the_rehearsal_host() -> None:
    variables = rendered()["vars"]
    assert variables["dsm_isolate_argv"] == ["/somewhere/lab/lab", "isolate-host", "dr1"]
    assert variables["dsm_unisolate_argv"] == ["/somewhere/lab/lab", "unisolate-host", "dr1"]
    assert variables["dsm_open_service_steps"][0]["argv"] == ["/somewhere/lab/lab", "service-address", "dr1"]


def test_both_restore_families_take_one_backup() -> None:
    for steps in inventory.RESTORE_FAMILIES.values():
        words = [word for step in steps for word in step["argv"] if word.startswith("{")]
        assert len(words) == 1
        assert all(step["argv"][0].startswith("/") for step in steps)


def test_the_newer_release_is_the_other_way_in_everything() -> None:
    small, newer = rendered(), rendered("newer")
    for one, scp, layout, steps in ((small, "password", "single", 1), (newer, "private key", "per_node", 4)):
        source = one["children"]["dsm_backup_sources"]["hosts"]["landing"]["dsm_backup_source"]
        assert one["vars"]["dsm_backup"]["scp"]["authmode"] == scp
        assert (source["layout"], len(one["vars"]["dsm_restore_steps"])) == (layout, steps)
    assert "password" not in newer["vars"]["dsm_backup"]["scp"]
    assert source["path"].endswith("/backup/*/*")  # the parts, one for each node


def test_after_a_recovery_the_store_itself_takes_the_deliveries() -> None:
    for one in (rendered(), rendered("newer")):
        variables = one["vars"]
        store = one["children"]["dsm_store"]["hosts"]["store"]["lab_address"]
        before, after = variables["dsm_backup"], variables["dsm_recovery_backup"]
        assert after == {**before, "scp": {**before["scp"], "server_ip": store}}
        delivered = one["children"]["dsm_backup_sources"]["hosts"]["landing"]["dsm_backup_source"]
        assert variables["dsm_recovery_sources"] == [{"path": delivered["path"], "layout": delivered["layout"]}]


def test_no_scheduled_backup_comes_while_the_lab_is_up() -> None:
    assert inventory.quiet_schedule("2026-12-21T02:59:28Z") == "17 14 * * *"
    assert inventory.quiet_schedule("2026-12-21T12:00:00Z") == "17 0 * * *"


def test_clients_are_led_by_the_load_balancer_where_there_is_one() -> None:
    def commands(profile: str) -> list[list[str]]:
        variables = rendered(profile)["vars"]
        return [step["argv"][1:] for step in variables["dsm_open_service_steps"] + variables["dsm_home_service_steps"]]

    assert commands("small") == [["service-address", "dr1"], ["service-address", "dc1-n1"]]
    assert commands("balanced") == [["balancer", "dr1", "spare1", "spare2"], ["balancer", "dc1-n1", "dc2-n1", "dc3-n1"]]


def test_only_the_contrary_appliances_need_settings() -> None:
    assert "dsm_appliance" not in rendered("later")["vars"]
    newer = rendered("newer")["vars"]
    assert appliance.check_appliance_keys(newer["dsm_appliance"]) == []
    assert appliance.parse_appliance(newer["dsm_appliance"]).changes() == newer["dsm_appliance"]
    assert newer["dsm_config_path"] != rendered()["vars"]["dsm_config_path"]

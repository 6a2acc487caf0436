# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory that ``discover`` writes."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import recordings
import yaml
from ansible.parsing.dataloader import DataLoader

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import discovery, discovery_summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.discovery import DiscoveredHost

GROUPS = {group: group for group in discovery.GROUPS}
NODES = [
    {"name": "dc1-n1", "addresses": ["192.0.2.11"], "datacenter": "paris"},
    {"name": "dc2-n1", "addresses": ["192.0.2.75"], "datacenter": None},
]


def result(name: str, *addresses: str, member: bool = False, **more: Any) -> dict[str, Any]:
    """A result of module ``cluster_info``."""
    found = {"fingerprint": "f1", "nodes": NODES, "thin_spots": []} if member else None
    host = {"name": name, "addresses": list(addresses), "serial": f"SN-{name}"}
    return {"host": host, "membership": "member" if member else "none", "cluster": found, "marker": None, **more}


MEMBER = DiscoveredHost(
    "dsm.paris.example.test", "dsm.paris.example.test", cluster=result("dc1-n1", "192.0.2.11", member=True)
)


def hosts(*seen: DiscoveredHost) -> dict[str, Any]:
    """The groups as Ansible reads them."""
    text = discovery.format_hosts_file(discovery.build_inventory(seen, GROUPS))
    return {name: one["hosts"] for name, one in yaml.safe_load(text)["all"]["children"].items()}


def test_a_member_is_called_as_its_cluster_calls_it_and_reached_as_before() -> None:
    found = hosts(MEMBER)["dsm_nodes"]
    assert found["dc1-n1"]["ansible_host"] == "dsm.paris.example.test"
    assert found["dc1-n1"]["dsm_datacenter"] == "paris" and "dsm_datacenter" not in found["dc2-n1"]
    named = MEMBER._replace(name="kms-a", address="192.0.2.11", groups=["dsm_nodes"])
    assert hosts(named)["dsm_nodes"]["kms-a"]["dsm_node_name"] == "dc1-n1"


def test_a_value_with_a_hidden_part_is_not_written_into_the_inventory() -> None:
    backup = {"scp": {"server_ip": "(hidden)@192.0.2.50", "username": "dsm", "path": "/b?(hidden)"}}
    member = MEMBER._replace(config={"config": "/c", "before": {"backup": backup}})
    found = discovery.build_inventory([member], {group: group for group in GROUPS})
    assert "(hidden)" not in discovery.format_hosts_file(found) + discovery.format_variables_file(found, (), {}, "/c")


def test_hosts_without_a_group_find_theirs() -> None:
    backup = {"scp": {"server_ip": "192.0.2.50", "password": "(hidden)"}}
    member = MEMBER._replace(config={"config": "/c", "before": {"backup": backup}})
    empty = [
        DiscoveredHost(name, name, cluster=result(name, address), dsm=True)
        for name, address in (("a", "1.1.1.1"), ("b", "1.1.1.2"))
    ]
    others = [
        DiscoveredHost("landing", cluster=result("landing", "192.0.2.50")),
        DiscoveredHost("safe", cluster=result("safe", "1.1.1.9")),
    ]
    leftover = DiscoveredHost("odd", cluster=result("odd", membership="leftover"), dsm=True)
    found = hosts(member, *empty, *others, leftover)
    assert [list(found[group]) for group in list(GROUPS)[1:]] == [["a"], ["b"], ["landing"], ["safe"]]
    assert not any("odd" in group for group in found.values())
    found = hosts(MEMBER, *others)
    assert [list(found["dsm_backup_sources"]), list(found["dsm_store"])] == [["landing"], ["safe"]]
    assert list(hosts(MEMBER, others[1])["dsm_store"]) == []


@pytest.mark.parametrize(
    ("text", "written"),
    [
        ("FX2200-0101", "FX2200-0101"),
        ("0101", '"0101"'),
        ("no", '"no"'),
        ("{{ x }}", '!unsafe "{{ x }}"'),
        ("a: b #c", '"a: b #c"'),
    ],
)
def test_texts_of_other_hosts_stay_texts(text: str, written: str) -> None:
    assert discovery.format_yaml_scalar(text) == written
    assert DataLoader().load(f"a: {written}")["a"] == text


def test_the_certificate_tells_the_service_and_its_authority() -> None:
    handshake = recordings.text("openssl", recordings.names("openssl", "s_client")[0])
    found = discovery.build_inventory([MEMBER._replace(tls=handshake)], GROUPS)
    assert found.service_name == "dsm.example.test" and found.signed_by == "of Example Issuing CA"
    assert found.ca.strip() == handshake[handshake.rindex("-----BEGIN") : handshake.rindex("\n---\nServer cert")]
    ca = found.ca
    alone = handshake.replace(ca.strip(), "")
    assert discovery.build_inventory([MEMBER._replace(tls=alone)], GROUPS).ca == ""
    assert discovery.build_inventory([MEMBER._replace(tls=alone + ca)], GROUPS).ca == ca
    known = handshake.replace("Verify return code: 19 ", "Verify return code: 0 ")
    assert discovery.build_inventory([MEMBER._replace(tls=known)], GROUPS).ca == ""


def test_every_host_says_why_nothing_was_read() -> None:
    silent = DiscoveredHost("a", cluster={"unreachable": True, "msg": "Connection refused"}, groups=["dsm_nodes"])
    denied = DiscoveredHost(
        "b", cluster={"msg": "No permission", "error_code": "NOT_PERMITTED", "remedy": "r"}, groups=["dsm_nodes"]
    )
    alone = DiscoveredHost("c", cluster=result("c"), groups=["dsm_nodes"])
    found = discovery.check_discovered_hosts([silent, denied, alone, MEMBER], "dsm_nodes")
    assert [reason.code for reason in found] == ["HOST_UNREACHABLE", "NOT_PERMITTED", "NO_MEMBER"]
    other = MEMBER._replace(name="x", cluster=result("x", member=True))
    other.cluster["cluster"]["fingerprint"] = "f2"
    assert [reason.code for reason in discovery.check_discovered_hosts([MEMBER, other], "dsm_nodes")] == [
        "SEVERAL_CLUSTERS"
    ]


def test_only_hosts_without_groups_are_read_whole() -> None:
    assert discovery.select_groups_to_read({"all": ["a"], "ungrouped": ["a"]}, "dsm_nodes", []) == ["all"]
    groups = {"all": ["a", "b"], "ungrouped": ["a"], "dsm_node": ["b"]}
    assert discovery.select_groups_to_read(groups, "dsm_nodes", ["dsm_store"]) == ["dsm_nodes"]


def written(*seen: DiscoveredHost, set_already: tuple[str, ...] = ()) -> str:
    return discovery.format_variables_file(
        discovery.build_inventory(seen, GROUPS), set_already, {}, "/etc/dsm/config.yaml"
    )


def test_a_restored_cluster_delivers_to_the_store_as_the_guide_says() -> None:
    backup = {"cron_schedule": "5 */2 * * *", "scp": {"server_ip": "192.0.2.50", "path": "/backup"}}
    member = MEMBER._replace(config={"config": "/c", "before": {"backup": backup}})
    store = DiscoveredHost("safe.example.test", "safe.example.test", cluster=result("safe", "203.0.113.50"))
    text = written(member, store)
    example = (Path(__file__).resolve().parents[3] / "examples/inventory/group_vars/all/dsm.yml").read_text("utf-8")
    shown = yaml.safe_load(example.replace("10 * * * *", "5 */2 * * *"))
    for name in ("dsm_recovery_backup", "dsm_recovery_sources"):
        assert yaml.safe_load(text)[name] == shown[name]


def test_the_api_key_refers_to_the_vault_unless_another_file_may_set_it() -> None:
    text = written(MEMBER)
    assert yaml.safe_load(text)["dsm_api_key"] == "{{ vault_dsm_api_key }}"
    assert "dsm_api_key" not in yaml.safe_load(written(MEMBER, set_already=("dsm_api_key",)))
    assert discovery.omit_api_key_unless_present(text, text) == text
    assert "\n# dsm_api_key: UNKNOWN" in discovery.omit_api_key_unless_present(text, "# dsm_api_key: UNKNOWN")


@pytest.mark.parametrize(
    ("before", "advice"),
    [
        (None, "Unknown"),
        ({"backup": None, "applied": True}, "Not configured"),
        ({"backup": {"scp": {}}, "applied": False}, "was not applied"),
        ({"backup": {"scp": {}}, "applied": True}, "configure_backup is not needed"),
    ],
)
def test_only_the_file_of_a_member_shows_whether_backups_are_configured(before: Any, advice: str) -> None:
    member = MEMBER._replace(config={"config": "/c", "before": before} if before else {})
    left_over = {"config": "/c", "before": {"backup": {"scp": {}}, "applied": True}}
    node = DiscoveredHost("dr1", cluster=result("dr1"), config=left_over)
    assert advice in str(discovery_summary.describe_backup_settings([node, member]).backups)


def test_the_store_asks_the_api_only_if_the_controller_has_got_no_connection() -> None:
    store = DiscoveredHost("safe", "safe", ["dsm_store"], result("safe", "203.0.113.50"))
    reached, out_of_reach = (
        MEMBER._replace(route={"endpoints": [{"answers": {"plain": {"connected": is_connected}}}]})
        for is_connected in (True, False)
    )
    assert yaml.safe_load(written(out_of_reach, store))["dsm_api_host"] == "safe"
    assert "# dsm_api_host: UNKNOWN" in written(out_of_reach)
    assert "dsm_api_host" not in written(reached, store) + written(MEMBER, store)


def test_a_host_keeps_the_fqdn_that_it_was_given() -> None:
    node = DiscoveredHost("dr1.example.test", "dr1.example.test", cluster=result("dr1", "203.0.113.11"), dsm=True)
    assert discovery.build_inventory([MEMBER, node], GROUPS).hosts["dsm_dr_nodes"][node.name]["dsm_node_name"] == "dr1"


def test_what_is_not_known_about_the_recovery_is_marked() -> None:
    assert "# server_ip: UNKNOWN" in written(MEMBER)
    assert "dsm_recovery_backup" not in yaml.safe_load(written(MEMBER, set_already=("dsm_recovery_sources",)))


def test_arguments_from_the_help_and_an_address_to_choose_are_pointed_out() -> None:
    appliance = ["dsm_appliance:", "  create_args: [--accept-eula]", "  # recovery_address: UNKNOWN, see docs"]
    text = discovery.format_variables_file(discovery.build_inventory([MEMBER], GROUPS), (), {}, "/c", appliance)
    assert "[--accept-eula]  # CHECK" in text and yaml.safe_load(text)["dsm_appliance"]["create_args"]
    arguments, address = discovery.list_appliance_todos(appliance)
    assert "--accept-eula" in arguments and address.startswith("Set recovery_address")


def test_a_destination_that_was_added_below_the_proposal_becomes_that_of_production() -> None:
    text = "dsm_recovery_backup:\n  scp: {path: /proposed}\ndsm_keep: 3\ndsm_recovery_backup: {scp: {path: /own}}\n"
    cluster = {"fingerprint": "ab", "nodes": []}
    known = yaml.safe_load(
        discovery.promote_recovery_variables(text, cluster, discovery.NewProduction(["dr1"], backup=True)) or ""
    )
    assert known["dsm_backup"] == known["dsm_recovery_backup"] == {"scp": {"path": "/own"}}
    assert known["dsm_keep"] == 3


def test_a_host_that_has_not_said_whether_it_has_dsm_gets_no_group() -> None:
    busy = DiscoveredHost("dr1", "dr1", cluster=result("dr1", "203.0.113.11"), dsm=None)
    store = DiscoveredHost("store1", "store1", cluster=result("store1", "203.0.113.50"))
    assert "dr1" in discovery.build_inventory([MEMBER, busy, store], GROUPS).leftover
    (line,) = discovery.describe_unanswered("dr1", discovery.HostAnswers(dsm={"unreachable": True}, tls={"rc": 124}))
    assert "whether DSM is installed, the API certificate" in line


@pytest.mark.parametrize(("quorum", "offers_kubectl"), [(False, False), (True, True), (None, True)])
def test_kubectl_is_not_suggested_for_a_cluster_without_a_quorum(quorum: bool | None, offers_kubectl: bool) -> None:
    unread = {"membership": "unknown", "kubectl_failure": {"quorum": quorum}}
    reason = discovery._explain_unread_cluster(DiscoveredHost("a", cluster=unread))
    assert (reason.code, "kubectl" in reason.remedy) == ("CLUSTER_SILENT", offers_kubectl)

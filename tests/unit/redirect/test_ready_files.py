# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the ready task files decide. ``tests/integration/redirection`` runs them against real servers."""

from __future__ import annotations

from typing import Any

import pytest
from ready_files import node

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.site_task_files import read_task_error_line
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._redirect import dns_records, haproxy

OLD, DR1 = node("dsm1.paris.example.com", "192.0.2.11"), node("dsm1.lyon.example.com", "198.51.100.21")
#: The first columns of ``show servers state``, and the last one that is read
COLUMNS = "# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_fqdn"


def step(nodes: Any = (DR1,), service_name: str = "DSM.example.com", trial: bool = False, **settings: Any) -> Any:
    return {"service_name": service_name, "nodes": nodes, "leaving": [OLD], "trial": trial, "settings": settings}


def server(name: str, address: str, fqdn: str = "-", weight: int = 1, backend: str = "dsm", state: int = 0) -> str:
    return f"3 {backend} 1 {name} {address} 2 {state} {weight} {fqdn}"


def balancer(*servers: str, name: str = "lb1") -> dict[str, Any]:
    return {"__carry_out_balancer": name, "rc": 0, "stdout": "\n".join(["admin", "", "1", COLUMNS, *servers])}


@pytest.mark.parametrize(
    ("servers", "enabled"),
    [
        ([server("a", DR1["address"]), server("b", DR1["address"]), server(DR1["name"], "203.0.113.1")], ["a", "b"]),
        ([server(DR1["name"].upper(), "203.0.113.1")], [DR1["name"].upper()]),
        ([server("a", "203.0.113.1", fqdn=DR1["name"])], ["a"]),
        ([server("dsm1", "203.0.113.1")], []),
        ([server(DR1["name"], OLD["address"])], []),
    ],
    ids=["address first", "name", "name that it resolves", "name without its domain", "name of a server that leaves"],
)
def test_which_servers_lead_to_a_node(servers: list[str], enabled: list[str]) -> None:
    switch = haproxy.plan_server_switch([balancer(*servers)], step(backend="dsm"))
    assert [found["name"] for found in switch["enable"]] == enabled
    assert ("has no server for dsm1.lyon.example.com" in switch["problem"]) == (not enabled)


@pytest.mark.parametrize(
    ("answer", "said"),
    [
        (balancer(server("old", OLD["address"])), "has no server for"),
        (balancer(server("dr1", DR1["address"], weight=0)), "would not send any clients to dr1"),
        (balancer(server("dr1", DR1["address"])[:-4]), "has no backend dsm"),
        ({"rc": 0, "stdout": "Unknown command."}, "does not list its servers"),
        ({"rc": 0, "stdout": ""}, "does not list its servers"),
        ({"rc": 1, "stderr": "Traceback\nTimeoutError: timed out"}, "cannot be queried (TimeoutError: timed out)"),
    ],
)
def test_one_unusable_balancer_keeps_all_from_being_switched(answer: dict[str, Any], said: str) -> None:
    usable = balancer(server("old", OLD["address"]), server("dr1", DR1["address"]))
    switch = haproxy.plan_server_switch([usable, {**answer, "__carry_out_balancer": "lb2"}], step(backend="dsm"))
    assert f"HAProxy on lb2 {said}" in switch["problem"]
    assert switch["disable"] == switch["enable"] == []


@pytest.mark.parametrize(
    ("state", "result", "said"),
    [
        ("disabled", {"state_after": [{"status": "MAINT"}]}, ""),
        ("disabled", {"state_after": [{"status": "UP"}]}, "HAProxy on lb1 has not disabled dsm/a, whose status is UP."),
        (
            "enabled",
            {"state_after": [{"status": "MAINT (resolution)"}]},
            "HAProxy on lb1 has not enabled dsm/a, whose status is MAINT (resolution).",
        ),
        (
            "enabled",
            {"state_after": [{"status": "DRAIN"}]},
            "HAProxy on lb1 has not enabled dsm/a, whose status is DRAIN.",
        ),
        ("enabled", {"msg": "Broken pipe"}, "HAProxy on lb1 has not enabled dsm/a: Broken pipe."),
        ("disabled", {"unreachable": True, "msg": "No route"}, "lb1 has become unreachable: No route."),
    ],
)
def test_a_server_that_was_not_switched_is_named(state: Any, result: dict[str, Any], said: str) -> None:
    looped = {"__carry_out_server": {"balancer": "lb1", "backend": "dsm", "name": "a"}, **result}
    assert (
        haproxy.describe_unswitched_servers(
            **{"enabled": {}, "health": {}, "disabled": {}, state: {"results": [looped]}}
        )
        == said
    )


@pytest.mark.parametrize(
    ("at_first", "statistics", "is_awaited", "said"),
    [
        ("UP 1/3", "UP 2/3,L4OK,", False, ""),
        ("no check", "no check,,", False, ""),
        ("DOWN", "UP,L7OK,", False, ""),
        ("UP 1/3", "UP 1/3,INI,", True, "successful health check for kmip/new"),
        ("UP 1/3", "UP 1/3,L4OK,", True, "not yet reported"),
        ("UP", "UP,* INI,", True, "not yet reported"),
        ("DOWN", "DOWN 1/2,L4OK,", True, "not yet reported"),
        ("UP 1/3", "DOWN,L4CON,Layer4 connection problem", False, "kmip/new as down (Layer4 connection problem)"),
        ("DOWN", "DOWN,L4TOUT,Layer4 timeout", True, "kmip/new as down"),
        ("MAINT", "MAINT,,", False, "has not enabled kmip/new"),
    ],
)
def test_only_a_backend_whose_new_server_works_loses_its_old_ones(at_first, statistics, is_awaited, said) -> None:
    old = [haproxy.BackendServer(balancer="lb1", backend=backend, name="old") for backend in ("api", "kmip")]
    results = [
        {"__carry_out_server": {**one, "name": "new"}, "state_after": [{"status": status}]}
        for one, status in zip(old, ("UP", at_first), strict=False)
    ]
    answer = balancer("# pxname,svname,status,check_status,check_desc", "api,new,UP,L4OK,", f"kmip,new,{statistics}")
    enabled, health = {"results": results}, {"results": [answer]}
    assert haproxy.has_checked_servers(answer, "lb1", enabled) != is_awaited
    assert haproxy.select_replaced_servers(old, enabled, health) == (old[:1] if said else old)
    problem = haproxy.describe_unswitched_servers(enabled, health, {})
    assert said in problem and bool(problem) == bool(said)


@pytest.mark.parametrize(
    ("other", "is_named"),
    [
        (server("a", "203.0.113.1", backend="kmip"), True),
        (server("a", DR1["address"], backend="kmip", state=5), True),
        (server("a", OLD["address"], backend="kmip", state=1), False),
        (server("a", "203.0.113.2", backend="kmip"), False),
    ],
    ids=["old node in another network", "disabled new node", "switched by hand", "another service"],
)
def test_another_backend_that_has_the_nodes_is_named(other: str, is_named: bool) -> None:
    answer = balancer(server(OLD["name"], "203.0.113.1"), server("dr1", DR1["address"]), other)
    warnings = haproxy.plan_server_switch([answer], step(backend="dsm", trial=True))["findings"]["warnings"]
    assert ["also lists the nodes in kmip" in warning["message"] for warning in warnings] == [True] * is_named


def test_servers_that_dns_fills_get_a_warning() -> None:
    slots = [server(f"dsm{at}", one["address"], fqdn="all.example.com") for at, one in enumerate((OLD, DR1))]
    (warning,) = haproxy.plan_server_switch([balancer(*slots)], step(backend="dsm", trial=True))["findings"]["warnings"]
    assert "replace the server-template" in warning["remedy"]


@pytest.mark.parametrize(("ttl", "said"), [(60, "did not return the test update"), (None, "no such record")])
def test_a_change_that_the_dns_server_does_not_show_is_untried(ttl: int | None, said: str) -> None:
    findings = dns_records.build_nsupdate_findings({"ttl": ttl, "is_stored": False}, step(trial=True, server="ns1"))
    assert said in findings["untried"][-1]


def test_zones_that_hide_the_changed_one_are_named_unless_a_step_has_them() -> None:
    named = {"OWN": "example.com.", "INNER": "example.com.", "BELOW": "dsm.example.com.", "ABOVE": "com."}
    zones = [
        {"id": f"/hostedzone/{key}", "name": name, "config": {"private_zone": key != "OWN"}}
        for key, name in named.items()
    ]
    tried, listing = step(trial=True, zone="example.com"), {"hosted_zones": zones}
    steps = [{"tasks": "route53", "settings": {"zone": "example.com", "private_zone": one}} for one in ("no", "yes")]
    records = [{"set": {"ttl": "3600"}}, {"set": []}]
    alone = dns_records.build_route53_findings(records, tried, listing, steps[:1])
    assert alone["ttl"] == 3600 and "a TTL of 3600 seconds" in alone["warnings"][0]["message"]
    assert "step: example.com (INNER), dsm.example.com (BELOW)." in alone["warnings"][1]["message"]
    (warning,) = dns_records.build_route53_findings([], tried, listing, steps)["warnings"]
    assert "step: dsm.example.com (BELOW)." in warning["message"]
    mistyped = step(trial=True, zone="example.com", hosted_zone_id="ABOVE")
    (problem,) = dns_records.check_route53_results([], mistyped, listing)
    assert "hosted_zone_id does not refer to a zone named example.com" in problem["message"]


@pytest.mark.parametrize(
    ("settings", "ttl", "present", "absent"),
    [
        ({}, 60, {"A": ["198.51.100.21"]}, ["AAAA"]),
        ({"ttl": 0, "addresses": "2001:DB8:0::1,\n2001:db8::1"}, 0, {"AAAA": ["2001:db8::1"]}, ["A"]),
        ({"ttl": "5", "addresses": ["192.0.2.9/26", "::1"]}, 5, {"A": ["192.0.2.9"], "AAAA": ["::1"]}, []),
    ],
)
def test_the_records_of_a_name(settings: dict[str, Any], ttl: int, present: Any, absent: list[str]) -> None:
    expected = {"problem": "", "name": "dsm.example.com.", "ttl": ttl, "present": present, "absent": absent}
    assert dns_records.build_dns_records(step(zone="Example.com.", **settings)) == expected


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"service_name": ""}, "No record is specified"),
        ({"service_name": "192.0.2.1"}, "192.0.2.1 is an address"),
        ({"zone": "ample.com"}, "dsm.example.com is not in the zone ample.com"),
        ({"ttl": "1M"}, "ttl setting (1M)"),
        ({"addresses": "192.0.2.1, lb.example.com"}, "addresses setting contains lb.example.com:"),
        ({"nodes": [DR1, node("spare1", "")]}, "No IP address is known for the node spare1"),
        ({"nodes": []}, "No IP address is known for the cluster"),
    ],
)
def test_wrong_settings_of_dns_give_no_records(given: dict[str, Any], said: str) -> None:
    records = dns_records.build_dns_records(step(**given))
    assert said in records["problem"]
    assert (records["present"], records["absent"]) == ({}, [])


@pytest.mark.parametrize(
    "result",
    [
        {"msg": "Task failed: Module failed: The key has expired."},
        {"msg": "MODULE FAILURE\nSee stdout/stderr", "module_stderr": "Traceback\nThe key has expired\n"},
    ],
    ids=["since ansible-core 2.19", "before"],
)
def test_the_error_of_a_module_that_has_crashed_is_found(result: dict[str, Any]) -> None:
    assert read_task_error_line(result) == "The key has expired"


def with_enabled(enabled: str, name: str = "lb1") -> dict[str, Any]:
    addresses = {"old": OLD["address"], "new": DR1["address"], "spare": "198.51.100.22"}
    return balancer(*(server(one, at, state=int(one not in enabled)) for one, at in addresses.items()), name=name)


def switching(name: str, status: str) -> dict[str, Any]:
    looped = {"balancer": "lb1", "backend": "dsm", "name": name}
    return {"results": [{"__carry_out_server": looped, "state_after": [{"status": status}] if status else None}]}


@pytest.mark.parametrize(
    ("before", "disabled", "after", "leaving", "is_withdrawn"),
    [
        pytest.param("old", {}, "old new", [OLD], True, id="the new one is down"),
        pytest.param("old", {}, "old new", [], True, id="nothing knows the old nodes"),
        pytest.param("old", switching("old", "UP"), "old new", [OLD], True, id="the old one refuses"),
        pytest.param("old", switching("old", ""), "new", [OLD], False, id="only the answer is lost"),
        pytest.param("old", {}, None, [OLD], True, id="silent before the switch"),
        pytest.param("old", switching("old", "MAINT"), None, [OLD], False, id="silent after the switch"),
        pytest.param("old new", {}, "old new", [OLD], True, id="after a killed run"),
        pytest.param("old new", {}, "old new", [node("other", "")], True, id="and under another name"),
        pytest.param("new", {}, "new", [OLD], False, id="switched before"),
        pytest.param("new spare", {}, "new spare", [OLD], False, id="switched and grown before"),
        pytest.param("new spare", {}, "new spare", [], False, id="an expansion"),
    ],
)
def test_a_failure_leaves_each_backend_with_one_cluster(before, disabled, after, leaving, is_withdrawn) -> None:
    silent = {"__carry_out_balancer": "lb1", "unreachable": True}
    withdrawn = haproxy.select_withdrawn_servers(
        {"results": [with_enabled(before), with_enabled("old", "switched")]},
        {"results": [with_enabled(after) if after else silent, with_enabled("new", "switched")]},
        disabled,
        {**step(backend="dsm"), "leaving": leaving},
    )
    assert withdrawn == [{"balancer": "lb1", "backend": "dsm", "name": "new"}] * is_withdrawn


@pytest.mark.parametrize(("status", "said"), [("MAINT", "Because old servers are still"), ("", "TWO CLUSTERS MAY")])
def test_a_failure_says_what_became_of_the_new_servers(status: str, said: str) -> None:
    told = haproxy.describe_withdrawal(switching("new", status))
    assert told.startswith(said) and told.count("dsm/new on lb1") == 1


@pytest.mark.parametrize(("wait", "retries"), [(None, 60), ("5m", 150), (1, 1), ("soon", 0), (-1, 0)])
def test_a_slow_health_check_can_be_waited_for(wait: Any, retries: int) -> None:
    given = step(backend="dsm", wait=wait)
    assert haproxy.plan_health_wait(given)["retries"] == retries
    assert ("wait setting" in haproxy.plan_server_switch([with_enabled("old")], given)["problem"]) == (not retries)


@pytest.mark.parametrize(
    ("existing", "addresses", "order", "may_split"),
    [
        (["A", "AAAA"], "192.0.2.1", {"remove_first": ["AAAA"], "replace": ["A"]}, False),
        (["AAAA"], "192.0.2.1, 2001:db8::1", {"replace": ["AAAA"], "add": ["A"]}, False),
        ([], "192.0.2.1", {"add": ["A"], "remove_last": ["AAAA"]}, False),
        (["AAAA"], "192.0.2.1", {"add": ["A"], "remove_last": ["AAAA"]}, True),
        (["A", "AAAA"], "192.0.2.1, 2001:db8::1", {"replace": ["A", "AAAA"]}, True),
    ],
)
def test_a_name_keeps_an_address_and_leads_to_one_cluster_if_it_can(existing, addresses, order, may_split) -> None:
    found = [{"__carry_out_type": kind, "set": {"ttl": 60} if kind in existing else {}} for kind in ("A", "AAAA")]
    changes = dict(dns_records.order_record_changes(found, dns_records.build_dns_records(step(addresses=addresses))))
    assert bool(changes.pop("if_failed")) == may_split
    assert {when: kinds for when, kinds in changes.items() if kinds} == order


@pytest.mark.parametrize(("attempts", "is_given_up"), [(1, False), (15, True)])
def test_a_silent_balancer_does_not_get_the_whole_wait(attempts: int, is_given_up: bool) -> None:
    enabled = switching("new", "UP 1/3")
    assert haproxy.has_checked_servers({"rc": 1, "attempts": attempts}, "lb1", enabled) == is_given_up


@pytest.mark.parametrize(
    ("old", "new", "trial", "is_listed"),
    [(0, 5, False, True), (5, 5, False, True), (0, 0, False, True), (5, 0, False, False), (0, 5, True, False)],
    ids=["both differ", "new is disabled", "old is enabled", "the file agrees", "trial"],
)
def test_a_switch_that_a_reload_would_undo_has_a_next_step(old: int, new: int, trial: bool, is_listed: bool) -> None:
    answer = balancer(server("old", OLD["address"], state=old), server("new", DR1["address"], state=new))
    findings: Any = haproxy.plan_server_switch([answer], step(backend="dsm", trial=trial))["findings"]
    assert len(findings.get("steps", ())) == is_listed

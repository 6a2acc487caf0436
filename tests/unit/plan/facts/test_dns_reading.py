# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status, a failover and a move agree on where the service name points and what has to change."""

from __future__ import annotations

from typing import Any

from plan_sites import RECORDED, accepted_recovery, cases, names, production, recovery, site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.dns_reading import DnsState, read_dns
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.active_cluster import (
    build_standing_fields,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    Move,
    ProductionGeneration,
    ServiceAddress,
    Site,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._redirect.manual_redirect import (
    describe_redirect_step,
)

ADDRESSES = {"p1": "192.0.2.1", "p2": "192.0.2.2", "p3": "192.0.2.3", "d1": "203.0.113.1", "d2": "203.0.113.2"}
BALANCER = "198.51.100.9"
FAILED_OVER = site(
    accepted_recovery(),
    empty="d2",
    silent="p1 p2 p3",
    recorded=(*RECORDED, ProductionGeneration(3, "rec", names("d1"))),
)


def resolve(targets: str) -> list[ServiceAddress]:
    """Return addresses for host names. Anything else is an address that belongs to no node."""
    return [ServiceAddress(ADDRESSES[one], one) if one in ADDRESSES else ServiceAddress(one) for one in targets.split()]


def pointing_to(targets: str, seen: Site) -> Site:
    nodes = frozenset(targets.split()).intersection(ADDRESSES)
    return seen._replace(service=nodes, service_name="dsm.test", service_addresses=tuple(resolve(targets)))


@cases(
    "targets state add remove",
    {
        "unchanged": ("p1 p2 p3", DnsState.WRONG, "d1", "p1 p2 p3"),
        "the resolver returns only one record": ("p2", DnsState.WRONG, "d1", "p1 p2 p3"),
        "an empty spare node": ("d2", DnsState.WRONG, "d1", "d2"),
        "added, but the old records remain": ("d1 p1", DnsState.WRONG, "", "p1 p2 p3"),
        "correct": ("d1", DnsState.CORRECT, "", ""),
        "a load balancer": (BALANCER, DnsState.UNKNOWN, "d1", "p1 p2 p3"),
        "no record": ("", DnsState.UNKNOWN, "d1", "p1 p2 p3"),
    },
)
def test_the_change_after_a_failover(targets: str, state: DnsState, add: str, remove: str) -> None:
    reading = read_dns(pointing_to(targets, FAILED_OVER))
    assert reading.state is state
    assert [entry.host for entry in reading.to_add] == add.split()
    assert [entry.host for entry in reading.to_remove] == remove.split()


@cases(
    "members targets state",
    {
        "nodes are still joining": ("d1 p1", "d1", DnsState.CORRECT),
        "all have joined": ("d1 p1 p2", "d1", DnsState.WRONG),
        "clients have moved to some of them": ("d1 p1 p2", "p1", DnsState.CORRECT),
    },
)
def test_a_move_wants_its_new_site_once_all_nodes_have_joined(members: str, targets: str, state: DnsState) -> None:
    moving = site(production(members), move=Move(("p1", "p2")))
    assert read_dns(pointing_to(targets, moving)).state is state


@cases(
    "seen expected",
    {
        "a wrong node": (pointing_to("d2", FAILED_OVER), ["dsm.test points to d2 instead of d1."]),
        "both": (pointing_to("d1 p1", FAILED_OVER), ["dsm.test points to d1, p1, but should point only to d1."]),
        "correct": (pointing_to("d1", FAILED_OVER), []),
        "a load balancer": (pointing_to(BALANCER, FAILED_OVER), []),
        "never back to a lost production": (pointing_to("d1", site(recovery(), silent="p1 p2 p3")), []),
    },
)
def test_the_clients_field_reports_a_wrong_target(seen: Site, expected: list[str]) -> None:
    clients = build_standing_fields(seen, EventLog(None), "store1").clients
    assert [entry for entry in clients if "dsm.test" in entry] == expected


def request(planned: str, latest: str | None = None, **settings: Any) -> list[str]:
    """Return the lines of the manual step for a redirection from p1 to d1."""
    step = {
        "service_name": "dsm.test",
        "settings": settings,
        "nodes": [{"host": "d1", "address": ADDRESSES["d1"]}],
        "leaving": [{"host": "p1", "address": ADDRESSES["p1"]}],
    }
    observed = {"addresses": resolve(planned), "known": resolve(" ".join(ADDRESSES))}
    endpoints = None if latest is None else [{"name": "dsm.test", "address": one.address} for one in resolve(latest)]
    return describe_redirect_step(step, observed, endpoints).splitlines()


def test_the_manual_step_lists_addresses_to_add_and_remove() -> None:
    assert request("p1")[1:] == ["Add:    203.0.113.1 (d1)", "Remove: 192.0.2.1 (p1)"]


def test_the_manual_step_uses_a_change_made_while_the_run_waited() -> None:
    assert request("p1", latest="d2")[2] == "Remove: 203.0.113.2 (d2)"


def test_the_manual_step_reports_an_unknown_address() -> None:
    assert BALANCER in request(BALANCER)[-1]


def test_a_failed_lookup_is_not_reported_as_an_address() -> None:
    assert request("p1", latest="dsm.test") == request("p1")


def test_no_change_is_requested_if_the_name_is_correct() -> None:
    (line,) = request("p1", latest="d1")
    assert "already points to 203.0.113.1 (d1)" in line


def test_the_settings_replace_the_addresses_and_add_a_note() -> None:
    lines = request("p1", addresses=[BALANCER], note="Call the network team")
    assert lines[1] == f"Add:    {BALANCER}"
    assert lines[-1] == "Call the network team."
    assert "already points" in request(BALANCER, addresses=[BALANCER])[0]

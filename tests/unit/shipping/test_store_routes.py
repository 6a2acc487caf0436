# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The store reaches a node by an address and port that are valid from the store."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping import store_routes

OWN, MANAGEMENT, PUBLIC = "192.0.2.11", "198.51.100.11", "203.0.113.11"
KEYS = "ssh-ed25519 NODE root@dr1\n\nssh-rsa RSA root@dr1\n"


def routes(variables: dict[str, Any], accepted: str = "", remote_port: int | None = None, **chosen: Any) -> list[str]:
    session = {"stdout": accepted and f"192.0.2.1 50000 {accepted}"}
    options = {"address": "", "port": "0", **chosen}
    found = store_routes.list_store_routes(variables, session, f"{OWN}/24", remote_port, **options)
    return [f"{route['address']} {route['port']}" for route in found]


@pytest.mark.parametrize(
    ("variables", "accepted", "expected"),
    [
        ({"ansible_host": OWN}, f"{OWN} 22", [f"{OWN} 22"]),
        ({"ansible_host": OWN}, f"::ffff:{OWN} 22", [f"{OWN} 22"]),
        ({"ansible_host": "alias"}, f"{OWN} 2222", [f"{OWN} 2222", "alias 22"]),
        ({"ansible_host": "localhost", "ansible_port": 9022}, "127.0.0.1 22", [f"{OWN} 22", "localhost 9022"]),
        ({"ansible_host": MANAGEMENT}, f"{MANAGEMENT} 22", [f"{MANAGEMENT} 22", f"{OWN} 22"]),
        ({"ansible_host": PUBLIC, "ansible_port": "2201"}, f"{OWN} 22", [f"{OWN} 22", f"{PUBLIC} 2201"]),
        ({"ansible_host": "alias"}, "", [f"{OWN} 22", "alias 22"]),
        ({"ansible_host": OWN}, "-oOption 22", [f"{OWN} 22"]),
    ],
    ids=["plain", "mapped", "ssh_config", "tunnel", "second network", "NAT", "no session", "invalid session"],
)
def test_the_nodes_own_addresses_come_first(variables: dict[str, Any], accepted: str, expected: list[str]) -> None:
    assert routes(variables, accepted) == expected


@pytest.mark.parametrize(
    ("ports", "port"),
    [({}, 2200), ({"ansible_port": 2201}, 2201), ({"ansible_port": 1, "ansible_ssh_port": 2202}, 2202)],
)
def test_without_a_session_the_port_follows_ansibles_precedence(ports: dict[str, int], port: int) -> None:
    assert routes({"ansible_host": OWN, **ports}, remote_port=2200) == [f"{OWN} {port}"]


def test_the_operators_choice_replaces_all_others() -> None:
    alias = {"ansible_host": "alias"}
    assert routes(alias, f"{OWN} 22", address=PUBLIC) == [f"{PUBLIC} 22"]
    assert routes(alias, f"{OWN} 22", port="2201") == [f"{OWN} 2201", "alias 2201"]
    assert routes(alias, address=PUBLIC, port=2201) == [f"{PUBLIC} 2201"]


def scan(address: str, stdout: str = "", rc: int = 0) -> dict[str, Any]:
    return {store_routes.ROUTE: {"address": address, "port": 22}, "stdout": stdout, "rc": rc}


SILENT = scan(OWN, rc=1)
OTHER = scan("localhost", "localhost ssh-ed25519 STORE\n\n")
RIGHT = scan(PUBLIC, f"# {PUBLIC}:22 SSH-2.0-OpenSSH_10.0\n{PUBLIC} ssh-rsa RSA")


@pytest.mark.parametrize(("scans", "address"), [([SILENT, OTHER, RIGHT], PUBLIC), ([SILENT, OTHER], OWN)])
def test_the_route_with_the_nodes_host_key_is_chosen(scans: list[dict[str, Any]], address: str) -> None:
    possible = [one[store_routes.ROUTE] for one in scans]
    chosen = store_routes.choose_store_route(possible, lambda route: scans[possible.index(route)], KEYS)
    assert chosen["address"] == address


@pytest.mark.parametrize(
    ("scans", "keys", "expected"),
    [
        ([SILENT, RIGHT], KEYS, []),
        ([{"unreachable": True}], KEYS, []),
        ([SILENT, OTHER], KEYS, [("SSH_UNREACHABLE", True)]),
        ([RIGHT], "\n", [("HOST_KEY_MISSING", True)]),
        ([scan(OWN, rc=2)], KEYS, [("NOT_READ", False)]),
    ],
)
def test_a_store_without_a_route_is_reported(scans: list[Any], keys: str, expected: list[tuple[str, bool]]) -> None:
    problems = store_routes.check_store_route("store", "dr1", {"results": scans}, keys)
    assert [(problem.code, problem.is_hard) for problem in problems] == expected

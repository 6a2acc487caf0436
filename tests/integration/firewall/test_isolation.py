# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The isolation of a node by its own firewall, with each program that a node may have."""

from __future__ import annotations

import json
import socket
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

GUARD = "python3 /var/lib/kmsops/firewall/guard.py"
VIRTUAL = {4: "192.0.2.60", 6: "2001:db8::60"}
VRRP = 112
PASSING = [
    ("controller", "node", 443),
    ("controller", "node", 22),
    ("client", "node", 22),
    ("peer", "node", 7000),
    ("node", "peer", 7000),
    ("pod", "peer", 7000),
    ("pod", "hsm", 1792),
    ("node", "production", 53),
    ("node", "pod", 8443),
    ("pod", "node", 6443),
]
DROPPED = [
    ("client", "node", 443),
    ("client", "node", 5696),
    ("controller", "node", 5696),
    ("production", "node", 7000),
    ("hsm", "node", 443),
    ("node", "production", 22),
    ("pod", "production", 443),
    ("pod", "hsm", 443),
    ("node", "controller", 22),
]


def passing(site: Any) -> list[tuple[str, str, int, int]]:
    ways = in_both_versions(PASSING + DROPPED)
    with ThreadPoolExecutor(len(ways)) as pool:
        return [way for way, passes in zip(ways, pool.map(lambda way: site.passes(*way), ways), strict=False) if passes]


def in_both_versions(ways: list[tuple[str, str, int]]) -> list[tuple[str, str, int, int]]:
    return [(*way, version) for way in ways for version in (4, 6)]


def until(condition: Callable[[], Any]) -> None:
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def arrives(sender: socket.socket, receiver: socket.socket) -> bool:
    sender.sendall(b"x")
    receiver.settimeout(1.5)
    try:
        return receiver.recv(1) == b"x"
    except TimeoutError:
        return False


def test_only_what_is_allowed_passes_and_lifting_leaves_nothing(site: Any) -> None:
    until(lambda: site.passes("pod", "peer", 1, 6))
    before = site.rules()
    assert site.isolate()["changed"]
    assert passing(site) == in_both_versions(PASSING)
    assert not site.isolate()["changed"]

    lifted = site.module(state="absent", except_for=[{"address": "192.0.2.12", "port": 443}])
    assert lifted["blocked"] == [
        "192.0.2.10:22/tcp",
        "192.0.2.12:22/tcp",
        "192.0.2.14:443/tcp",
        "[2001:db8::10]:22/tcp",
        "[2001:db8::12]:22/tcp",
        "[2001:db8::12]:443/tcp",
        "[2001:db8::14]:443/tcp",
    ]
    assert site.rules() == before
    assert site.node.sh("find /var/lib/kmsops /etc/systemd/system -type f") == ""
    assert passing(site) == in_both_versions(PASSING + DROPPED)
    assert not site.module(state="absent")["changed"]


def test_open_connections_are_cut_but_not_those_of_ssh(site: Any) -> None:
    ways = {
        "client": (site.pod, 8443, ("client", "node", 443)),
        "audit log": (site.outside, 514, ("pod", "production", 514)),
        "ssh": (site.node, 22, ("client", "node", 22)),
    }
    ends = {}
    for name, (place, port, way) in ways.items():
        listener = site.listen(place, 4, port)
        ends[name] = (site.connection(*way, 4), listener.accept()[0])
    site.isolate()
    working = {name: [arrives(server, client), arrives(client, server)] for name, (client, server) in ends.items()}
    assert working == {"client": [False, False], "audit log": [False, False], "ssh": [True, True]}
    for _client, server in ends.values():
        server.close()


def test_rules_come_back_after_a_flush_and_before_those_of_others(site: Any) -> None:
    site.isolate()
    assert not site.passes("node", "production", 514)
    until(lambda: "192.0.2.12:514/tcp" in site.node.sh("cat /var/lib/kmsops/firewall/blocked || true"))
    iptables = site.iptables[4]
    for change in (
        f"{iptables} -w -t mangle -I PREROUTING -j ACCEPT",
        f"{iptables} -w -t mangle -F; {iptables} -w -t mangle -X || true",
        "/usr/sbin/nft flush ruleset",
    ):
        site.node.sh(change)
        until(lambda: not site.passes("client", "node", 5696))
    assert site.passes("client", "node", 22)
    assert site.module(state="absent")["blocked"] == ["192.0.2.12:514/tcp"]


def test_a_later_run_replaces_whom_the_rules_let_through(site: Any) -> None:
    site.isolate()
    assert site.isolate(checkers=["192.0.2.11"], peers=[])["changed"]
    assert site.passes("client", "node", 443)
    assert not site.passes("controller", "node", 443)


def test_rules_that_no_login_confirms_are_removed(site_with: Any) -> None:
    site = site_with("nft")
    record = "/var/lib/kmsops/firewall/rules.json"
    site.isolate(provisional=True)
    overdue = {**json.loads(site.node.sh(f"cat {record}")), "confirm_by": 1}
    site.node.sh(f"cat >{record}.new; mv {record}.new {record}", json.dumps(overdue))
    until(lambda: site.passes("client", "node", 5696))
    assert site.module(state="confirmed")["error_code"] == "NOT_ISOLATED"

    site.isolate(provisional=True)
    assert site.module(state="confirmed")["changed"]
    assert json.loads(site.node.sh(f"cat {record}"))["confirm_by"] == 0
    assert site.node.sh(f"{GUARD} lift") == "Network isolation has been removed.\n"
    assert site.passes("client", "node", 5696)


@pytest.mark.parametrize(
    ("broken", "said"),
    [
        ("iptables", "neither nft nor iptables"),
        ("ip6tables-nft-restore", "ip6tables"),
        ("systemctl", "systemctl"),
    ],
)
def test_a_node_that_cannot_be_isolated_is_left_as_it_was(site_with: Any, broken: str, said: str) -> None:
    site = site_with("iptables-nft")
    before = site.rules()
    site.node.sh(f"ln -sf /bin/false /usr/local/sbin/{broken}")
    result = site.isolate()
    assert result["failed"]
    assert said in result["msg"]
    assert "docs/options/isolation.md" in result["remedy"]
    assert site.rules() == before
    assert site.node.sh("find /var/lib/kmsops /etc/systemd/system -type f") == ""


def test_a_node_whose_interface_is_taken_for_that_of_a_pod_is_refused(site_with: Any) -> None:
    result = site_with("nft").isolate(appliance={"pod_interfaces": "cni eth"})
    assert result["error_code"] == "NOT_ISOLATED" and "dsm_appliance.pod_interfaces" in result["remedy"]


def test_the_port_of_the_session_stays_open_and_its_client_is_named(site_with: Any) -> None:
    site = site_with("nft")
    with pytest.MonkeyPatch.context() as environment:
        environment.setenv("SSH_CONNECTION", "192.0.2.11 40000 192.0.2.1 2222")
        assert site.isolate()["other_client"] == "192.0.2.11"
    assert site.passes("client", "node", 2222)
    assert not site.passes("client", "node", 443)


def start_keepalived(place: Any, directory: Path, priority: int) -> None:
    name = directory / f"keepalived{place.pid}"
    instances = [
        f"vrrp_instance v{version} {{\nversion 3\ninterface eth0\nvirtual_router_id 51\nadvert_int 0.1\n"
        f"priority {priority}\nvirtual_ipaddress {{\n{address}\n}}\n}}\n"
        for version, address in VIRTUAL.items()
    ]
    Path(f"{name}.conf").write_text("".join(instances))
    place.start("keepalived", "-n", "-P", "-G", "-f", f"{name}.conf", "-p", f"{name}.pid", "-r", f"{name}.vrrp")


def held_by(place: Any) -> int:
    addresses = place.sh("ip -o addr")
    return sum(f" {address}/" in addresses for address in VIRTUAL.values())


def test_a_node_that_stays_alone_leaves_the_virtual_address_to_production(site: Any, tmp_path: Path) -> None:
    site.isolate(peers=[], appliance={"recovery_address": "192.0.2.12"})
    start_keepalived(site.node, tmp_path, priority=100)
    until(lambda: held_by(site.node) == 2)
    start_keepalived(site.outside, tmp_path, priority=150)
    until(lambda: held_by(site.node) == 0)
    for address in ("224.0.0.18", "192.0.2.12"):
        with site.node.socket(4, socket.SOCK_RAW, VRRP) as sender, pytest.raises(PermissionError):
            sender.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
            sender.sendto(bytes(12), (address, 0))


def test_peers_agree_on_who_holds_their_virtual_address_and_reach_it(site: Any, tmp_path: Path) -> None:
    site.isolate(appliance={"recovery_address": "192.0.2.14/24"})
    assert site.passes("pod", "hsm", 443)
    assert not site.passes("pod", "production", 443)
    start_keepalived(site.outside, tmp_path, priority=100)
    until(lambda: held_by(site.outside) == 2)
    start_keepalived(site.node, tmp_path, priority=150)
    until(lambda: (held_by(site.node), held_by(site.outside)) == (2, 0))


def save_and_load(site: Any) -> tuple[str, str]:
    """Return the commands with which a service saves the rules, and loads them at a boot."""
    if site.program == "nft":
        saving = "(nft list table inet kmsops; nft list table inet other) >/etc/nftables.conf"
        return f"nft add table inet other; {saving}", "nft -f /etc/nftables.conf"
    files = {program: f"/etc/iptables/rules.v{version}" for version, program in site.iptables.items()}
    saving = "; ".join(f"{program}-save -c >{path}; chmod 640 {path}" for program, path in files.items())
    return f"mkdir -p /etc/iptables; {saving}", "; ".join(f"{one}-restore -w <{path}" for one, path in files.items())


def test_saved_rules_do_not_come_back_and_those_of_others_do(site: Any) -> None:
    save, load = save_and_load(site)
    site.isolate()
    site.node.sh(f"{save}; echo 'iptables -t mangle -D PREROUTING -j KMSOPS-IN' >/etc/iptables.sh")
    assert site.module(state="absent")["note"] == ""
    site.node.sh(load)
    assert "kmsops" not in site.rules().lower()
    assert ("table inet other" if site.program == "nft" else "MASQUERADE") in site.rules()
    assert site.node.sh("find /etc/iptables -type f ! -perm 640 || true") == ""
    assert "KMSOPS-IN" in site.node.sh("cat /etc/iptables.sh")
    assert not site.module(state="absent")["changed"]


def test_rules_that_came_back_without_the_service_are_lifted(site: Any) -> None:
    save, load = save_and_load(site)
    site.isolate()
    site.node.sh(f"{save}; {GUARD} lift; {load}".replace("/etc/", "/run/"))
    assert site.module(state="absent", _ansible_check_mode=True)["changed"]
    assert "kmsops" in site.rules().lower()
    assert site.module(state="absent")["changed"]
    assert "kmsops" not in site.rules().lower()


def test_chains_of_iptables_that_nft_has_saved_are_taken_out(site_with: Any) -> None:
    site = site_with("iptables-nft")
    site.isolate()
    site.node.sh("/usr/sbin/nft list ruleset >/etc/nftables.conf")
    site.module(state="absent")
    assert site.node.sh("cat /etc/nftables.conf").split() == site.node.sh("/usr/sbin/nft list ruleset").split()


def test_a_saved_file_that_cannot_be_changed_is_named_and_the_node_is_opened(site_with: Any) -> None:
    site = site_with("iptables-legacy")
    site.isolate()
    site.node.sh(f"{save_and_load(site)[0]}; mount --bind -o ro /etc/iptables /etc/iptables")
    assert "/etc/iptables/rules.v4 contains the isolation rules" in site.module(state="absent")["note"]
    assert site.passes("client", "node", 5696)


def test_a_look_at_the_rules_takes_no_lock_of_iptables(site_with: Any) -> None:
    site = site_with("iptables-legacy")
    site.isolate()
    assert site.node.sh(f"rm /run/xtables.lock; {GUARD} load; find /run -name xtables.lock") == ""


def test_only_another_program_restarts_the_service(site_with: Any) -> None:
    site = site_with("nft")
    site.isolate()
    site.isolate(peers=[])
    site.node.sh("echo '# of an earlier release' >>/var/lib/kmsops/firewall/guard.py")
    site.isolate()
    assert site.node.sh("cat /var/lib/systemctl.log").split() == ["enable", "restart", "start", "enable", "restart"]

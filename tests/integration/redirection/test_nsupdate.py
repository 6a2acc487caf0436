# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step ``nsupdate`` against a real BIND, which talks to nobody else."""

from __future__ import annotations

import base64
import runpy
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import dns.query
import dns.rrset
import dns.zone
import pytest
from ready_files import ROLE, SERVICE, Controller, Played, closed_port, free_port, node, running

SECRET = base64.b64encode(b"pl4nted secret of the TSIG key 1").decode()
OTHER_SECRET = base64.b64encode(b"pl4nted secret of the TSIG key 2").decode()
OLD = [node("old1", "192.0.2.11"), node("old2", "2001:db8::12")]
DR1, SPARE = node("dr1", "198.51.100.21"), node("spare1", "198.51.100.22")
PRODUCTION = ["300 A 192.0.2.11", "300 AAAA 2001:db8::12"]
CONFIGURATION = """
options {{
    directory "{directory}";
    pid-file none;
    session-keyfile none;
    listen-on port {port} {{ 127.0.0.1; }};
    listen-on-v6 {{ none; }};
    recursion no;
    dnssec-validation no;
    notify no;
    allow-transfer {{ 127.0.0.1; }};
}};
controls {{ }};
key dr {{ algorithm hmac-sha256; secret "{secret}"; }};
key other {{ algorithm hmac-sha512; secret "{other_secret}"; }};
zone example.test {{ type primary; file "example.test"; allow-update {{ key dr; }}; }};
zone policy.test {{ type primary; file "policy.test"; update-policy {{ grant other name dsm.policy.test A; }}; }};
zone full.test {{ type primary; file "full.test"; journal "missing/journal"; allow-update {{ key dr; }}; }};
"""
ZONE = """$TTL 300
@ SOA ns hostmaster 1 3600 600 86400 60
@ NS ns
ns A 127.0.0.1
dsm A 192.0.2.11
dsm AAAA 2001:db8::12
alias CNAME dsm
slow 86400 A 192.0.2.11
slow 86400 A 192.0.2.12
"""
OTHER_KEY = {"key_name": "other", "key_secret": OTHER_SECRET, "key_algorithm": "HMAC-SHA512"}


@dataclass
class Bind:
    controller: Controller
    port: int

    def play(self, nodes: list[Any], trial: bool = False, service_name: str = SERVICE, **settings: Any) -> Played:
        # As dnssec-keygen prints it, and a vault keeps it
        pasted = f"{SECRET[:20]} {SECRET[20:]}\n"
        settings = {"server": "127.0.0.1", "port": self.port, "key_name": "dr", "key_secret": pasted, **settings}
        step = {"tasks": "nsupdate", "settings": settings}
        played = self.controller.play(step, nodes, trial=trial, service_name=service_name)
        assert SECRET[:20] not in played.output and SECRET[20:] not in played.output
        return played

    def zone(self, name: str = "example.test") -> dns.zone.Zone:
        zone = dns.zone.Zone(name)
        dns.query.inbound_xfr("127.0.0.1", zone, port=self.port, lifetime=60)
        return zone

    def records(self, name: str = "dsm", zone: str = "example.test") -> list[str]:
        return sorted(f"{found.ttl} {found.rdtype.name} {value}" for found in self.zone(zone)[name] for value in found)

    def is_untouched(self) -> bool:
        return self.zone().get_soa().serial == 1


@pytest.fixture
def bind(controller: Controller, tmp_path: Path) -> Iterator[Bind]:
    port, log, file = free_port(), tmp_path / "named.log", tmp_path / "named.conf"
    file.write_text(CONFIGURATION.format(directory=tmp_path, port=port, secret=SECRET, other_secret=OTHER_SECRET))
    for zone in ("example.test", "policy.test", "full.test"):
        (tmp_path / zone).write_text(ZONE)
    with running(["named", "-g", "-4", "-n", "1", "-c", str(file)], log, lambda: " running\n" in log.read_text()):
        yield Bind(controller, port)


def test_the_name_gets_the_new_address_and_loses_both_old_ones(bind: Bind) -> None:
    assert bind.play([DR1]).problem == ""
    assert bind.records() == ["60 A 198.51.100.21"]


def test_a_trial_stores_a_change_leaves_only_a_new_serial_and_names_a_long_ttl(bind: Bind) -> None:
    before = bind.zone()
    played = bind.play([DR1], trial=True, record="slow.example.test")
    assert (played.problem, played.changed) == ("", False)
    assert "slow.example.test has a TTL of 86400 seconds" in played.output
    assert "stores a change to" not in played.output
    after = bind.zone()
    assert after.get_soa().serial == 3
    changed = set(after.to_text().splitlines()) ^ set(before.to_text().splitlines())
    assert [line.split()[3] for line in changed] == ["SOA", "SOA"]


def test_a_trial_finds_a_server_that_takes_the_key_and_cannot_store_a_change(bind: Bind) -> None:
    assert "SERVFAIL. Fix: check the server's log" in bind.play([DR1], True, record="dsm.full.test").problem
    assert bind.records(zone="full.test") == PRODUCTION


def test_a_trial_never_undoes_what_somebody_has_written_meanwhile(bind: Bind) -> None:
    login = {"server": "127.0.0.1", "port": bind.port, "key_name": "dr", "key_secret": SECRET}
    script = runpy.run_path(str(ROLE / "files" / "try_dns_update.py"))
    name = script["Name"]({**login, "key_algorithm": "hmac-sha256", "zone": "example.test", "record": f"{SERVICE}."})
    outdated = dns.rrset.from_text(f"{SERVICE}.", 300, "IN", "A", "192.0.2.99")
    assert not script["change_and_restore"](name, "A", outdated)
    assert not name.remove_nothing("AAAA")
    assert bind.is_untouched()


def test_a_trial_finds_a_key_that_may_not_update_the_zone(bind: Bind) -> None:
    assert "REFUSED. Fix: allow this key" in bind.play([DR1], trial=True, **OTHER_KEY).problem


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_it_can_be_repeated_adds_members_and_leads_home(bind: Bind) -> None:
    assert bind.play([DR1]).changed
    repeated = bind.play([DR1])
    assert (repeated.problem, repeated.changed) == ("", False)
    assert bind.play([DR1, SPARE]).problem == ""
    assert bind.records() == ["60 A 198.51.100.21", "60 A 198.51.100.22"]
    assert bind.play(OLD, ttl=300).problem == ""
    assert bind.records() == PRODUCTION


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_settings_replace_the_name_and_the_addresses(bind: Bind) -> None:
    settings = {"zone": "example.test", "record": "new.example.test", "addresses": "2001:db8::1, 2001:db8::2"}
    assert bind.play([DR1], server="localhost", **settings).problem == ""
    assert bind.records("new") == ["60 AAAA 2001:db8::1", "60 AAAA 2001:db8::2"]
    assert bind.records() == PRODUCTION


@pytest.mark.slow(reason="runs plain Ansible against a real server")
@pytest.mark.parametrize(
    ("trial", "settings", "said"),
    [
        (True, {"key_secret": OTHER_SECRET}, "Fix: check key_secret"),
        (False, {"key_secret": OTHER_SECRET, "zone": "example.test"}, "Fix: check key_secret"),
        (True, {"key_secret": SECRET[:-3]}, "set key_secret to the Base64-encoded key"),
        (True, {"key_name": "expired"}, "that the server still has this key"),
        (True, {"key_algorithm": "hmac-md5"}, "check key_name and key_algorithm"),
        (True, {"record": "typo.example.test"}, "typo.example.test has no A or AAAA record"),
        (True, {"record": "alias.example.test"}, "alias.example.test is a CNAME"),
        (False, {"record": "alias.example.test"}, "alias.example.test is a CNAME"),
        (True, {"record": "dsm.unknown.test"}, "set server to the zone's primary server"),
        (True, {"record": "dsm.unknown.test", "zone": "unknown.test"}, "returned NOTAUTH"),
        (False, {"service_name": ""}, "set dsm_service_name"),
    ],
)
def test_what_cannot_work_is_named_and_changes_nothing(
    bind: Bind, trial: bool, settings: dict[str, Any], said: str
) -> None:
    assert said in bind.play([DR1], trial, **settings).problem
    assert bind.is_untouched()


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_a_trial_finds_a_server_that_is_down(bind: Bind) -> None:
    with closed_port() as port:
        assert "check the server and port settings" in bind.play([DR1], trial=True, port=port).problem


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_an_old_address_that_the_key_may_not_remove_fails_the_trial_and_the_step(bind: Bind) -> None:
    assert "returned REFUSED" in bind.play([DR1], trial=True, record="dsm.policy.test", **OTHER_KEY).problem
    assert bind.records(zone="policy.test") == PRODUCTION
    assert "returned REFUSED" in bind.play([DR1], record="dsm.policy.test", **OTHER_KEY).problem
    assert bind.records(zone="policy.test") == PRODUCTION

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step ``route53`` against moto.

It computes wrong signatures for requests that read Route 53, so it can refuse a key, but not check a secret or rights.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import boto3
import pytest
from botocore.config import Config
from ready_files import SERVICE, Controller, Played, closed_port, free_port, listens, node, running

OLD = [node("old1", "192.0.2.11"), node("old2", "2001:db8::12")]
DR1, SPARE = node("dr1", "198.51.100.21"), node("spare1", "198.51.100.22")
PRODUCTION = ["300 A 192.0.2.11", "300 AAAA 2001:db8::12"]
REGION = "us-east-1"
#: With the line breaks that a vault keeps
KEY = {"access_key": "AKIAMADEUPFORTHETEST\n", "secret_key": "pl4nted-secret\n", "session_token": "pl4nted-token\n"}


def simple(name: str, kind: str, value: str, **more: Any) -> dict[str, Any]:
    return {"Name": f"{name}.example.test.", "Type": kind, "TTL": 300, "ResourceRecords": [{"Value": value}], **more}


RECORDS = [
    simple("dsm", "A", "192.0.2.11"),
    simple("dsm", "AAAA", "2001:db8::12"),
    simple("cname", "CNAME", SERVICE),
    simple("weighted", "A", "192.0.2.11", SetIdentifier="production", Weight=100),
    {
        "Name": "alias.example.test.",
        "Type": "A",
        "AliasTarget": {"HostedZoneId": "Z1", "DNSName": SERVICE, "EvaluateTargetHealth": False},
    },
]


@dataclass
class Moto:
    controller: Controller
    port: int

    def client(self) -> Any:
        session = boto3.Session("made-up", "made-up", region_name=REGION)
        return session.client("route53", endpoint_url=f"http://127.0.0.1:{self.port}", config=Config(proxies={}))

    def add_zone(self, **private: Any) -> str:
        route53 = self.client()
        zone = route53.create_hosted_zone(Name="example.test.", CallerReference=str(private), **private)["HostedZone"]
        changes = [{"Action": "CREATE", "ResourceRecordSet": record} for record in RECORDS]
        route53.change_resource_record_sets(HostedZoneId=zone["Id"], ChangeBatch={"Changes": changes})
        return zone["Id"]

    def play(self, nodes: list[Any], trial: bool = False, **settings: Any) -> Played:
        settings = {"zone": "example.test", "endpoint_url": f"http://127.0.0.1:{self.port}", **KEY, **settings}
        played = self.controller.play({"tasks": "route53", "settings": settings}, nodes, trial=trial)
        assert "pl4nted" not in played.output
        return played

    def refuse_unknown_keys(self) -> None:
        with closing(HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.request("POST", "/moto-api/reset-auth", "0", {"Content-Type": "text/plain"})
            assert connection.getresponse().status == 200

    def everything(self, zone: str) -> list[dict[str, Any]]:
        return self.client().list_resource_record_sets(HostedZoneId=zone)["ResourceRecordSets"]

    def records(self, zone: str) -> list[str]:
        found = [record for record in self.everything(zone) if record["Name"] == f"{SERVICE}."]
        return sorted(f"{one['TTL']} {one['Type']} {item['Value']}" for one in found for item in one["ResourceRecords"])


@pytest.fixture
def moto(controller: Controller, tmp_path: Path) -> Iterator[Moto]:
    port = free_port()
    argv = [sys.executable, "-m", "moto.server", "--host", "127.0.0.1", "--port", str(port)]
    with running(argv, tmp_path / "moto.log", lambda: listens(port)), closed_port() as nowhere:
        # A task that lost endpoint_url would otherwise ask Amazon.
        controller.environment = {"AWS_ENDPOINT_URL": f"http://127.0.0.1:{nowhere}", "AWS_DEFAULT_REGION": REGION}
        yield Moto(controller, port)


def test_a_trial_changes_nothing_and_a_failover_replaces_both_old_addresses(moto: Moto) -> None:
    zone = moto.add_zone()
    tried = moto.play([DR1], trial=True)
    assert (tried.problem, tried.changed) == ("", False)
    assert "Not tested: that the key is allowed to change dsm.example.test in Route 53" in tried.output
    assert moto.records(zone) == PRODUCTION
    assert moto.play([DR1]).problem == ""
    assert moto.records(zone) == ["60 A 198.51.100.21"]


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_it_can_be_repeated_adds_members_and_leads_home(moto: Moto) -> None:
    zone = moto.add_zone()
    assert moto.play([DR1]).changed
    repeated = moto.play([DR1])
    assert (repeated.problem, repeated.changed) == ("", False)
    assert moto.play([DR1, SPARE]).problem == ""
    assert moto.records(zone) == ["60 A 198.51.100.21", "60 A 198.51.100.22"]
    # moto refuses to create a record that it has had before, so this one gets another TTL.
    assert moto.play(OLD, ttl=120).problem == ""
    assert moto.records(zone) == ["120 A 192.0.2.11", "120 AAAA 2001:db8::12"]


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_a_private_zone_is_told_from_the_public_one(moto: Moto) -> None:
    public = moto.add_zone()
    private = moto.add_zone(HostedZoneConfig={"PrivateZone": True}, VPC={"VPCRegion": REGION, "VPCId": "vpc-1"})
    assert moto.play([DR1], private_zone=True, addresses=["203.0.113.5"]).problem == ""
    assert (moto.records(public), moto.records(private)) == (PRODUCTION, ["60 A 203.0.113.5"])


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_of_two_zones_with_one_name_a_step_has_to_name_one(moto: Moto) -> None:
    first, second = (
        moto.add_zone(HostedZoneConfig={"PrivateZone": True}, VPC={"VPCRegion": REGION, "VPCId": network})
        for network in ("vpc-1", "vpc-2")
    )
    assert "Route 53 has 2 zones named example.test" in moto.play([DR1], trial=True, private_zone=True).problem
    tried = moto.play([DR1], trial=True, hosted_zone_id=second)
    assert tried.problem == ""
    assert f"not changed by any step: example.test ({first.rpartition('/')[2]})" in tried.output
    assert moto.play([DR1], hosted_zone_id=second).problem == ""
    assert (moto.records(first), moto.records(second)) == (PRODUCTION, ["60 A 198.51.100.21"])


@pytest.mark.slow(reason="runs plain Ansible against a real server")
@pytest.mark.parametrize(
    ("trial", "settings", "said"),
    [
        (True, {"zone": "other.test", "record": "dsm.other.test"}, "Zone other.test. does not exist"),
        (True, {"record": "typo.example.test"}, "typo.example.test has no A or AAAA record"),
        (True, {"record": "cname.example.test"}, "cname.example.test is a CNAME"),
        (True, {"record": "weighted.example.test"}, "weighted.example.test has a routing policy"),
        (False, {"record": "alias.example.test"}, "alias.example.test is an alias"),
        (False, {"record": "192.0.2.1"}, "192.0.2.1 is an address"),
    ],
)
def test_what_cannot_work_is_named_and_changes_nothing(
    moto: Moto, trial: bool, settings: dict[str, Any], said: str
) -> None:
    zone = moto.add_zone()
    before = moto.everything(zone)
    assert said in moto.play([DR1], trial, **settings).problem
    assert moto.everything(zone) == before


@pytest.mark.slow(reason="runs plain Ansible against a real server")
def test_a_trial_finds_a_key_that_is_refused(moto: Moto) -> None:
    moto.add_zone()
    moto.refuse_unknown_keys()
    problem = moto.play([DR1], trial=True).problem
    assert "when calling the ListHostedZones operation" in problem
    assert "Fix: check the key" in problem

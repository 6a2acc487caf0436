# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""After the first day the store has the record of a passed rehearsal, and after the failover the DR node serves."""

from __future__ import annotations

import json
import os
import pathlib

PLACE = pathlib.Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "first-day", "controller")


def test_the_rehearsal_passed(host, of):
    of("store")
    with host.sudo():
        (path,) = host.run("ls /srv/dsm-store/*/drills/drill-*.json").stdout.split()
        drill = json.loads(host.file(path).content_string)
    assert drill["result"] == "passed" and drill["proved"] and drill["differences"] == []


def test_the_new_cluster_was_not_trusted(of):
    of("dr1")
    answers = PLACE / "appliance-test.json"
    (port,) = json.loads(answers.read_text(encoding="utf-8"))["hosts"]["dr1"]["ports"]
    assert port["is_api"] and port["failure"]


def test_the_answers_of_the_appliances_lack_the_password_of_their_database(of):
    of("dr1")
    for name in ("appliance-answers.json", "appliance-test.json"):
        assert "stand-in-jmx-password" not in (PLACE / name).read_text(encoding="utf-8")


def test_every_command_ran_as_often_as_it_had_to_and_no_more(commands):
    """The page tests the node, prepares it and rehearses. Then comes the failover."""
    ran = [name for name in commands("dr1") if name in ("create", "join", "reset")]
    assert ran == ["create", "reset", "join", "reset", "create", "reset", "create"]


def test_the_recovery_serves_with_a_config_yaml_of_its_own(host, of):
    of("dr1")
    ask = "curl --cacert /etc/standin/tls/ca.crt -s -o /dev/null -w '%{http_code}' https://PLACE/sys/v1/health"
    expected = {"dr1:8443": "204", "dr1:443": "000", "dsm.lab.test:443": "204", "dsm.lab.test:8443": "000"}
    assert {place: host.run(ask.replace("PLACE", place)).stdout for place in expected} == expected
    with host.sudo():
        assert "virtual_ip: 10.66.9.100" in host.file("/home/administrator/config.yaml").content_string

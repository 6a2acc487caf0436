# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""After the first day the store has the record of a passed rehearsal, and after the failover the DR node serves."""

from __future__ import annotations

import json
import pathlib
import subprocess

LAB = pathlib.Path(__file__).resolve().parents[3] / "lab" / "lab"
REPORTS = "~/dsm-reports/dsm.lab.test"


def run_on_controller(script: str) -> subprocess.CompletedProcess[str]:
    argv = [str(LAB), "controller", "sh", "-c", script]
    return subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)


def test_the_controller_has_no_route_to_a_host(host):
    address = host.ansible.get_variables()["lab_address"]
    assert "Network is unreachable" in run_on_controller(f"ip route get {address}").stderr


def test_the_inventory_has_fqdns(of):
    of("dr1")
    assert " dr1.lab.test:" in run_on_controller("cat inventory/hosts.yml").stdout


def test_the_account_of_the_recovery_is_confined(host, of):
    of("store")
    with host.sudo():
        settings = host.check_output("sshd -T -C user=dsmbackup,host=dr1,addr=10.66.9.11").splitlines()
    assert {"chrootdirectory /home/dsmbackup", "forcecommand internal-sftp"} <= set(settings)


def test_the_recovery_account_has_a_drop_in_rule_and_an_owner(host, of):
    of("store")
    with host.sudo():
        assert host.file("/etc/ssh/sshd_config.d/50-kmsops-recovery-dsmbackup.conf").contains("Match User dsmbackup")
        assert not host.file("/etc/ssh/sshd_config").contains("dsmbackup")
        (cluster_id,) = host.check_output("cd /srv/dsm-store && ls -d */store.json | cut -d/ -f1").split()
    assert f"kmsops-owner(cluster={cluster_id} " in host.user("dsmbackup").gecos


def test_the_rehearsal_has_a_report(of):
    of("dr1")
    assert "</html>" in run_on_controller(f"cat {REPORTS}/drill-*.html").stdout


def test_the_rehearsal_passed(host, of):
    of("store")
    with host.sudo():
        (path,) = host.run("ls /srv/dsm-store/*/drills/drill-*.json").stdout.split()
        drill = json.loads(host.file(path).content_string)
    assert drill["result"] == "passed" and drill["proved"] and drill["differences"] == []


def test_the_new_cluster_was_not_trusted(of):
    of("dr1")
    answers = run_on_controller(f"cat {REPORTS}/appliance-test.json").stdout
    (port,) = json.loads(answers)["hosts"]["dr1.lab.test"]["ports"]
    assert port["is_api"] and port["failure"]


def test_the_answers_of_the_appliances_lack_the_password_of_their_database(of):
    of("dr1")
    answers = run_on_controller(f"cat appliance-answers.json {REPORTS}/appliance-test.json")
    assert answers.returncode == 0 and "stand-in-jmx-password" not in answers.stdout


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

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Production is at home with all its copies, and the other nodes stand by."""

from __future__ import annotations

import json
import re

HOME = ("dc1-n1", "dc2-n1", "dc3-n1")


def test_only_the_nodes_at_home_are_members_and_have_copies(host, of):
    of(HOME[0])
    with host.sudo():
        nodes = host.check_output("kubectl --kubeconfig=/etc/kubernetes/admin.conf get nodes --output=name")
        (copies,) = re.findall(r"dsm -> .*\{(.*)\}", host.check_output("nodetool describecluster"))
    assert nodes.split() == [f"node/{name}" for name in HOME]
    assert sorted(copies.split(", ")) == ["dc1=1", "dc2=1", "dc3=1"]


def test_the_nodes_that_left_are_wiped(host, of):
    of("dr1", "spare1", "spare2")
    with host.sudo():
        assert not host.file("/var/lib/cassandra/data").exists


def test_the_dr_node_was_wiped_once_after_each_use(commands):
    """It was prepared, recovered, and rehearsed on as the readiness report asked."""
    member, restored = ["join", "reset"], ["create", "restore-all", "reset"]
    ran = [one for one in commands("dr1") if one in member + restored]
    assert ran == member + restored + restored


def test_clients_were_served_before_a_node_joined(events):
    kinds = [event["kind"] for event in events]
    assert kinds.index("accepted") < kinds.index("expanded")


def test_the_record_of_the_recovery_reaches_to_served_clients(host, of):
    of("store")
    with host.sudo():
        served = json.loads(host.check_output("sh -c 'cat /srv/dsm-store/*/drills/recovery-*.json'"))["served"]
    assert served["complete"]
    assert served["seconds"] == served["vendor"] + served["site"] + served["own"]

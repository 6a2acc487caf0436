# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``create_recovery_account`` takes from the inventory, and what it and ``check_setup`` say."""

from __future__ import annotations

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import recovery_account


def test_an_old_scp_is_named_only_if_the_rule_refuses_it() -> None:
    printed = {"old": "OpenSSH_8.9p1 Ubuntu-3", "new": "OpenSSH_10.0p2", "silent": None}
    hosts = {name: {"__dsm_ssh_release": {"stdout": text}} for name, text in printed.items()}
    (note,) = recovery_account.list_scp_notes(hosts, hosts, {"is_sftp_only": True})
    assert "on old (8.9) does not use SFTP; the scp version on silent is unknown." in note
    assert recovery_account.list_scp_notes(hosts, hosts, {"is_sftp_only": False}) == []


def test_a_missing_rule_matters_once_the_account_exists() -> None:
    assert recovery_account.list_confinement_notes({"exists": True, "after": "Match User dsm"})
    assert not recovery_account.list_confinement_notes({"exists": False, "after": "Match User dsm"})
    assert not recovery_account.list_confinement_notes({"exists": True, "after": ""})


def test_the_destination_is_that_of_the_dr_node_and_the_audit_log_counts_as_production() -> None:
    scp = {"server_ip": "203.0.113.50", "username": "dsm", "path": "/home/dsm/recovery"}
    hosts = {
        "store": {"ansible_host": "203.0.113.50"},
        "dr": {"dsm_address": "203.0.113.11", "dsm_recovery_backup": {"scp": scp}},
        "member": {"dsm_audit_backup": {"scp": scp}},
    }
    assert recovery_account.read_account_options(hosts, "store", ["dr"], ["member"]) == {
        "reasons": [],
        "scp": scp,
        "host_names": ["store", "203.0.113.50"],
        "clients": ["203.0.113.11"],
        "cluster": {},
        "production": [scp],
    }

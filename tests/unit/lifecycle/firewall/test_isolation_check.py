# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The isolation check probes all endpoints of production at once, and finds a service that points to this node."""

from __future__ import annotations

import threading

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.own_membership import ConnectionAttempt
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.firewall import isolation_check

ADDRESSES = ("192.0.2.11", "192.0.2.12", "192.0.2.13")
ISOLATION = {"production_endpoints": [{"address": address, "port": 443} for address in ADDRESSES], "timeout": 3}


@pytest.mark.parametrize("alive", ADDRESSES)
def test_one_endpoint_that_answers_is_enough_to_refuse(monkeypatch, alive):
    def probe(address, port, _seconds):
        return ConnectionAttempt(address, port, "open" if address == alive else "silent")

    monkeypatch.setattr(isolation_check, "try_connection", probe)
    reasons = isolation_check.probe_isolation(ISOLATION, ["198.51.100.7"])
    assert [reason.code for reason in reasons] == ["NOT_ISOLATED"]
    assert alive in reasons[0].message


def test_no_probe_waits_for_another(monkeypatch):
    """A dead endpoint only fails after its timeout, and three of them must not take three times as long."""
    together = threading.Barrier(len(ADDRESSES))

    def probe(address, port, _seconds):
        together.wait(timeout=30)  # raises an error unless all endpoints are probed at once
        return ConnectionAttempt(address, port, "silent")

    monkeypatch.setattr(isolation_check, "try_connection", probe)
    assert isolation_check.probe_isolation(ISOLATION, ["198.51.100.7"]) == []


@pytest.fixture
def silence(monkeypatch):
    """No endpoint responds, and only one name has an address."""
    monkeypatch.setattr(
        isolation_check, "try_connection", lambda address, port, _seconds: ConnectionAttempt(address, port, "silent")
    )
    monkeypatch.setattr(
        isolation_check, "resolve_host_name", lambda name: ["192.0.2.60"] if name == "dsm.example.com" else []
    )


@pytest.mark.parametrize(
    "service",
    [
        {"service_address": "192.0.2.60/26"},
        {"service_address": "::ffff:192.0.2.60"},
        {"service_address": "2001:DB8:0::60"},
        {"service_address": "[2001:db8::60]"},
        {"service_address": "dsm.example.com"},
        {"service_name": "dsm.example.com"},
        {"service_name": "192.0.2.60"},
    ],
)
def test_a_service_that_leads_here_is_found_however_it_is_written(silence, service):
    reasons = isolation_check.probe_isolation({**ISOLATION, **service}, ["192.0.2.60", "2001:db8::60"])
    assert [reason.code for reason in reasons] == ["SERVICE_LEADS_HERE"]
    assert isolation_check.probe_isolation({**ISOLATION, **service}, ["192.0.2.6", "2001:db8::6"]) == []


@pytest.mark.parametrize("is_recovery", [False, True])
def test_only_a_recovery_may_be_where_the_service_leads(silence, is_recovery):
    isolation = {**ISOLATION, "service_name": "dsm.example.com"}
    (reason,) = isolation_check.probe_isolation(isolation, ["192.0.2.60"], is_recovery)
    assert reason.is_accepted(["SERVICE_LEADS_HERE"]) is is_recovery


def test_a_service_address_that_cannot_be_looked_for_is_refused(silence):
    reasons = isolation_check.probe_isolation({**ISOLATION, "service_address": "192.0.2.600"}, ["192.0.2.60"])
    assert [(reason.code, reason.is_hard) for reason in reasons] == [("SERVICE_ADDRESS_INVALID", True)]


def test_the_silence_of_a_name_without_an_address_proves_nothing(monkeypatch):
    monkeypatch.setattr(
        isolation_check,
        "try_connection",
        lambda address, port, _seconds: ConnectionAttempt(address, port, "unresolved"),
    )
    reasons = isolation_check.probe_isolation(ISOLATION, ["198.51.100.7"])
    assert [(reason.code, reason.is_hard) for reason in reasons] == [("ISOLATION_UNPROVED", False)]


def test_a_host_that_was_a_node_of_production_is_not_asked_for_itself(monkeypatch):
    monkeypatch.setattr(
        isolation_check, "try_connection", lambda address, port, _seconds: ConnectionAttempt(address, port, "refused")
    )
    assert isolation_check.probe_isolation(ISOLATION, ["198.51.100.7"])[0].code == "ISOLATION_UNPROVED"
    assert isolation_check.probe_isolation(ISOLATION, ADDRESSES) == []

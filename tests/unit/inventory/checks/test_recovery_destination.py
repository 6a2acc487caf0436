# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a restored cluster would deliver its backups."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import recovery_destination
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks.recovery_destination import (
    DeliveryPlaces,
    DestinationHost,
)

LANDING, STORE = "192.0.2.50", "203.0.113.50"
PRODUCTION = {"name": "landing", "address": LANDING, "user": "dsm", "path": "/home/dsm/backup/*"}
PLACES = DeliveryPlaces([PRODUCTION], DestinationHost(("store1", STORE)), [DestinationHost(("landing", LANDING))])
BUCKET = {"bucket": {"type": "s3", "name": "recovered"}, "path": "/new/*"}
TO_A_BUCKET = {"cron_schedule": "10 * * * *", "settings": {"s3": {"bucket": "recovered"}}}


def backup(server: str = STORE, path: str = "/home/dsm/recovery", **scp: Any) -> dict[str, Any]:
    login = {"authmode": "password", "username": "dsm", "password": "hunter2"}
    return {"cron_schedule": "10 * * * *", "scp": {"server_ip": server, "path": path, **login, **scp}}


def given(**changes: Any) -> dict[str, Any]:
    """The variables of the guide. The keywords lack ``dsm_recovery_``."""
    recovery = {"backup": backup(), "sources": [{"path": "/home/dsm/recovery/*"}], **changes}
    named = {f"dsm_recovery_{name}": value for name, value in recovery.items()}
    return {"dsm_backup": backup(LANDING, "/home/dsm/backup", password=None), **named}


def risks(variables: dict[str, Any], places: DeliveryPlaces = PLACES) -> list[str]:
    return [reason.code for reason in recovery_destination.check_recovery_destination(variables, places)]


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"backup": backup(path="/home/dsm/recovery/")},
        {"backup": backup("store1.example.test")},
        {"backup": backup(path="recovery", authmode="passwordless", password=None)},
        {"backup": backup(path="/incoming"), "sources": [{"path": "/srv/dsm-drop/incoming/*"}]},
        {"sources": [{"path": "/other/*"}, {"path": "/home/*/recovery/*/*", "layout": "per_node"}]},
        {
            "backup": backup("198.51.100.7"),
            "sources": [{**PRODUCTION, "address": "198.51.100.7", "path": "/home/dsm/recovery/*"}],
        },
        {"backup": TO_A_BUCKET, "sources": [BUCKET]},
    ],
)
def test_a_destination_of_its_own_with_a_source_is_good(changes: dict[str, Any]) -> None:
    assert recovery_destination.check_recovery_backup_settings(given(**changes)) == []
    assert risks(given(**changes)) == []


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ({"backup": None}, "DIRECTORY_REUSED"),
        ({"backup": backup("landing", "/home/dsm/backup/"), "sources": [PRODUCTION]}, "DIRECTORY_REUSED"),
        ({"backup": backup(LANDING), "sources": [{**PRODUCTION, "path": "/home/dsm/recovery/*"}]}, "SAME_DATACENTER"),
        ({"sources": [{"path": "/home/dsm/recovered/*"}]}, "SOURCE_MISSING"),
        ({"sources": [{"path": "/home/dsm/*"}]}, "SOURCE_MISSING"),
        ({"sources": [{"path": "/home/dsm/recovery"}]}, "SOURCE_MISSING"),
        ({"sources": [{**PRODUCTION, "path": "/home/dsm/recovery/*"}]}, "SOURCE_MISSING"),
        ({"backup": backup("198.51.100.7")}, "SOURCE_MISSING"),
        ({"sources": [BUCKET]}, "SOURCE_MISSING"),
        ({"backup": TO_A_BUCKET}, "SOURCE_MISSING"),
    ],
)
def test_what_puts_the_backups_at_risk(changes: dict[str, Any], code: str) -> None:
    assert risks(given(**changes)) == [code]


def test_a_delivery_host_in_another_region_may_serve_both_clusters() -> None:
    variables = given(backup=backup(LANDING), sources=[{**PRODUCTION, "path": "/home/dsm/recovery/*"}])
    assert risks(variables, PLACES._replace(delivery_hosts=[DestinationHost(("landing", LANDING), is_away=True)])) == []


@pytest.mark.parametrize("variables", [given(), given(backup=TO_A_BUCKET, sources=[BUCKET])])
def test_after_a_failover_the_next_recovery_needs_another_place_and_is_not_refused(variables: dict[str, Any]) -> None:
    followed = {**variables, "dsm_backup": variables["dsm_recovery_backup"]}
    assert risks(followed, PLACES._replace(production=[])) == ["DIRECTORY_REUSED"]
    assert recovery_destination.check_recovery_backup_settings(followed) == []


@pytest.mark.parametrize(
    ("changes", "code", "said"),
    [
        ({"backup": None}, "SCP_INCOMPLETE", "its default dsm_backup lacks password"),
        ({"backup": backup(username=None)}, "SCP_INCOMPLETE", "dsm_recovery_backup lacks username"),
        ({"backup": {"scp": backup()["scp"]}}, "CRON_INVALID", "cron_schedule"),
        ({"backup": {"cron_schedule": "10 * * * *"}}, "BACKUP_NOT_CONFIGURED", "specifies no destination"),
        ({"backup": {**backup(), "state": "absent"}}, "BACKUP_NOT_CONFIGURED", "specifies no destination"),
        ({"backup": backup(pasword="hunter2")}, "VARIABLE_UNKNOWN", "has an unknown key: pasword"),
        ({"backup": backup(password=1234)}, "VARIABLE_TYPE", "scp.password"),
        ({"backup": {**backup(), "scp": "store1:/x"}}, "VARIABLE_TYPE", "scp must be a dictionary"),
        ({"backup": "store1:/x"}, "VARIABLE_TYPE", "must be a dictionary"),
        ({"backup": {**backup(), "exclude_auditlog": True}}, "AUDIT_LOG_LOST", "audit log"),
        ({"audit_backup": backup(path="/audit", password="")}, "SCP_INCOMPLETE", "dsm_recovery_audit_backup lacks"),
        ({"audit_backup": backup()}, "AUDIT_AMONG_BACKUPS", "auditBackup"),
        ({"sources": [{"path": "/x/*", "host": "a"}]}, "VARIABLE_UNKNOWN", "has an unknown key: host"),
        ({"sources": [{**BUCKET, "bucket": {"type": "gcs", "name": "b"}}]}, "BUCKET_INVALID", "type"),
    ],
)
def test_what_would_fail_after_the_redirection_is_known_before(changes: dict[str, Any], code: str, said: str) -> None:
    (reason,) = recovery_destination.check_recovery_backup_settings(given(**changes))
    assert reason.code == code and said in reason.message and "hunter2" not in repr(reason)
    risks(given(**changes))


def test_a_source_that_is_the_directory_of_all_backups_is_found() -> None:
    def found(source: dict[str, Any]) -> bool:
        return bool(recovery_destination.check_source_patterns(backup(), [source]))

    assert found({"path": "/home/dsm/recovery"}) and found({"path": "/home/dsm/recovery/"})
    assert found({**BUCKET, "path": "/new/"})
    assert not found({"path": "/home/dsm/recovery/current"}) and not found(BUCKET)


def test_a_recovery_from_the_second_store_is_told_that_its_backups_go_elsewhere() -> None:
    second = DestinationHost(("store2", "198.51.100.9"))
    (note,) = recovery_destination.list_second_store_notes(given(), second)
    assert STORE in note and "point dsm_recovery_backup and dsm_recovery_sources to store2" in note
    assert LANDING in recovery_destination.list_second_store_notes(given(backup=None), second)[0]
    for elsewhere in (backup("198.51.100.9"), backup("store2"), TO_A_BUCKET):
        assert recovery_destination.list_second_store_notes(given(backup=elsewhere), second) == []

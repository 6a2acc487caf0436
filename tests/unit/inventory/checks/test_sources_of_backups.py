# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``check_setup`` finds about buckets, and about backups of the audit log."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.buckets import bucket_settings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import discovery
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import setup_check
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import derived_variables

BACKUP = {"scp": {"server_ip": "192.0.2.50", "username": "dsm", "path": "/home/dsm/backup"}}
SAME = {"scp": {**BACKUP["scp"], "path": "/home/dsm/backup/"}}
S3 = {"type": "s3", "name": "backups"}
CREDENTIALS = {"backups": {"access_key_id": "id", "secret_access_key": "canary"}}


def test_audit_logs_in_the_same_directory_are_found_in_the_inventory_and_in_production() -> None:
    given = {"dsm_backup": BACKUP, "dsm_audit_backup": SAME}
    source = derived_variables.derive_backup_source("landing", given)
    assert source["audit_log"]
    assert [one.code for one in setup_check.check_audit_log_separation([source], given, [])] == ["AUDIT_LOG_IN_BACKUPS"]
    assert setup_check.check_audit_log_separation([source], {}, [{"before": {"backup": BACKUP, "auditBackup": SAME}}])


def test_audit_logs_that_are_kept_apart_are_no_problem() -> None:
    given, everything = {"dsm_backup": BACKUP, "dsm_audit_backup": SAME}, [{"path": "/home/dsm/backup/*"}]
    assert setup_check.check_audit_log_separation(everything, {**given, "dsm_backup_exclude": ["log_*"]}, []) == []
    assert setup_check.check_audit_log_separation([{"path": "/home/dsm/backup/db_*"}], given, []) == []
    assert (
        setup_check.check_audit_log_separation(
            everything, {**given, "dsm_audit_backup": {"scp": {"path": "/audit"}}}, []
        )
        == []
    )


@pytest.mark.parametrize(
    ("bucket", "codes"),
    [
        (S3, []),
        ({**S3, "name": "other"}, ["BUCKET_CREDENTIALS"]),
        ({**S3, "name": "other", "use_instance_role": True}, []),
        ({**S3, "secret_access_key": "canary"}, ["BUCKET_INVALID"]),
        ({**S3, "endpoint": "https://id:canary@s3.example.com"}, ["BUCKET_INVALID"]),
        ({**S3, "proxy": "http://store:canary@proxy:3128"}, ["BUCKET_INVALID"]),
        ({**S3, "proxy": "http://store@proxy:3128"}, ["BUCKET_CREDENTIALS"]),
        ({**S3, "proxy": "http://proxy:3128"}, []),
        ({**S3, "region": "EU (Ireland)"}, ["BUCKET_INVALID"]),
        ({"type": "azure", "name": "backups"}, ["BUCKET_INVALID"]),
        ("s3://backups", ["BUCKET_INVALID"]),
    ],
)
def test_the_settings_of_a_bucket(bucket: Any, codes: list[str]) -> None:
    found = setup_check.check_buckets([{"bucket": bucket, "path": "/*"}], CREDENTIALS, [])
    assert [one.code for one in found] == codes
    assert "canary" not in str(found)


@pytest.mark.parametrize(
    ("listing", "expected"),
    [
        ({"at_sources": [], "notices": []}, []),
        ({"error_code": "BUCKET_DENIED", "msg": "denied", "remedy": "allow it"}, [("BUCKET_DENIED", True)]),
        ({"error_code": "NO_RCLONE", "msg": "no boto3", "remedy": "ship"}, [("NO_RCLONE", False)]),
        ({"rc": 127, "msg": "The module interpreter was not found."}, [("NO_RCLONE", False)]),
        (
            {"notices": [{"code": "TOO_SMALL", "message": "a has 5 bytes"}, {"code": "STRAY_FILE", "message": "b"}]},
            [("TOO_SMALL", False), ("STRAY_FILE", False)],
        ),
    ],
)
def test_what_the_listing_of_a_bucket_has_shown(listing: dict[str, Any], expected: list[tuple[str, bool]]) -> None:
    found = setup_check.check_buckets([{"bucket": S3, "path": "/*"}], CREDENTIALS, [listing])
    assert [(one.code, one.is_hard) for one in found] == expected


def test_only_the_bucket_of_production_should_have_backups() -> None:
    listed = {"/full/*": {"/full/a": "ab" * 32}, "/mistyped/*": {}, "/recovery/*": {}}
    at_sources = [
        {"place": bucket_settings.format_bucket_address(S3), "path": path, "backups": has}
        for path, has in listed.items()
    ]
    production = [{"bucket": S3, "path": "/full/*"}, {"bucket": S3, "path": "mistyped//*"}]
    (found,) = setup_check.check_empty_buckets(production, [{"at_sources": at_sources}])
    assert (found.code, found.is_hard) == ("SOURCE_EMPTY", False)
    assert found.message.endswith("/mistyped/*")


def test_discover_lets_the_store_read_a_bucket_and_keeps_the_audit_section() -> None:
    cluster = {"fingerprint": "ab" * 32, "nodes": [{"name": "dsm1", "addresses": ["192.0.2.11"]}]}
    sections = {"backup": {"cron_schedule": "10 * * * *", "s3": {"key": "(hidden)"}}, "auditBackup": BACKUP}
    node = discovery.DiscoveredHost(
        "dsm1", "", (), {"membership": "member", "cluster": cluster}, {"config": {}, "before": sections}
    )
    store = discovery.DiscoveredHost("store1", cluster={"membership": "none"})
    found = discovery.build_inventory([node, store], {group: group for group in discovery.GROUPS})
    assert list(found.hosts["dsm_backup_sources"]) == list(found.hosts["dsm_store"]) == ["store1"]
    text = discovery.format_variables_file(found, (), {}, "/etc/dsm/config.yaml")
    assert "docs/options/buckets.md" in text
    assert "\ndsm_audit_backup:" in text

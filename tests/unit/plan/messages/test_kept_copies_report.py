# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the status says about copies of wiped databases, and which of them a run deletes."""

from __future__ import annotations

import pytest
from plan_sites import backup, production, site

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages import kept_copies_report

COPY = {
    "path": "/k/1",
    "made_at": "2026-01-01T12:00:00Z",
    "until": "2026-01-31T12:00:00Z",
    "bytes": 9,
    "notes": [],
    "last_backup": "",
}


@pytest.mark.parametrize(
    ("changes", "line"),
    [
        ({}, "dr1 keeps a copy of the database that was wiped on 2026-01-01 (9 bytes) until 2026-01-31: /k/1"),
        ({"notes": ["odd"]}, "(9 bytes; odd) until"),
        ({"expired": True}, "(9 bytes). It has expired, so you may delete it: /k/1"),
        ({"expired": True, "last_backup": "b7"}, "You may delete it if backup b7 is intact: /k/1"),
        ({"until": ""}, "until you delete it, because it may hold keys that exist nowhere else: /k/1"),
        ({"until": "", "made_at": ""}, "damaged manifest. It is kept until you delete it: /k/1"),
    ],
)
def test_each_copy_has_a_line(changes, line):
    (said,) = kept_copies_report.format_kept_copies(
        {"dr1": {"kept_copies": [{**COPY, "expired": False, **changes}]}, "dr2": {}}
    )
    assert line in said


@pytest.mark.parametrize(
    ("host", "by_the_node", "today", "deleted"),
    [
        ("dr1", True, "2026-01-31", True),
        ("dr1", True, "2026-01-30", False),
        ("dr1", False, "2027-01-01", False),
        ("dr2", True, "2027-01-01", False),
    ],
)
def test_a_run_deletes_on_its_own_hosts_what_has_expired_by_two_clocks(host, by_the_node, today, deleted):
    reports = {"dr1": {"kept_copies": [{**COPY, "expired": by_the_node}]}, "dr2": {}}
    assert (
        kept_copies_report.list_expired_copies(reports, {host}, today, site(production()))
        == [{"host": "dr1", "path": "/k/1"}] * deleted
    )


@pytest.mark.parametrize(
    ("last_backup", "seen", "deleted"),
    [
        ("", site(), False),
        ("", site(production(quorum=False)), False),
        ("backup-1", site(production(), backups=[backup(1)]), True),
        ("backup-1", site(production(), backups=[backup(2)]), False),
        ("backup-1", site(production(), backups=[backup(1, verified=False)]), False),
        ("backup-1", site(production(), backups=[backup(1, suspect="odd")]), False),
        ("backup-1", site(production(), store=None), False),
    ],
)
def test_an_expired_copy_stays_if_it_may_have_become_the_last(last_backup, seen, deleted):
    reports = {"dr1": {"kept_copies": [{**COPY, "expired": True, "last_backup": last_backup}]}}
    assert bool(kept_copies_report.list_expired_copies(reports, {"dr1"}, "2027-01-01", seen)) is deleted

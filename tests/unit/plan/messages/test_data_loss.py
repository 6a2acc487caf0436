# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The time between two backups, in words."""

from __future__ import annotations

import pytest
from plan_sites import backup, recovery, site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.failover_loss import (
    describe_newer_backups,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.notes.data_loss import format_time_between


@pytest.mark.parametrize(
    ("taken", "cluster", "said"),
    [
        (BackupTime.at(1000 + 482 * 3600 + 60), "prod", "20 days"),
        (BackupTime.at(1000 + 27 * 3600), "prod", "1 day 3 h"),
        (BackupTime.at(1500), "prod", "an unknown time"),
        (BackupTime.at(2001), "later", "an unknown time"),
        (BackupTime.at(2200), "", "20 min"),
        (BackupTime.at(500), "later", "an unknown time"),
        (BackupTime.at(500), "prod", "an unknown time, because a clock was wrong"),
    ],
)
def test_a_clock_is_only_blamed_if_nothing_else_explains_the_order(taken: BackupTime, cluster: str, said: str) -> None:
    older = backup(1)._replace(taken=BackupTime(1000, 2000), cluster="prod")
    assert format_time_between(older, backup(2)._replace(taken=taken, cluster=cluster)) == said


@pytest.mark.parametrize(("cluster", "said"), [("prod", "20 min"), ("later", "an unknown amount of data")])
def test_the_summary_measures_the_missing_data_only_within_one_cluster(cluster: str, said: str) -> None:
    backups = [
        backup(1, taken=BackupTime.at(1000)),
        backup(2, cluster, taken=BackupTime.at(1600)),
        backup(3, cluster, taken=BackupTime.at(2200)),
    ]
    (sentence,) = describe_newer_backups(recovery(), site(recovery(), backups=backups))
    assert "(backup-3)" in sentence and sentence.endswith(f" {said}.")

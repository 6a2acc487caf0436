# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The time between two backups, in words."""

from __future__ import annotations

import pytest
from plan_sites import backup

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.messages.data_loss import format_time_between
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime


@pytest.mark.parametrize(
    ("taken", "cluster", "said"),
    [
        (BackupTime.at(1000 + 482 * 3600 + 60), "prod", "20 days"),
        (BackupTime.at(1000 + 27 * 3600), "prod", "1 day 3 h"),
        (BackupTime.at(1500), "prod", "an unknown time"),
        (BackupTime.at(500), "later", "an unknown time"),
        (BackupTime.at(500), "prod", "an unknown time, because a clock was wrong"),
    ],
)
def test_a_clock_is_only_blamed_if_nothing_else_explains_the_order(taken: BackupTime, cluster: str, said: str) -> None:
    older = backup(1)._replace(taken=BackupTime(1000, 2000), cluster="prod")
    assert format_time_between(older, backup(2)._replace(taken=taken, cluster=cluster)) == said

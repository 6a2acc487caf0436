# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rehearsal that falls back to a backup outside the RPO target fails with a fix."""

from __future__ import annotations

from plan_sites import backup, cases, production, rehearsal, site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import list_commands
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.newer_data import check_rehearsal_fallback

HOUR = 3600


@cases(
    "hours newer playbooks",
    {
        "the newer backup is damaged": (5, {"verified": False}, ["verify_backups"]),
        "it does not decrypt there": (5, {"opens_on": "p1"}, ["prepare_dr_node"]),
        "the loss is within the target": (1, {"verified": False}, []),
    },
)
def test_the_fix_depends_on_the_newer_backup(hours, newer, playbooks):
    cluster = rehearsal(restored="b1")
    backups = [backup(1, taken=BackupTime.at(0)), backup(2, taken=BackupTime.at(hours * HOUR), **newer)]
    seen = site(production(), cluster, backups=backups, now=hours * HOUR, target_data_loss=2 * HOUR)
    problems = check_rehearsal_fallback(Goal("rehearse", "d1"), cluster, seen)
    assert [command.playbook for command in list_commands(problems)] == playbooks

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""DSM's backup job is blamed for missing backups only if the run has observed no other cause."""

from __future__ import annotations

from plan_sites import RECORDED, accepted_recovery, backup, cases, names, production, site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.missing_backups import (
    BackupCause,
    find_backup_obstacle,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.backup_wording import (
    CHECK_BACKUP_JOB,
    explain_backup_obstacle,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import ProductionGeneration, Site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping.ship_plan import explain_shipment_failure

HEALTHY = site(production(), backups=[backup()])
FAILED_OVER = site(accepted_recovery(), recorded=(*RECORDED, ProductionGeneration(3, "rec", names("d1"))))
EMPTY = {"unshipped": None, "has_no_delivery": True}
NO_LOGIN = (Problem("SSH_AUTH", "the delivery host rejects the key", "install the key"),)
FAILURE = {"error_code": "SOURCE_EMPTY", "msg": "No backup was found.", "remedy": "Check the path."}


@cases(
    "seen cause",
    {
        "shipping has stopped": (HEALTHY._replace(unshipped=(backup(0),)), BackupCause.NOT_SHIPPED),
        "the store is down": (HEALTHY._replace(store=None), BackupCause.STORE_UNAVAILABLE),
        "no quorum": (site(production(quorum=False)), BackupCause.PRODUCTION_DOWN),
        "production is lost": (site(silent="p1 p2 p3"), BackupCause.PRODUCTION_DOWN),
        "the failover is waiting for DNS": (FAILED_OVER._replace(**EMPTY), BackupCause.NOT_ENABLED),
        "no settings": (site(production(backup_config_problem="BACKUP_NOT_APPLIED")), BackupCause.NOT_CONFIGURED),
        "no login": (HEALTHY._replace(unshipped=None, delivery_problems=NO_LOGIN), BackupCause.SOURCE_UNREADABLE),
        "broken": (HEALTHY._replace(unshipped=(backup(0, can_be_fetched=False),)), BackupCause.DELIVERY_UNUSABLE),
        "the run did not look": (HEALTHY._replace(unshipped=None), BackupCause.NOT_CHECKED),
        "everything was shipped": (HEALTHY, BackupCause.NOT_DELIVERED),
        "the directory is empty": (HEALTHY._replace(**EMPTY), BackupCause.NOT_DELIVERED),
        "only another cluster delivers": (HEALTHY._replace(unshipped=(backup(0, "old"),)), BackupCause.NOT_DELIVERED),
    },
)
def test_the_observed_cause(seen: Site, cause: BackupCause) -> None:
    obstacle = find_backup_obstacle(seen)
    assert obstacle.cause is cause
    blames_dsm = explain_backup_obstacle(obstacle).ways == (CHECK_BACKUP_JOB,)
    assert blames_dsm is (cause is BackupCause.NOT_DELIVERED)


@cases(
    "seen code fix",
    {
        "the failover is unfinished": (FAILED_OVER, "SOURCE_EMPTY", "fail_over -e dsm_confirm=d1"),
        "nothing else explains it": (HEALTHY, "SOURCE_EMPTY", "Check the path."),
        "another error keeps its fix": (FAILED_OVER, "NO_SPACE", "Check the path."),
    },
)
def test_a_failed_shipment_reports_the_same_cause(seen: Site, code: str, fix: str) -> None:
    obstacle = find_backup_obstacle(seen._replace(**EMPTY))
    missing = {"cause": obstacle.cause.value, **explain_backup_obstacle(obstacle).as_dict()}
    assert fix in explain_shipment_failure({**FAILURE, "error_code": code}, missing)["reasons"][0]["remedy"]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Selects the checks that a verification makes in addition to reading the backups."""

from __future__ import annotations

from dataclasses import dataclass

from ....module_utils._base.names import parse_item_list
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_list, omit_unset
from ..._plan.observe.host_reports import Result

#: The newest backup's maximum age if there is no schedule (see the role's README)
_THREE_DAYS = 259200


@dataclass(frozen=True)
class VerificationOptions:
    store: str = ""
    cluster_id: str | None = None
    purpose: str = "routine"


def plan_verification(task: JobTask, options: VerificationOptions) -> JobResult:
    """Return options of ``backup_verify``. Unset ones are omitted, because some of them exclude each other."""
    ids = as_list(task.option("backup_verify_ids"))
    cluster_id = options.cluster_id
    if cluster_id is None:
        cluster_id = str(task.setting("dsm_cluster_id", options.store))
    selection = omit_unset(cluster_id=cluster_id, ids=ids, newest=task.option("backup_verify_newest"))
    checks: Result = {"min_ratio": 0, "require": [], "accept": []}
    # Before a deletion, the inventory's settings could override a failure, or fail for an unrelated reason.
    if options.purpose != "deletion":
        checks = {**checks, **read_backup_checks(task)}
    if options.purpose == "routine":
        checks = {**checks, **_read_store_checks(task, has_ids=bool(ids))}
    return JobResult({**selection, **checks})


def read_backup_checks(task: JobTask) -> Result:
    """Return the options that judge each backup, and the overrides."""
    return {
        "min_ratio": task.setting("dsm_backup_min_ratio"),
        "accept": task.accepted,
        **omit_unset(provenance=task.setting("dsm_backup_provenance")),
    }


def _read_store_checks(task: JobTask, has_ids: bool) -> Result:
    """Return the options that judge the store as a whole."""
    schedule = task.derived_setting("dsm_backup_schedule")
    has_max_age = task.setting("dsm_backup_max_age") not in (None, "")
    default_age = 0 if schedule or has_ids else _THREE_DAYS
    return {
        "require": parse_item_list(task.setting("dsm_required_parts"), " ,\n"),
        **omit_unset(
            slice=task.setting("dsm_verify_slice"),
            cron_schedule=schedule,
            max_age=task.seconds("dsm_backup_max_age") if has_max_age else default_age,
            max_lag=task.seconds("dsm_max_lag"),
        ),
    }

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats readiness as OpenMetrics text. No side effects.

Times are absolute, so that alerts still fire if the file stops being updated.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.parsers.json_documents import parse_utc_time
from ...module_utils._base.settings.variables import TARGET_WITHOUT_SCHEDULE
from ...module_utils._store import metrics_text

Report = t.Mapping[str, t.Any]

PREFIX = "kmsops_dsm_readiness_"
HELP = {
    "level": "Whether production could be recovered now: 0 ready, 1 at risk, 2 not ready.",
    "backup_taken_timestamp_seconds": "Time of the backup that a recovery would use. Later writes would be lost.",
    "data_loss_target_seconds": "Recovery point objective (RPO).",
    "recovery_time_low_seconds": "Lower estimate of the recovery time, from passed rehearsals and recoveries.",
    "recovery_time_high_seconds": "Upper estimate of the recovery time.",
    "recovery_time_target_seconds": "Recovery time objective (RTO).",
    "last_passed_drill_timestamp_seconds": "When the last passed rehearsal or recovery began.",
    "next_change_timestamp_seconds": "Earliest time at which a check will fail if no action is taken.",
    "written_timestamp_seconds": "When this was written.",
}
_LEVELS = {"ready": 0, "at_risk": 1, "not_ready": 2}


def format_readiness_metrics(reports: t.Iterable[Report]) -> str:
    """Format the metrics for all clusters."""
    return metrics_text.format_gauges(
        PREFIX, HELP, {report["cluster"]["id"]: _build_metric_values(report) for report in reports}
    )


def _build_metric_values(report: Report) -> dict[str, float]:
    """Return a report's values. Unknown values are omitted rather than reported as zero."""
    passed = [drill["began"] for drill in report["drills"] if drill["result"] == "passed"]
    moments = {
        "backup_taken_timestamp_seconds": report["recovery"]["taken_at"],
        "last_passed_drill_timestamp_seconds": max(passed, default=None),
        "next_change_timestamp_seconds": report["next"][0]["at"] if report["next"] else None,
        "written_timestamp_seconds": report["made_at"],
    }
    numbers = {
        "data_loss_target_seconds": report["data_loss"]["target"] or TARGET_WITHOUT_SCHEDULE,
        "recovery_time_low_seconds": report["recovery_time"]["low"],
        "recovery_time_high_seconds": report["recovery_time"]["high"],
        "recovery_time_target_seconds": report["recovery_time"]["target"],
    }
    found = {name: parse_utc_time(moment) for name, moment in moments.items() if moment is not None}
    found.update({name: float(number) for name, number in numbers.items() if number is not None})
    return {"level": _LEVELS[report["verdict"]], **found}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Declares the variables for readiness and reports. No side effects."""

from __future__ import annotations

from ..declaration import (
    ADJUSTMENT,
    COUNT_AS_MISSING,
    DURATION,
    HIDDEN,
    OPEN,
    TYPE_ONLY,
    USE_DEFAULT,
    Check,
    DerivedDefault,
    IfUnreadable,
    OneOf,
    UsedBy,
    Variable,
    VariableScope,
)

VARIABLES = (
    Variable(
        "dsm_target_data_loss",
        DURATION,
        DerivedDefault("from the backup schedule"),
        OPEN,
        "The recovery point objective (RPO). A failover that would lose more data [stops for "
        "confirmation](recovery.md#the-check-for-data-loss). The default is the longest interval of "
        "`dsm_backup_schedule` plus the time for shipping: `2h` for hourly backups, `26h` for daily backups or an "
        "unknown schedule, and at most `3d`. With `0`, a failover stops for any known loss, while other checks use the "
        "default. If hosts have different values, the shortest applies.",
        used_by={UsedBy.FAILOVER, UsedBy.READINESS, UsedBy.SCHEDULING},
        if_unreadable=IfUnreadable(stops_goals=("move", "rehearse"), needs_confirmation=True),
        checks=TYPE_ONLY,
        scope=VariableScope.STRICTEST,
    ),
    Variable(
        "dsm_target_recovery_time",
        DURATION,
        None,
        OPEN,
        "The recovery time objective (RTO).",
        used_by={UsedBy.FAILOVER, UsedBy.READINESS},
        if_unreadable=USE_DEFAULT,
        checks=[Check.BEFORE_FIRST_STEP],
    ),
    Variable(
        "dsm_rollback_window",
        DURATION,
        "30d",
        OPEN,
        "How long after an upgrade a DR node may keep the old DSM version for a [rollback](../options/rollback.md). "
        "With `0`, readiness asks for its upgrade at once.",
        used_by={UsedBy.READINESS},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_mail_to",
        "list",
        None,
        ADJUSTMENT,
        "The email addresses that are notified when a job installed by `schedule_jobs` fails.",
        used_by={UsedBy.SCHEDULING},
        if_unreadable=IfUnreadable(stops_scheduling=True),
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_heartbeat_url",
        "str",
        None,
        HIDDEN,
        "The URL that the controller requests when `report_readiness` succeeds with a verdict other than *not ready*. "
        "Use a separate URL for each cluster, and keep it in a vault. See [Heartbeat](schedule.md#heartbeat).",
        used_by={UsedBy.SCHEDULING},
        if_unreadable=COUNT_AS_MISSING,
        checks=[Check.SECRET_URL],
    ),
    Variable(
        "dsm_fail_when",
        "str",
        "at_risk",
        ADJUSTMENT,
        "The least severe verdict that makes `report_readiness` fail: `at_risk`, `not_ready` or `never`.",
        used_by={UsedBy.READINESS},
        if_unreadable=USE_DEFAULT,
        checks=[OneOf(("not_ready", "at_risk", "never"))],
    ),
    Variable(
        "dsm_attested",
        "list",
        None,
        OPEN,
        "Your answers to the questions that `report_readiness` asks. Each entry has `code`, `subject`, `by` and `at` "
        "(in UTC), and is usually valid for 90 days.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=[Check.ATTESTATION_KEYS],
    ),
    Variable(
        "dsm_report_directory",
        "str",
        None,
        OPEN,
        "The directory on `dsm_control_host` for the HTML reports from `rehearse`, `fail_over` and "
        "`report_readiness`, and for the files that `discover`, `check_appliance` and `test_dr_node` write.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_evidence_key",
        "str",
        None,
        OPEN,
        "The path of an SSH private key on the controller that is used to sign the event log and reports. The key "
        "must not have a passphrase.",
        used_by={UsedBy.FAILOVER, UsedBy.KIT_FILES},
        if_unreadable=USE_DEFAULT,
        checks=[Check.PRIVATE_KEY_PATH],
    ),
    Variable(
        "dsm_readiness_metrics",
        "str",
        None,
        OPEN,
        "The OpenMetrics file (`*.prom`) that `report_readiness` writes on the backup store.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_readiness_output",
        "str",
        None,
        OPEN,
        "The JSON file that `report_readiness` writes on the backup store.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
)

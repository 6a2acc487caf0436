# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Declares the variables that every site needs. No side effects."""

from __future__ import annotations

from ..declaration import (
    CLUSTER_GOALS,
    COMMAND,
    COUNT_AS_MISSING,
    HIDDEN,
    OPEN,
    STEPS,
    TYPE_ONLY,
    Check,
    IfUnreadable,
    SameAs,
    UsedBy,
    Variable,
    VariableScope,
)

VARIABLES = (
    Variable(
        "dsm_service_name",
        "str",
        None,
        OPEN,
        "The host name that clients use to reach DSM. DSM's TLS certificates must contain this name.",
        used_by={UsedBy.FAILOVER, UsedBy.SCHEDULING},
        if_unreadable=IfUnreadable(stops_playbooks=True, stops_scheduling=True, stops_goals=CLUSTER_GOALS),
        checks=[Check.BEFORE_PLAYBOOK],
        scope=VariableScope.SITE,
    ),
    Variable(
        "dsm_backup",
        "dict",
        None,
        HIDDEN,
        "The `backup` section of `config.yaml`, in the format of the `backup_config` module. It sets the schedule and "
        "destination of DSM backups.",
        used_by={UsedBy.SCHEDULING},
        if_unreadable=IfUnreadable(stops_scheduling=True),
        checks=[Check.BACKUP_SECTION],
    ),
    Variable(
        "dsm_apply_config_argv",
        COMMAND,
        None,
        HIDDEN,
        "The vendor's command for applying a changed `config.yaml`. `{config}` is replaced with the file's path.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
        article="fortanix-data-security-manager-cluster-management-quick-reference",
        placeholders=("config",),
        runs_on="production",
    ),
    Variable(
        "dsm_backup_now_argv",
        COMMAND,
        None,
        HIDDEN,
        "The vendor's command for starting a backup on a cluster member. It must not return before the snapshot has "
        "started.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
        article="fortanix-dsm-passwordless-based-backup-and-restore-using-scp-sgx",
        runs_on="production",
    ),
    Variable(
        "dsm_api_key",
        "str",
        None,
        HIDDEN,
        "The API key of the DSM app that owns the canary keys. Keep it in a vault.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_restore_steps",
        STEPS,
        None,
        HIDDEN,
        "The vendor's restore procedure. The steps run on the DR node. A step can set `key_error` to a regular "
        "expression that matches the step's output when the backup's master key cannot be decrypted.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=[Check.RESTORE_STEP_KEYS],
        article="fortanix-dsm-restoration-guide-automated",
        placeholders=("archive", "directory", "backup_id", "config", "kubeconfig", "run_id", "secrets"),
        runs_on="dr",
    ),
    Variable(
        "dsm_isolation",
        "str",
        None,
        OPEN,
        "`firewall` to isolate the DR node with its own firewall, or the path of your own task file. See "
        "[Isolation](../options/isolation.md).",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_rehearsal_allowed",
        "bool",
        False,
        OPEN,
        "`true` to allow rehearsals to start a working copy of the production keys on the DR node.",
        used_by={UsedBy.FAILOVER, UsedBy.SCHEDULING},
        if_unreadable=IfUnreadable(stops_scheduling=True),
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_open_service_steps",
        STEPS,
        None,
        HIDDEN,
        "The steps that redirect clients to the restored cluster, such as `[{tasks: by_hand}]`. Each step is a "
        "[built-in task file, your own task file or a command](../options/redirection.md).",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=[Check.REDIRECTION_KEYS],
        article="fortanix-data-security-manager-high-availability-concepts-on-prem-only",
        runs_on="controller",
        scope=VariableScope.ONE_HOST,
    ),
    Variable(
        "dsm_recovery_backup",
        "dict",
        SameAs("dsm_backup"),
        HIDDEN,
        "The restored cluster's backup destination, in the same format as `dsm_backup`. Specify the complete "
        "destination, including the password, because nothing is inherited from `dsm_backup`.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=[Check.BACKUP_SECTION],
    ),
    Variable(
        "dsm_recovery_sources",
        "list",
        None,
        HIDDEN,
        "The locations to which a restored cluster delivers its backups. Each entry has the same format as "
        "`dsm_backup_source`.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=[Check.SOURCE_KEYS],
    ),
)

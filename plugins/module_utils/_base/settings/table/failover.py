# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Declares the variables for rehearsals and failovers. No side effects."""

from __future__ import annotations

from ..declaration import (
    ADJUSTMENT,
    COMMAND,
    COUNT_AS_MISSING,
    DECISION,
    DURATION,
    HIDDEN,
    OPEN,
    STEPS,
    TYPE_ONLY,
    USE_DEFAULT,
    Check,
    DerivedDefault,
    IfUnreadable,
    SameAs,
    UsedBy,
    Variable,
    VariableScope,
)

VARIABLES = (
    Variable(
        "dsm_rehearsal_host",
        "list",
        SameAs("dsm_confirm"),
        DECISION,
        "The DR node that scheduled rehearsals may wipe, followed by the spare nodes for `dsm_rehearsal_expand`. For a "
        "rehearsal, setting this variable has the same effect as passing `dsm_confirm`.",
        used_by={UsedBy.SCHEDULING, UsedBy.HOST_SELECTION},
        if_unreadable=IfUnreadable(stops_playbooks=True, stops_scheduling=True),
        checks=[Check.INVENTORY_HOSTS],
        counts_in_inventory=True,
    ),
    Variable(
        "dsm_rehearsal_expand",
        "bool",
        False,
        ADJUSTMENT,
        "Whether a rehearsal also [joins the spare nodes](../options/wider-rehearsal.md) that `dsm_rehearsal_host` "
        "lists. The joins may need approval.",
        used_by={UsedBy.OTHER},
        if_unreadable=IfUnreadable(stops_goals=("rehearse",)),
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_rehearsal_checks",
        STEPS,
        None,
        HIDDEN,
        "[Your own commands or task files](../options/wider-rehearsal.md#run-your-own-checks), which a rehearsal runs "
        "after the key check. `{address}` in a command is replaced with the restored node's address.",
        used_by={UsedBy.OTHER},
        if_unreadable=IfUnreadable(stops_goals=("rehearse",)),
        checks=[Check.REDIRECTION_KEYS],
        runs_on="controller",
    ),
    Variable(
        "dsm_isolation_allow",
        "list",
        None,
        OPEN,
        "The hosts and networks that a node may connect to while it is isolated by its own firewall, such as "
        "`hsm.example.com:443`.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=IfUnreadable(stops_steps=("isolate",)),
        checks=[Check.FIREWALL_DESTINATIONS],
    ),
    Variable(
        "dsm_isolate_argv",
        COMMAND,
        None,
        HIDDEN,
        "Your command for isolating the DR node from clients and production. It is not needed if you set "
        "`dsm_isolation`. The controller, `dsm_control_host`, the backup store and the spare nodes must still be able "
        "to reach the node.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
        article="fortanix-data-security-manager-port-requirements",
        runs_on="controller",
        scope=VariableScope.ONE_HOST,
    ),
    Variable(
        "dsm_unisolate_argv",
        COMMAND,
        None,
        HIDDEN,
        "Your command for removing the network isolation.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
        runs_on="controller",
        scope=VariableScope.ONE_HOST,
    ),
    Variable(
        "dsm_isolate_host",
        "str",
        SameAs("dsm_control_host"),
        OPEN,
        "The host on which the isolation commands run.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_open_service_host",
        "str",
        SameAs("dsm_control_host"),
        OPEN,
        "The host on which the commands in `dsm_open_service_steps` run.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_home_service_steps",
        STEPS,
        SameAs("dsm_open_service_steps"),
        HIDDEN,
        "The steps that redirect clients to the home site.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=[Check.REDIRECTION_KEYS],
        runs_on="controller",
    ),
    Variable(
        "dsm_recovery_audit_backup",
        "dict",
        None,
        HIDDEN,
        "The restored cluster's audit log backup settings, in the same format as `dsm_audit_backup`.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=[Check.BACKUP_SECTION],
    ),
    Variable(
        "dsm_secrets_content",
        "str",
        None,
        HIDDEN,
        "Production's decrypted Kubernetes secrets, as an alternative to a file at `dsm_secrets_path`. Keep them in a "
        "vault. They are present on the DR node only during a restore.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=COUNT_AS_MISSING,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_secrets_path",
        "str",
        "/etc/dsm/secrets.yaml",
        OPEN,
        "The path of production's decrypted Kubernetes secrets on the DR node. Sites without SGX need this file. "
        "`{secrets}` in `dsm_restore_steps` is replaced with the path.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_start_timeout",
        DURATION,
        1800,
        OPEN,
        "How long a run waits for DSM to start. After a timeout, rerun the playbook to continue waiting.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=USE_DEFAULT,
        checks=[Check.BEFORE_FIRST_STEP],
    ),
    Variable(
        "dsm_tries",
        "int",
        DerivedDefault("no limit"),
        ADJUSTMENT,
        "The maximum number of backups that one run tries to restore. The last attempt uses a golden backup, even if "
        "the limit is 1.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_keep_wiped_days",
        "int",
        30,
        OPEN,
        "The number of days for which a node keeps a [copy of its wiped "
        "database](safety.md#copies-of-wiped-databases). If the data might not exist anywhere else, the copy is kept "
        "until you delete it. With `0`, no copy is made.",
        used_by={UsedBy.FAILOVER},
        if_unreadable=IfUnreadable(stops_steps=("reset",)),
        checks=TYPE_ONLY,
    ),
)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Declares the variables that configure the recovery kit. No side effects."""

from __future__ import annotations

from ..declaration import OPEN, TYPE_ONLY, USE_DEFAULT, DerivedDefault, UsedBy, Variable

VARIABLES = (
    Variable(
        "dsm_recovery_kit_password_file",
        "str",
        None,
        OPEN,
        "File on the controller with the Ansible vault password that encrypts secrets in the recovery kit.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_holders",
        "list",
        None,
        OPEN,
        "Who knows the vault passwords and where they are kept. Printed on the first page of the recovery kit.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_directory",
        "str",
        None,
        OPEN,
        "Directory on `dsm_control_host` that gets a copy of the recovery kit.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_pythons",
        "list",
        ["3.11", "3.12", "3.13"],
        OPEN,
        "Python versions that the recovery kit runs on.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_machines",
        "list",
        DerivedDefault("that of the controller"),
        OPEN,
        "Processor architectures that the recovery kit runs on, for example `x86_64` and `aarch64`.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_wheelhouse",
        "str",
        None,
        OPEN,
        "Directory with the Python wheels of the recovery kit, for a controller without a package index.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_days",
        "int",
        DerivedDefault("`31` once there is a kit"),
        OPEN,
        "Maximum age of the recovery kit in days. An older or missing one puts the cluster at risk. `0` ignores it.",
        used_by={UsedBy.FAILOVER, UsedBy.READINESS},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
)

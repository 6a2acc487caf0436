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
        "A file on the controller that contains the Ansible Vault password for encrypting the recovery kit's secrets.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_holders",
        "list",
        None,
        OPEN,
        "The people who know the vault passwords, and the places where the passwords are kept.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_directory",
        "str",
        None,
        OPEN,
        "A directory on `dsm_control_host` to which the recovery kit is also copied.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_pythons",
        "list",
        ["3.11", "3.12", "3.13", "3.14", "3.15"],
        OPEN,
        "The Python versions that the recovery kit must support.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_machines",
        "list",
        DerivedDefault("the controller's architecture"),
        OPEN,
        "The processor architectures that the recovery kit must support, such as `x86_64` and `aarch64`.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_wheelhouse",
        "str",
        None,
        OPEN,
        "A directory of Python wheels for the recovery kit, for a controller that cannot reach a package index.",
        used_by={UsedBy.OTHER},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
    Variable(
        "dsm_recovery_kit_days",
        "int",
        DerivedDefault("`31` once there is a kit"),
        OPEN,
        "The maximum age of the recovery kit, in days. If the kit is older or missing, `report_readiness` reports *at "
        "risk*. `0` disables the check.",
        used_by={UsedBy.FAILOVER, UsedBy.READINESS},
        if_unreadable=USE_DEFAULT,
        checks=TYPE_ONLY,
    ),
)

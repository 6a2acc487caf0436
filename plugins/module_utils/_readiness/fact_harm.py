# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rates readiness findings on the severity scale used to sort outstanding work. No side effects."""

from __future__ import annotations

from .._base.harm import Harm
from .readiness_types import BAD

_HARM = {
    "LAST_BACKUP": Harm.KEYS_AT_RISK,
    "SECRETS_EXPOSED": Harm.KEYS_AT_RISK,
    "STORE_UNWRITABLE": Harm.KEYS_AT_RISK,
    "BACKUP_DESTINATION": Harm.NO_BACKUPS,
    "DATA_LOSS": Harm.NO_BACKUPS,
    "LEDGER_BROKEN": Harm.NO_BACKUPS,
    "NO_BACKUP": Harm.NO_BACKUPS,
    "NO_PARAMIKO": Harm.NO_BACKUPS,
    "SHIPPING": Harm.NO_BACKUPS,
    "TOO_FEW_NODES": Harm.TOO_FEW_NODES,
    # ``prepare_dr_node`` is refused while the inventory is outdated.
    "INVENTORY": Harm.NO_DR_NODE,
    "DR_NODE": Harm.NO_DR_NODE,
    "NO_DR_NODE": Harm.NO_DR_NODE,
    "NO_RECOVERY": Harm.NO_DR_NODE,
    "LABELS": Harm.CHORE,
    "MASTER_KEY": Harm.CHORE,
    "NODE_MACHINE": Harm.CHORE,
    "NODE_RELEASE": Harm.CHORE,
    "NO_RECOVERY_KIT": Harm.CHORE,
    "RECOVERY_KIT": Harm.CHORE,
    "RECOVERY_KIT_OLD": Harm.CHORE,
    "RECOVERY_TIME": Harm.CHORE,
    "REHEARSAL": Harm.CHORE,
    "TOO_FEW_SPARES": Harm.CHORE,
    "WATCHER": Harm.CHORE,
}


def rate_fact(code: str, state: str) -> Harm:
    """Return a finding's severity. Any finding that rules out a recovery is as severe as having no DR node."""
    harm = _HARM.get(code, Harm.NO_MARGIN)
    return min(harm, Harm.NO_DR_NODE) if state == BAD else harm

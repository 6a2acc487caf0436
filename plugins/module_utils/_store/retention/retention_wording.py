# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes retention decisions for ``list_backups`` and ``prune_backups``. No side effects."""

from __future__ import annotations

import typing as t

from ..._base.filesystem.full_store import STORE_FULL
from ..._base.problems import UNCHECKED, Problem
from .retention_policy import RetentionItem, RetentionPlan

_VERIFIED = {"ok": "yes", "unverified": "not yet", "failed": "FAILED"}
#: Short descriptions of retention reasons. Other reasons are shown with their full message.
_IN_SHORT = {
    "AGE": "too old",
    "COUNT": "enough newer backups",
    "FAILED": "failed; enough newer backups",
    "FEW_VERIFIED": "too few newer backups",
    "FLOOR": "among the newest",
    "FROZEN": "expiry is suspended",
    "GOLDEN": "known to decrypt",
    "LAST_PAIR": "a node may need it",
    "NEWEST": "among the newest",
    "PINNED": "pinned",
    "PROVED": "last proved",
    "SUSPECT": "not cleared yet",
    "UNKNOWN_CLUSTER": "cluster never accepted",
    "UNVERIFIED": "among the newest",
    "WANTED": "not expired",
}


def describe_verification(item: RetentionItem) -> str:
    """Return the result of the last verification, and whether the backup is suspect or lacks a required part."""
    words = ["checksums only" if item.not_checked and item.verdict == "ok" else _VERIFIED[item.verdict]]
    if item.suspect:
        words.append("SUSPECT")
    if not item.complete:
        words.append("INCOMPLETE")
    return ", ".join(words)


def describe_retention_reasons(reasons: t.Iterable[Problem]) -> str:
    """Return a short description of why a backup is kept or deleted."""
    return ", ".join(dict.fromkeys(_IN_SHORT.get(reason.code, reason.message) for reason in reasons))


def explain_lack_of_space(plan: RetentionPlan) -> Problem:
    """Explain why the next backup does not fit. The reason can be overridden if deleting good backups would help."""
    if not plan.in_the_way:
        message = f"The next backup needs another {plan.missing}, which is more than pruning can free."
        remedy = (
            "Enlarge the file system or remove other files from it. Otherwise, remove pins, release golden backups "
            "(except the last one for each node), or reduce dsm_keep."
        )
        return Problem(STORE_FULL, message, remedy)
    first, *others = plan.in_the_way
    backups = (
        f"{len(plan.in_the_way)} good backups, starting with {first.id}" if others else f"the good backup {first.id}"
    )
    message = f"There is no room for the next backup without deleting {backups}."
    remedy = (
        "Enlarge the file system or remove other files from it. An override makes room for one backup only, so also "
        "set or lower dsm_max_age or dsm_max_copies."
    )
    return Problem(STORE_FULL, message, remedy, risk=UNCHECKED)

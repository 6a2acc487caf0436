# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports a backup store whose free space will last less than a week."""

from __future__ import annotations

import typing as t

from .._base.filesystem.full_store import STORE_FULL, advise_freeing_space
from .._base.output.formatting import format_count, format_size
from .._base.problems import UNCHECKED, Problem
from .._store.metrics import read_last_policy
from .._store.retention.expiry_hold import read_expiry_record
from .._store.retention.free_space import DiskSpace
from .._store.retention.retention_policy import RetentionItem
from .._store.retention.space_forecast import FORECAST_DAYS, count_days_of_space
from .._store.store import ClusterStore

_LASTING_FIX = "Set or lower dsm_max_age or dsm_max_copies, and check that prune_backups runs daily."


def check_store_space(store: ClusterStore, items: t.Sequence[RetentionItem], now: float) -> list[Problem]:
    """Return a risk if the store will be full within a week, despite the pruning that it has been getting.

    :param items: the stored backups, oldest first
    """
    free = DiskSpace(*store.free())
    days = count_days_of_space(items, read_last_policy(store), read_expiry_record(store).held, free, now)
    if days >= FORECAST_DAYS:
        return []
    message = (
        f"the store will be full within {format_count(days + 1, 'day')}: {format_size(free.bytes)} free in "
        f"{store.root}, and new backups take more space than pruning frees"
    )
    if days:
        return [Problem(STORE_FULL, message, f"{_LASTING_FIX} Alternatively, enlarge the file system.", risk=UNCHECKED)]
    return [Problem(STORE_FULL, message, f"{_LASTING_FIX} {advise_freeing_space()}", risk=UNCHECKED)]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Recognises a directory that has gained files since it was shipped, but still holds the same data.

The event log's record of the shipment is enough, so the rule also applies after the backup has been pruned.
"""

from __future__ import annotations

import typing as t

from .._sftp.endpoint import TransferFile
from .._store.archives import sstable
from .._store.backups.backup_time import read_id_time
from .sources import Delivery

#: Rewritten files are not the data if the unchanged data is this many times larger. They may be edited notes.
_NEGLIGIBLE = 10


def holds_shipped_data(delivery: Delivery, backup_id: str, record: t.Mapping[str, t.Any]) -> bool:
    """Return whether a delivery still contains the data that was shipped from the same path.

    :param record: the backup's ``oldest_mtime`` and ``bytes``
    """
    first, last = record.get("oldest_mtime", 0), read_id_time(backup_id)

    def was_shipped(item: TransferFile) -> bool:
        return bool(first <= item.attributes.mtime <= last)

    unchanged = _sum_sizes(filter(was_shipped, delivery.data))
    if not unchanged:
        return False
    later = [item for item in delivery.data if item.attributes.mtime > last]
    if sstable.is_snapshot(item.path for item in delivery.data):
        # Successive snapshots share most of their SSTables.
        return not later
    missing: int = record.get("bytes", 0) - _sum_sizes(filter(was_shipped, delivery.items))
    replaced = min(missing, _sum_sizes(later))
    return replaced * _NEGLIGIBLE <= unchanged


def _sum_sizes(items: t.Iterable[TransferFile]) -> int:
    return sum(item.attributes.size for item in items)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects a source path that treats each part of a split file as a separate backup."""

from __future__ import annotations

import typing as t

from ..._base.errors import DsmError
from ..._base.problems import UNCHECKED, Problem
from ..._store.archives import split_files
from ..sources import Delivery
from .merged_backups import PAUSE

REMEDY = (
    "Deliver the parts of each backup to a separate directory, and make the source's path match those directories. If "
    "the path matches the parts of only one backup, set layout: together. If each file is a complete backup, override "
    "STRAY_FILE."
)


def refuse_split_file_parts(found: t.Iterable[Delivery], settled: t.Container[str] = ()) -> None:
    """Refuse any of a source's deliveries that are parts of a single split file.

    :param settled: the keys of deliveries that need no transfer
    """
    files = {one.name: one for one in found if [item.source for item in one.items] == [one.name]}
    sizes = {name: delivery.size for name, delivery in files.items()}
    for series in split_files.find_file_series(files):
        parts = [files[path] for path in series.paths]
        new = [part for part in parts if part.key not in settled]
        is_one_go = series.has_letters or series.is_zip or _are_written_without_a_pause(parts)
        if new and is_one_go and series.is_split(sizes, lambda path: _read_head(files[path])):
            message = f"{parts[0].name} appears to be part of a split file rather than a complete backup."
            if len(parts) > 1:
                message = (
                    f"{parts[0].name} to {parts[-1].name} would be stored as {len(parts)} backups, but they appear to "
                    "be parts of one split file."
                )
            for part in new:
                part.reasons.append(Problem("STRAY_FILE", message, REMEDY, risk=UNCHECKED))


def _are_written_without_a_pause(parts: t.Iterable[Delivery]) -> bool:
    times = sorted(part.newest for part in parts)
    return all(later - earlier < PAUSE for earlier, later in zip(times, times[1:]))


def _read_head(delivery: Delivery) -> bytes:
    """Return a file's first bytes. An unreadable file returns none, so it does not count as a complete backup."""
    try:
        return delivery.source.link.retry(delivery.head)
    except DsmError:
        delivery.source.link.close()
        return b""

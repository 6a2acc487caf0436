# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects the deliveries that can be deleted at a source: those verified in the store and old enough.

No side effects.
"""

from __future__ import annotations

import posixpath
import re
from typing import Any, Iterable, Iterator, Mapping, NamedTuple, Sequence

from .._base.output import tables
from .._base.output.time_spans import format_duration
from .._base.parsers.json_documents import SHA256
from .._base.problems import Problem
from .._store.backups import backup_time
from .._store.backups.manifest import check_relative_path
from .buckets import bucket_settings

#: The part of a source path that follows the delivery directory
_BELOW = re.compile(r"/[^/]*([*?\[].*)?$")
_BUCKETS_STAY = "the store has read-only access to buckets, so use a lifecycle rule to delete old backups"
Data = Mapping[str, Any]


class SourceFile(NamedTuple):
    """A file at the source, with its absolute path and expected size (bytes), mtime (seconds) and hex SHA-256."""

    path: str
    size: int
    mtime: int
    sha256: str


def plan_source_cleanup(options: Data, root: str, now: float) -> Iterator[tuple[Data, list[SourceFile], list[Problem]]]:
    """Yield the backups selected by ``source_clean``, oldest first, with their files and any reasons to keep them."""
    mine = [backup for backup in options["backups"] if isinstance(backup.get("source"), dict)]
    mine = [backup for backup in mine if backup["source"].get("host") == options["host"]]
    newer = sum(not backup.get("suspect") for backup in mine)
    for backup in _sort_oldest_first(mine):
        files, reasons = _list_source_files(backup, root)
        if backup.get("suspect"):
            reasons.append(Problem("SUSPECT", "it is suspect"))
        else:
            newer -= 1
        if backup.get("verified") is not True or backup.get("published") is not True:
            reasons.append(Problem("NOT_VERIFIED", "the store has not verified it"))
        if newer < options["keep"]:
            reasons.append(Problem("NEWEST", f"one of the {options['keep']} newest on this delivery host"))
        age = now - max((file.mtime for file in files), default=now)
        if age <= options["older_than"]:
            reasons.append(Problem("TOO_YOUNG", f"not older than {format_duration(options['older_than'])}"))
        if options["only"] is None or str(backup.get("id")) in options["only"]:
            yield {"id": str(backup.get("id")), "name": str(backup["source"].get("path"))}, files, reasons


def _sort_oldest_first(backups: Sequence[Data]) -> list[Data]:
    def arrival(backup: Data) -> backup_time.BackupArrival:
        is_whole = "sequence" in backup and all(map(_is_described, backup.get("files") or ()))
        return (
            backup_time.read_arrival(backup)
            if is_whole
            else backup_time.BackupArrival(int(backup.get("sequence", 0)), None)
        )

    position = backup_time.compute_backup_positions(map(arrival, backups))
    return sorted(backups, key=lambda backup: position[int(backup.get("sequence", 0))])


def _list_source_files(backup: Data, root: str) -> tuple[list[SourceFile], list[Problem]]:
    """Return a backup's files at the source, and any reasons why their paths cannot be determined."""
    name = str(backup["source"].get("path"))
    layout = backup["source"].get("layout")
    listed = backup.get("files")
    if layout not in ("single", "per_node"):
        return [], [Problem("LAYOUT", f"layout {layout} does not record each file's original path")]
    if not listed or not all(map(_is_described, listed)):
        return [], [Problem("NOT_DESCRIBED", "file sizes, times or SHA-256 hashes are missing")]
    alone = len(listed) == 1 and posixpath.basename(name) == listed[0]["path"]
    files = [
        SourceFile(name if alone else f"{name}/{item['path']}", item["size"], item["mtime"], item["sha256"])
        for item in listed
    ]
    outside = [
        file.path for file in files if not file.path.startswith(f"{root}/") or check_relative_path(file.path[1:])
    ]
    return files, [Problem("OUTSIDE", f"{path} is outside {root}") for path in outside]


def _is_described(item: Any) -> bool:
    typed = isinstance(item, dict) and all(map(isinstance, map(item.get, SourceFile._fields), (str, int, int, str)))
    return typed and not check_relative_path(item["path"]) and bool(SHA256.match(item["sha256"]))


def build_cleanup_summary(sources: Iterable[Data], store: str, results: Sequence[Data] | None = None) -> dict[str, Any]:
    """Summarise a cleanup: the ``places`` to clean, the ``removed`` IDs, and the deliveries kept (``stays``).

    Each place has an inventory ``name`` (``store`` by default), an address (``host``) and a directory (``root``).
    """
    places = []
    stays = []
    for source in sources:
        if source.get("bucket"):
            stays.append(f"kept: {bucket_settings.format_bucket_address(source['bucket'])} ({_BUCKETS_STAY})")
        else:
            places.append((source.get("name", store), source.get("address", ""), _BELOW.sub("", str(source["path"]))))
    removed: set[str] = set()
    for result in results or ():
        removed.update(result.get("removed") or ())
        stays += _format_kept_deliveries(result.get("stays") or ())
    return {
        "places": [{"name": str(name), "host": str(host), "root": root} for name, host, root in dict.fromkeys(places)],
        "removed": sorted(removed),
        "stays": stays,
    }


def _format_kept_deliveries(deliveries: Iterable[Data]) -> Iterator[str]:
    """Yield lines explaining why deliveries are kept. Large groups with the same reasons share a line."""
    explained = (("; ".join(reason["message"] for reason in one["reasons"]), one["name"]) for one in deliveries)
    for why, names in tables.group_by_key(explained).items():
        if len(names) > tables.FEW:
            yield f"kept: {names[0]} and {len(names) - 1} later ones ({why})"
        else:
            yield from (f"kept: {name} ({why})" for name in names)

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
from .._store.backups.backup_listing import ShippedDelivery
from .._store.backups.manifest import check_relative_path
from .buckets import bucket_settings

#: The part of a source path that follows the delivery directory
_BELOW = re.compile(r"/[^/]*([*?\[].*)?$")
_BUCKETS_STAY = "the store has read-only access to buckets, so use a lifecycle rule to delete old backups"
#: Backups are compared in batches of about this many files, because their lists pass through Ansible.
_BATCH = 50_000
Data = Mapping[str, Any]


class SourceFile(NamedTuple):
    """A file at the source, with its absolute path and expected size (bytes), mtime (seconds) and hex SHA-256."""

    path: str
    size: int
    mtime: int
    sha256: str


def plan_source_cleanup(
    oldest_first: Sequence[ShippedDelivery], options: Data, root: str, now: float
) -> Iterator[tuple[ShippedDelivery, list[Problem]]]:
    """Yield the backups from the host in ``options``, each with any reasons to keep it that need no list of files."""
    from_host = [backup for backup in oldest_first if backup.host == options["host"]]
    # A delivery that has changed was stored again. Only its last backup describes it, and counts towards ``keep``.
    last_by_path = {backup.path: backup for backup in sorted(from_host, key=lambda backup: backup.id)}
    mine = [backup for backup in from_host if last_by_path[backup.path] is backup]
    newer = sum(not backup.is_suspect for backup in mine)
    too_young = Problem("TOO_YOUNG", f"not older than {format_duration(options['older_than'])}")
    for backup in mine:
        reasons = []
        if backup.layout not in ("single", "per_node"):
            reasons.append(Problem("LAYOUT", f"layout {backup.layout} does not record each file's original path"))
        elif not f"{backup.path}/".startswith(f"{root}/"):
            reasons.append(Problem("OUTSIDE", f"it is outside {root}"))
        if backup.is_suspect:
            reasons.append(Problem("SUSPECT", "it is suspect"))
        else:
            newer -= 1
        if not backup.is_verified:
            reasons.append(Problem("NOT_VERIFIED", "the store has not verified it"))
        if newer < options["keep"]:
            reasons.append(Problem("NEWEST", f"one of the {options['keep']} newest on this delivery host"))
        if now - backup.newest_mtime <= options["older_than"]:
            reasons.append(too_young)
        yield backup, reasons


def divide_into_batches(backups: Iterable[ShippedDelivery]) -> list[list[str]]:
    batches: list[list[str]] = []
    files = 0
    for backup in backups:
        files += backup.file_count
        if not batches or files > _BATCH:
            batches.append([])
            files = backup.file_count
        batches[-1].append(backup.id)
    return batches


def locate_source_files(name: str, listed: Sequence[Data], root: str) -> tuple[list[SourceFile], list[Problem]]:
    """Return the files of the delivery ``name``, and any reasons why their paths cannot be determined."""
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


def build_cleanup_summary(sources: Iterable[Data], store: str, results: Sequence[Data] = ()) -> dict[str, Any]:
    """Summarise a cleanup: the ``places`` to clean, the ``removed`` IDs, and the deliveries kept (``stays``).

    ``batches`` has the IDs of the backups that may be deleted if their files match.
    Each place has an inventory ``name`` (``store`` by default), an address (``host``) and a directory (``root``).
    """
    places = []
    stays = []
    for source in sources:
        if source.get("bucket"):
            stays.append(f"kept: {bucket_settings.format_bucket_address(source['bucket'])} ({_BUCKETS_STAY})")
        else:
            places.append((source.get("name", store), source.get("address", ""), _BELOW.sub("", str(source["path"]))))
    stays += _format_kept_deliveries(delivery for result in results for delivery in result.get("stays") or ())
    return {
        "places": [{"name": str(name), "host": str(host), "root": root} for name, host, root in dict.fromkeys(places)],
        "removed": sorted({name for result in results for name in result.get("removed") or ()}),
        "batches": [batch for result in results for batch in result.get("batches") or ()],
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

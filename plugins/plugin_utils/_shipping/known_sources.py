# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Merges all backup sources in the inventory into one list without duplicate directories. No side effects."""

from __future__ import annotations

import posixpath
import typing as t

from ...module_utils._base.names import normalise_name
from ...module_utils._cluster.event_log import EventLog
from ...module_utils._cluster.log_records import FoldedLog
from ...module_utils._ship.screening.backup_owners import FORMER, PRODUCTION, RECOVERY, list_recoveries
from .ship_plan import read_source_location

Result = t.Mapping[str, t.Any]


def merge_sources(
    production: t.Sequence[Result],
    recovery: t.Sequence[Result],
    former: t.Sequence[Result],
    store: str,
    is_outdated: bool = False,
) -> list[dict[str, t.Any]]:
    """Return the sources without duplicates.

    Each source's ``named_for`` lists the kinds of cluster that it is configured for.

    :param store: the store's inventory name
    :param is_outdated: whether the inventory still lists the former production cluster
    """
    given = [(FORMER if is_outdated and recovery else PRODUCTION, production), (RECOVERY, recovery), (FORMER, former)]
    merged: list[dict[str, t.Any]] = []
    for kind, sources in given:
        for source in sources or ():
            same = next((other for other in merged if _is_same_directory(source, other, store)), None)
            if same is None:
                merged.append({**source, "named_for": [kind]})
                continue
            same["named_for"] = sorted({*same["named_for"], kind})
            if _is_local(source):
                # The store does not need to log in to read its own directory.
                for key in ("name", "address", "port", "user"):
                    same.pop(key, None)
    return merged


def select_sources_in_use(merged: t.Sequence[Result], folded: FoldedLog | None = None) -> list[dict[str, t.Any]]:
    """Return production's sources in inventory format, plus the recovery sources once a restored cluster exists."""
    kinds = {PRODUCTION, RECOVERY} if list_recoveries(EventLog(folded)) else {PRODUCTION}
    in_use = [source for source in merged if kinds.intersection(source["named_for"])]
    return [{key: value for key, value in source.items() if key != "named_for"} for source in in_use]


def _is_local(source: Result) -> bool:
    return not source.get("address") and not source.get("bucket")


def _is_same_directory(one: Result, other: Result, store: str) -> bool:
    is_same_host = bool(_list_host_names(one, store) & _list_host_names(other, store))
    return is_same_host and _describe_files(one) == _describe_files(other)


def _list_host_names(source: Result, store: str) -> set[str]:
    """Return the names that identify a source's host. Its inventory name may have been reused for another machine."""
    names = {normalise_name(read_source_location(source)[0])}
    is_on_store = bool(store) and source.get("name") == store and not source.get("bucket")
    return {*names, ""} if is_on_store else names


def _describe_files(source: Result) -> tuple[str, str, str]:
    """Return the port, path and layout, which distinguish two sources on the same host."""
    return (
        str(source.get("port", 22)),
        posixpath.normpath(read_source_location(source)[1]),
        source.get("layout", "single"),
    )

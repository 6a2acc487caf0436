# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the ``config.yaml`` of several nodes, and selects the one to apply to the cluster. Pure.

Not every node needs to have the file. It replaces the configuration of the cluster, so it must not be outdated.
"""

from __future__ import annotations

import typing as t

from .._base.reasons import Reason, Reasons, passed_on
from .._base.tables import grouped
from .check import merged, unreachable

Result = t.Mapping[str, t.Any]


def problems(found: t.Sequence[Result], hosts: t.Sequence[str], path: str) -> list[dict[str, t.Any]]:
    """Return why no file may be changed. Missing files, empty files and unreachable hosts only matter if no other host
    has the file.

    :param found: for each host the result of ``backup_config`` in check mode
    """
    results = dict(zip(hosts, found))
    read = {host: one for host, one in results.items() if "config" in one}
    without = [host for host, one in results.items() if one.get("error_code") == "CONFIG_MISSING"]
    silent = {host: one for host, one in results.items() if "config" not in one and "error_code" not in one}
    refused = {host: one for host, one in results.items() if host not in [*read, *without, *silent]}
    if read:
        refused = {host: one for host, one in refused.items() if one["error_code"] != "CONFIG_EMPTIED"}
    told = [passed_on(one, host, "BACKUP_UNREADABLE", "check the file there") for host, one in refused.items()]
    reasons = Reasons(merged(reason for several in told for reason in several) + _differences(read, path))
    if read or refused:
        return [reason.as_dict() for reason in reasons]
    if without:
        reasons.add(
            "CONFIG_MISSING",
            f"there is no {path} on {', '.join(without)}",
            "set dsm_config_path to the file that the cluster was created with, or put it there on one node",
        )
    reasons += merged(unreachable(host, one) for host, one in silent.items())
    return [reason.as_dict() for reason in reasons]


def first(found: t.Sequence[Result], hosts: t.Sequence[str]) -> str:
    """Return the host whose file is applied, or an empty string if no host has one. A file that an earlier run changed
    but did not apply comes first, then one that this run changes, then one that the cluster was configured with."""
    read = {host: one for host, one in zip(hosts, found) if "config" in one}

    def order(host: str) -> tuple[bool, bool, bool]:
        return read[host]["before"]["applied"], not _changes(read[host]), bool(read[host].get("inherited"))

    return min(read, key=order, default="")


def _changes(result: Result) -> bool:
    return any(result["before"][key] != result["after"][key] for key in ("backup", "auditBackup"))


def _differences(read: t.Mapping[str, Result], path: str) -> list[Reason]:
    """Check that the files differ in their backup sections only, which this run sets."""
    versions = grouped((repr(sorted(one["settings"].items())), host) for host, one in read.items())
    if len(versions) < 2:
        return []
    every = [set(one["settings"].items()) for one in read.values()]
    sections = sorted({key for key, _digest in set.union(*every) - set.intersection(*every)})
    return Reasons.of(
        "CONFIG_DIFFERS",
        f"{path} is not the same on {' and on '.join(', '.join(hosts) for hosts in versions.values())}: see "
        f"{', '.join(sections)}. An outdated file would apply outdated settings",
        "replace the outdated files with the one that the cluster was last configured with, or delete them: one "
        "file is enough",
    )

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the saved copies of wiped databases, for the operator and for the task that deletes them. No side effects."""

from __future__ import annotations

import typing as t

from ..facts.last_copies import is_copy_spare
from ..observe.host_reports import NodeReport, Result
from ..site import Site


def format_kept_copies(reports: t.Mapping[str, NodeReport]) -> list[str]:
    """Return one line for each saved copy."""
    return [
        _describe_kept_copy(host, copy) for host in sorted(reports) for copy in reports[host].get("kept_copies") or ()
    ]


def _describe_kept_copy(host: str, copy: Result) -> str:
    if not copy["made_at"]:
        return (
            f"{host} has a copy of a wiped database with a damaged manifest. It is kept until you delete it: "
            f"{copy['path']}"
        )
    facts = "; ".join([f"{copy['bytes']} bytes", *copy["notes"]])
    what = f"a copy of the database that was wiped on {copy['made_at'][:10]} ({facts})"
    if not copy["until"]:
        return (
            f"{host} keeps {what} until you delete it, because it may hold keys that exist nowhere else: {copy['path']}"
        )
    if copy["expired"] and copy["last_backup"]:
        return f"{host} still has {what}. You may delete it if backup {copy['last_backup']} is intact: {copy['path']}"
    if copy["expired"]:
        return f"{host} still has {what}. It has expired, so you may delete it: {copy['path']}"
    return f"{host} keeps {what} until {copy['until'][:10]}: {copy['path']}"


def list_expired_copies(
    reports: t.Mapping[str, NodeReport], hosts: t.Container[str], today: str, site: Site
) -> list[dict[str, str]]:
    """Return the ``host`` and ``path`` of each expired copy on these hosts that is no longer needed.

    Both the host's clock and the controller's clock must show that the copy has expired.

    :param today: the date on the controller
    """
    return [
        {"host": host, "path": copy["path"]}
        for host in sorted(reports)
        for copy in reports[host].get("kept_copies") or ()
        if host in hosts
        and copy["expired"]
        and copy["until"][:10] <= today
        and is_copy_spare(copy["last_backup"], site)
    ]

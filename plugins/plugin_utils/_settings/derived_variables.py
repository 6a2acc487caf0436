# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Derives missing host variables from other inventory variables. No side effects."""

from __future__ import annotations

import posixpath
import typing as t

from ...module_utils._base import names

Known = t.Mapping[str, t.Any]


def derive_host_address(host: str, known: Known) -> str:
    """Return ``dsm_address``. The default is ``ansible_host`` or the name of the host, if that is an address."""
    reached = str(known.get("ansible_host") or host)
    return str(known.get("dsm_address") or names.parse_address(reached) or "")


def list_store_and_delivery_addresses(
    stores: t.Mapping[str, Known], delivery_hosts: t.Mapping[str, Known]
) -> list[tuple[str, str]]:
    """Return a (host, address) pair for each address in these hosts' variables. Names are not resolved."""
    found = [(host, derive_host_address(host, known)) for host, known in {**stores, **delivery_hosts}.items()]
    return found + [
        (host, str(derive_backup_source(host, known).get("address") or "")) for host, known in delivery_hosts.items()
    ]


def find_delivery_address(known: Known) -> str:
    """Return the SCP server in ``dsm_backup``, or an empty string."""
    destination = _read_scp_destination(known.get("dsm_backup"))
    return destination[0] if destination else ""


def derive_backup_source(host: str, known: Known) -> dict[str, t.Any]:
    """Return ``dsm_backup_source``. The default is the destination in ``dsm_backup.scp``, if it has a path and user.

    The key ``audit_log`` indicates that audit log backups are delivered to the same place.
    """
    found = _build_source(host, known)
    is_shared = takes_audit_logs(found, known.get("dsm_backup"), known.get("dsm_audit_backup"))
    return {"audit_log": True, **found} if is_shared else found


def takes_audit_logs(source: Known, backup: t.Any, audit_backup: t.Any) -> bool:
    """Return whether data and audit log backups share a destination in which the source matches every file."""
    same_place = _read_scp_destination(backup) == _read_scp_destination(audit_backup) != ()
    return same_place and str(source.get("path")).endswith(f"{_read_scp_destination(backup)[-1]}/*")


def _read_scp_destination(section: t.Any) -> tuple[str, ...]:
    """Return the server and directory from a ``config.yaml`` backup section, or an empty tuple."""
    scp = section.get("scp") if isinstance(section, t.Mapping) and section.get("state") != "absent" else None
    if not isinstance(scp, t.Mapping) or not scp.get("path"):
        return ()
    return names.normalise_name(str(scp.get("server_ip"))), posixpath.normpath(str(scp["path"]))


def _build_source(host: str, known: Known) -> dict[str, t.Any]:
    if known.get("dsm_backup_source"):
        return dict(known["dsm_backup_source"])
    backup = known.get("dsm_backup")
    scp = backup.get("scp") if isinstance(backup, t.Mapping) else None
    if not isinstance(scp, t.Mapping) or not scp.get("path") or not scp.get("username"):
        return {}
    return {
        "name": host,
        # ansible_host may be a name that only the controller knows.
        "address": names.parse_address(str(known.get("ansible_host") or "")) or str(scp.get("server_ip") or host),
        "user": str(scp["username"]),
        "path": f"{str(scp['path']).rstrip('/')}/*",
    }


def derive_variable(variable: str, host: str, known: Known) -> t.Any:
    """Return a host variable from the inventory, or its derived value."""
    derive = {"dsm_address": derive_host_address, "dsm_backup_source": derive_backup_source}.get(variable)
    return derive(host, known) if derive else known.get(variable)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads a restored cluster's backup destination and the store's pull sources from the variables. No side effects."""

from __future__ import annotations

import posixpath
import typing as t

Known = t.Mapping[str, t.Any]

BACKUP, AUDIT_BACKUP, SOURCES = "dsm_recovery_backup", "dsm_recovery_audit_backup", "dsm_recovery_sources"


def list_recovery_sources(given: Known) -> list[Known]:
    """Return the entries of ``dsm_recovery_sources`` that have a path."""
    listed = given.get(SOURCES)
    entries = listed if isinstance(listed, (list, tuple)) else ()
    return [source for source in entries if isinstance(source, t.Mapping) and source.get("path")]


def list_remote_sources(given: Known) -> list[Known]:
    """Return the restored cluster's sources that the store pulls from over SSH."""
    return [source for source in list_recovery_sources(given) if source.get("address") and not source.get("bucket")]


def describe_source(source: Known) -> str:
    """Format a remote source as ``user@host:pattern``."""
    return f"{source.get('user') or ''}@{source['address']}:{source['path']}".lstrip("@")


def describe_destination(backup: t.Any) -> str:
    """Return a backup section's destination as ``user@host:directory``, or "" if it does not deliver to a host."""
    scp = read_scp_destination(backup)
    if not scp:
        return ""
    return describe_source({"user": backup["scp"].get("username"), "address": scp["server_ip"], "path": scp["path"]})


def read_scp_destination(backup: t.Any) -> dict[str, str]:
    """Return a backup section's server, user and directory. The result is empty if it lacks a server or directory."""
    scp = backup.get("scp") if isinstance(backup, t.Mapping) else None
    if not isinstance(scp, t.Mapping) or not scp.get("server_ip") or not scp.get("path"):
        return {}
    return {
        "server_ip": str(scp["server_ip"]),
        "username": str(scp.get("username")),
        "path": posixpath.normpath(str(scp["path"])),
    }

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Finds the IP address of a host."""

from __future__ import annotations

import ipaddress

from ...module_utils._base import names
from ...module_utils._cluster import local_node


def resolve_host_address(name: str, dns: bool = True) -> str:
    """Return the IP address of a host, or an empty string. Without ``dns``, names are not resolved."""
    found = names.parse_address(str(name or ""))
    if found and not dns and ipaddress.ip_address(found).is_loopback:
        return ""  # other hosts cannot reach a node at this address
    if found or not name or not dns:
        return found or ""
    return (local_node.resolve_host_name(str(name)) or [""])[0]

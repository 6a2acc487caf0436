# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Passes ``dsm_appliance`` to the modules that tasks of this collection run."""

from __future__ import annotations

import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import appliance, names

#: Modules that have the option ``appliance``
TAKING = (
    "appliance_info",
    "backup_config",
    "backup_run",
    "cluster_copies",
    "cluster_create",
    "cluster_info",
    "cluster_join",
    "cluster_remove",
    "cluster_reset",
    "cluster_wait_for",
    "datacenter_label",
    "health_info",
    "restore",
)
#: Modules that query an API from another host
CALLING = ("canary", "health_info")


def ports(module: str, arguments: t.Mapping[str, t.Any], given: t.Any) -> dict[str, t.Any]:
    """Return the options with the ports that a task has left out. ``given`` is ``dsm_appliance``."""
    settings = appliance.read(given)
    if module == "health_info" and arguments.get("service_name") and "service_port" not in arguments:
        return {"service_port": settings.port_of_service}
    endpoint = arguments.get("endpoint")
    if module != "canary" or not isinstance(endpoint, t.Mapping) or "port" in endpoint:
        return {}
    is_service = endpoint.get("address") == endpoint.get("host") and not _is_address(endpoint.get("address"))
    return {"endpoint": {**endpoint, "port": settings.port_of_service if is_service else settings.api_port}}


def _is_address(text: t.Any) -> bool:
    return names.address(str(text)) is not None


def port(given: t.Any, of_service: bool = False) -> int:
    """Return the port of the API on the nodes, or under the service name. ``given`` is ``dsm_appliance``."""
    settings = appliance.read(given)
    return settings.port_of_service if of_service else settings.api_port

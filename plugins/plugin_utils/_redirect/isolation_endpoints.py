# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the hosts that an isolated node must not reach, so that it can warn if ``dsm_isolation_allow`` permits one."""

from __future__ import annotations

import typing as t

from ...module_utils._lifecycle.firewall import firewall_policy
from ...module_utils._lifecycle.firewall.firewall_policy import AllowedDestination
from .._settings import derived_variables, host_variables

Variables = t.Mapping[str, t.Any]
Hostvars = t.Mapping[str, Variables]
_SSH = 22


def list_endpoints_to_block(
    hostvars: Hostvars, production: t.Iterable[Variables], delivery_hosts: t.Iterable[str], store: str
) -> list[dict[str, t.Any]]:
    """Return the ``kept_from`` option for the ``node_firewall`` module.

    :param production: production's endpoints. All ports are included, because the ports used between nodes are
        determined by the vendor.
    """
    places = {
        "production": [AllowedDestination(str(endpoint["address"])) for endpoint in production],
        "production's delivery host": [
            one for host in delivery_hosts for one in _list_delivery_destinations(host, store, hostvars)
        ],
    }
    return [
        {"what": what, "address": destination.host, "port": destination.port}
        for what, destinations in places.items()
        for destination in dict.fromkeys(destinations)
        if destination.host
    ]


def _list_delivery_destinations(host: str, store: str, hostvars: Hostvars) -> list[AllowedDestination]:
    """Return the destinations at which DSM may reach a delivery host.

    DSM may use a different address from Ansible and the store.
    """
    known = host_variables.read_variables(hostvars[host])
    source = derived_variables.derive_backup_source(host, known)
    if bucket := source.get("bucket"):
        server = firewall_policy.parse_destination(bucket.get("endpoint") if isinstance(bucket, t.Mapping) else None)
        return [server] if server else []
    addresses = [
        source.get("address"),
        derived_variables.derive_host_address(host, known),
        derived_variables.find_delivery_address(known),
    ]
    is_on_store = bool(source and store) and not source.get("address")
    if is_on_store:
        addresses.append(derived_variables.derive_host_address(store, host_variables.read_variables(hostvars[store])))
    return [AllowedDestination(str(address), int(source.get("port") or _SSH)) for address in addresses if address]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads from the results of ``cluster_info`` where an appliance is not as ``dsm_appliance`` says. Pure."""

from __future__ import annotations

import typing as t

from .._base.appliance import named
from .._base.reasons import Reason
from .._lifecycle import virtual_address
from .identities import Host, Identities
from .reports import Endpoint, HostIdentity, NodeReport


def misfits(members: t.Iterable[NodeReport]) -> tuple[Reason, ...]:
    """Return what all members of a cluster have found. What only some of them see is a failure, not a setting."""
    found = [report.get("misfits") or () for report in members if report.get("cluster")]
    common = [Reason.from_dict(fields) for fields in next(iter(found), ())]
    for of_member in found:
        codes = {fields["code"] for fields in of_member}
        common = [reason for reason in common if reason.code in codes]
    return tuple(common)


def config_problems(
    host: Host, reports: t.Mapping[str, NodeReport], endpoints: t.Iterable[Endpoint], known: Identities
) -> tuple[Reason, ...]:
    """Return what speaks against the file from which a cluster would be created on a host.

    :param endpoints: as ``health_info`` returns them, with those of the service name
    """
    config = reports[host.name].get("create_config")
    if not config:
        return ()
    if config["is_own"] and not config["readable"]:
        remedy = f"put the config.yaml of the recovery there, or correct {named('recovery_config_path')}"
        return (Reason("CONFIG_MISSING", f"there is no {config['path']}", remedy),)
    # A host without a file gets a copy from another one.
    copied = (report.get("create_config") or {} for report in reports.values())
    source = config if config["readable"] else next((other for other in copied if other.get("readable")), config)
    service = [host.service_address, *(str(endpoint["address"]) for endpoint in endpoints if endpoint.get("service"))]
    # The service name may lead to a proxy in front of the virtual address.
    service += _held_by_members_only(reports.values())
    nodes = [address for address in service if known.knows(address)]
    return tuple(virtual_address.reasons(config["path"], source["addresses"], service, nodes))


def _held_by_members_only(reports: t.Iterable[NodeReport]) -> list[str]:
    """Return the addresses of members that no other host has. A bridge has its address on all hosts."""
    of_members: set[str] = set()
    of_others: set[str] = set()
    for report in reports:
        held = of_members if report.get("membership") == "member" else of_others
        held.update((report.get("host") or HostIdentity()).get("addresses") or ())
    return sorted(of_members - of_others)

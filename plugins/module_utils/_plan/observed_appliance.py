# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads from the results of ``cluster_info`` where an appliance is not as ``dsm_appliance`` says. Pure."""

from __future__ import annotations

import typing as t

from .._base.appliance import named
from .._base.reasons import Reason
from .._lifecycle import virtual_address
from .identities import Host, Identities, Result


def misfits(members: t.Iterable[Result]) -> tuple[Reason, ...]:
    """Return what all members of a cluster have found. What only some of them see is a failure, not a setting."""
    found = [info.get("misfits") or () for info in members if info.get("cluster")]
    codes = [{one["code"] for one in of_member} for of_member in found]
    return tuple(Reason(**one) for one in next(iter(found), ()) if all(one["code"] in seen for seen in codes))


def uncreatable(
    host: Host, infos: t.Mapping[str, Result], endpoints: t.Iterable[Result], known: Identities
) -> tuple[Reason, ...]:
    """Return what speaks against the file from which a cluster would be created on a host.

    :param endpoints: as ``health_info`` returns them, with those of the service name
    """
    config = infos[host.name].get("create_config")
    if not config:
        return ()
    if config["is_own"] and not config["readable"]:
        remedy = f"put the config.yaml of the recovery there, or correct {named('recovery_config_path')}"
        return (Reason("CONFIG_MISSING", f"there is no {config['path']}", remedy),)
    # A host without a file gets a copy from another one.
    copied = (info.get("create_config") or {} for info in infos.values())
    source = config if config["readable"] else next((one for one in copied if one.get("readable")), config)
    service = [host.service_address, *(str(one["address"]) for one in endpoints if one.get("service"))]
    nodes = [address for address in service if known.knows(address)]
    return tuple(virtual_address.reasons(config["path"], source["addresses"], service, nodes))

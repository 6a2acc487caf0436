# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Collects the variables of DR, spare and former production nodes for the ``report_readiness`` module."""

from __future__ import annotations

import typing as t

from ...module_utils._base.names import normalise_name
from .._settings import host_variables

HostVars = t.Mapping[str, t.Mapping[str, t.Any]]


def list_standby_nodes(
    hosts: t.Mapping[str, t.Iterable[str]],
    hostvars: HostVars,
    planned: t.Sequence[t.Any] = (),
    production: t.Container[str] = (),
) -> list[dict[str, t.Any]]:
    """Return the name, role, data centre and state of each host.

    :param hosts: the hosts, keyed by role (``dr``, ``spare`` or ``former``). A host with several roles gets the first.
    :param planned: the results of looping over the hosts with the ``plan`` module and the ``status`` goal. If omitted,
        the facts from the ``node_state`` role are used.
    :param production: the current production hosts
    """
    if planned and isinstance(planned[0], str):
        planned, production = (), planned  # One release has the hosts of production in this place.
    states = {result["__readiness_node"]: result.get("state") or {} for result in planned}
    found: dict[str, dict[str, t.Any]] = {}
    for role, names in hosts.items():
        for host in names:
            if host not in production and host not in found:
                state = states[host] if planned else hostvars[host].get("node_state_found") or {}
                found[host] = {"role": role, **_build_node_entry(host, hostvars[host], state)}
    return list(found.values())


def _build_node_entry(host: str, known: t.Mapping[str, t.Any], state: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    given = host_variables.read_variables(known, ("dsm_node_name", "dsm_datacenter"))
    silence = str(state.get("silence") or ("" if state else "it was not queried"))
    return {
        "name": normalise_name(str(given.get("dsm_node_name") or host)),
        "datacenter": str(given.get("dsm_datacenter") or ""),
        "state": {} if silence else state,
        "silence": silence,
        **({"remedy": state["access"]["remedy"]} if "access" in state else {}),
    }

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that this host is isolated from production immediately before ``create`` and ``restore``."""

from __future__ import annotations

import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..._base import names
from ..._base.problems import OLDER_DATA, UNCHECKED, Problem, Problems
from ..._base.settings.appliance import format_appliance_keys
from ..._cluster.local_node import resolve_host_name, try_connection
from ..._cluster.own_membership import ConnectionAttempt


def build_isolation_spec() -> dict[str, t.Any]:
    """Return the argument spec for the ``isolation`` option (see the documentation fragment of the same name)."""
    endpoint = {"address": {"type": "str", "required": True}, "port": {"type": "int", "default": 443}}
    return {
        "isolation": {
            "type": "dict",
            "required": True,
            "options": {
                "service_name": {"type": "str"},
                "service_address": {"type": "str"},
                "production_endpoints": {"type": "list", "elements": "dict", "required": True, "options": endpoint},
                "timeout": {"type": "float", "default": 3},
            },
        }
    }


def probe_isolation(
    isolation: t.Mapping[str, t.Any], own_addresses: t.Iterable[str], is_recovery: bool = False
) -> list[Problem]:
    """Check that this host cannot reach production and that the service name does not resolve to this host.

    The endpoints are probed in parallel, so that no result is older than one timeout.

    :param own_addresses: all of this host's addresses (``HostIdentity.every_address``), including the loopback
        interface, which often holds a service address
    :param is_recovery: whether the cluster is intended for clients, in which case operators may have repointed the
        service name early
    """
    seconds = float(isolation.get("timeout") or 3)
    endpoints = isolation.get("production_endpoints") or []

    def connect(endpoint: t.Mapping[str, t.Any]) -> ConnectionAttempt:
        return try_connection(endpoint["address"], int(endpoint["port"]), seconds)

    with ThreadPoolExecutor(max_workers=len(endpoints) or 1) as pool:
        probes = list(pool.map(connect, endpoints))
    mine = names.normalise_names(own_addresses)
    # Ignore this host's own addresses, since it may once have been a production node.
    others = [probe for probe in probes if probe.address not in mine]
    reached = _list_endpoints_by_outcome("open", others)
    refused = _list_endpoints_by_outcome("refused", others)
    unresolved = _list_endpoints_by_outcome("unresolved", probes)
    reasons = Problems()
    if not endpoints:
        reasons.add(
            "ISOLATION_UNDECLARED",
            "no production endpoint is declared, so isolation cannot be checked.",
            "Set isolation.production_endpoints. If production's addresses are unknown and you are sure that this "
            "host cannot reach production, override this check.",
            risk=UNCHECKED,
        )
    if reached:
        reasons.add(
            "NOT_ISOLATED",
            f"production can be reached from here: {', '.join(reached)}.",
            "Block traffic between this host and production in both directions before starting a second cluster with "
            "the same keys.",
        )
    if refused:
        reasons.add(
            "ISOLATION_UNPROVED",
            f"connections were rejected instead of timing out: {', '.join(refused)}.",
            "If a firewall is rejecting them, override this check. Otherwise, this host can reach production and must "
            "be isolated.",
            risk=UNCHECKED,
        )
    reasons += _check_service_address(isolation, mine, is_recovery)
    if unresolved:
        reasons.add(
            "ISOLATION_UNPROVED",
            f"this host cannot resolve {', '.join(unresolved)}, so the lack of a response does not prove isolation.",
            "Specify the production nodes by IP address. If this host must not know their addresses, override this "
            "check.",
            risk=UNCHECKED,
        )
    return reasons


def _list_endpoints_by_outcome(outcome: str, probes: t.Iterable[ConnectionAttempt]) -> list[str]:
    """Return ``address:port`` for each probe with this outcome."""
    return [f"{probe.address}:{probe.port}" for probe in probes if probe.outcome == outcome]


def _check_service_address(isolation: t.Mapping[str, t.Any], mine: frozenset[str], is_recovery: bool) -> list[Problem]:
    """Return reasons to refuse if clients would reach this host (``mine``), or if that cannot be ruled out."""
    reasons = Problems()
    name = isolation.get("service_name") or ""
    address = isolation.get("service_address") or ""
    declared = _resolve_addresses(address)
    here = sorted(names.normalise_names([*_resolve_addresses(name), *declared]) & mine)
    if here:
        has_service_address = not mine.isdisjoint(names.normalise_names(declared))
        can_be_accepted = is_recovery and not has_service_address
        accept = (
            "If the service name was redirected early and you know that isolation is in place, override this "
            "check. Otherwise, point"
        )
        reasons.add(
            "SERVICE_LEADS_HERE",
            f"the service {name or 'address'} points to this host ({', '.join(here)}), so only network isolation is "
            "keeping clients away from unverified data.",
            f"{accept if can_be_accepted else 'Point'} the name to another address first. If the new cluster claimed "
            "the address from its config.yaml, assign a different one with "
            f"{format_appliance_keys('recovery_address')}.",
            risk=OLDER_DATA if can_be_accepted else None,
        )
    if address and not declared:
        reasons.add(
            "SERVICE_ADDRESS_INVALID",
            f"the service address {address!a} is not a valid address, so it cannot be checked on this host.",
            "Use the IP address that clients use, without a port or a prefix length.",
        )
    return reasons


def resolve_service_addresses(isolation: t.Mapping[str, t.Any]) -> list[str]:
    """Return the addresses that clients use, as resolved on this host."""
    by_name = _resolve_addresses(isolation.get("service_name") or "")
    return by_name + _resolve_addresses(isolation.get("service_address") or "")


def _resolve_addresses(text: str) -> list[str]:
    """Resolve a host name on this host. An address is returned unchanged."""
    address = names.parse_address(text)
    if address:
        return [address]
    return resolve_host_name(text) if text else []

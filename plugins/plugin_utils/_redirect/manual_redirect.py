# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the manual step that asks an operator to redirect clients. No side effects."""

from __future__ import annotations

import typing as t

from .._common.site_task_files import list_redirect_addresses
from .._plan.facts.dns_reading import DnsReading
from .._plan.messages.dns_wording import describe_dns_change, format_addresses
from .._plan.site import ServiceAddress

Given = t.Mapping[str, t.Any]


def describe_redirect_step(step: Given, observed: Given, latest: t.Sequence[Given] | None = None) -> str:
    """Return the change to make in DNS or the load balancer. If DNS is already correct, say what to check instead.

    :param step: ``dsm_step``
    :param observed: the ``addresses`` of the service name when the step was planned, and the ``known`` node addresses
    :param latest: the endpoints that ``health_info`` has returned since then, if it has run
    """
    reading = DnsReading(
        name=step["service_name"],
        current=_read_current_addresses(observed, latest),
        wanted=tuple(map(ServiceAddress, list_redirect_addresses(step))) or _read_nodes(step["nodes"]),
        leaving=_read_nodes(step["leaving"]),
    )
    request = describe_dns_change(reading)
    if not request:
        request = (
            f"{reading.name} already points to {format_addresses(reading.current)}, so DNS needs no change. "
            "Check that no firewall or load balancer is keeping clients away from the cluster."
        )
    note = str(step["settings"].get("note") or "").strip().rstrip(".")
    return f"{request}\n{note}." if note else request


def _read_nodes(nodes: t.Iterable[Given]) -> tuple[ServiceAddress, ...]:
    return tuple(ServiceAddress(node["address"], node["host"]) for node in nodes)


def _read_current_addresses(observed: Given, latest: t.Sequence[Given] | None) -> tuple[ServiceAddress, ...]:
    """Return the latest addresses of the service name, because an operator may change DNS while the run waits."""
    planned = {address: ServiceAddress(address, host) for address, host in observed["addresses"]}
    if latest is None:
        return tuple(planned.values())
    hosts = dict(observed["known"])
    # If the lookup fails, health_info returns the name in place of an address.
    resolved = [endpoint["address"] for endpoint in latest if endpoint["address"] != endpoint["name"]]
    return tuple(planned.get(address) or ServiceAddress(address, hosts.get(address, "")) for address in resolved)

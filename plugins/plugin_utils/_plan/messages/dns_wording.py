# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes where the service name points, and the DNS change that an operator has to make. No side effects."""

from __future__ import annotations

import typing as t

from ..facts.dns_reading import DnsReading, DnsState
from ..site import ServiceAddress


def describe_dns_mismatch(reading: DnsReading) -> str:
    """Describe where the service name points and where it should point. Return "" unless it points to a wrong node."""
    if reading.state is not DnsState.WRONG:
        return ""
    name = reading.name or "The service name"
    wanted = _format_names(reading.wanted)
    points_to_both = len(reading.misdirected) < len(reading.current)
    if points_to_both:
        return f"{name} points to {_format_names(reading.current)}, but should point only to {wanted}."
    return f"{name} points to {_format_names(reading.current)} instead of {wanted}."


def describe_dns_change(reading: DnsReading) -> str:
    """Return the manual step that corrects the service name, or "" if the name is already correct."""
    if reading.state is DnsState.CORRECT:
        return ""
    lines = [f"Update {reading.name or 'the service name'} in DNS or the load balancer."]
    if reading.to_add:
        lines.append(f"Add:    {format_addresses(reading.to_add)}")
    if reading.to_remove:
        lines.append(f"Remove: {format_addresses(reading.to_remove)}")
    if reading.unidentified:
        lines.append(
            f"The name currently points to {format_addresses(reading.unidentified)}. "
            "Also remove each such address, unless it belongs to a load balancer that can reach the new nodes."
        )
    return "\n".join(lines)


def format_addresses(entries: t.Iterable[ServiceAddress]) -> str:
    """Return a list such as ``192.0.2.11 (fra-dsm1), 198.51.100.5``."""
    return ", ".join(map(_format_address, entries))


def _format_address(entry: ServiceAddress) -> str:
    if entry.address and entry.host:
        return f"{entry.address} ({entry.host})"
    return entry.address or entry.host


def _format_names(entries: t.Iterable[ServiceAddress]) -> str:
    return ", ".join(sorted({entry.host or entry.address for entry in entries}))

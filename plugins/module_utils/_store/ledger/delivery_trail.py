# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Tracks which cluster delivered to which location, and in what order. No side effects.

A series is an uninterrupted run of deliveries from one cluster, with names that differ only in a date or serial number.
Only its first and last shipments are needed, because the others add no information.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass, field

from .events import Event

#: A random name, a date or a long number. Short numbers identify nodes and data centres.
_SERIAL = re.compile(r"[0-9a-f]{8}[0-9a-f-]*|\d{4}(?:[._:T/ -]?\d)*")
_FACTS = ("fingerprint", "source", "oldest_mtime", "clock_skew", "snapshot_source")


@dataclass
class DeliveryTrail:
    """The shipments that mark a change in the delivery pattern."""

    #: keyed by event number, as a string
    shipments: dict[str, dict[str, t.Any]] = field(default_factory=dict)
    #: the last shipment of each ongoing series
    ends: dict[str, str] = field(default_factory=dict)
    #: number of the last event ``shipped``
    last: int = 0

    def note_shipped(self, event: Event) -> None:
        shipment = {fact: event.data[fact] for fact in _FACTS if event.data.get(fact) is not None}
        previous = self.shipments.get(str(self.last), {})
        if previous.get("fingerprint") != shipment.get("fingerprint"):
            self.ends = {}
        series = _name_series(shipment)
        end = self.shipments.get(self.ends.get(series, ""))
        if end is None:
            # The previous shipment shows when the cluster stopped using its former location.
            previous["stays"] = shipment["stays"] = True
        elif read_time_written(shipment) < read_time_written(end):
            shipment["stays"] = True
        elif not end.get("stays"):
            del self.shipments[self.ends[series]]
        self.last = event.sequence
        self.ends[series] = str(self.last)
        self.shipments[str(self.last)] = shipment

    def list_shipments(self, stored: t.Iterable[t.Mapping[str, t.Any]]) -> list[t.Mapping[str, t.Any]]:
        """Return the trail together with the records of the backups that are still stored, oldest first."""
        shipments = {record["sequence"]: record for record in stored}
        shipments.update((int(number), shipment) for number, shipment in self.shipments.items())
        return [shipments[number] for number in sorted(shipments)]


def read_time_written(shipment: t.Mapping[str, t.Any]) -> int:
    """Return when a shipment's first file was written, according to the store's clock."""
    return int(shipment.get("oldest_mtime", 0) - shipment.get("clock_skew", 0))


def _name_series(shipment: t.Mapping[str, t.Any]) -> str:
    source = shipment.get("source")
    if not isinstance(source, dict):
        return ""
    names = _SERIAL.sub("*", str(source.get("path")))
    return f"{shipment.get('snapshot_source')} {source.get('host')}:{names}"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that all database nodes have the same schema and that it does not change during a backup. No side effects.

A backup contains one snapshot per node. Snapshots with different schemas are inconsistent.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..._base.problems import UNCHECKED, Problem


@dataclass(frozen=True)
class SchemaVersions:
    """The schema version of each database node.

    :param versions: node names (or ring addresses, if the names are unknown), keyed by schema version
    :param unreachable: nodes that are down or did not respond in time; they do not count as a disagreement
    """

    versions: t.Mapping[str, tuple[str, ...]]
    unreachable: tuple[str, ...] = ()

    @property
    def agreed(self) -> bool:
        return len(self.versions) == 1

    def as_note(self) -> dict[str, t.Any]:
        """Return a dictionary that can be saved as JSON."""
        versions = {version: list(addresses) for version, addresses in self.versions.items()}
        return {"versions": versions, "unreachable": list(self.unreachable)}

    def with_node_names(self, nodes: t.Mapping[str, str]) -> SchemaVersions:
        """Return a copy that uses node names. ``nodes`` maps database addresses to node names."""

        def by_name(addresses: t.Iterable[str]) -> tuple[str, ...]:
            return tuple(nodes.get(address, address) for address in addresses)

        versions = {version: by_name(addresses) for version, addresses in self.versions.items()}
        return SchemaVersions(versions, by_name(self.unreachable))

    def by_address(self) -> dict[str, str]:
        return {address: version for version, addresses in self.versions.items() for address in addresses}


def read_schema_note(note: t.Mapping[str, t.Any] | None) -> SchemaVersions | None:
    """Load the versions saved by :meth:`SchemaVersions.as_note`. Return None for records from older releases."""
    if not note or not note.get("versions"):
        return None
    versions = {str(version): tuple(addresses) for version, addresses in note["versions"].items()}
    return SchemaVersions(versions, tuple(note.get("unreachable", ())))


def has_schema_changed(before: SchemaVersions | None, after: SchemaVersions | None) -> bool | None:
    """Return whether the schema changed, or None if no node could be queried before or after.

    A new node does not count as a change if its schema version was already in use.
    """
    if before is None or after is None:
        return None
    earlier = before.by_address()
    for address, version in after.by_address().items():
        if version != earlier.get(address, version) or version not in before.versions:
            return True
    return False


def find_stable_schema_version(before: SchemaVersions | None, after: SchemaVersions | None) -> str | None:
    """Return the schema version if it was the same on all nodes before and after, otherwise None."""
    if before is None or after is None or not before.agreed or has_schema_changed(before, after):
        return None
    return next(iter(before.versions))


def build_schema_split_reason(seen: SchemaVersions) -> Problem:
    """Build the reason for refusing a backup while the nodes' schemas differ."""
    return Problem(
        "SCHEMA_SPLIT",
        f"the database nodes have different schemas: {_describe_versions(seen)}. "
        "Their snapshots would be inconsistent.",
        "If an upgrade or a keyspace change is in progress, wait for it to finish, then rerun. Otherwise, compare the "
        "output of nodetool describecluster across the database pods, and call the vendor about the node with the "
        "outdated schema.",
        risk=UNCHECKED,
    )


def build_schema_change_reason(before: SchemaVersions, after: SchemaVersions, started: str | None) -> Problem:
    """Build the reason for refusing a backup if the schema changed while the snapshots were being taken."""
    return Problem(
        "SCHEMA_CHANGED",
        f"the database schema changed while the snapshots of {started} were being taken. Before: "
        f"{_describe_versions(before)}. "
        f"After: {_describe_versions(after)}. The parts of that backup may be inconsistent.",
        "Do not rely on this backup. Wait for the upgrade or keyspace change to finish, then start another backup.",
        risk=UNCHECKED,
    )


def _describe_versions(seen: SchemaVersions) -> str:
    parts = [f"{version} on {', '.join(addresses)}" for version, addresses in sorted(seen.versions.items())]
    return "; ".join(parts + ([f"no response from {', '.join(seen.unreachable)}"] if seen.unreachable else []))

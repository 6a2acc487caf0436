# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses nodetool output. No side effects.

``nodetool status`` prints a block for each data centre, with one line per node. The columns between the address and the
rack vary with the version and the number of tokens. Only the host ID and data ownership are read from these columns,
because their formats are unambiguous. ``nodetool describecluster`` prints a line for each schema version with its
nodes' addresses and, since Cassandra 4.0, a line for each keyspace with its replication settings.

The logging library and the Java VM may print other lines anywhere in the output.
"""

from __future__ import annotations

import re
from dataclasses import replace

from ..._base.errors import Unreadable
from ..._base.names import parse_address as address_of
from ..cluster_model import RingNode
from ..database.db_schema import SchemaVersions

_UUID = r"[0-9A-Fa-f]{8}(?:-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}"
_DATACENTER = re.compile(r"^Datacenter: (\S.*?)\s*$")
#: The code is up, down or unknown, then normal, leaving, joining, moving, or a state of a later release.
_NODE = re.compile(r"^(?P<code>[UD?][A-Z])\s+(?P<address>\S+)(?P<columns>.*)$")
_HOST_ID = re.compile(rf"\s({_UUID})(?:\s|$)")
#: Without "(effective)", the column is the share of the tokens, which says nothing about copies.
_EFFECTIVE = re.compile(r"^-- .*\sOwns \(effective\)\s")
_OWNS = re.compile(r"\s(\d+(?:[.,]\d+)?)\s?%\s")
_KEYSPACE = re.compile(r"^\s+(?P<name>\w+) -> Replication class: \S+ \{(?P<copies>.*)\}\s*$")
_COPIES = re.compile(r"([^\s=,{}]+)=(\d+)")
_STATS_KEYSPACE = re.compile(r"^Keyspace ?: (\w+)\s*$", re.MULTILINE)
_STATS_TABLE = re.compile(r"^\s+Table(?: \(index\))?: ", re.MULTILINE)
_STATS_SIZES = ("Space used (live)", "Memtable data size")
#: The last thing that ``nodetool repair`` says: it has ended, or there is only one copy or no range to compare.
_REPAIR_ENDED = re.compile(
    r"Repair command #\d+ finished in |[Rr]epair completed successfully|No repair is needed|Nothing to repair"
)
_REPAIR_FAILED = re.compile(r"Some repair failed|finished with error|Repair command #\d+ failed")
_SCHEMA_HEADER = re.compile(r"^\s+Schema versions:\s*$")
_SCHEMA = re.compile(rf"^\s+(?P<version>{_UUID}|UNREACHABLE): \[(?P<addresses>.+)\]\s*$")
#: Heading of the section after the schema versions, which exists since Cassandra 4.0.
_NEXT_SECTION = re.compile(r"^[A-Z][a-z][A-Za-z ]+:\s*$")


def parse_ring_status(text: str) -> list[RingNode]:
    """Return the ring nodes of all data centres. Lines without a node are ignored.

    :raises Unreadable: the output is truncated, lists no nodes, or lists a node twice
    """
    ring: list[RingNode] = []
    datacenter: str | None = None
    effective = False
    if text and not text.endswith("\n"):
        raise _build_parse_error("it is cut off")
    for line in text.splitlines():
        block = _DATACENTER.match(line)
        node = _parse_ring_node(datacenter, line)
        if block is not None:
            _refuse_empty_datacenter(datacenter, ring)
            datacenter = block.group(1)
        elif node is not None:
            ring.append(node if effective else replace(node, owns=None))
        effective = effective or bool(_EFFECTIVE.match(line))
    _refuse_empty_datacenter(datacenter, ring)
    if not ring:
        raise _build_parse_error("it lists no nodes")
    host_ids = [entry.host_id for entry in ring if entry.host_id]
    if len(set(host_ids)) != len(host_ids) or len({entry.address for entry in ring}) != len(ring):
        raise _build_parse_error("it lists a node twice")
    return ring


def parse_complete_ring_status(text: str) -> list[RingNode]:
    """Like :func:`parse_ring_status`, but for ``kubectl exec`` output, which may be truncated despite exit code 0.

    :raises Unreadable: the output is invalid, or the empty line after the last node is missing
    """
    ring = parse_ring_status(text)
    lines = text.splitlines()
    last = max(number for number, line in enumerate(lines) if _parse_ring_node("", line))
    if all(line.strip() for line in lines[last:]):
        raise _build_parse_error("it is cut off")
    return ring


def is_repair_complete(text: str) -> bool:
    """Return whether ``nodetool repair`` output ends with a completion message."""
    return bool(_REPAIR_ENDED.search(text)) and not _REPAIR_FAILED.search(text)


def _parse_ring_node(datacenter: str | None, line: str) -> RingNode | None:
    """Parse a node's line, or return None. A missing host ID appears as ``null`` or a blank."""
    match = _NODE.match(line)
    address = address_of(match.group("address")) if match is not None else None
    if match is None or address is None:
        return None
    if datacenter is None:
        raise _build_parse_error(f"a node is listed outside of any data centre: {line.strip()[:80]!r}")
    host_id = _HOST_ID.search(match.group("columns"))
    rack = re.split(r"\s{2,}", line.strip())[-1]
    owns = _OWNS.search(match.group("columns"))
    return RingNode(
        datacenter,
        match.group("code"),
        address,
        host_id.group(1).lower() if host_id else "",
        rack,
        float(owns.group(1).replace(",", ".")) if owns else None,
    )


def _refuse_empty_datacenter(datacenter: str | None, ring: list[RingNode]) -> None:
    if datacenter is not None and (not ring or ring[-1].datacenter != datacenter):
        raise _build_parse_error(f"the section for {datacenter} is cut off")


def parse_schema_versions(text: str) -> SchemaVersions:
    """Return the schema version of each node, from ``nodetool describecluster``.

    Nodes that are down or do not respond in time are listed as ``UNREACHABLE``.

    :raises Unreadable: the section is missing or truncated, has an unknown line or no version, or lists a node twice
    """
    found: dict[str, tuple[str, ...]] = {}
    for line in _find_schema_section(text):
        match = _SCHEMA.match(line)
        if match is None:
            raise _build_parse_error(f"it contains an unrecognised line: {line.strip()[:80]!r}", "describecluster")
        addresses = [address_of(address) for address in match.group("addresses").split(", ")]
        if None in addresses or match.group("version") in found:
            raise _build_parse_error(f"it contains an invalid line: {line.strip()[:80]!r}", "describecluster")
        found[match.group("version")] = tuple(filter(None, addresses))
    unreachable = found.pop("UNREACHABLE", ())
    if not found:
        raise _build_parse_error("it lists no schema version", "describecluster")
    named = [address for addresses in (*found.values(), unreachable) for address in addresses]
    if len(set(named)) != len(named):
        raise _build_parse_error("it lists a node twice", "describecluster")
    return SchemaVersions(found, unreachable)


def parse_replication(text: str, also: str = "") -> dict[str, dict[str, int]]:
    """Parse ``nodetool describecluster`` and return each DSM keyspace's replica counts, keyed by data centre.

    The key is empty if replication ignores data centres. Cassandra versions before 4.0 do not print replica counts.

    :param also: a Cassandra system keyspace to include
    """
    lines = filter(None, map(_KEYSPACE.match, text.splitlines()))
    found = {match.group("name"): _COPIES.findall(match.group("copies")) for match in lines}
    keyspaces = {}
    for name, copies in found.items():
        is_wanted = name == also or not name.startswith("system")
        if copies and is_wanted:
            keyspaces[name] = {"" if place == "replication_factor" else place: int(number) for place, number in copies}
    return keyspaces


def parse_keyspaces_with_data(text: str, also: str = "") -> dict[str, bool]:
    """Parse ``nodetool tablestats`` and return whether the node holds data for each DSM keyspace.

    Data on disk and in memtables both count. Keyspaces without tables appear in neither the output nor the result.

    :param also: a Cassandra system keyspace to include
    :raises Unreadable: the output is truncated, or contains a table without sizes
    """
    parts = _STATS_KEYSPACE.split(text)
    blocks = dict(zip(parts[1::2], parts[2::2]))
    if not blocks:
        raise _build_parse_error("it lists no keyspaces", "tablestats")
    found = {}
    for name, block in blocks.items():
        if "\n--------" not in block:
            raise _build_parse_error(f"it is cut off in keyspace {name}", "tablestats")
        if name == also or not name.startswith("system"):
            # What comes before the first table is about the keyspace. Newer releases print sizes there, too.
            sizes = [
                _parse_table_size(name, table, kind) for table in _STATS_TABLE.split(block)[1:] for kind in _STATS_SIZES
            ]
            found[name] = any(sizes)
    return found


def _parse_table_size(keyspace: str, table: str, kind: str) -> float:
    """Return one size from a table's statistics, ignoring the unit. ``table`` starts with the table's name."""
    size = re.search(rf"^\s+{re.escape(kind)}: (\d+(?:[.,]\d+)?)", table, re.MULTILINE)
    if size is None:
        name = table.partition("\n")[0].strip()
        raise _build_parse_error(f"table {keyspace}.{name} has no '{kind}' line", "tablestats")
    return float(size.group(1).replace(",", "."))


def _find_schema_section(text: str) -> list[str]:
    """Return the lines between ``Schema versions:`` and the next heading or, in Cassandra 3.11, the end.

    Each line is indented and followed by an empty line. If the last empty line is missing, the output is truncated.
    """
    lines = text.splitlines()
    heads = [number for number, line in enumerate(lines) if _SCHEMA_HEADER.match(line)]
    if len(heads) != 1:
        raise _build_parse_error("it does not contain exactly one schema versions section", "describecluster")
    section: list[str] = []
    rest = [line for line in lines[heads[0] + 1 :] if line[:1] in ("", " ", "\t") or _NEXT_SECTION.match(line)]
    for line in rest:
        if _NEXT_SECTION.match(line):
            return section
        if line.strip():
            section.append(line)
    if rest[-1:] != [""]:
        raise _build_parse_error("it is cut off", "describecluster")
    return section


def _build_parse_error(problem: str, command: str = "status") -> Unreadable:
    return Unreadable(
        f"Cannot parse the output of nodetool {command}: {problem}.",
        remedy=f"Run nodetool {command} manually in a database pod. The unreadable output was ignored.",
        tool="nodetool",
    )

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Normalises addresses, node names and serial numbers. Always do this before comparing texts from two sources. Pure.

The database prints ``2001:db8:0:0:0:0:0:11``, Kubernetes ``2001:db8::11``, and people type ``192.0.2.60/26``.
Kubernetes writes node names in lower case, with or without their domain. An inventory may differ in both.
"""

from __future__ import annotations

import functools
import ipaddress
import re
import typing as t

#: A host with a port. IPv6 addresses need brackets to have one.
_PORT = re.compile(r"^([^:]+|\[.+\]):\d+$")
_BRACKETS = re.compile(r"^\[(.+)\]")
_ZONE = re.compile(r"%[^/]*")
#: Placeholders of firmware without a serial number or UUID
_PLACEHOLDER = re.compile(
    r"""(?xi) [\W_0]* | (.)\1+ | (sys-)? 0?1234567?8?9?0? | <.*> | (to\ be | not?) \b .* | .* (filled\ by | default) .*
    | .* serial .* | sernum.* | none | null | n/?a | o\.?e\.?m\.? | un(known|specified|defined) | invalid | empty
    | 03000200-0400-0500-0006-000700080009 | 00020003-0004-0005-0006-000700080009"""
)


# Each member reports the names and addresses of all members.
@functools.lru_cache(maxsize=4096)
def parse_address(text: str) -> str | None:
    """Return an IP address in its normalised form, or None if the text is not an address.

    Blanks, brackets, port, prefix length and zone ID are removed. An IPv4-mapped IPv6 address becomes IPv4.
    """
    bare = _ZONE.sub("", _BRACKETS.sub(r"\1", _PORT.sub(r"\1", text.strip())))
    try:
        found = ipaddress.ip_interface(bare).ip
    except ValueError:
        return None
    return str((found.ipv4_mapped if isinstance(found, ipaddress.IPv6Address) else None) or found)


def normalise_host(text: str) -> str:
    """Return an address or a host name to connect to, without the blanks that it was pasted with."""
    return parse_address(text) or text.strip()


def normalise_name(text: str) -> str:
    """Normalise an address, a node name or a host ID."""
    return parse_address(text) or text.strip().rstrip(".").lower()


def normalise_names(texts: t.Iterable[str]) -> frozenset[str]:
    """Normalise several addresses or names, to compare them with other sets."""
    return frozenset(map(normalise_name, texts))


def may_be_same_node(first: str, second: str) -> bool:
    """Whether two texts may name the same node: they are equal, or differ only in that one has a domain.

    ``dsm1`` matches both ``dsm1.paris.example.com`` and ``dsm1.lyon.example.com``, see :func:`find_matching_names`.
    """
    first, second = sorted((normalise_name(first), normalise_name(second)), key=len)
    return first == second or (second.startswith(f"{first}.") and not parse_address(second))


def find_matching_names(name: str, known: t.Iterable[str]) -> list[str]:
    """Return the known names that equal ``name``, else those that are alike. They are returned unchanged.

    Without a match, the node is unknown, not gone. Several matches are ambiguous, and callers must not choose one.
    """
    known = list(known)
    return [candidate for candidate in known if normalise_name(candidate) == normalise_name(name)] or [
        candidate for candidate in known if may_be_same_node(candidate, name)
    ]


def parse_name_list(given: str | t.Iterable[str] | None) -> list[str]:
    """Return names that users type as a list, or as one text with commas, blanks or line ends."""
    texts = [given] if isinstance(given, str) else given or ()
    return [name for text in texts for name in str(text).replace(",", " ").split()]


def parse_item_list(given: t.Any, separators: str = ",\n") -> list[t.Any]:
    """Like :func:`parse_name_list`, but keep blanks, as in paths. The entries of a list are not split."""
    if isinstance(given, str):
        return [part.strip() for part in re.split(f"[{separators}]", given) if part.strip()]
    return list(given or ())


def parse_serial(text: str) -> str | None:
    """Return a serial number or UUID of hardware, or None for the placeholders of machines without one."""
    return None if _PLACEHOLDER.fullmatch(text.strip()) else text.strip()


def format_known_hosts_name(host: str, port: int) -> str:
    """Return the name of a host in ``known_hosts``: ``host``, or ``[host]:port`` for other ports than 22."""
    return host if port == 22 else f"[{host}]:{port}"

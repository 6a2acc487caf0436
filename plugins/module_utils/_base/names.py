# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Normalises addresses, node names and serial numbers. No side effects.

Always normalise values from different sources before comparing them. The database prints ``2001:db8:0:0:0:0:0:11``,
Kubernetes prints ``2001:db8::11``, and operators type ``192.0.2.60/26``. Kubernetes writes node names in lower case,
with or without a domain. An inventory may differ in both respects.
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
#: Placeholder values that firmware reports when it has no serial number or UUID
_PLACEHOLDER = re.compile(
    r"""(?xi) [\W_0]* | (.)\1+ | (sys-)? 0?1234567?8?9?0? | <.*> | (to\ be | not?) \b .* | .* (filled\ by | default) .*
    | .* serial .* | sernum.* | none | null | n/?a | o\.?e\.?m\.? | un(known|specified|defined) | invalid | empty
    | 03000200-0400-0500-0006-000700080009 | 00020003-0004-0005-0006-000700080009"""
)


# Each member reports the names and addresses of all members.
@functools.lru_cache(maxsize=4096)
def parse_address(text: str) -> str | None:
    """Return an IP address in its normalised form, or None if the text is not an address.

    Whitespace, brackets, port, prefix length and zone ID are removed. An IPv4-mapped IPv6 address becomes IPv4.
    """
    bare = _ZONE.sub("", _BRACKETS.sub(r"\1", _PORT.sub(r"\1", text.strip())))
    try:
        found = ipaddress.ip_interface(bare).ip
    except ValueError:
        return None
    return str((found.ipv4_mapped if isinstance(found, ipaddress.IPv6Address) else None) or found)


def normalise_host(text: str) -> str:
    """Return an address or host name to connect to, without surrounding whitespace."""
    return parse_address(text) or text.strip()


def normalise_name(text: str) -> str:
    """Normalise an address, a node name or a host ID."""
    return parse_address(text) or text.strip().rstrip(".").lower()


def normalise_names(texts: t.Iterable[str]) -> frozenset[str]:
    """Normalise several addresses or names and return them as a set."""
    return frozenset(map(normalise_name, texts))


def may_be_same_node(first: str, second: str) -> bool:
    """Return whether two names may refer to the same node: they are equal, or differ only by a domain suffix.

    ``dsm1`` matches both ``dsm1.paris.example.com`` and ``dsm1.lyon.example.com``; see :func:`find_matching_names`.
    """
    first, second = sorted((normalise_name(first), normalise_name(second)), key=len)
    return first == second or (second.startswith(f"{first}.") and not parse_address(second))


def find_matching_names(name: str, known: t.Iterable[str]) -> list[str]:
    """Return the known names that equal ``name`` or, failing that, may refer to the same node. Spelling is preserved.

    No match means that the node is unknown, not that it is gone. Several matches are ambiguous, and callers must not
    choose between them.
    """
    known = list(known)
    return [candidate for candidate in known if normalise_name(candidate) == normalise_name(name)] or [
        candidate for candidate in known if may_be_same_node(candidate, name)
    ]


def parse_name_list(given: str | t.Iterable[str] | None) -> list[str]:
    """Parse names given as a list, or as a string separated by commas, spaces or line breaks."""
    texts = [given] if isinstance(given, str) else given or ()
    return [name for text in texts for name in str(text).replace(",", " ").split()]


def parse_item_list(given: t.Any, separators: str = ",\n") -> list[t.Any]:
    """Like :func:`parse_name_list`, but preserve spaces, as in paths. List entries are not split."""
    if isinstance(given, str):
        return [part.strip() for part in re.split(f"[{separators}]", given) if part.strip()]
    return list(given or ())


def parse_serial(text: str) -> str | None:
    """Return a hardware serial number or UUID, or None if the text is a firmware placeholder."""
    return None if _PLACEHOLDER.fullmatch(text.strip()) else text.strip()


def format_known_hosts_name(host: str, port: int) -> str:
    """Return a host's name in ``known_hosts``: ``host``, or ``[host]:port`` for ports other than 22."""
    return host if port == 22 else f"[{host}]:{port}"

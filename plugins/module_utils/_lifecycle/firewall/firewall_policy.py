# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the traffic that an isolated node allows. All other traffic with other hosts is dropped. No side effects.

The rules match packets as they enter or leave the machine, before Kubernetes rewrites an incoming packet's destination
or an outgoing packet's source. They therefore apply equally to the host and its pods. No rule allows a packet merely
because its connection is already established.
"""

from __future__ import annotations

import ipaddress
import re
import typing as t
from urllib.parse import urlsplit

from ..._base.problems import Problem, Problems

VARIABLE = "dsm_isolation_allow"
Network = t.Union[ipaddress.IPv4Network, ipaddress.IPv6Network]

_NAME = re.compile(r"(?=.*[A-Za-z])[A-Za-z0-9]([\w.-]*[A-Za-z0-9.])?", re.ASCII)
_WITH_PORT = re.compile(r"(?:\[(?P<v6>.+)\]|(?P<other>[^:]+)):(?P<port>[0-9]{1,5})")
_PORTS_OF_SCHEMES = {"http": 80, "https": 443, "ldap": 389, "ldaps": 636}
_DNS, _NTP = 53, 123
#: DHCP client and server ports for IPv4 and IPv6. Without DHCP, a node could lose its address.
_DHCP = ((68, 67), (546, 547))
#: ICMP error types. If these are blocked, SSH hangs on a path with a smaller MTU.
_ERRORS = {4: (3, 11), 6: (1, 2, 3)}
#: ICMPv6 types that replace ARP: multicast listener, router and neighbour discovery
_DISCOVERY = (130, 131, 132, 133, 134, 135, 136, 143)
#: The multicast groups on which VRRP advertises a virtual address. Routers do not forward them.
_VRRP_GROUPS = (ipaddress.ip_network("224.0.0.18"), ipaddress.ip_network("ff02::12"))
_VRRP = 112


class AllowedDestination(t.NamedTuple):
    """An entry in :data:`VARIABLE`."""

    #: a name, an address or a network
    host: str
    port: int = 0  # 0 means all ports


class ForbiddenHost(t.NamedTuple):
    """A host that an isolated node should not reach."""

    what: str  # the host's description in messages
    address: Network
    port: int = 0  # 0 means all ports

    def is_opened_by(self, allowed: Network, port: int) -> bool:
        """Return whether an allowed network and port match this destination."""
        has_port = 0 in (port, self.port) or port == self.port
        return has_port and self.address.network_address in allowed


class FirewallPolicy(t.NamedTuple):
    """The hosts that an isolated node may communicate with."""

    #: name prefixes of the pod interfaces
    pod_interfaces: t.Sequence[str]
    ssh_ports: t.Sequence[int]
    api_port: int
    #: the restored cluster's other nodes
    peers: t.Sequence[Network]
    #: the hosts that check this node's API
    checkers: t.Sequence[Network]
    #: the networks that this node may connect to, each with a port (0 means all ports)
    allowed: t.Sequence[tuple[Network, int]]


class FirewallRule(t.NamedTuple):
    """A rule that allows matching packets. Empty fields match everything."""

    interface: str = ""  # a trailing * matches any name with this prefix
    remote: Network | None = None
    group: Network | None = None  # the destination multicast group
    protocol_number: int = 0  # for protocols without ports
    protocol: t.Literal["", "tcp", "udp"] = ""
    local_port: int = 0
    remote_port: int = 0
    icmp: tuple[int, int] | None = None  # IP version and ICMP type
    is_reply: bool = False  # match only packets sent to the host that opened the connection
    opens_nothing: bool = False  # do not match the first packet of a TCP connection

    @property
    def version(self) -> int:
        """The IP version that this rule applies to, or 0 for both."""
        if addresses := self.remote or self.group:
            return addresses.version
        return self.icmp[0] if self.icmp else 0


def build_incoming_rules(policy: FirewallPolicy) -> list[FirewallRule]:
    """Return the rules for incoming packets."""
    errors = [FirewallRule(icmp=(version, kind)) for version, kinds in _ERRORS.items() for kind in kinds]
    replies = [rule._replace(is_reply=True) for rule in _build_connection_rules(policy)]
    checks = [FirewallRule(remote=checker, protocol="tcp", local_port=policy.api_port) for checker in policy.checkers]
    # A node that receives no VRRP advertisements claims the virtual address using ARP, which these rules cannot block.
    of_holders = [FirewallRule(protocol_number=_VRRP), *_build_vrrp_rules()]
    return [*_build_two_way_rules(policy), *_build_ssh_rules(policy), *checks, *replies, *errors, *of_holders]


def build_outgoing_rules(policy: FirewallPolicy) -> list[FirewallRule]:
    """Return the rules for outgoing packets.

    SSH replies do not require a tracked connection, because the session that loads these rules was opened before
    connection tracking began.
    """
    of_ssh = [rule._replace(opens_nothing=True) for rule in _build_ssh_rules(policy)]
    # At this point, an API reply still has its pod's source port, so it cannot be matched by port.
    of_api = [FirewallRule(remote=checker, is_reply=True) for checker in policy.checkers]
    # Peers must agree on which node holds the virtual address. A single node does not need to advertise it.
    to_peers = _build_vrrp_rules() if policy.peers else []
    return [*_build_two_way_rules(policy), *of_ssh, *of_api, *_build_connection_rules(policy), *to_peers]


def _build_vrrp_rules() -> list[FirewallRule]:
    """Return the rules for multicast VRRP. They match any protocol, because keepalived may wrap VRRP in IPsec AH."""
    return [FirewallRule(group=group) for group in _VRRP_GROUPS]


def _build_two_way_rules(policy: FirewallPolicy) -> list[FirewallRule]:
    return [
        FirewallRule(interface="lo"),
        *(FirewallRule(interface=f"{beginning}*") for beginning in policy.pod_interfaces),
        *(FirewallRule(remote=peer) for peer in policy.peers),
        *(FirewallRule(protocol="udp", local_port=client, remote_port=server) for client, server in _DHCP),
        *(FirewallRule(icmp=(6, kind)) for kind in _DISCOVERY),
    ]


def _build_ssh_rules(policy: FirewallPolicy) -> list[FirewallRule]:
    """Return the rules for SSH. Any source is allowed, because a run cannot know every jump host."""
    return [FirewallRule(protocol="tcp", local_port=port) for port in policy.ssh_ports]


def _build_connection_rules(policy: FirewallPolicy) -> list[FirewallRule]:
    """Return the rules for permitted outgoing connections."""
    rules = [FirewallRule(protocol="udp", remote_port=_NTP), *_build_port_rules(None, _DNS)]
    for network, port in policy.allowed:
        rules += _build_port_rules(network, port) if port else [FirewallRule(remote=network)]
    return rules


def _build_port_rules(network: Network | None, port: int) -> list[FirewallRule]:
    return [
        FirewallRule(remote=network, protocol="tcp", remote_port=port),
        FirewallRule(remote=network, protocol="udp", remote_port=port),
    ]


def parse_network(text: str) -> Network | None:
    """Parse an address or network. Return None if the text is neither."""
    try:
        return ipaddress.ip_network(text.partition("%")[0], strict=False)
    except ValueError:
        return None


def parse_destination(entry: t.Any) -> AllowedDestination | None:
    """Parse an entry in :data:`VARIABLE`, or return None if it is invalid.

    URLs are accepted because the vendor's articles specify destinations that way.
    """
    host, port = _parse_host_and_port(entry.strip()) if isinstance(entry, str) else ("", None)
    is_port = port is None or 0 < port < 65536
    is_host = parse_network(host) is not None or _NAME.fullmatch(host) is not None
    return AllowedDestination(host, port or 0) if is_host and is_port else None


def _parse_host_and_port(text: str) -> tuple[str, int | None]:
    if "://" in text:
        try:
            url = urlsplit(text)
            return url.hostname or "", url.port or _PORTS_OF_SCHEMES.get(url.scheme, 0)
        except ValueError:
            return "", None
    if found := _WITH_PORT.fullmatch(text):
        return found["v6"] or found["other"], int(found["port"])
    return text.strip("[]"), None


def check_reachable_production(
    allowed: t.Sequence[tuple[Network, int]], kept_from: t.Sequence[ForbiddenHost]
) -> list[Problem]:
    """Return a reason if the allowed networks include production or its delivery host."""
    opened: dict[str, dict[str, None]] = {}
    wide: dict[str, None] = {}
    for host in kept_from:
        for addresses, port in allowed:
            if host.is_opened_by(addresses, port):
                opened.setdefault(host.what, {})[str(host.address.network_address)] = None
                wide[str(addresses)] = None
    if not opened:
        return []
    hosts = " and ".join(f"{what} ({', '.join(addresses)})" for what, addresses in opened.items())
    return Problems.of(
        "NOT_ISOLATED",
        f"{VARIABLE} includes {', '.join(wide)}, so a restored cluster could write to {hosts}",
        "list only the hosts that DSM needs, each with its port",
    )


def check_allowed_destinations(entries: t.Iterable[t.Any]) -> list[Problem]:
    """Validate the entries in :data:`VARIABLE`. Messages never quote an entry, since a URL may contain credentials."""
    reasons = Problems()
    for number, entry in enumerate(entries, 1):
        found = parse_destination(entry)
        addresses = parse_network(found.host) if found else None
        if not found:
            remedy = "specify a host name, address or network, optionally with a port, such as hsm.example.com:443"
            reasons.add("VARIABLE_TYPE", f"entry {number} of {VARIABLE} is not a valid host or network", remedy)
        elif addresses and not addresses.prefixlen:
            message = f"entry {number} of {VARIABLE} covers all addresses, including production's"
            reasons.add("VARIABLE_TYPE", message, "list only the hosts or networks that the node needs")
    return reasons

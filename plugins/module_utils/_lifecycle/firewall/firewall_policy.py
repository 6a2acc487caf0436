# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What the firewall of an isolated node lets through. All other packets to and from other hosts are dropped. Pure.

The rules see a packet where it enters or leaves the machine: before Kubernetes changes the destination of one that
arrives, and before it changes the source of one that leaves. So they hold for the host and its pods alike. No rule
lets a packet pass because its connection is open already.
"""

from __future__ import annotations

import ipaddress
import re
import typing as t
from urllib.parse import urlsplit

from ..._base.reasons import Reason, Reasons

VARIABLE = "dsm_isolation_allow"
Network = t.Union[ipaddress.IPv4Network, ipaddress.IPv6Network]

_NAME = re.compile(r"(?=.*[A-Za-z])[A-Za-z0-9]([\w.-]*[A-Za-z0-9.])?", re.ASCII)
_WITH_PORT = re.compile(r"(?:\[(?P<v6>.+)\]|(?P<other>[^:]+)):(?P<port>[0-9]{1,5})")
_PORTS_OF_SCHEMES = {"http": 80, "https": 443, "ldap": 389, "ldaps": 636}
_DNS, _NTP = 53, 123
#: The ports of client and server, for IPv4 and IPv6. Without DHCP, a node may lose its address.
_DHCP = ((68, 67), (546, 547))
#: Types of ICMP. Without these errors, SSH hangs on a path with a smaller MTU.
_ERRORS = {4: (3, 11), 6: (1, 2, 3)}
#: Types of ICMPv6 that do the work of ARP: multicast listeners, routers, and neighbours
_DISCOVERY = (130, 131, 132, 133, 134, 135, 136, 143)
#: Where the holder of a virtual address says so, with VRRP. No router forwards these groups.
_VRRP_GROUPS = (ipaddress.ip_network("224.0.0.18"), ipaddress.ip_network("ff02::12"))
_VRRP = 112


class AllowedDestination(t.NamedTuple):
    """An entry of :data:`VARIABLE`."""

    #: a name, an address or a network
    host: str
    port: int = 0  # 0 stands for all


class ForbiddenHost(t.NamedTuple):
    """A host that an isolated node should not reach."""

    what: str  # as a message calls it
    address: Network
    port: int = 0  # 0 stands for all

    def is_opened_by(self, allowed: Network, port: int) -> bool:
        """Return whether an allowed network and its port lead there."""
        has_port = 0 in (port, self.port) or port == self.port
        return has_port and self.address.network_address in allowed


class FirewallPolicy(t.NamedTuple):
    """Who an isolated node may talk to."""

    #: beginnings of the names of interfaces that lead to pods
    pod_interfaces: t.Sequence[str]
    ssh_ports: t.Sequence[int]
    api_port: int
    #: the other nodes of the recovery
    peers: t.Sequence[Network]
    #: the hosts that check its API
    checkers: t.Sequence[Network]
    #: what it may connect to, each with a port or 0
    allowed: t.Sequence[tuple[Network, int]]


class FirewallRule(t.NamedTuple):
    """Packets that pass. Empty fields match all."""

    interface: str = ""  # with * at its end, the beginning of a name
    remote: Network | None = None
    group: Network | None = None  # of multicast, to which it is sent
    protocol_number: int = 0  # of a protocol without ports
    protocol: t.Literal["", "tcp", "udp"] = ""
    local_port: int = 0
    remote_port: int = 0
    icmp: tuple[int, int] | None = None  # version of IP, and type
    is_reply: bool = False  # it goes to the host that has opened its connection
    opens_nothing: bool = False  # it is not the first packet of a TCP connection

    @property
    def version(self) -> int:
        """The version of IP that it is about, or 0 for both."""
        if addresses := self.remote or self.group:
            return addresses.version
        return self.icmp[0] if self.icmp else 0


def build_incoming_rules(policy: FirewallPolicy) -> list[FirewallRule]:
    """Return the rules for packets that arrive."""
    errors = [FirewallRule(icmp=(version, kind)) for version, kinds in _ERRORS.items() for kind in kinds]
    replies = [rule._replace(is_reply=True) for rule in _build_connection_rules(policy)]
    checks = [FirewallRule(remote=checker, protocol="tcp", local_port=policy.api_port) for checker in policy.checkers]
    # A node that does not hear the holder of a virtual address takes it, with ARP, which no rule sees.
    of_holders = [FirewallRule(protocol_number=_VRRP), *_build_vrrp_rules()]
    return [*_build_two_way_rules(policy), *_build_ssh_rules(policy), *checks, *replies, *errors, *of_holders]


def build_outgoing_rules(policy: FirewallPolicy) -> list[FirewallRule]:
    """Return the rules for packets that leave.

    Answers of SSH need no tracked connection, because the session that loads these rules is older than the tracking.
    """
    of_ssh = [rule._replace(opens_nothing=True) for rule in _build_ssh_rules(policy)]
    # Here, an answer of the API still has the port of its pod.
    of_api = [FirewallRule(remote=checker, is_reply=True) for checker in policy.checkers]
    # Peers have to agree on who holds their virtual address. A node that stays alone has nobody to tell.
    to_peers = _build_vrrp_rules() if policy.peers else []
    return [*_build_two_way_rules(policy), *of_ssh, *of_api, *_build_connection_rules(policy), *to_peers]


def _build_vrrp_rules() -> list[FirewallRule]:
    """Return the rules for VRRP by multicast. They name no protocol, because keepalived may wrap it in IPsec's AH."""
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
    """Return the rules for SSH. It is open to all, because no run can know each jump host."""
    return [FirewallRule(protocol="tcp", local_port=port) for port in policy.ssh_ports]


def _build_connection_rules(policy: FirewallPolicy) -> list[FirewallRule]:
    """Return what the node may connect to."""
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
    """Return an address or a network, or None if the text is neither."""
    try:
        return ipaddress.ip_network(text.partition("%")[0], strict=False)
    except ValueError:
        return None


def parse_destination(entry: t.Any) -> AllowedDestination | None:
    """Return what an entry of :data:`VARIABLE` means, or None. It may be a URL, as the vendor's articles have them."""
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


def warn_of_reachable_production(allowed: t.Sequence[tuple[Network, int]], kept_from: t.Sequence[ForbiddenHost]) -> str:
    """Return a warning if the allowed networks have production or its delivery host, or an empty text."""
    opened: dict[str, dict[str, None]] = {}
    wide: dict[str, None] = {}
    for host in kept_from:
        for addresses, port in allowed:
            if host.is_opened_by(addresses, port):
                opened.setdefault(host.what, {})[str(host.address.network_address)] = None
                wide[str(addresses)] = None
    if not opened:
        return ""
    hosts = " and ".join(f"{what} ({', '.join(addresses)})" for what, addresses in opened.items())
    return (
        f"{VARIABLE} includes {', '.join(wide)}, so the isolated node can reach {hosts}. A restored cluster could "
        "write to those hosts. Fix: List only the hosts that DSM needs, each with its port."
    )


def check_allowed_destinations(entries: t.Iterable[t.Any]) -> list[Reason]:
    """Return what is wrong with the entries of :data:`VARIABLE`. None is quoted, because a URL may have a login."""
    reasons = Reasons()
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

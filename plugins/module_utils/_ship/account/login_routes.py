# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the addresses from which nodes log in to this host, and checks whether sshd allows them."""

from __future__ import annotations

import ipaddress
import typing as t

from ..._base import names
from ..._base.errors import DsmError
from ..._base.process.runner import Runner
from ..._cluster.local_node import resolve_host_name
from . import local_account, sshd_config
from .sshd_access import list_delivery_exclusions


class Routes(t.NamedTuple):
    """The addresses at both ends of the deliveries."""

    server: str
    clients: t.Sequence[str]
    #: the names of nodes that this host cannot resolve
    unresolved: t.Sequence[str]


class Exclusions(t.NamedTuple):
    """The sshd settings that prevent an account from logging in."""

    #: keyed by node address
    of_nodes: t.Mapping[str, t.Sequence[str]] = {}
    #: for a login from this host itself
    of_store: t.Sequence[str] = ()


def is_this_host(server: str, own: t.AbstractSet[str]) -> bool:
    """Whether deliveries to ``server`` would reach this host, given its names and addresses."""
    if address := names.parse_address(server):
        return address in own and not ipaddress.ip_address(address).is_loopback
    return names.normalise_name(server) in own or not own.isdisjoint(resolve_host_name(server))


def find_routes(server_name: str, own_addresses: t.Sequence[str], nodes: t.Iterable[str]) -> Routes:
    """Resolve the server and the nodes, which an inventory may specify by name."""
    resolved = [address for address in _resolve(server_name) if address in own_addresses]
    candidates = filter(None, map(names.parse_address, [server_name, *resolved, *own_addresses]))
    server = next(candidates, "127.0.0.1")
    clients, unresolved = [], []
    for node in nodes:
        addresses = _resolve(node)
        # A node that has both IPv4 and IPv6 addresses connects with the server's address family.
        same_family = [address for address in addresses if (":" in address) == (":" in server)]
        clients += same_family or addresses
        if not addresses:
            unresolved.append(node)
    return Routes(server, list(dict.fromkeys(clients)), unresolved)


def _resolve(host: str) -> list[str]:
    address = names.parse_address(host)
    return [address] if address else sorted(names.normalise_names(resolve_host_name(host)))


def read_exclusions(runner: Runner, user: str, routes: Routes) -> Exclusions:
    """Return the settings that block an account's login. They are unknown if the account or sshd cannot be queried."""

    def read(groups: t.Sequence[str], client: str) -> list[str]:
        login = sshd_config.read_login(runner, sshd_config.CONFIG, user, client, routes.server)
        return list_delivery_exclusions(user, groups, login)

    try:
        account = local_account.read_account(runner, user)
        if account is None:
            return Exclusions()
        by_node = {client: read(account.groups, client) for client in routes.clients}
        of_store = read(account.groups, routes.server)
    except DsmError:
        return Exclusions()
    return Exclusions({client: found for client, found in by_node.items() if found}, of_store)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Chooses the address and port at which the backup store reaches a node's SSH server.

The controller may use an alias, a tunnel or a port that only its own SSH configuration knows. The store therefore tests
the possible routes with ``ssh-keyscan``. A route works if it presents one of the node's host keys.
"""

from __future__ import annotations

import ipaddress
import typing as t

from ...module_utils._base import names
from ...module_utils._base.problems import UNCHECKED, Problem
from .._settings import host_variables

Known = t.Mapping[str, t.Any]

_CONNECTION = ("inventory_hostname", "ansible_ssh_host", "ansible_host", "ansible_ssh_port", "ansible_port")
_SSH_PORT = 22
#: The key under which the result of a scan has its route
ROUTE = "route"


class Route(t.TypedDict):
    """Where the store connects to. The program that connects validates both values."""

    address: str
    port: str


def list_store_routes(
    variables: Known, session: Known, cluster_address: str, remote_port: int | None, address: str, port: int | str
) -> list[Route]:
    """Return the possible routes to a node. Its own addresses come first, because they are valid on any host.

    :param session: the result of a command on the node whose last line of output is ``SSH_CONNECTION``
    :param remote_port: Ansible's port for hosts that do not have their own
    :param address: the operator's choice, which replaces all other addresses, or ""
    :param port: the operator's choice, which replaces all other ports, or 0
    """
    given = host_variables.evaluate_variables(variables, _CONNECTION)
    default_address = cluster_address or given.get("inventory_hostname")
    ansible_address = given.get("ansible_ssh_host") or given.get("ansible_host") or default_address
    ansible_port = given.get("ansible_ssh_port") or given.get("ansible_port") or remote_port or _SSH_PORT
    sshd_address, sshd_port = _parse_session(str(session.get("stdout") or "").rpartition("\n")[2])
    possible = [
        (sshd_address, sshd_port),
        (names.parse_address(cluster_address) or cluster_address, sshd_port or ansible_port),
        (ansible_address, ansible_port),
    ]
    # ansible-core 2.18 and older pass a number as a string.
    chosen_port = "" if port == "0" else port
    routes = [(address or host, chosen_port or number) for host, number in possible if number]
    distinct = dict.fromkeys((str(host), str(number)) for host, number in routes if host)
    return [Route(address=host, port=number) for host, number in distinct]


def _parse_session(ssh_connection: str) -> tuple[str, int]:
    """Return the address and port at which the node accepted Ansible's connection, or "" and 0.

    A loopback address is the end of a tunnel, so only its port is returned.
    """
    try:
        _client, _client_port, server, port = ssh_connection.split()
        address = ipaddress.ip_address(names.parse_address(server) or "")
        return "" if address.is_loopback else str(address), int(port)
    except ValueError:
        return "", 0


def choose_store_route(routes: t.Sequence[Route], scan: t.Callable[[Route], Known], host_keys: str) -> Route:
    """Return the first route that works. If none does, return the first, so that the copy reports the cause.

    :param scan: returns the result of ``ssh-keyscan`` on the store. It is not needed if there is only one route.
    """
    if len(routes) == 1:
        return routes[0]
    return next((route for route in routes if _shows_host_key(scan(route), host_keys)), routes[0])


def check_store_route(store: str, host: str, scans: Known, host_keys: str) -> list[Problem]:
    """Return a problem if the store has tested its routes to a DR node, and none of them works."""
    tried = [scan for scan in scans.get("results") or () if "rc" in scan]
    if not tried or any(_shows_host_key(scan, host_keys) for scan in tried):
        return []
    # ssh-keyscan exits with 1 if no server responds.
    if all(scan["rc"] not in (0, 1) for scan in tried):
        message = f"the route from {store} to {host} was not tested, because ssh-keyscan failed on {store}"
        return [Problem("NOT_READ", message, "install OpenSSH's client programs there", subject=host, risk=UNCHECKED)]
    if not host_keys.strip():
        message = f"{host} has no public SSH host key that the backup store could pin"
        return [Problem("HOST_KEY_MISSING", message, "set dr_restore_host_key_file to the key's path", subject=host)]
    message = f"{store} cannot copy a backup to {host} by SSH: {'; '.join(map(_describe_failed_scan, tried))}"
    fix = (
        f"allow SSH from {store} to {host}. If the store needs another address or port, set dr_restore_push_address or "
        f"dr_restore_push_port for {host} in the inventory"
    )
    return [Problem("SSH_UNREACHABLE", message, fix, subject=host)]


def _shows_host_key(scan: Known, host_keys: str) -> bool:
    """Return whether a scan found one of the host keys. It prints lines of the form ``HOST TYPE KEY``."""
    of_node = [line.split()[:2] for line in host_keys.splitlines() if line.strip()]
    return any(line.split()[1:3] in of_node for line in _list_scanned_keys(scan))


def _list_scanned_keys(scan: Known) -> list[str]:
    return [line for line in str(scan.get("stdout") or "").splitlines() if not line.startswith("#")]


def _describe_failed_scan(scan: Known) -> str:
    route = scan[ROUTE]
    outcome = "presents another host key" if _list_scanned_keys(scan) else "cannot be reached"
    return f"{route['address']} port {route['port']} {outcome}"

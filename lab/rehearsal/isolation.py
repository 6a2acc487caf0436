# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries the isolation of the DR node by its own firewall: from a client, from production and from the node."""

from __future__ import annotations

import socket
import typing as t

from labctl import namespaces
from labctl.process import await_condition
from labctl.topology import CONTROLLER_NAMESPACE

from rehearsal.commands import Commands

_API, _DATABASE, _SSH = 443, 7000, 22
UNTIL_HEALTHY = "curl -fk --retry 90 --retry-delay 3 --retry-all-errors https://localhost/sys/v1/health?consistency=all"
_FLUSH = "sudo sh -c 'iptables -t mangle -F && iptables -t mangle -X'"
_LIST = "sudo iptables -t mangle -S"


class Place(t.NamedTuple):
    """A host of the lab."""

    name: str
    address: str

    @property
    def namespace(self) -> str:
        return f"lab-{self.name}"


class Trial:
    """The DR node with a restored cluster. In the lab, the network of a host without power goes on working."""

    def __init__(self, commands: Commands, node: Place, production: Place, store: Place) -> None:
        self._commands = commands
        self._node = node
        #: each connection, and whether the rules should let it pass
        self._expected = {
            "the controller to the API": (CONTROLLER_NAMESPACE, node.address, _API, True),
            "the store to SSH": (store.namespace, node.address, _SSH, True),
            "a client at the same site to the API": (store.namespace, node.address, _API, False),
            "a client at another site to the API": (production.namespace, node.address, _API, False),
            "production to the database": (production.namespace, node.address, _DATABASE, False),
            "the node to production": (node.namespace, production.address, _API, False),
            "the node to a delivery host": (node.namespace, store.address, _SSH, False),
        }

    def mistakes(self) -> list[str]:
        """Return the connections that the rules treat wrongly."""
        return [what for what, (*way, passes) in self._expected.items() if _is_answered(*way) != passes]

    def flush(self) -> None:
        """Remove the rules, and wait until the node has put them back."""
        self._on_the_node(_FLUSH, "flush")
        await_condition("the rules", lambda: "-j DROP" in self._on_the_node(_LIST, "rules"), timeout=30)

    def reboot(self) -> None:
        """Cut the power of the node, which empties its firewall, and wait until DSM has started again."""
        for action in ("cut", "on"):
            self._commands.lab("power", action, self._node.name, log=f"power-{action}-{self._node.name}")
        self._on_the_node(UNTIL_HEALTHY, "healthy")

    def _on_the_node(self, command: str, log: str) -> str:
        return self._commands.lab("ssh", self._node.name, command, log=log)


def _is_answered(namespace: str, address: str, port: int) -> bool:
    """Return whether a connection is accepted or refused. Either way, packets have passed in both directions."""

    def attempt() -> bool:
        try:
            socket.create_connection((address, port), timeout=2).close()
        except TimeoutError:
            return False
        except ConnectionRefusedError:
            return True
        return True

    return namespaces.inside(namespace, attempt)

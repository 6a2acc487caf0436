#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: node_firewall
short_description: (Private) Isolate a DR node
version_added: 0.3.0
description:
  - Drops all packets between this node, including its pods, and other hosts. SSH, DNS, NTP and DHCP keep working, and
    the node still receives VRRP packets.
  - Uses C(nft) if it is available, and C(iptables) otherwise. The C(kmsops-isolation) service keeps the rules loaded in
    the kernel.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.node.read_back
attributes:
  diff_mode:
    support: none
    details: The rules are on the node, in C(/var/lib/kmsops/firewall/rules.json).
options:
  state:
    description:
      - V(present) loads the rules, and V(confirmed) makes provisional rules permanent. V(absent) removes the rules and
        the service, including rules that other tools have saved in C(/etc) or reloaded.
      - V(source) runs on a host that checks the node's API, and only reads that host's route to the node.
    type: str
    choices: [present, confirmed, absent, source]
    required: true
  address:
    description: Address of the node. Required with O(state=present) and O(state=source).
    type: str
  peers:
    description: Addresses of the restored cluster's other nodes, which are not blocked.
    type: list
    elements: str
    default: []
  checkers:
    description: Addresses that may connect to the API.
    type: list
    elements: str
    default: []
  allowed:
    description: Hosts and networks that the node may connect to, as in C(dsm_isolation_allow).
    type: list
    elements: str
    default: []
  kept_from:
    description:
      - Hosts that the node should not be able to reach. Each has a description (C(what)), an C(address), and a C(port)
        (0 for all ports).
      - The module refuses if O(allowed) permits any of these hosts.
    type: list
    elements: dict
    default: []
  provisional:
    description: Whether the node removes the rules automatically unless O(state=confirmed) follows.
    type: bool
    default: false
  except_for:
    description: Endpoints to omit from C(blocked), each with C(address) and C(port).
    type: list
    elements: dict
    default: []
  ports:
    description: C(ports) of the isolated node, for C(is_translated).
    type: dict
  notes:
    description: Notes to write afterwards, as with M(kmsops.fortanix_dsm.node_notes), to save a separate call.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

import socket
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..module_utils._base import module
from ..module_utils._cluster.local_node import try_connection
from ..module_utils._lifecycle import node_notes
from ..module_utils._lifecycle.firewall import node_firewall
from ..module_utils._lifecycle.read_back import run_and_read_back

_SECONDS_TO_CONNECT = 3


def find_source_address(address: str) -> str:
    """Return the source address that the kernel would use for packets to a host. No packets are sent."""
    try:
        family, kind, protocol, _name, there = socket.getaddrinfo(address, 9, type=socket.SOCK_DGRAM)[0]
        with socket.socket(family, kind, protocol) as route:
            route.connect(there)
            return str(route.getsockname()[0])
    except OSError:
        return ""


def reaches_only_ssh(address: str, ports: t.Mapping[str, t.Any]) -> bool:
    """Return whether SSH responds but the API does not.

    Both are tried at once: behind a jump host, neither responds.
    """

    def answers(service: str) -> bool:
        return try_connection(address, int(ports[service]), _SECONDS_TO_CONNECT).outcome in ("open", "refused")

    with ThreadPoolExecutor(max_workers=2) as pool:
        api_answers, ssh_answers = pool.map(answers, ("api", "ssh"))
    return ssh_answers and not api_answers


def report_source_address(context: module.ModuleContext) -> module.ModuleOutcome:
    address, ports = context.params["address"], context.params["ports"]
    is_translated = bool(ports) and reaches_only_ssh(address, ports)
    return module.ModuleOutcome(False, source=find_source_address(address), is_translated=is_translated)


def apply_firewall_state(context: module.ModuleContext) -> module.ModuleOutcome:
    work = {
        "present": node_firewall.isolate_node,
        "confirmed": node_firewall.confirm_isolation,
        "absent": node_firewall.lift_isolation,
        "source": report_source_address,
    }
    outcome = work[context.params["state"]](context)
    outcome.changed |= node_notes.update_notes(context.params["notes"], context.check_mode)
    return outcome


def main() -> None:
    texts = {"type": "list", "elements": "str", "default": []}
    spec: dict[str, t.Any] = {
        **module.build_appliance_spec(),
        "state": {"type": "str", "choices": ["present", "confirmed", "absent", "source"], "required": True},
        "address": {"type": "str"},
        "peers": texts,
        "checkers": texts,
        "allowed": texts,
        "kept_from": {"type": "list", "elements": "dict", "default": []},
        "provisional": {"type": "bool", "default": False},
        "except_for": {"type": "list", "elements": "dict", "default": []},
        "ports": {"type": "dict"},
        "notes": {"type": "dict", "default": {}},
    }
    run_and_read_back(
        spec, apply_firewall_state, required_if=[("state", state, ["address"]) for state in ("present", "source")]
    )


if __name__ == "__main__":
    main()

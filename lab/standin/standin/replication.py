# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The knob ``replication``, and the command ``set-copies`` for sites that have to change the replication themselves.

The vendor does not publish whether its commands adapt the number of copies. Here they do, unless the knob says:

================== =====================================================================================================
``join=leaves``    the keyspace is not changed, so a node in a new data centre holds nothing
``remove=leaves``  the node is forced out, and the keyspace still counts its copy
``remove=fails``   refuses to leave a data centre with fewer nodes than copies, as ``nodetool decommission`` does
``restore=leaves`` the single node gets as many copies as the backup names in all, so it has no quorum
================== =====================================================================================================
"""

from __future__ import annotations

import argparse
import contextlib
import sys
from collections.abc import Sequence

from standin import cassandra, db, faults, kube, membership, node

ADAPTS, LEAVES, FAILS = "adapts", "leaves", "fails"


def knob(command: str) -> str:
    """Return what ``join``, ``remove`` or ``restore`` does to the replication."""
    setting = str((faults.active("replication") or {}).get(command, ADAPTS))
    if setting not in (ADAPTS, LEAVES) and (command, setting) != ("remove", FAILS):
        raise node.StandinError(f"stand-in: the knob replication has no setting {command}={setting}")
    return setting


def refuse_too_few(cfg: node.NodeConfig, leaving: str) -> None:
    """Raise StandinError if the keyspace needs the node with this address for its copies."""
    with contextlib.closing(db.connect(cfg.address, 15.0)) as store:
        places, copies = {member.address: member.datacenter for member in store.ring()}, store.replication()
    datacenter = places.pop(leaving, "")
    if list(places.values()).count(datacenter) < copies.get(datacenter, 0):
        raise node.StandinError(f"stand-in: too few nodes would be left for the copies in {datacenter}")


def set_copies(cfg: node.NodeConfig, datacenter: str, copies: int, name: str) -> None:
    """Set the copies in one data centre; 0 gives it up. Unless they become fewer, the node fetches its data."""
    with contextlib.closing(db.connect(cfg.address, 15.0)) as store:
        before = store.replication()
        store.set_replication({place: number for place, number in {**before, datacenter: copies}.items() if number})
    if copies >= before.get(datacenter, 1):
        address = next((one["address"] for one in cassandra.known_members() if one["name"] == name), None)
        if address is None:
            raise node.StandinError(f"this cluster has no node {name}")
        membership.client(address, timeout=600.0).request("POST", "/v1/rebuild", {})


def main(arguments: Sequence[str]) -> int:
    """``set-copies --datacenter NAME --copies N --node NODE``."""
    parser = argparse.ArgumentParser(prog="set-copies", description="set-copies of the stand-in; not the real product")
    parser.add_argument("--datacenter", required=True)
    parser.add_argument("--copies", required=True, type=int)
    parser.add_argument("--node", required=True)
    options = parser.parse_args(arguments)

    def body() -> int:
        try:
            node.note_command("set-copies")
            set_copies(node.load(), options.datacenter, options.copies, options.node)
        except (node.StandinError, db.StoreUnavailable, kube.ApiError, OSError, ValueError) as error:
            print(f"stand-in: set-copies: {error}", file=sys.stderr)
            return 1
        return 0

    return faults.around("set-copies", body)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The upgrade of a member to another release. Hosts without a cluster have nothing to do.

A sealing key belongs to one node and one version. So the running release first seals the master key for the next one,
and adds this copy to the database. The old copy is kept. Then all services that depend on the release are restarted.
"""

from __future__ import annotations

import sys

from standin import appliance, db, kube, membership, node, sealing

READERS = ("standin-membership", "standin-agent", "standin-api")


def seal_for(cfg: node.NodeConfig, version: str) -> None:
    """Add a copy of the master key that this node can open with release ``version``."""
    opened = membership.open_cmk(cfg)
    if opened is None:
        raise node.StandinError(f"stand-in: {cfg.name} is sealed: it holds no master key that {cfg.version} can open")
    store = db.connect(cfg.address, 15.0)
    try:
        store.put_sealed_copy(cfg.name, opened[1], sealing.seal(*opened, node.platform_secret(cfg), version))
    finally:
        store.close()


def start_again(cfg: node.NodeConfig) -> None:
    """Restart the services with the installed release, and update the image of the backend's pod."""
    cluster = kube.local(cfg)
    pod = f"{kube.POD_PATH}/sdkms-{cfg.name}"
    containers = (cluster.get(pod) or {})["spec"]["containers"]
    containers[0]["image"] = kube.sdkms_image(cfg)
    cluster.merge(pod, {"spec": {"containers": containers}})
    node.systemctl("restart", *READERS)
    node.wait_until(lambda: node.port_open(cfg.address, appliance.THIS.api_port), 60, "the restart of the backend", 0.2)


def main(arguments: list[str]) -> int:
    """``python3 -m standin.upgrade seal-for VERSION | start-again``."""
    if len(arguments) != {"seal-for": 2, "start-again": 1}.get(arguments[0] if arguments else ""):
        print("usage: standin.upgrade seal-for VERSION | start-again", file=sys.stderr)
        return 2
    if not node.is_member():
        return 0
    if arguments[0] == "seal-for":
        seal_for(node.load(), arguments[1])
    else:
        start_again(node.load())
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except (node.StandinError, db.StoreUnavailable, kube.ApiError, OSError) as failure:
        sys.exit(str(failure))

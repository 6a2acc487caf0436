# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sites that `save` stores and `up --from` starts.

The disks of the hosts are stored as podman images. The disks with backups, and the lab's keys, secrets and settings are
in the cache, which only root can read. A site cannot be started if the recipes of the lab have changed since.
"""

from __future__ import annotations

import json
import re
import shutil
from dataclasses import asdict
from pathlib import Path

from labctl import balancer, cassandra, disks, image, kube, paths
from labctl.errors import LabError, UsageError
from labctl.podman import IMAGE, images, podman
from labctl.process import each, run
from labctl.state import State
from labctl.topology import Host, Topology

_NAME = re.compile(r"[a-z][a-z0-9_]{0,30}")
_NOT_KEPT = ("state.json", "disks", balancer.SOCKET)


def names() -> list[str]:
    return sorted(path.name.partition("-")[2] for path in paths.cache().glob("site-*"))


def image_of(name: str, host: Host) -> str:
    return f"{IMAGE}-site/{name}:{host.name}"


def require_name(name: str) -> None:
    if not _NAME.fullmatch(name):
        raise UsageError(f"{name!r} is no name for a site", "take a-z, 0-9 and '_', beginning with a letter")


def keep(name: str, topology: Topology, current: State) -> None:
    """Save a site, and replace an older one with this name. Its hosts must be stopped and their disks unmounted."""
    forget(name)
    each(topology.hosts, lambda host: podman("commit", "--quiet", host.container, image_of(name, host), timeout=300))
    draft = paths.cache() / f".site-{name}"
    shutil.rmtree(draft, ignore_errors=True)
    shutil.copytree(paths.STATE, draft / "state", ignore=shutil.ignore_patterns(*_NOT_KEPT))
    for disk in disks.IMAGES.iterdir():
        _copy(disk, draft)
    site = {"recipe": _recipe(), "state": asdict(current)}
    (draft / "site.json").write_text(json.dumps(site, indent=2) + "\n", encoding="utf-8")
    draft.rename(_place(name))


def read(name: str) -> State:
    """The state of the lab when the site was saved. Raises LabError if it is missing or its recipes have changed."""
    try:
        site = json.loads((_place(name) / "site.json").read_text(encoding="utf-8"))
    except FileNotFoundError:
        known = f"take one of {', '.join(names())}" if names() else f"make it and save it with lab/lab save {name}"
        raise UsageError(f"there is no saved site {name}", known) from None
    if site["recipe"] != _recipe():
        raise LabError(f"the lab's parts have changed since site {name} was saved", "make it and save it again")
    return State(**site["state"])


def lay_out(name: str, topology: Topology) -> None:
    """Restore the keys, secrets and settings of a site, and its disks with backups."""
    shutil.copytree(_place(name) / "state", paths.STATE, dirs_exist_ok=True)
    disks.IMAGES.mkdir(mode=0o700, exist_ok=True)
    for disk in _place(name).glob("*.img"):
        _copy(disk, disks.IMAGES)
    each(disks.with_own(topology.hosts), disks.mount)


def forget(name: str) -> None:
    shutil.rmtree(_place(name), ignore_errors=True)
    for disk in images(f"{IMAGE}-site/{name}"):
        podman("rmi", disk)


def _place(name: str) -> Path:
    require_name(name)
    return paths.cache() / f"site-{name}"


def _recipe() -> list[str]:
    return [image.key(), cassandra.key(), kube.key()]


def _copy(disk: Path, directory: Path) -> None:
    run(["cp", "--sparse=always", str(disk), f"{directory}/"], timeout=300)

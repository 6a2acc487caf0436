# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Fortanix does not publish about an appliance: where its data is, and what its pods and options are called.

The usual appliance is as the collection guesses. The contrary one differs wherever a setting can put that right. A host
is contrary if the lab has given it the file :data:`FLAG`.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import NamedTuple

FLAG = Path("/etc/standin/contrary")
VENDOR_DIRECTORY = "/opt/fortanix/sdkms/bin"


class Appliance(NamedTuple):
    """The labels are written as ``key=value``. Database pods are called ``<database>-<number>``."""

    contrary: bool = False
    etcd_directory: Path = Path("/var/lib/etcd")
    database_directory: Path = Path("/var/lib/cassandra")
    namespace: str = "default"
    database: str = "cassandra"
    database_label: str = "app=cassandra"
    backend_label: str = "app=sdkms"
    api_port: int = 443
    service_port: int = 443


USUAL = Appliance()
CONTRARY = Appliance(
    contrary=True,
    etcd_directory=Path("/data/etcd"),
    database_directory=Path("/data/cassandra"),
    namespace="dsm",
    database="db",
    database_label="app.kubernetes.io/name=db",
    backend_label="app.kubernetes.io/name=backend",
    api_port=8443,
)
THIS = CONTRARY if FLAG.exists() else USUAL


def complaint_about_surroundings() -> str:
    """Return why the commands of a contrary appliance do not work in this process, or an empty text."""
    umask = os.umask(0o022)
    os.umask(umask)
    if not os.environ.get("KUBECONFIG"):
        return "the connection to the server localhost:8080 was refused"
    if os.getcwd() != VENDOR_DIRECTORY:
        return "./check-dsm-health.sh: no such file or directory"
    return "a pod cannot read its certificate: permission denied" if umask & 0o004 else ""

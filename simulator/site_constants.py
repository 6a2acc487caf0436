# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts, addresses, paths and secrets with which each simulated site begins."""

from __future__ import annotations

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
NODES = {"dc1-n1": "192.0.2.11", "dc2-n1": "192.0.2.75", "dc3-n1": "192.0.2.139"}
OUT_OF_REGION = {
    "dr1": "203.0.113.11",
    "dr2": "203.0.113.12",
    "spare1": "203.0.113.21",
    "spare2": "203.0.113.22",
    "store1": "203.0.113.50",
}
#: The environment variable that gives the hosts the names and addresses of the manual, if it is ``manual``
NAMING = "SITE_NAMES"
HAS_MANUAL_NAMES = os.environ.get(NAMING) == "manual"
if HAS_MANUAL_NAMES:
    NODES = dict(zip(("fra-dsm1", "ams-dsm1", "par-dsm1"), NODES.values(), strict=False))
    OUT_OF_REGION = {
        "oor-dsm1": "203.0.113.11",
        "oor-dsm4": "203.0.113.14",
        "oor-dsm2": "203.0.113.12",
        "oor-dsm3": "203.0.113.13",
        "oor-store": "203.0.113.50",
    }
DR_NODE, _SECOND_DR_NODE, *SPARE_NODES, STORE_HOST = OUT_OF_REGION
#: Each host also answers to its name with this ending.
DOMAIN = ".prod.example.test"
SERVICE, SERVICE_ADDRESS = "dsm.example.test", "192.0.2.60"
#: The address of the load balancer, which is in neither of the two regions.
BALANCER_ADDRESS = "198.51.100.60"
API_KEY, API_CA = "YXBwOnNlY3JldA==", "/etc/dsm/ca.pem"
ROTATED_API_KEY = "YXBwOnJvdGF0ZWQ="
#: Output of ``openssl s_client`` for the API of each node. The last certificate is that of the CA.
TLS = ROOT / "simulator" / "s_client.txt"
STORE, DROP = "/srv/dsm-store", "/srv/dsm-drop"
OWN_GROUPS = {
    "dsm_nodes": "my_dsm_nodes",
    "dsm_dr_nodes": "my_dr_nodes",
    "dsm_spare_nodes": "my_spare_nodes",
    "dsm_home_nodes": "my_home_nodes",
    "dsm_backup_sources": "my_delivery_hosts",
    "dsm_store": "my_store",
    "dsm_second_store": "my_second_store",
}
RELEASE = "5.4.2031"
BACKUP = {
    "cron_schedule": "10 * * * *",
    "scp": {"server_ip": "192.0.2.50", "authmode": "password", "username": "dsm", "password": "hunter2", "path": DROP},
}
CONFIG = 'cluster:\n  name: acme\nbackup:\n  cron_schedule: "10 * * * *"\n  scp:\n' + "".join(
    f"    {name}: {value}\n" for name, value in BACKUP["scp"].items()
)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fake output of the commands that modules run on a DSM node."""

from __future__ import annotations

import base64
import datetime
import json
import uuid
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

CREATED = "2026-11-01T00:00:00Z"


def ip_addresses(*addresses: str) -> str:
    """``ip -o addr show``."""
    lines = ["1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever preferred_lft forever"]
    lines += [f"2: eth0    inet {one}/24 brd 192.0.2.255 scope global eth0\\   valid_lft forever" for one in addresses]
    return "\n".join(lines) + "\n"


def nodes_json(
    nodes: Mapping[str, str], datacenter: str | None = None, labels: Mapping[str, Mapping[str, str]] | None = None
) -> str:
    """``kubectl get nodes -o json``: name -> address, all Ready. ``labels`` are those of each node."""
    everywhere = {"datacenter": datacenter} if datacenter else {}
    items = [_node(name, address, {**everywhere, **(labels or {}).get(name, {})}) for name, address in nodes.items()]
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def pods_json(nodes: Mapping[str, str]) -> str:
    """``kubectl get pods --all-namespaces -o json``: a database and a backend on each node."""
    items = []
    for number, (name, address) in enumerate(nodes.items()):
        items.append(_pod(f"cassandra-{number}", "cassandra", name, address))
        items.append(_pod(f"sdkms-{name}", "sdkms", name, address))
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def nodetool_status(nodes: Mapping[str, str], datacenter: str = "dc1", copies: int | None = None) -> str:
    """``nodetool status`` with all nodes up and normal. By default, each node holds a copy of the data."""
    owns = 1.0 if copies is None else min(1.0, copies / len(nodes))
    lines = [
        f"Datacenter: {datacenter}",
        "===============",
        "Status=Up/Down",
        "|/ State=Normal/Leaving/Joining/Moving",
        "--  Address     Load       Tokens  Owns (effective)  Host ID                               Rack",
    ]
    for address in nodes.values():
        host_id = uuid.uuid5(uuid.NAMESPACE_DNS, address)
        lines.append(f"UN  {address}  101.5 KiB  16      {owns:<18.1%}{host_id}  rack1")
    return "\n".join(lines) + "\n\n"


SCHEMA = "2207c2a9-f598-3971-986b-2926e09e239d"


def nodetool_describecluster(versions: Mapping[str, Sequence[str]]) -> str:
    """``nodetool describecluster``: version of the schema (or ``UNREACHABLE``) -> addresses."""
    lines = [
        "Cluster Information:",
        "\tName: sdkms",
        "\tSnitch: org.apache.cassandra.locator.GossipingPropertyFileSnitch",
        "\tDynamicEndPointSnitch: enabled",
        "\tPartitioner: org.apache.cassandra.dht.Murmur3Partitioner",
        "\tSchema versions:",
    ]
    for version, addresses in versions.items():
        lines += [f"\t\t{version}: [{', '.join(addresses)}]", ""]
    return "\n".join([*lines, "Stats for all nodes:", "\tLive: 3", ""])


def jobs_json(cron_jobs: Mapping[str, bool]) -> str:
    """``kubectl get cronjobs,jobs``: name of a CronJob -> whether a Job of it is running."""
    items: list[dict[str, Any]] = [
        {
            "kind": "CronJob",
            "metadata": {"name": name, "namespace": "default"},
            "status": {"active": [{"kind": "Job", "name": f"{name}-1"}]} if running else {},
        }
        for name, running in cron_jobs.items()
    ]
    return json.dumps({"kind": "List", "items": items})


def commands(name: str, nodes: Mapping[str, str], serial: str = "SN-1") -> dict[tuple[str, ...], Any]:
    """Return FakeRunner answers for the member ``name`` of a cluster with these ``nodes``."""
    nodetool = ("kubectl", "exec", "-n", "default", "cassandra-0", "--", "nodetool")
    return {
        ("ip", "-o", "addr", "show"): ip_addresses(nodes.get(name, "192.0.2.99")),
        ("dmidecode", "-s", "system-serial-number"): serial + "\n",
        ("kubectl", "get", "nodes"): nodes_json(nodes),
        ("kubectl", "get", "pods"): pods_json(nodes),
        ("kubectl", "get", "--raw", "/api/v1/nodes?resourceVersion=0"): nodes_json(nodes),
        ("kubectl", "get", "--raw", "/api/v1/pods?resourceVersion=0"): pods_json(nodes),
        ("kubectl", "get", "cronjobs,jobs"): jobs_json({}),
        ("kubectl", "get", "namespaces"): json.dumps(
            {
                "kind": "List",
                "items": [{"kind": "Namespace", "metadata": {"name": "kube-system", "uid": f"uid-{name}"}}],
            }
        ),
        (*nodetool, "status"): nodetool_status(nodes),
        (*nodetool, "describecluster"): nodetool_describecluster({SCHEMA: list(nodes.values())}),
    }


class Tokens:
    """Simulates ``kubeadm token`` on a control plane. ``tokens`` are the existing tokens."""

    token = "fc853c.6fd193ba34870ddf"

    def __init__(self) -> None:
        self.tokens: list[dict[str, Any]] = []

    def add(self, **changes: Any) -> None:
        soon = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=5)
        found = {"kind": "BootstrapToken", "token": self.token, "usages": ["authentication", "signing"]}
        self.tokens.append({**found, "expires": soon.strftime("%Y-%m-%dT%H:%M:%SZ"), **changes})

    def commands(self) -> dict[tuple[str, ...], Any]:
        """Answers for a FakeRunner."""
        return {
            ("kubeadm", "token", "list"): lambda _argv: "\n".join(json.dumps(one) for one in self.tokens),
            ("kubeadm", "token", "create"): self._create,
            ("kubeadm", "token", "delete"): self._delete,
        }

    def _create(self, argv: list[str]) -> str:
        taken = {one["token"] for one in self.tokens}
        others = (f"{number:06}{self.token[6:]}" for number in range(len(taken)))
        token = next(one for one in (self.token, *others) if one not in taken)
        self.add(token=token, description=argv[argv.index("--description") + 1])
        return token + "\n"

    def _delete(self, argv: list[str]) -> str:
        self.tokens = [one for one in self.tokens if not one["token"].startswith(argv[3])]
        return "bootstrap token deleted\n"


def kubeconfig(path: Path, ca_pem: str) -> str:
    """Write an admin.conf with this CA, which determines the cluster's fingerprint, and return its path."""
    data = base64.b64encode(ca_pem.encode()).decode()
    path.write_text(f"apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: {data}\n")
    return str(path)


def peer(name: str, fingerprint: str, members: Sequence[str], membership: str = "member") -> dict[str, Any]:
    """Return a ``cluster_info`` result as one host reports it."""
    nodes = [{"name": one, "addresses": [], "up": True, "host_id": None} for one in members]
    return {
        "host": {"name": name, "addresses": []},
        "membership": membership,
        "fingerprint": fingerprint,
        "cluster": {"fingerprint": fingerprint, "nodes": nodes, "version": "5.4.2031"},
        "marker": None,
    }


def _node(name: str, address: str, labels: Mapping[str, str]) -> dict[str, Any]:
    return {
        "kind": "Node",
        "metadata": {"name": name, "creationTimestamp": CREATED, "labels": {"kubernetes.io/hostname": name, **labels}},
        "status": {
            "addresses": [{"type": "InternalIP", "address": address}, {"type": "Hostname", "address": name}],
            "conditions": [{"type": "Ready", "status": "True"}],
            "nodeInfo": {"kubeletVersion": "v1.32.0"},
        },
    }


def _pod(name: str, app: str, node: str, address: str) -> dict[str, Any]:
    return {
        "kind": "Pod",
        "metadata": {"name": name, "namespace": "default", "labels": {"app": app}},
        "spec": {"nodeName": node},
        "status": {
            "phase": "Running",
            "podIP": address,
            "conditions": [{"type": "Ready", "status": "True"}],
            "containerStatuses": [{"ready": True, "name": app}],
        },
    }

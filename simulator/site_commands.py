# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers the commands that modules wait for on a simulated host, such as ``kubectl`` and ``nodetool``."""

from __future__ import annotations

import json
import re
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

import fake_node
import module_run
import site_firewall
from site_accounts import build_account_answers
from site_appliance import DOCKER0
from site_constants import NODES, OUT_OF_REGION, STORE_HOST, TLS
from site_operations import write_database
from site_programs import command, run_script
from site_world import Cluster, Host, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import TimedOut
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import (
    CompletedCommand,
    Runner,
)

TABLES = "Keyspace: public\n\t\tTable: keys\n\t\tSpace used (live): 9\n\t\tMemtable data size: 0\n----------------\n"


class Commands(module_run.FakeRunner):
    """Answers the commands of a host according to the current state of the site."""

    def __init__(self, world: World, here: Host) -> None:
        super().__init__()
        self._world, self._here = world, here

    def run(self, argv: Sequence[str], **more: Any) -> CompletedCommand:
        """Run ``ssh-keygen`` for real, because keys and signatures must be valid."""
        for text, seconds in self._here.slow_commands.items():
            if text in " ".join(argv) and more.get("timeout", 60) < seconds:
                raise TimedOut(f"{argv[0]} did not finish in time and was stopped.", "COMMAND_TIMED_OUT")
        self._input = more.get("stdin") or ""
        return Runner().run(argv, **more) if argv[0] == "ssh-keygen" else super().run(argv, **more)

    def _answer(self, words: list[str]) -> tuple[int, str, str]:
        here, cluster = self._here, self._world.cluster_of(self._here)
        if words[0] in ("nft", "systemctl"):
            return site_firewall.answer(here, words, self._input)
        if words[:4] == ["env", "-u", "TZ", "date"]:
            return 0, time.strftime("%Y%m%d%H%M", time.gmtime(time.time() + 12 * 3600)), ""
        if words[:2] == ["sh", "-c"] and words[3:4] == ["sh"]:
            return run_script(self._world, words)
        if here.kubectl_error and words[0] == "kubectl":
            return 1, "", here.kubectl_error
        # A real API server stops answering within 30 seconds after etcd has lost its quorum, even from its cache.
        if words[0] == "kubectl" and not (cluster and self._world.has_majority(here.cluster)):
            return 1, "", "The connection to the server was refused - did you specify the right host or port?"
        addresses = {name: self._world.hosts[name].address for name in (cluster.nodes if cluster else [here.name])}
        named_in_site = {self._world.hosts[name].hostname: name for name in addresses}
        by_hostname = {hostname: addresses[name] for hostname, name in named_in_site.items()}
        self.answers = fake_node.commands(here.hostname, by_hostname, f"SN-{here.machine}")
        self.answers["dsm-release",] = command(self._world, ["dsm-release"])
        self.answers.update(self._of_appliance(cluster))
        self.answers.update(build_account_answers(here, self._input))
        if cluster is not None:
            self.answers.update(cluster.tokens.commands())
            self.answers["kubectl", "label", "node"] = cluster.label
            nodes = json.loads(self.answers["kubectl", "get", "nodes"])
            for node in nodes["items"]:
                name = named_in_site[node["metadata"]["name"]]
                node["metadata"]["creationTimestamp"] = cluster.nodes[name]
                node["metadata"]["labels"].update(cluster.marks.get(name, {}))
                if name in cluster.labels:
                    node["metadata"]["labels"]["datacenter"] = cluster.labels[name]
            for named in (("nodes",), ("--raw", "/api/v1/nodes?resourceVersion=0")):
                self.answers[("kubectl", "get", *named)] = json.dumps(nodes)
            ring = ("kubectl", "exec", "-n", "default", "cassandra-0", "--", "nodetool", "status")
            self.answers[ring] = self._ring(cluster, addresses)
            copies = cluster.copies or Counter(cluster.datacenters.get(name, "dc1") for name in addresses)
            named = ", ".join(f"{place}={count}" for place, count in copies.items() if count)
            keyspace = f"Keyspaces:\n\tpublic -> Replication class: NetworkTopologyStrategy {{{named}}}\n"
            self.answers[(*ring[:-1], "describecluster")] += keyspace
            self.answers[(*ring[:-1], "tablestats")] = TABLES
            self.answers[(*ring[:-1], "flush")] = self._flush
        usual = self._world.appliance.in_pod(words)
        if isinstance(usual, tuple):
            return usual
        return super()._answer([re.sub("^cassandra-[0-9]+$", "cassandra-0", word) for word in usual])

    def _flush(self, _argv: list[str]) -> str | tuple[int, str, str]:
        if not self._here.database:
            return 1, "", "nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused'."
        write_database(self._world, self._here, flushed=True)
        return ""

    def _of_appliance(self, cluster: Cluster | None) -> dict[tuple[str, ...], Any]:
        """Return the answers that depend on the kind of appliance."""
        appliance, here = self._world.appliance, self._here
        if here.name not in {*NODES, *OUT_OF_REGION} - {STORE_HOST} and cluster is None:
            return {}
        addresses = ("ip", "-o", "addr", "show")
        virtual = f"2: eth0    inet {here.holds}/32 scope global eth0\n" if here.holds else ""
        pods = appliance.pods(self.answers["kubectl", "get", "pods"], cluster is None or cluster.has_apps)
        return {
            addresses: self.answers[addresses] + virtual + DOCKER0,
            ("sh", "-c", "command -v sdkms-cluster"): "/usr/bin/sdkms-cluster\n",
            ("sh", "-c", "umask"): "0022\n" if appliance.contrary else "0077\n",
            ("sdkms-cluster",): appliance.help,
            ("openssl", "s_client"): TLS.read_text("ascii"),
            ("kubectl", "get", "pods"): pods,
            ("kubectl", "get", "--raw", "/api/v1/pods?resourceVersion=0"): pods,
        }

    def _ring(self, cluster: Cluster, addresses: Mapping[str, str]) -> str:
        """Return ``nodetool status`` for all data centres. Databases that are not running are down."""
        found = ""
        for datacenter in sorted({cluster.datacenters.get(name, "dc1") for name in addresses}):
            here = {name: to for name, to in addresses.items() if cluster.datacenters.get(name, "dc1") == datacenter}
            copies = cluster.copies.get(datacenter, 0) if cluster.copies else None
            found += fake_node.nodetool_status(here, datacenter, copies)
        for name, address in addresses.items():
            if not self._world.runs(name, cluster):
                found = found.replace(f"UN  {address} ", f"DN  {address} ")
        return found

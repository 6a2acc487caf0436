# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The world of module cluster_copies: database pods that each give their own answers."""

from __future__ import annotations

from typing import Any

from fake_node import commands, kubeconfig
from worlds import MEMBERS, World

KEYSPACES = """Keyspaces:
\tsystem_traces -> Replication class: SimpleStrategy {replication_factor=2}
\tsystem_auth -> Replication class: SimpleStrategy {replication_factor=1}
\tdsm -> Replication class: NetworkTopologyStrategy {dc1=3}
"""


def tablestats(disk: int, memory: int) -> str:
    """``nodetool tablestats`` with these bytes in keyspace dsm. system_auth is empty."""
    block = "Keyspace : {}\n\t\tTable: one\n\t\tSpace used (live): {}\n\t\tMemtable data size: {}\n\n----------------\n"
    return block.format("dsm", disk, memory) + block.format("system_auth", 0, 0) + block.format("system", 9, 9)


def in_pod(number: int, command: str) -> tuple[str, ...]:
    return ("kubectl", "exec", "-n", "default", f"cassandra-{number}", "--", "nodetool", command)


class ClusterCopies(World):
    """The first member has data on disk, the second in memory, and the third none until it is repaired."""

    module = "cluster_copies"
    here = "dc1-n1"
    refused: dict[str, Any] = {"repair": "some"}

    def make(self) -> None:
        self.answers = commands(self.here, MEMBERS)
        self.answers[in_pod(0, "describecluster")] += KEYSPACES
        for number, sizes in enumerate([(5048, 0), (0, 70), (0, 0)]):
            self.answers[in_pod(number, "tablestats")] = tablestats(*sizes)
        self.params = {"kubeconfig": kubeconfig(self.root / "admin.conf", self.certificates())}

    def effect(self, name: str, argv: list[str]) -> None:
        self.answers[in_pod(2, "tablestats")] = tablestats(5048, 0)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks which backups the DR node of the lab opens: `report_readiness` against a restore of each of them.

The playbooks create the history. Then each backup in the store is restored on the node with the stand-in's commands. It
has opened if all known keys, ciphertexts, signatures and MACs of production are correct there.
"""

from __future__ import annotations

import json
import os
from typing import Any

from labctl import disks, network, paths, proofs_data
from labctl.topology import Topology
from rehearsal import commands, wheelhouse

UPGRADE = "5.5.2207-standin"
#: Kind of each pair, oldest backup first, and whether the node opens it. The last backup was made by a newer release
#: than that of the node. The vendor requires the same release, so no recovery tries it, but the stand-in opens it.
HISTORY = [("impossible", False), ("impossible", False), ("golden", True), ("presumed", True), ("impossible", True)]


class Controller(commands.Commands):
    """Runs commands of the lab, and playbooks for its only DR node."""

    def __init__(self, node: str) -> None:
        super().__init__(paths.CHECKOUT / "build" / "truth", lambda _text: None, verbose=False)
        self.node = node

    def play(self, name: str, **variables: Any) -> list[dict[str, Any]]:
        """Run a playbook as the stories do, and return the evidence of its tasks."""
        log = self._log(name)
        evidence = log.with_suffix(".jsonl")
        evidence.unlink(missing_ok=True)
        environment = {
            "ANSIBLE_CALLBACK_PLUGINS": str(paths.LAB / "rehearsal" / "callback"),
            "ANSIBLE_COLLECTIONS_PATH": str(paths.CHECKOUT / "build" / "collections"),
            "KMSOPS_EVIDENCE": str(evidence),
            "KMSOPS_LAB_SECRETS": str(self.secrets),
            "KMSOPS_WHEELHOUSE": str(wheelhouse.provide()),
            "PATH": f"{paths.CHECKOUT}/.venv/bin:{os.environ['PATH']}",
        }
        words = [f"kmsops.fortanix_dsm.{name}", "--extra-vars", json.dumps({"dsm_confirm": self.node, **variables})]
        self.run([str(commands.LAB), "exec", "molecule/play", *words], log, environment)
        return commands.read_evidence(evidence)


def make_history(site: Topology, run: Controller) -> None:
    """Make two backups, replace the DR node's hardware, make two more, upgrade production, and make the last one."""
    run.lab("load", log="load")
    run.play("configure_backup")
    run.play("prepare_dr_node")
    run.play("ship_backups", dsm_backup_now=True)
    run.lab("hardware-replace", site.by_role("dr")[0].name, log="hardware-replace")
    run.play("prepare_dr_node")
    run.play("ship_backups", dsm_backup_now=True)
    for host in site.members:
        run.lab("release", host.name, UPGRADE, log="release")
    run.play("ship_backups", dsm_backup_now=True)


def compare(site: Topology, run: Controller) -> list[bool]:
    """Print for each backup whether prediction and restore are as expected, and return the results."""
    (node,), (store,), found = site.by_role("dr"), site.by_role("store"), []
    report = commands.results(run.play("report_readiness", dsm_fail_when="never"), "report_readiness")[-1]["report"]
    network.isolate(node, True)
    for backup, expected in zip(report["backups"], HISTORY, strict=True):
        (archive,) = (disks.mount_point(store) / report["cluster"]["id"] / "backups" / backup["id"] / "data").iterdir()
        seen = backup["pairs"][node.name], proofs_data.opens(archive, node)
        found.append(seen == expected)
        told = f"{seen[0]}, {'opened' if seen[1] else 'refused'}: {'agree' if found[-1] else f'DIFFER from {expected}'}"
        print(f"  {backup['id']} on {node.name}: {told}", flush=True)
    return found

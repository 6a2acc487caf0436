# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the detached commands of modules do to a simulated site: create, join, remove, reset, restore, back up."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import module_run
import yaml
from site_constants import API_KEY, DROP, ROOT, SERVICE_ADDRESS, STORE_HOST
from site_files import TOP
from site_network import Network
from site_world import Host, World, deliver

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import (
    OperationResult,
)

KUBECONFIG = "/etc/kubernetes/admin.conf"


class Operations(module_run.FakeOperations):
    """Fake detached commands. Each result is reported only once."""

    #: returns why a command of the vendor fails, or an empty text
    complaint: Callable[[Sequence[str]], str]
    #: returns the error with which a restore ends, or an empty text
    restore_error: Callable[[], str]
    #: the error with which a join ends after the node has entered the ring, or an empty text
    late_join_error = ""

    def start_or_attach(self, name: str, argv: Sequence[str], *, wait: bool = True, **more: Any) -> OperationResult:
        if argv[0] == "sdkms-cluster" and (complaint := self.complaint(argv)):
            # A command that nobody waits for has not failed yet when its module returns.
            self.records[name] = OperationResult(2 if wait else None, complaint, self.now, False, 0.0, not wait, wait)
            return self.records[name]
        result = super().start_or_attach(name, argv, wait=wait, **more)
        if name == "join" and wait and self.effect is not None:
            self.effect("joined", list(argv))
        if name.startswith("restore") and (error := self.restore_error()):
            result = replace(result, rc=1, output_tail=error)
        if name == "join" and self.late_join_error:
            result = replace(result, rc=1, output_tail=self.late_join_error)
        self.records[name] = replace(result, reported=wait)
        return result


def complaint_of(world: World, here: Host, operations: Operations, argv: Sequence[str]) -> str:
    """Return why the appliance refuses a command of the vendor."""
    peer = world.host_at(argv[2].partition("=")[2]) if argv[1] == "join" else None
    if peer and peer.release != here.release:
        return f"error: this node runs {here.release}, and the cluster runs {peer.release}"
    is_down = argv[1] == "remove" and not world.hosts[argv[3]].alive
    return world.appliance.complaint(argv, operations.surroundings, is_down)


def restore_error(world: World, here: Host) -> str:
    """Return the error with which the restore command ends, or an empty text."""
    if world.checks_key and not world.clusters[here.cluster].opens:
        return "SEALED"
    return "the last table has timed out" if world.restore_fails else ""


def end_failing_join(here: Host) -> None:
    """Let a join that is going to fail do so, because time has passed since its module ran."""
    join = here.operations.get("join")
    if join is not None and join.running:
        here.operations["join"] = replace(join, running=False, rc=2)


def write_database(world: World, here: Host, flushed: bool) -> None:
    """Put the keys of a host's cluster on its disk. Only a reset reads them there, so they are written for it alone."""
    if here.cluster in world.clusters:
        cluster = world.clusters[here.cluster]
        world.appliance.write_database(
            TOP / "hosts" / here.name, json.dumps([cluster.keys, cluster.sealed_for]), flushed
        )


def take_up_config(world: World, here: Host, path: str) -> None:
    """Let the cluster of a host make its backups as this ``config.yaml`` says."""
    if world.delivers_as_configured:
        world.clusters[here.cluster].backup = yaml.safe_load(Path(path).read_text()).get("backup") or {}


def operate(world: World, here: Host, name: str, argv: Sequence[str]) -> None:
    """Apply the effect of a detached command to the site."""
    root = TOP / "hosts" / here.name
    if name == "create":
        world.join(here, world.found(), root)
        world.clusters[here.cluster].has_apps = False
        world.clusters[here.cluster].self_signed = world.self_signed
        if world.appliance.contrary and SERVICE_ADDRESS in Path(argv[4]).read_text():
            here.holds = SERVICE_ADDRESS
        take_up_config(world, here, argv[4])
    elif name == "apply-config":
        take_up_config(world, here, argv[-1])
    elif name == "join":
        peer = Network(world, here).reach(argv[2].partition("=")[2], 6443)
        world.join(here, peer.cluster, root)
        world.clusters[peer.cluster].joining.add(here.name)
        if world.appliance.late_join_error:
            world.appliance.without_backend += (here.hostname,)
    elif name == "joined":
        world.clusters[here.cluster].joining.discard(here.name)
    elif name == "remove":
        cluster = world.clusters[here.cluster]
        if world.decommissions and sum((cluster.copies or {}).values()) >= len(cluster.nodes):
            return
        del cluster.nodes[argv[3]]
        cluster.marks.pop(argv[3], None)
        if world.purges:
            cluster.sealed_for = [one for one in cluster.sealed_for if one.partition("#")[0] != argv[3]]
    elif name == "replicate":
        world.clusters[here.cluster].copies[argv[1]] = int(argv[2])
    elif name == "reset":
        here.cluster = ""
        if here.starts_in:
            here.starts_in, here.database = 0.0, True
        os.unlink(KUBECONFIG)
        here.holds = ""
        world.appliance.wipe(root)
        world.appliance.without_backend = tuple(one for one in world.appliance.without_backend if one != here.hostname)
    elif argv[0] == "restore-secrets":
        world.clusters[here.cluster].secrets = Path(argv[1]).read_text().strip()
    elif name.startswith("restore"):
        cluster, usual = world.clusters[here.cluster], {"by": here.release, "under": {}}
        cluster.keys, cluster.sealed_for, made = [*json.loads(Path(argv[1]).read_text()), usual][:3]
        releases = {made["by"], made["under"].get(here.name, here.release)}
        has_secrets = world.secrets in ("", cluster.secrets)
        cluster.opens = here.machine in cluster.sealed_for and releases == {here.release} and has_secrets
        cluster.starting, cluster.has_apps = world.slow_start, True
        cluster.api_key, cluster.self_signed = made.get("api_key", API_KEY), False
        here.starts_in = world.start_seconds
    elif name.startswith("backup-now") and world.delivers_as_configured:
        world.backups_started += 1
        world.send_backup(here, f"backup_{world.backups_started}", TOP)
    elif name.startswith("backup-now"):
        cluster = world.clusters[here.cluster]
        drop = TOP / "hosts" / STORE_HOST / DROP.strip("/")
        path = drop / f"backup_{len(os.listdir(drop)) + 1}"
        deliver(cluster, here.release, path, world.now())
        if world.bucket:
            # Another process, because connections of this one lead to simulated hosts.
            upload = "import sys, bucket_servers; bucket_servers.request('PUT', sys.argv[1], sys.stdin.buffer.read())"
            argv = [sys.executable, "-c", upload, f"{world.bucket}/backup_{time.time_ns()}"]
            subprocess.run(argv, input=path.read_bytes(), cwd=ROOT / "tests" / "support", check=True)
            path.unlink()

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers the programs that tasks run with module ``command`` on a simulated host."""

from __future__ import annotations

import io
import os
import re
import subprocess
import sys
import time
from base64 import b64encode
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, redirect_stdout
from pathlib import Path
from typing import Any
from unittest import mock

from site_constants import TLS
from site_files import TOP, files_of, is_own_path
from site_network import Network
from site_world import Host, World


def command(world: World, argv: Sequence[str]) -> str:
    """Apply the effect of a command of a role to the site, and return its output."""
    program, *words = argv
    if program == "dsm-release":
        return world.hosts[world.here].release
    if program == "date":
        return str(int(time.time()))
    if program == "openssl":
        root = TOP / "hosts" / world.here
        placed = [f"{root}{word}" if is_own_path(word) else word for word in argv]
        return subprocess.run(placed, stdout=subprocess.PIPE, text=True, check=True).stdout
    if any("openssl" in word for word in words):
        return TLS.read_text("ascii")
    if any(word.startswith("ssh -V") for word in words):
        return f"OpenSSH_{world.hosts[world.here].openssh}"
    if program == "id":
        return "0"
    if any("SSH_CONNECTION" in word for word in words):
        user = "0\n" if words[-1].startswith("id -un") else ""
        return f"{user}{world.hosts['localhost'].address} 50000 {world.hosts[world.here].address} 22"
    if program == "ssh-keyscan":
        return scan_host_key(world, words[-1], int(words[words.index("-p") + 1]))
    if any("$(ssh-keyscan" in word for word in words):
        return scan_host_key(world, words[-1], int(words[-2]))
    if any("/proc/$PPID/exe" in word for word in words):
        return "/usr/bin/python3"
    if any("df --output" in word for word in words):
        return f"Avail\n{10**12}"
    if any("ssh_host_" in word for word in words):
        root = TOP / "hosts" / world.here
        named = root / words[3].strip("/")
        paths = (named, *named.parent.glob("ssh_host_*_key.pub"))
        keys = "\n".join(path.read_text() for path in paths if path.exists())
        if "clock:" in words[1]:
            keys = f"clock:{int(time.time())}\n{keys}"
        authorized = root / "home" / words[-1] / ".ssh/authorized_keys"
        if world.delivers_as_configured and authorized.exists():
            return f"{keys}\nauthorized:{b64encode(authorized.read_bytes()).decode()}"
        return keys
    if program == "ssh-keygen":
        return "ssh-ed25519 AAAA"
    if Path(program).name in ("isolate", "unisolate"):
        world.hosts[words[0]].isolated = Path(program).name == "isolate"
    elif Path(program).name == "move-database":
        node, datacenter = words[:2]
        next(one for one in world.clusters.values() if node in one.nodes).datacenters[node] = datacenter
        world.hosts[node].database = True
    elif program == "lead" and world.redirection != "works":
        return ""
    elif program == "lead":
        node = world.host_at(words[0])
        assert node, f"clients cannot be led to {words[0]}"
        world.lead_to(node)
    elif not program.endswith("/python3") and program not in ("sh", "complain"):
        raise NotImplementedError(f"{program} is no command of the simulated site")
    return ""


def is_missing(here: Host, argv: Sequence[str]) -> bool:
    """Whether a command looks for a program that the host does not have."""
    return "/missing" in argv[-1] or ("sdkms-cluster" in argv[-1] and not here.has_dsm)


def run_script(world: World, argv: Sequence[str]) -> tuple[int, str, str]:
    """Return the exit code, the output and the errors of a shell script of ``host_survey``."""
    here = world.hosts[world.here]
    if "import paramiko" in argv[2] and not here.has_packages:
        return 1, "", "ModuleNotFoundError: No module named 'paramiko'"
    return int(is_missing(here, argv)), command(world, argv), ""


def scan_host_key(world: World, address: str, port: int) -> str:
    """Return the output of ``ssh-keyscan``. Every host's SSH server listens on port 22."""
    try:
        there = Network(world, world.hosts[world.here]).reach(address, port)
    except OSError:
        return ""
    key = TOP / "hosts" / there.name / "etc/ssh/ssh_host_ed25519_key.pub"
    return f"{address} {key.read_text()}" if port == 22 and key.exists() else ""


def built(args: Mapping[str, Any]) -> str:
    """Run the program that builds a recovery kit, and return its output."""
    return subprocess.run(args["argv"], input=args["stdin"], stdout=subprocess.PIPE, text=True, check=True).stdout


def looked(world: World, args: Mapping[str, Any]) -> str:
    """Run the program that inspects a store, and return its output. Of its commands, only Python can fail."""
    with ExitStack() as patches:
        for patch in files_of(world, world.here):
            patches.enter_context(patch)
        patches.enter_context(mock.patch.object(sys, "argv", args["argv"][1:]))
        patches.enter_context(mock.patch.object(os.path, "expanduser", lambda path: path.replace("~", "/home/", 1)))
        there = subprocess.CompletedProcess(args["argv"], 0, f"ssh-ed25519 AAAA kmsops pull from {world.here}", "")
        probed = subprocess.CompletedProcess(args["argv"], int(not world.hosts[world.here].has_packages), "", "")
        patches.enter_context(
            mock.patch.object(subprocess, "run", lambda argv, **_more: probed if "-c" in argv else there)
        )
        said = patches.enter_context(redirect_stdout(io.StringIO()))
        exec(args["stdin"], {})
    # On the site, root owns the files of the user who runs the tests.
    return re.sub(rf'"uid": {os.geteuid()}\b', '"uid": 0', said.getvalue())

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the SSH host keys for a recovery kit."""

from __future__ import annotations

import subprocess
from typing import Any, Iterable, Mapping, Sequence


def keys_known_to_controller(names: Iterable[str], files: Sequence[str]) -> set[str]:
    """Return the host keys for these names from the given files, falling back to the user's ``known_hosts``."""
    of_team = {key for file in files for key in _found(names, ["-f", file])}
    return of_team or _found(names, [])


def _found(names: Iterable[str], options: Sequence[str]) -> set[str]:
    keys = set()
    for name in names:
        done = subprocess.run(
            ["ssh-keygen", "-F", name, *options], capture_output=True, text=True, errors="replace", check=False
        )
        found = [line.split() for line in done.stdout.splitlines() if line and line[0] not in "#@"]
        keys |= {" ".join(words[1:3]) for words in found}
    return keys


def known_hosts(hosts: Sequence[Mapping[str, Any]], files: Sequence[str]) -> tuple[bytes, list[str]]:
    """Return host keys by name and address in the format of known_hosts, and the hosts whose keys are unknown.

    :param files: where the team may keep the keys of hosts that do not respond
    """
    lines = []
    unknown = []
    for host in hosts:
        port = str(host["port"] or 22)
        names = dict.fromkeys(str(host[key]) for key in ("name", "address", "asked") if host[key])
        names = {name if port == "22" else f"[{name}]:{port}": None for name in names}
        keys = {" ".join(line.split()[:2]) for line in host["keys"] if len(line.split()) > 1}
        keys = keys or keys_known_to_controller(names, files)
        lines += [f"{','.join(names)} {key}" for key in sorted(keys)]
        if not keys:
            unknown.append(str(host["name"]))
    return "".join(f"{line}\n" for line in lines).encode(), unknown

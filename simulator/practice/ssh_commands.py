# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulates the one ``ssh`` command in the manual. Simulated hosts have no shell for other commands."""

from __future__ import annotations

from itertools import dropwhile

from .practice_site import PracticeSite
from .terminal import say
from .workspace import Refusal, Workspace


def run_on_host(workspace: Workspace, words: list[str]) -> None:
    """Play ``ssh [-t] HOST sudo poweroff``."""
    words = " ".join(dropwhile("-t".__eq__, words)).split()
    if words[1:] != ["sudo", "poweroff"]:
        raise Refusal(
            "The simulated site has no SSH and cannot reach real hosts. It supports only `ssh HOST sudo "
            f"poweroff`.\nEach host's files are in {workspace.top / 'hosts'}. Use `site do` to perform a summary's "
            "manual steps."
        )
    site = PracticeSite.load(workspace)
    host = site.find_host(words[0].rpartition("@")[2])
    if not host.alive:
        raise Refusal(f"{host.name} is off and is not responding.")
    host.alive = False
    site.store()
    say(f"Done on the SIMULATED host {host.name}: poweroff.")

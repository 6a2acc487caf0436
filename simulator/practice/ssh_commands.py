# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The few commands that the manual runs on a host with ``ssh``. Simulated hosts have no shell for any other."""

from __future__ import annotations

import getpass
import posixpath
import sys
from itertools import dropwhile

from playbook_site import Host

from .practice_site import ACCOUNT, PracticeSite
from .terminal import say
from .workspace import Refusal, Workspace

HOME = f"/home/{ACCOUNT}"


def run_on_host(workspace: Workspace, words: list[str]) -> None:
    """Play ``ssh [-t] HOST sudo COMMAND``."""
    words = " ".join(dropwhile("-t".__eq__, words)).split()
    if words[1:2] != ["sudo"] or not _is_simulated(words[2:]):
        raise Refusal(
            "The simulated site has no SSH, and reaches no real host. `ssh HOST sudo` only takes poweroff, "
            f"and useradd, install -d, ln and passwd for the account {ACCOUNT}, one at a time.\n"
            f"The files of each host are in {workspace.top / 'hosts'}, and `site do` does what a summary asks for."
        )
    login, _sudo, program, *arguments = words
    site = PracticeSite.load(workspace)
    host = site.find_host(login.rpartition("@")[2])
    if not host.alive:
        raise Refusal(f"{host.name} is off, so it does not respond.")
    _apply(site, host, program, arguments)
    site.store()
    say(f"Done on the SIMULATED host {host.name}: {program}.")


def _is_simulated(command: list[str]) -> bool:
    if not command or any(character in "".join(command) for character in ";&|<>"):
        return False
    if command[0] in ("useradd", "passwd"):
        return command[-1] == ACCOUNT
    if command[0] == "ln" or (command[0] == "install" and "-d" in command):
        paths = _list_paths(command)
        return bool(paths) and all(f"{path}/".startswith(f"{HOME}/") for path in paths)
    return command == ["poweroff"]


def _list_paths(words: list[str]) -> list[str]:
    return [posixpath.normpath(word) for word in words if word.startswith("/")]


def _apply(site: PracticeSite, host: Host, program: str, arguments: list[str]) -> None:
    """An account is only its password and its directories here, so ``useradd`` and ``ln`` leave no trace."""
    if program == "poweroff":
        host.alive = False
    elif program == "passwd":
        host.scp_password = _ask_for_password()
    elif program == "install":
        for path in _list_paths(arguments):
            site.file(host.name, path).mkdir(mode=0o700, parents=True, exist_ok=True)


def _ask_for_password() -> str:
    try:
        password = getpass.getpass("New password: ") if sys.stdin.isatty() else input()
    except (EOFError, KeyboardInterrupt):
        password = ""
    if not password:
        raise Refusal("No password was given, so it is unchanged.")
    return password

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces the shell's programs that could reach outside the site. Each is either simulated or refused."""

from __future__ import annotations

import os
import shutil
import sys
from typing import NoReturn

from .terminal import say
from .workspace import Refusal, Workspace

INSTALL_MOLECULE = "python3 -m pip install 'molecule>=25.9' pytest-testinfra"
#: The commands with which the manual installs what this shell has from the start
INSTALLED = ("pipx install ansible-core>=2.16", "pipx ensurepath", "ansible-galaxy collection install .")


def run_molecule(workspace: Workspace, words: list[str]) -> NoReturn:
    """Run the real molecule with empty base settings, so that it ignores those of an enclosing repository."""
    others = [place for place in os.get_exec_path() if place != str(workspace.programs)]
    program = shutil.which("molecule", path=os.pathsep.join(others))
    if program is None:
        raise Refusal(f"molecule is not installed. To install it, run in this shell: {INSTALL_MOLECULE}")
    settings = workspace.own / "molecule.yml"
    settings.write_text("{}\n")
    os.execv(program, [program, f"--base-config={settings}", *words])


def run_ssh(workspace: Workspace, words: list[str]) -> NoReturn:
    # The modules of the simulator import the collection.
    sys.path.append(str(workspace.top))
    from .ssh_commands import run_on_host

    run_on_host(workspace, words)
    sys.exit(0)


def run_crontab(workspace: Workspace, words: list[str]) -> NoReturn:
    """List, edit or remove the file that stands for the crontab. No cron reads it."""
    crontab = workspace.top / "cron" / "crontab"
    if words == ["-e"]:
        crontab.parent.mkdir(exist_ok=True)
        os.execvp("sh", ["sh", "-c", '${VISUAL:-${EDITOR:-vi}} "$0"', str(crontab)])
    if words not in (["-l"], ["-r"]):
        raise Refusal("The simulated crontab supports only -l, -e and -r.")
    if not crontab.exists():
        sys.exit("no crontab for the simulated site")
    if words == ["-l"]:
        sys.stdout.buffer.write(crontab.read_bytes())
    else:
        crontab.unlink()
    sys.exit(0)


def run_galaxy(words: list[str]) -> NoReturn:
    os.execv(sys.executable, [sys.executable, "-m", "ansible", "galaxy", *words])


def main() -> None:
    program, *words = sys.argv
    workspace = Workspace.of_shell()
    if " ".join(sys.argv) in INSTALLED:
        say("This is already installed in the practice shell, so nothing was installed.")
        return
    try:
        if program == "ansible-galaxy":
            run_galaxy(words)
        if program in ("passwd", "useradd"):
            raise Refusal(
                "Run the create_recovery_account playbook instead. It creates the account on the store and sets "
                "its password."
            )
        if program == "crontab":
            run_crontab(workspace, words)
        if program == "molecule":
            run_molecule(workspace, words)
        if program == "ssh":
            run_ssh(workspace, words)
        raise Refusal(
            f"{program} is not simulated, so it was not run. To use the real program, type exit to leave this shell."
        )
    except Refusal as refusal:
        say(refusal, file=sys.stderr)
        sys.exit(Refusal.EXIT_CODE)

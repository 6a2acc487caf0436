# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of the shell that would leave the site: each is adapted to it, or refuses."""

from __future__ import annotations

import os
import shutil
import sys
from typing import NoReturn

from .workspace import Refusal, Workspace

INSTALL_MOLECULE = "python3 -m pip install 'molecule>=25.9' pytest-testinfra"


def run_molecule(workspace: Workspace, words: list[str]) -> NoReturn:
    """Run the real one. It would take the settings of a repository around the site, such as the checkout."""
    others = [place for place in os.get_exec_path() if place != str(workspace.programs)]
    program = shutil.which("molecule", path=os.pathsep.join(others))
    if program is None:
        raise Refusal(f"molecule is not installed. What to do, in this shell: {INSTALL_MOLECULE}")
    settings = workspace.own / "molecule.yml"
    settings.write_text("{}\n")
    os.execv(program, [program, f"--base-config={settings}", *words])


def run_ssh(workspace: Workspace, words: list[str]) -> NoReturn:
    """Switch a host off, which is what summaries ask for. Simulated hosts have no shell for anything else."""
    if words[1:] == ["sudo", "poweroff"]:
        os.execv(workspace.programs / "site", ["site", "do", " ".join(["ssh", *words])])
    raise Refusal(
        "The simulated site has no SSH, and reaches no real host. Only `ssh HOST sudo poweroff` works here.\n"
        f"The files of each host are in {workspace.top / 'hosts'}, and `site do` does what a summary asks for."
    )


def main() -> None:
    program, *words = sys.argv
    workspace = Workspace.of_shell()
    try:
        if program == "molecule":
            run_molecule(workspace, words)
        if program == "ssh":
            run_ssh(workspace, words)
        raise Refusal(f"{program} is not simulated, so it has not run. Leave this shell with exit to use the real one.")
    except Refusal as refusal:
        print(refusal, file=sys.stderr)
        sys.exit(Refusal.EXIT_CODE)

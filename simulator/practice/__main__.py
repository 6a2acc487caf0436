# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens a shell on the simulated site, or runs one command there."""

from __future__ import annotations

import argparse
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from typing import NoReturn

sys.dont_write_bytecode = True
# Python has put this package there, and the modules of the simulator are beside it.
sys.path[0] = str(Path(__file__).resolve().parents[1])

from practice.terminal import say
from practice.workspace import CHECKOUT, Refusal, Workspace

WELCOME = """
This site is SIMULATED: no DSM is running and no host is contacted.
Ansible, the playbooks and the modules are the real ones.
Type the manual's commands exactly as printed, for example:

  ansible-playbook -i inventory kmsops.fortanix_dsm.cluster_status

`site` shows the actual state, `site start` lists the exercises,
`site --help` lists the other commands, and `exit` leaves the shell.
"""


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="simulator/practice", description=__doc__)
    parser.add_argument(
        "--directory", type=Path, default=CHECKOUT / "build" / "practice", help=("directory that holds the site")
    )
    parser.add_argument("--exercise", help="start this exercise instead of resuming the existing site")
    parser.add_argument(
        "command", nargs=argparse.REMAINDER, help=("command to run in that directory instead of a shell")
    )
    return parser.parse_args()


def run_site(workspace: Workspace, *words: str) -> None:
    """Run ``site``, and exit if it fails. The standard output is left to the user's command."""
    argv = [str(workspace.programs / "site"), *words]
    done = subprocess.run(argv, env=workspace.environment(), stdin=subprocess.DEVNULL, stdout=sys.stderr, check=False)
    if done.returncode:
        sys.exit(done.returncode)


def hand_over(workspace: Workspace, command: list[str]) -> NoReturn:
    """Replace this process by a command in the directory of the site."""
    os.chdir(workspace.top)
    environment = workspace.environment()
    program = shutil.which(command[0], path=environment["PATH"])
    if program is None:
        raise Refusal(f"Program not found: {command[0]}. Pass the command as separate arguments, or use sh -c '...'.")
    # Python ignores this signal, and the command would inherit that.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    os.execve(program, command, environment)


def main() -> None:
    arguments = parse_arguments()
    command = arguments.command[1:] if arguments.command[:1] == ["--"] else arguments.command
    workspace = Workspace(arguments.directory.resolve())
    workspace.furnish()
    has_reader = not command and sys.stdin.isatty()
    if has_reader:
        say(WELCOME, file=sys.stderr)
    if arguments.exercise:
        run_site(workspace, "start", arguments.exercise)
    elif not workspace.has_site():
        run_site(workspace, "reset")
    elif has_reader:
        print("The site is as you left it. `site reset` starts afresh.\n", file=sys.stderr)
    hand_over(workspace, command or ["bash", "--noprofile", "--rcfile", str(workspace.shell_settings)])


if __name__ == "__main__":
    try:
        main()
    except Refusal as refusal:
        say(refusal, file=sys.stderr)
        sys.exit(Refusal.EXIT_CODE)
    except KeyboardInterrupt:
        sys.exit(130)

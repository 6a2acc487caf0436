# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ansible-playbook`` for the simulated site in the current directory (:mod:`playbook_site`)."""

from __future__ import annotations

import gc
import os
import socket
import sys
from typing import Any

#: Audit events of Python for file changes -> position of the path in their arguments.
CHANGES = {
    "open": 0,
    "os.chmod": 0,
    "os.link": 1,
    "os.mkdir": 0,
    "os.remove": 0,
    "os.rename": 1,
    "os.rmdir": 0,
    "os.symlink": 1,
    "os.truncate": 0,
}
WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT


def is_bucket(address: tuple[Any, ...]) -> bool:
    """Whether the module that runs now was given a bucket there. :mod:`site_modules` sets the variable."""
    return address[0] == "127.0.0.1" and str(address[1]) in os.environ.get("SITE_BUCKET_PORTS", "").split()


def watch(event: str, arguments: tuple[Any, ...]) -> None:
    """Refuse to change files outside of the current directory, and to connect to anything but a bucket of the test."""
    leaves = event == "socket.connect" and arguments[0].family != socket.AF_UNIX and not is_bucket(arguments[1])
    if event in CHANGES and (event != "open" or arguments[2] & WRITING):
        path = arguments[CHANGES[event]]
        path = os.fsdecode(path) if isinstance(path, (str, bytes)) else ""
        leaves = path.startswith("/") and not path.startswith((os.getcwd(), "/dev/"))
    if leaves:
        raise PermissionError(f"{event} {arguments} leads out of the simulated site")


def simulate() -> None:
    """Let the playbook of this process run on the simulated site."""
    import site_clock

    site_clock.install()
    from ansible.executor.playbook_executor import PlaybookExecutor

    begin = PlaybookExecutor.run

    def run(executor: PlaybookExecutor) -> int:
        # Only now can the collection be imported. All worker processes inherit this import.
        import site_modules

        site_modules.take_over()
        return int(begin(executor))

    PlaybookExecutor.run = run
    # Ansible forks a process for each task. Garbage collection would make each of them copy all memory.
    gc.disable()
    sys.addaudithook(watch)


def main() -> None:
    """Run the playbook from the command line."""
    simulate()
    from ansible.cli.playbook import main as play

    play()


if __name__ == "__main__":
    main()

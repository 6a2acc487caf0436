# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ansible-playbook`` for the simulated site in the current directory (:mod:`playbook_site`)."""

from __future__ import annotations

import gc
import multiprocessing.connection
import os
import socket
import sys
from collections.abc import Callable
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
WATCHED = {*CHANGES, "socket.connect"}
WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT
#: The beginning of the abstract addresses at which a run talks to its own workers
OWN_SOCKETS = f"\0site-{os.urandom(8).hex()}-"


def is_bucket(address: tuple[Any, ...]) -> bool:
    """Whether the module that runs now was given a bucket there. :mod:`site_network` sets the variable."""
    return address[0] == "127.0.0.1" and str(address[1]) in os.environ.get("SITE_BUCKET_PORTS", "").split()


def watch(event: str, arguments: tuple[Any, ...]) -> None:
    """Refuse to change files outside of the current directory, and to connect to anything but a bucket of the test."""
    if event not in WATCHED:
        return
    leaves = event == "socket.connect" and arguments[0].family != socket.AF_UNIX and not is_bucket(arguments[1])
    if event in CHANGES and (event != "open" or arguments[2] & WRITING):
        path = arguments[CHANGES[event]]
        path = os.fsdecode(path) if isinstance(path, (str, bytes)) else ""
        leaves = path.startswith("/") and not path.startswith((os.getcwd(), "/dev/"))
    if leaves:
        raise PermissionError(f"{event} {arguments} leads out of the simulated site")


def simulate(shortcuts: bool = False, guard: Callable[[str, tuple[Any, ...]], None] = watch) -> None:
    """Let the playbook of this process run on the simulated site.

    :param shortcuts: whether to take those of :mod:`site_shortcuts`, where they are allowed
    :param guard: the audit hook that keeps the process in the site
    """
    import site_clock
    import site_shortcuts

    # A run is too short to need garbage collection, which would also make each worker copy all memory.
    gc.disable()
    site_clock.install()
    if sys.platform == "linux":
        # ansible-core 2.22 opens a socket in TMPDIR, but a site's path can be too long for a socket's address.
        multiprocessing.connection.arbitrary_address = lambda _family: OWN_SOCKETS + os.urandom(6).hex()
    if shortcuts:
        site_shortcuts.install()
    from ansible.executor.playbook_executor import PlaybookExecutor

    begin = PlaybookExecutor.run

    def run(executor: PlaybookExecutor) -> Any:
        # Only now can the collection be imported. All worker processes inherit this import.
        import site_modules

        site_modules.take_over()
        # An exit code, or the plays for --syntax-check and the options that list something
        return begin(executor)

    PlaybookExecutor.run = run
    sys.addaudithook(guard)


def main() -> None:
    """Run the playbook from the command line."""
    simulate(shortcuts=True)
    from ansible.cli.playbook import main as play

    play()


if __name__ == "__main__":
    main()

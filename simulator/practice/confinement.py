# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a process of Ansible in the site: it changes no other file, opens no connection, and starts no program.

An audit hook of Python sees these, whichever task, lookup or plugin asks for them. That guards against mistakes. It is
no sandbox for plugins that were written to get around it.
"""

from __future__ import annotations

import fcntl
import itertools
import os
import socket
import sys
import threading
from pathlib import Path
from typing import Any, NamedTuple

from site_playbook import OWN_SOCKETS


class Operand(NamedTuple):
    """The positions of a modified path and its base directory in an audit event's arguments."""

    path: int
    directory: int | None = None
    follows_link: bool = False


FILE_EVENTS = {
    "os.chflags": [Operand(0, follows_link=True)],
    "os.chmod": [Operand(0, 2, follows_link=True)],
    "os.chown": [Operand(0, 3, follows_link=True)],
    "os.link": [Operand(0, 2, follows_link=True), Operand(1, 3)],
    "os.mkdir": [Operand(0, 2)],
    "os.remove": [Operand(0, 1)],
    "os.removexattr": [Operand(0, follows_link=True)],
    "os.rename": [Operand(0, 2), Operand(1, 3)],
    "os.rmdir": [Operand(0, 1)],
    "os.setxattr": [Operand(0, follows_link=True)],
    "os.symlink": [Operand(1, 2)],
    "os.truncate": [Operand(0, follows_link=True)],
    "os.utime": [Operand(0, 3, follows_link=True)],
}
SOCKET_EVENTS = ("socket.bind", "socket.connect", "socket.sendmsg", "socket.sendto")
NAME_EVENTS = ("socket.getaddrinfo", "socket.gethostbyaddr", "socket.gethostbyname", "socket.getnameinfo")
#: Events that start a program -> position of its arguments
PROGRAM_EVENTS = {"os.exec": 1, "os.posix_spawn": 1, "os.spawn": 2, "os.system": 0, "subprocess.Popen": 1}
WATCHED = {"open", *FILE_EVENTS, *SOCKET_EVENTS, *NAME_EVENTS, *PROGRAM_EVENTS}
WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
#: Terminals, and the shared memory of Python's processes
DEVICES = ("/dev/null", "/dev/tty", "/dev/pts/", "/dev/shm/pym-")
#: How the collection calls ``ssh-keygen`` to read keys and to sign its standard input
READING_KEYS = (["-y"], ["-F"], ["-q", "-Y", "sign"])


class LeavesSite(PermissionError):
    """Something would have reached beyond the simulated site."""

    #: the latest one, because modules catch the errors of files and tell less
    last: LeavesSite | None = None

    def __init__(self, what: str) -> None:
        super().__init__(f"The simulated site refuses to {what}. Nothing outside of it is reached or changed.")
        LeavesSite.last = self


class Confinement:
    """The audit hook, for the site in the directory ``top``."""

    def __init__(self, top: Path) -> None:
        self._top = top
        #: the descriptor of the directory in which ``os.open`` looks now, because its event does not tell that
        self._opening = threading.local()
        self._plain_open = os.open
        self._cache: Path | None = None

    def track_directories(self) -> None:
        """Replace ``os.open``, so that the hook learns what a path is relative to."""

        def open_in(path: Any, flags: int, mode: int = 0o777, *, dir_fd: int | None = None) -> int:
            self._opening.directory = dir_fd
            try:
                return self._plain_open(path, flags, mode, dir_fd=dir_fd)
            finally:
                self._opening.directory = None

        os.open = open_in
        os.supports_dir_fd.add(open_in)

    def admit_cache(self, directory: Path) -> None:
        """Let the simulator keep compiled code there. It has a descriptor for that, and no path of a task leads in."""
        self._cache = directory

    def watch(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event not in WATCHED:
            return
        if event == "open":
            if arguments[2] & WRITING:
                self._check_file(arguments[0], getattr(self._opening, "directory", None), follows_link=True)
        elif event in FILE_EVENTS:
            for operand in FILE_EVENTS[event]:
                directory = None if operand.directory is None else arguments[operand.directory]
                self._check_file(arguments[operand.path], directory, operand.follows_link)
        elif event in SOCKET_EVENTS:
            self._check_socket(*arguments)
        elif event in NAME_EVENTS:
            raise LeavesSite(f"look up {arguments[0]}")
        else:
            self._check_program(arguments[PROGRAM_EVENTS[event]])

    def _check_file(self, path: Any, descriptor: int | None, follows_link: bool) -> None:
        if isinstance(path, int):
            return
        has_directory = descriptor is not None and descriptor >= 0
        directory = _find_directory(descriptor) if has_directory else ""
        if has_directory and Path(directory) == self._cache:
            return
        whole = os.path.join(directory, os.fsdecode(path))
        parent, name = os.path.split(whole.rstrip("/"))
        keeps_name = not follows_link and name not in ("", ".", "..")
        real = os.path.join(os.path.realpath(parent), name) if keeps_name else os.path.realpath(whole)
        if not Path(real).is_relative_to(self._top) and not real.startswith(DEVICES):
            raise LeavesSite(f"change {real}, which is not below {self._top}")

    def _check_socket(self, connection: socket.socket, address: Any) -> None:
        if connection.family != socket.AF_UNIX:
            raise LeavesSite(f"use the network address {address}")
        if address and not os.fsdecode(address).startswith(OWN_SOCKETS):
            self._check_file(address, None, follows_link=True)

    def _check_program(self, argv: Any) -> None:
        """Admit the two tools whose results have to be genuine, for work on files of the site."""
        words = [os.fsdecode(word) for word in ([argv] if isinstance(argv, (str, bytes)) else argv)]
        program, options = os.path.basename(words[0]), words[1:]
        if program == "ssh-keygen" and any(options[: len(start)] == start for start in READING_KEYS):
            return
        if program == "openssl" and options[:2] == ["cms", "-encrypt"]:
            for option, value in itertools.pairwise(options):
                if option.endswith("out"):
                    self._check_file(value, None, follows_link=True)
            return
        raise LeavesSite(f"start {words[0]} on this machine")


def _find_directory(descriptor: Any) -> str:
    if sys.platform == "darwin":
        return os.fsdecode(fcntl.fcntl(descriptor, fcntl.F_GETPATH, bytes(1024)).rstrip(b"\0"))
    return os.readlink(f"/proc/self/fd/{descriptor}")

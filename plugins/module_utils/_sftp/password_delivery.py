# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Delivers a small test file the way DSM delivers a backup: by SFTP or scp, with password authentication."""

from __future__ import annotations

import contextlib
import errno
import glob
import posixpath
import shlex
import threading
import typing as t

from .._base.errors import DsmError
from .._base.filesystem import text_encoding
from . import ssh
from .known_hosts import PinnedHostKeys
from .sftp import ConnectionLost, SftpSession, format_host_output

#: Shipping ignores this name, because it is hidden and has the suffix of an unfinished file.
TRIAL_FILE = ".kmsops-trial.tmp"
#: Large enough to need a disk block: some file systems store small files in the inode.
_CONTENT = b"A test of kmsops.fortanix_dsm, and no backup. It can be deleted.\n".ljust(8192, b"\n")
#: This host's public host keys
OWN_HOST_KEYS = "/etc/ssh/ssh_host_*_key.pub"

PASSWORD, ACCOUNT, DIRECTORY, HOST, SPACE = "password", "account", "directory", "host", "space"


class UndeliverableError(Exception):
    """A failure that would also stop DSM's deliveries. ``cause`` is one of the five constants above."""

    def __init__(self, cause: str, why: str) -> None:
        super().__init__(why)
        self.cause = cause


class WriteSession(t.Protocol):
    """Writes files on a remote host. File errors raise OSError."""

    def write(self, path: str, pieces: t.Iterable[bytes]) -> None:
        """Write a file."""

    def remove(self, path: str) -> None:
        """Remove a file."""

    def space(self, path: str) -> tuple[int, int] | None:
        """Return the free bytes and inodes, or None if the host does not report them."""


def deliver_trial_file(target: ssh.SshTarget, password: str, directory: str, needed: int) -> bool:
    """Log in once, write :data:`TRIAL_FILE`, and return whether it could be removed afterwards.

    :param needed: the free space required, in bytes
    :raises UndeliverableError: if DSM's delivery would also fail
    :raises Refused: if the test cannot run, for example because the host is unreachable or its key is unknown
    """
    try:
        with open_password_session(target, password) as session:
            return _write_and_remove(session, _normalise_directory(directory), needed)
    except DsmError as error:
        if error.code in ("NO_PARAMIKO", "SSH_UNREACHABLE", "UNKNOWN_HOST"):
            raise
        raise UndeliverableError(HOST, error.message.rstrip(".")) from None


def accepts_old_scp(target: ssh.SshTarget, password: str, directory: str) -> bool:
    """Log in, and return whether the account starts the receiver that ``scp`` before OpenSSH 9 needs.

    No file is sent, because that protocol could not remove it.
    """
    try:
        with _open_login(target, password) as connection:
            _Scp(connection, password).start_receiver(_normalise_directory(directory))
    except (UndeliverableError, DsmError):
        return False
    return True


def _normalise_directory(directory: str) -> str:
    """Make a ``~`` path relative. Both protocols start in the home directory, and neither expands a tilde."""
    return posixpath.normpath(f".{directory[1:]}" if f"{directory}/".startswith("~/") else directory)


def _write_and_remove(session: WriteSession, directory: str, needed: int) -> bool:
    path = posixpath.join(directory, TRIAL_FILE)
    # Remove any file left by an earlier run. It could be overwritten even if new files cannot be created.
    _remove(session, path)
    try:
        session.write(path, [_CONTENT])
    except OSError as error:
        # SFTP returns the same error for a full disk, an exceeded quota and a read-only file system.
        cause = DIRECTORY if error.errno in (errno.ENOENT, errno.EACCES) else SPACE
        raise UndeliverableError(cause, f"a file cannot be written to {directory} ({error.strerror})") from None
    finally:
        is_removed = _remove(session, path)
    with contextlib.suppress(OSError):
        space = session.space(directory)
        if space and space[0] < needed:
            raise UndeliverableError(SPACE, f"{directory} has {space[0]:,} bytes free, but a backup needs {needed:,}")
    return is_removed


def _remove(session: WriteSession, path: str) -> bool:
    try:
        session.remove(path)
    except OSError as error:
        return error.errno == errno.ENOENT
    return True


@contextlib.contextmanager
def open_password_session(target: ssh.SshTarget, password: str) -> t.Iterator[WriteSession]:
    """Log in and yield an SFTP session, falling back to scp."""
    with _open_login(target, password) as connection:
        yield _start_sftp(connection) or _Scp(connection, password)


@contextlib.contextmanager
def _open_login(target: ssh.SshTarget, password: str) -> t.Iterator[ssh.SshConnection]:
    """Verify the host key before logging in, and yield the connection."""
    with contextlib.ExitStack() as connections:
        connection = connections.enter_context(_connect(target))
        methods = _list_methods(connection)
        # paramiko requests the authentication service for every attempt. OpenSSH allows this; other servers disconnect.
        if methods and "OpenSSH" not in connection.transport.remote_version:
            connections.close()
            connection = connections.enter_context(_connect(target))
        _log_in(connection, password, methods)
        yield connection


@contextlib.contextmanager
def _connect(target: ssh.SshTarget) -> t.Iterator[ssh.SshConnection]:
    """Yield a connection whose host key has been verified."""
    connection = ssh.SshConnection(ssh.load_paramiko(), target)
    # paramiko would wait forever for a program to start.
    timer = threading.Timer(target.connect_timeout + target.stall_timeout, connection.transport.close)
    timer.daemon = True
    timer.start()
    try:
        _check_host_key(connection)
        yield connection
    finally:
        timer.cancel()
        connection.transport.close()


def _check_host_key(connection: ssh.SshConnection) -> None:
    """Accept a pinned key or one of this host's own keys, which only the local sshd can sign with."""
    library, target = connection.library, connection.target
    own = PinnedHostKeys(library, "this host", "\n".join(map(_read_keys, sorted(glob.glob(OWN_HOST_KEYS)))))
    pinned = PinnedHostKeys(library, target.known_hosts, _read_keys(target.known_hosts), target.host, target.port)
    shown = connection.negotiate(pinned if pinned.accepted else own)
    if shown not in own.keys or shown in pinned.revoked:
        pinned.check(target.place, shown)


def _read_keys(path: str) -> str:
    try:
        with open(path, "rb") as file:
            return text_encoding.decode_text(file.read())
    except OSError:
        return ""


def _log_in(connection: ssh.SshConnection, password: str, methods: list[str]) -> None:
    """Send the password only once, even if the host prompts again."""
    transport, user = connection.transport, connection.target.user
    unsent = [password]

    def answer(_title: str, _instructions: str, prompts: t.Sequence[t.Any]) -> list[str]:
        if len(prompts) > len(unsent):
            raise UndeliverableError(PASSWORD, "the host prompts for more than the password, which may have expired")
        return [unsent.pop() for _prompt in prompts]

    try:
        if "password" in methods:
            further = transport.auth_password(user, password, fallback=False)
        elif "keyboard-interactive" in methods:
            further = transport.auth_interactive(user, answer)
        else:
            further = methods
    except connection.failures as error:
        raise _explain_failed_login(connection, error) from None
    if further:
        raise UndeliverableError(ACCOUNT, f"sshd does not accept a password alone and requires {further[0]}")


def _list_methods(connection: ssh.SshConnection) -> list[str]:
    """Return the authentication methods that the host offers.

    The query does not count as a failed login; ``ssh`` starts the same way.
    """
    try:
        return list(connection.transport.auth_none(connection.target.user))
    except connection.library.BadAuthenticationType as error:
        return [format_host_output(method.encode()) for method in error.allowed_types]
    except connection.failures as error:
        raise _explain_failed_login(connection, error) from None


def _explain_failed_login(connection: ssh.SshConnection, error: BaseException) -> UndeliverableError:
    if isinstance(error, connection.library.AuthenticationException) and connection.transport.is_active():
        why = (
            "the login was refused. sshd gives the same response if the account is missing, locked or not allowed "
            "to log in"
        )
        return UndeliverableError(PASSWORD, why)
    return UndeliverableError(HOST, f"it closed the connection during login ({type(error).__name__})")


def _start_sftp(connection: ssh.SshConnection) -> SftpSession | None:
    """Return an SFTP session, or None if SFTP is unavailable.

    Unlike :meth:`SshConnection.open_sftp`, this leaves the connection open on failure.
    """

    def lost(error: BaseException) -> ConnectionLost:
        return ConnectionLost(f"The connection to {connection.target.label} was lost ({type(error).__name__}).")

    failures: tuple[type[Exception], ...] = (*connection.failures, ConnectionLost)
    with contextlib.suppress(*failures), contextlib.ExitStack() as unused:
        channel = unused.enter_context(connection.transport.open_session())
        channel.settimeout(connection.target.connect_timeout)
        channel.invoke_subsystem("sftp")
        session = SftpSession(channel, lost)
        unused.pop_all()
        return session
    return None


class _Scp:
    """A session for an account without SFTP. paramiko has no scp client, but the protocol needs only three messages."""

    def __init__(self, connection: ssh.SshConnection, password: str) -> None:
        self._connection = connection
        self._password = password

    def write(self, path: str, pieces: t.Iterable[bytes]) -> None:
        content = b"".join(pieces)
        directory, name = posixpath.split(path)
        try:
            with self._run("scp", "-d", "-t", _escape_leading_dash(directory)) as channel:
                self._await_consent(channel)
                for message in (f"C0600 {len(content)} {name}\n".encode(), content + b"\0"):
                    channel.sendall(message)
                    self._await_consent(channel)
        except _ScpError as error:
            is_full = any(words in str(error).lower() for words in ("no space", "quota", "too large"))
            raise OSError(errno.ENOSPC if is_full else errno.EACCES, str(error)) from None
        except self._connection.failures as error:
            raise UndeliverableError(ACCOUNT, f"it supports neither SFTP nor scp ({type(error).__name__})") from None

    def start_receiver(self, directory: str) -> None:
        """Wait until the remote ``scp`` is ready to receive a file, or raise :class:`UndeliverableError`."""
        failures: tuple[type[Exception], ...] = (*self._connection.failures, _ScpError)
        try:
            with self._run("scp", "-d", "-t", _escape_leading_dash(directory)) as channel:
                self._await_consent(channel)
        except failures as error:
            raise UndeliverableError(ACCOUNT, f"scp did not start ({type(error).__name__})") from None

    def remove(self, path: str) -> None:
        with contextlib.suppress(*self._connection.failures), self._run(
            "rm", "-f", _escape_leading_dash(path)
        ) as channel:
            channel.shutdown_write()
            # If sshd forces scp for every command, scp sends a response and exits successfully.
            if not channel.recv(1) and channel.recv_exit_status() == 0:
                return
        raise OSError(errno.EACCES, "the account cannot run rm")

    def space(self, path: str) -> None:
        """Return None, because scp cannot report free space."""

    def _run(self, *argv: str) -> t.Any:
        channel = self._connection.transport.open_session()
        channel.settimeout(self._connection.target.connect_timeout)
        channel.exec_command(shlex.join(argv))
        return channel

    def _await_consent(self, channel: t.Any) -> None:
        """Read scp's response: a zero byte on success, otherwise a status byte and an error line."""
        first = channel.recv(1)
        if first == b"\0":
            return
        if first in (b"\1", b"\2"):
            raise _ScpError(self._quote(channel.makefile("rb").readline(1000)))
        said = self._quote(first + channel.recv(1000) if first else channel.makefile_stderr("rb").read(1000))
        cause = PASSWORD if "password" in said.lower() else ACCOUNT
        raise UndeliverableError(cause, f"the login succeeded, but both SFTP and scp failed ({said or 'no message'})")

    def _quote(self, said: bytes) -> str:
        return format_host_output(said.replace(self._password.encode(), b"********"))


class _ScpError(Exception):
    """An error that the remote scp reported for a file."""


def _escape_leading_dash(path: str) -> str:
    """Return a path that cannot be mistaken for an option. Restricted shells may reject ``--``."""
    return f"./{path}" if path.startswith("-") else path

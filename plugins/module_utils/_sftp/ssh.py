# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""SSH connections with pinned host keys. This is the only module that imports paramiko, and it uses only public APIs.

``paramiko.SSHClient`` is avoided because it waits forever for an unresponsive agent and does not report which login
step failed.
"""

from __future__ import annotations

import contextlib
import logging
import os
import socket
import sys
import threading
import time
import typing as t
from dataclasses import dataclass, field

from ansible.module_utils.basic import missing_required_lib

from .._base.errors import Refused
from .._base.filesystem import text_encoding
from .._base.names import format_known_hosts_name
from .known_hosts import PinnedHostKeys, describe_ssh_key
from .private_keys import list_keys_to_offer, load_private_key
from .sftp import ConnectionLost, ProtocolError, SftpSession, format_host_output

MINIMUM_PYTHON = (3, 9)
MINIMUM_PARAMIKO = (3, 5)
GCM = ("aes128-gcm@openssh.com", "aes256-gcm@openssh.com")
WINDOW = 16 << 20
#: Codes of connection errors that may be temporary.
TRANSIENT = frozenset(("CONNECTION_LOST", "STALLED", "SSH_REFUSED", "SSH_UNREACHABLE"))
_VENV = (
    "Run ship_backups or the backup_store role to build a virtual environment. In your own tasks, set "
    "ansible_python_interpreter to that environment's Python."
)
_KEY_ALONE = (
    "The backup store authenticates with a single key only. In that host's sshd_config, set PubkeyAuthentication yes "
    "and AuthenticationMethods publickey, for example under 'Match User {user}', and reload sshd."
)
_NO_SFTP = (
    "Check that host's sshd log for the cause (journalctl -t sshd -t sshd-session -n 20). If it reports 'bad "
    "ownership or modes', ChrootDirectory and all its parent directories must be owned by root and writable only by "
    "root. If sshd_config has no Subsystem sftp line, add 'Subsystem sftp internal-sftp' and reload sshd. The user's "
    "shell must be able to start the SFTP server."
)
_AGAIN = "then rerun. Data already transferred is kept and will be verified before use."


@dataclass(frozen=True)
class SshTarget:
    """The host to connect to, the user to log in as, and the expected host key. Times are in seconds."""

    host: str
    user: str
    port: int = 22
    key_file: str = ""
    passphrase: str = field(default="", repr=False)
    host_key: str = ""
    known_hosts: str = ""
    connect_timeout: float = 30.0
    stall_timeout: float = 60.0

    @property
    def place(self) -> str:
        """The host and any non-default port, since several hosts may share an address."""
        return format_known_hosts_name(self.host, self.port)

    @property
    def label(self) -> str:
        """``user@host:port`` for messages."""
        return f"{self.user}@{self.place}"


def require_python() -> None:
    """Check that the store has Python 3.9 or newer. Raises :class:`Refused` (code PYTHON_TOO_OLD)."""
    if sys.version_info < MINIMUM_PYTHON:
        raise Refused(f"Python {sys.version.split()[0]} on the store is older than 3.9.", "PYTHON_TOO_OLD", _VENV)


def load_paramiko() -> t.Any:
    """Import paramiko. Raises :class:`Refused` (code NO_PARAMIKO) with Ansible's message for a missing library."""
    try:
        import paramiko
    except ImportError as error:
        what = missing_required_lib("paramiko>=3.5", reason="to pull backups over SFTP")
        raise Refused(what, "NO_PARAMIKO", _VENV, cause=str(error)) from None
    if tuple(int(part) for part in paramiko.__version__.split(".")[:2]) < MINIMUM_PARAMIKO:
        raise Refused(f"paramiko {paramiko.__version__} is too old; 3.5 or later is required.", "NO_PARAMIKO", _VENV)
    # Without a handler, paramiko's warnings would go to stderr and appear in the module's result.
    logging.getLogger("paramiko").addHandler(logging.NullHandler())
    return paramiko


def connect_ssh(target: SshTarget) -> SshConnection:
    """Connect, check the pinned host key, and only then log in. Raises :class:`Refused` or :class:`ConnectionLost`."""
    library = load_paramiko()
    pinned = _read_pinned_keys(library, target)
    if target.key_file:
        keys = list_keys_to_offer(load_private_key(library, target.key_file, target.passphrase), target.key_file)
    else:
        keys = _read_agent_keys(target)
    connection = SshConnection(library, target)
    try:
        pinned.check(target.place, connection.negotiate(pinned))
        connection.log_in(keys)
    except BaseException:
        connection.transport.close()
        raise
    return connection


class _BufferedSocket:
    """A socket with a read buffer. paramiko makes two calls per packet, each of which allows a thread switch."""

    def __init__(self, sock: socket.socket) -> None:
        self._sock = sock
        self._buffer = memoryview(bytearray(512 << 10))
        self._unread = self._buffer[:0]
        self.greeting = b""
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def recv(self, count: int) -> bytes:
        if not self._unread:
            self._unread = self._buffer[: self._sock.recv_into(self._buffer)]
            self.greeting = self.greeting or bytes(self._unread[:200])
            if len(self._unread) < 1000:
                # During a login, sshd waits until a small packet is acknowledged, which the kernel delays by 40 ms.
                self._sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
        piece = self._unread[:count]
        self._unread = self._unread[count:]
        return bytes(piece)

    def __getattr__(self, name: str) -> t.Any:
        return getattr(self._sock, name)


class SshConnection:
    """Takes a TCP connection through the steps to an SFTP session, reporting errors separately for each step."""

    def __init__(self, library: t.Any, target: SshTarget) -> None:
        self.library = library
        self.target = target
        self.failures = (library.SSHException, EOFError, OSError)
        try:
            self.socket = _BufferedSocket(socket.create_connection((target.host, target.port), target.connect_timeout))
        except ConnectionRefusedError:
            remedy = "Check the address and port, and that sshd is running on that host."
            raise Refused(f"No SSH server is listening at {target.place}.", "SSH_REFUSED", remedy) from None
        except (OSError, UnicodeError) as error:
            # Python raises UnicodeError for a host name with an empty or overlong label.
            remedy = "Start that host if it is down, or check its name and the route and firewall from the store."
            raise Refused(f"{target.place!r} cannot be reached: {error}.", "SSH_UNREACHABLE", remedy) from None
        self.transport = library.Transport(self.socket)
        self.transport.banner_timeout = self.transport.auth_timeout = target.connect_timeout

    def negotiate(self, pinned: PinnedHostKeys) -> t.Any:
        """Negotiate encryption and return the host key, preferring a pinned key type."""
        kinds = tuple(key.get_name().replace("ssh-rsa", "rsa-sha2") for key in pinned.accepted)
        options = self.transport.get_security_options()
        options.ciphers = sorted(options.ciphers, key=lambda name: name not in GCM)
        options.key_types = sorted(options.key_types, key=lambda name: not name.startswith(kinds))
        try:
            self.transport.start_client(timeout=self.target.connect_timeout)
            return self.transport.get_remote_server_key()
        except self.failures as error:
            if isinstance(error, self.library.ssh_exception.IncompatiblePeer):
                raise Refused(
                    f"{self.target.place} and the store have no SSH algorithm in common: {error}.",
                    "SSH_REFUSED",
                    "Enable a common algorithm in that host's sshd settings (KexAlgorithms, HostKeyAlgorithms, "
                    "Ciphers or MACs). The store supports ecdh-sha2-nistp256, ssh-ed25519, rsa-sha2-256, "
                    "aes256-gcm@openssh.com and hmac-sha2-256.",
                ) from None
            greeting = "" if self.socket.greeting.startswith(b"SSH-") else format_host_output(self.socket.greeting)
            why = greeting or str(error) or "the host closed the connection"
            raise Refused(
                f"{self.target.place} responded, but the SSH handshake failed: {why}.",
                "SSH_REFUSED",
                "Check that it is an SSH server, and read its log. 'Maxstartups' means too many simultaneous logins. "
                "'penalty' means that the server is blocking this host for up to 10 minutes after failed logins: "
                "correct user and key_file, then wait (PerSourcePenaltyExemptList on the server prevents this).",
            ) from None

    def log_in(self, keys: t.Sequence[t.Any]) -> None:
        """Offer the keys until one is accepted."""
        target = self.target
        why = "the server refused every key"
        offered = []
        remedy = f"Add the public key to ~{target.user}/.ssh/authorized_keys on that host, and check its sshd log."
        for key in keys:
            is_certified = bool(target.key_file and key.public_blob)
            offered.append(f"the certificate {target.key_file}-cert.pub" if is_certified else describe_ssh_key(key))
            deadline = time.monotonic() + target.connect_timeout
            try:
                further = self.transport.auth_publickey(target.user, key)
                if not further:
                    return
                why = f"the server accepted the key but also requires a second factor ({', '.join(further)})"
                remedy = _KEY_ALONE.format(user=target.user)
                if "publickey" not in further:
                    break
            except self.library.BadAuthenticationType as error:
                why = f"the server allows only {', '.join(error.allowed_types)}"
                remedy = _KEY_ALONE.format(user=target.user)
                break
            except self.failures as error:
                late = time.monotonic() >= deadline
                if self.transport.is_active() and isinstance(error, self.library.AuthenticationException) and not late:
                    continue
                if target.key_file:
                    raise self._lost(socket.timeout() if late else error) from None
                # Either MaxAuthTries was exceeded or the agent failed to sign.
                why = (
                    "authentication was aborted while using a key from the agent at "
                    f"{os.environ.get('SSH_AUTH_SOCK')} ({type(error).__name__})"
                )
                break
        raise Refused(
            f"Login to {target.label} failed: {why}. Offered: {', '.join(offered)}.",
            "AUTH_REFUSED",
            remedy
            + ("" if target.key_file else " To test whether the agent can sign, run 'ssh-add -T' with the public key."),
            offered=offered,
        )

    def open_sftp(self) -> SftpSession:
        """Start the SFTP subsystem and return the session. Closing the session also closes the connection."""
        target = self.target
        channel = None
        deadline = time.monotonic() + self.target.connect_timeout
        # paramiko would wait forever for a subsystem to start.
        timer = threading.Timer(target.connect_timeout, self.transport.close)
        timer.daemon = True
        timer.start()
        try:
            self.transport.set_keepalive(15)
            channel = self.transport.open_session(window_size=WINDOW)
            channel.settimeout(target.stall_timeout)
            channel.invoke_subsystem("sftp")
            return SftpSession(channel, self._lost)
        except (self.library.SSHException, EOFError, OSError, ProtocolError) as error:
            with contextlib.closing(self.transport):
                stderr = ""
                if channel is not None and not isinstance(error, ProtocolError):
                    channel.settimeout(2.0)
                    with contextlib.suppress(socket.timeout):
                        stderr = format_host_output(channel.recv_stderr(1000))
                if stderr:
                    what = f"{target.label} accepted the key but closed the session: {stderr}."
                    raise Refused(what, "SESSION_ENDED", "Fix this error on that host, then rerun.") from None
                is_lost = isinstance(error, socket.timeout) or not self.transport.is_active()
                if is_lost and not isinstance(error, ProtocolError):
                    raise self._lost(socket.timeout() if time.monotonic() >= deadline else error) from None
            if channel is None:
                what = f"{target.label} accepted the login but refused to open a session."
                remedy = (
                    "On that host, check the sshd log, MaxSessions, and the owner and modes of any ChrootDirectory."
                )
                raise Refused(what, "SESSION_ENDED", remedy) from None
            why = f" ({error.message})" if isinstance(error, ProtocolError) else ""
            raise Refused(
                f"{target.label} accepted the login but has no working SFTP subsystem{why}.",
                "SFTP_MISSING",
                _NO_SFTP,
            ) from None
        finally:
            timer.cancel()

    def _lost(self, error: BaseException) -> ConnectionLost:
        if isinstance(error, socket.timeout):
            what = f"{self.target.label} stopped responding (see options connect_timeout and stall_timeout)."
            return ConnectionLost(what, "STALLED", f"Check the network and that host's load, {_AGAIN}")
        what = f"The connection to {self.target.label} was lost ({type(error).__name__})."
        return ConnectionLost(what, "CONNECTION_LOST", f"Check the network and that host's sshd log, {_AGAIN}")


def _read_pinned_keys(library: t.Any, target: SshTarget) -> PinnedHostKeys:
    """Return the trusted host keys."""
    if not target.host_key and not target.known_hosts:
        raise Refused(
            f"No host key is configured for {target.label}.",
            "UNKNOWN_HOST",
            "Set host_key or known_hosts for this host. The roles read the key from the host's /etc/ssh, or from "
            "host_key_file (dr_restore_host_key_file). To locate the key, run 'sshd -T | grep hostkey'.",
        )
    if target.host_key:
        pinned = PinnedHostKeys(library, "the option host_key", target.host_key)
        if pinned.keys:
            return pinned
        what = f"The host_key for {target.label} cannot be used: {'; '.join(pinned.unread) or 'it is empty'}."
        remedy = (
            "Use the whole line that 'cat /etc/ssh/ssh_host_ed25519_key.pub' (or _ecdsa_, _rsa_) prints on that host."
        )
        raise Refused(what, "HOST_KEY_UNREADABLE", remedy)
    try:
        with open(target.known_hosts, "rb") as file:
            text = text_encoding.require_text(text_encoding.decode_text(file.read()))
    except OSError as error:
        what = f"known_hosts {target.known_hosts} cannot be read: {error.filename}: {error.strerror}."
        raise Refused(what, "HOST_KEY_UNREADABLE", "Create the file with the host's key, or set host_key.") from None
    except ValueError as error:
        what = f"known_hosts {target.known_hosts} cannot be read: {error}."
        raise Refused(what, "HOST_KEY_UNREADABLE", "Save it as UTF-8.") from None
    return PinnedHostKeys(library, target.known_hosts, text, target.host, target.port)


def _read_agent_keys(target: SshTarget) -> list[t.Any]:
    """Return the agent's keys. They are requested in a thread because the agent may never respond."""
    found: list[t.Any] = []

    def ask() -> None:
        # An invalid response from the agent can raise any type of exception.
        with contextlib.suppress(Exception):
            found.extend(load_paramiko().Agent().get_keys())

    asking = threading.Thread(target=ask, daemon=True)
    asking.start()
    asking.join(target.connect_timeout)
    if not found:
        raise Refused(
            f"No key is available to log in to {target.label}: key_file is not set and no agent offers a key (socket "
            f"{os.environ.get('SSH_AUTH_SOCK') or 'not set'}).",
            "AUTH_REFUSED",
            "Set key_file, or load the key into an agent and set SSH_AUTH_SOCK. 'ssh-add -l' lists the agent's keys.",
        )
    return found

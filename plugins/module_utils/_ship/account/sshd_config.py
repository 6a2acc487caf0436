# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Queries sshd's configuration, and adds or withdraws an account's rule."""

from __future__ import annotations

import contextlib
import glob
import os
import socket
import stat
import tempfile
import typing as t

from ..._base import names
from ..._base.errors import Refused
from ..._base.filesystem import atomic_write
from ..._base.process.runner import Runner
from ..._cluster.local_node import resolve_host_name
from .account_rules import BY_HAND
from .sshd_access import Login
from .sshd_layout import Layout, parse_layout
from .sshd_rule import parse_settings

CONFIG = "/etc/ssh/sshd_config"
#: Holds the new rule until a login succeeds with it, so that a rerun after an interruption also reloads sshd.
UNCONFIRMED = "/etc/ssh/kmsops-unconfirmed-rule"


class Addition(t.NamedTuple):
    """Text to append to ``sshd_config``, or the contents of a new drop-in file."""

    path: str
    text: str

    @property
    def is_drop_in(self) -> bool:
        return self.path != CONFIG


def format_drop_in_path(user: str) -> str:
    return os.path.join(f"{CONFIG}.d", f"50-kmsops-recovery-{user}.conf")


def read_login(runner: Runner, path: str, user: str, client: str, server: str) -> Login:
    """Return the settings that a configuration applies to a login. sshd also validates the whole configuration."""

    def query(host: str) -> Login:
        connection = f"user={user},host={host},addr={client},laddr={server},lport=22"
        done = runner.run(["sshd", "-T", "-f", path, "-C", connection], check=False, reading=True)
        if done.rc == 0:
            return Login(client, host, parse_settings(done.stdout))
        said = " ".join(done.stderr.split())
        if path != CONFIG:
            raise Refused(f"sshd rejected the new rule: {said}", "SSHD_REFUSES", f"Add the rule manually ({BY_HAND}).")
        remedy = "Fix the configuration first (sshd -t shows the problem). sshd cannot restart until you do."
        raise Refused(f"The sshd configuration is invalid: {said}", "SSHD_BROKEN", remedy)

    login = query(client)
    return query(_find_client_name(client)) if login.settings.get("usedns") == "yes" else login


def _find_client_name(address: str) -> str:
    """Return an address's host name if that name resolves back to the address, as sshd requires."""
    try:
        name = socket.gethostbyaddr(address)[0].lower()
    except OSError:
        return address
    return name if address in names.normalise_names(resolve_host_name(name)) else address


def read_layout() -> Layout:
    def read_files(pattern: str) -> list[tuple[str, str]]:
        return [(path, _read_text(path)) for path in sorted(glob.glob(pattern)) if os.path.isfile(path)]

    return parse_layout(CONFIG, _read_text(CONFIG), read_files)


@contextlib.contextmanager
def write_candidate(addition: Addition) -> t.Iterator[str]:
    """Yield the path of a temporary copy of the configuration that includes the new rule."""
    with tempfile.TemporaryDirectory(prefix="sshd_config.") as directory:
        candidate, drop_in = os.path.join(directory, "main"), os.path.join(directory, "drop-in")
        if addition.is_drop_in:
            _write(drop_in, addition.text.encode())
            _write(candidate, f'Include "{drop_in}"\n'.encode() + _read(CONFIG))
        else:
            _write(candidate, _read(CONFIG) + addition.text.encode())
        yield candidate


def add_rule(addition: Addition) -> None:
    atomic_write.write_atomic(UNCONFIRMED, addition.text.encode())
    if addition.is_drop_in:
        os.makedirs(os.path.dirname(addition.path), mode=0o755, exist_ok=True)
        atomic_write.write_atomic(addition.path, addition.text.encode(), _read_config_mode())
    else:
        _replace_config(_read(CONFIG) + addition.text.encode())


def has_unconfirmed_rule() -> bool:
    return os.path.exists(UNCONFIRMED)


def confirm_rule() -> None:
    atomic_write.delete_file(UNCONFIRMED)


def withdraw_rule() -> None:
    """Remove the unconfirmed rule. Changes that an administrator has made in the meantime are kept."""
    rule = _read(UNCONFIRMED)
    for path in glob.glob(format_drop_in_path("*")):
        if _read(path) == rule:
            atomic_write.delete_file(path)
    before, found, after = _read(CONFIG).rpartition(rule)
    if found:
        _replace_config(before + after)
    atomic_write.delete_file(UNCONFIRMED)


def _replace_config(content: bytes) -> None:
    atomic_write.write_atomic(os.path.realpath(CONFIG), content, _read_config_mode())


def _read_config_mode() -> int:
    return stat.S_IMODE(os.stat(CONFIG).st_mode)


def _read_text(path: str) -> str:
    return _read(path).decode(errors="replace")


def _read(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()


def _write(path: str, content: bytes) -> None:
    with open(path, "wb") as file:
        file.write(content)

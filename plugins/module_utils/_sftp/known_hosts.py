# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads a host's pinned keys from literal public keys or an OpenSSH ``known_hosts`` file.

The file is searched with ``ssh-keygen`` because paramiko supports neither patterns nor ``@revoked``, and would
therefore accept a revoked key.
"""

from __future__ import annotations

import base64
import re
import subprocess
import typing as t

from .._base.errors import Refused
from .._base.names import format_known_hosts_name, normalise_name
from .._base.output.playbook_commands import build_command
from .._base.parsers.host_keys import CHANGED
from .._base.problems import Fix, Way

_COMPARE = (
    "On that host's console, run 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub' (or _rsa_, _ecdsa_) and compare "
    "the fingerprints."
)


class PinnedHostKeys:
    """Host keys parsed from ``text`` into ``library`` (paramiko) objects.

    ``where`` identifies the file or option in messages. If no ``host`` is given, every line is treated as one of the
    host's keys. ``portless`` holds the keys listed under the host's name without the port.
    """

    def __init__(self, library: t.Any, where: str, text: str, host: str = "", port: int = 22) -> None:
        self._library = library
        self.where = where
        self._is_file = bool(host)
        self.revoked: list[t.Any] = []
        self.unread: list[str] = []
        self._lines = text.splitlines()
        self.keys = self._parse(self._find(host, port) if host else range(1, len(self._lines) + 1))
        self.portless = self._parse(self._find(host, 22)) if port != 22 else []
        self.accepted = self.keys or self.portless

    def _find(self, host: str, port: int) -> t.Iterator[int]:
        """Yield the numbers of the lines that match a host. ``ssh`` writes IP addresses in canonical form."""
        for name in sorted({host.lower(), normalise_name(host)}):
            argv = ["ssh-keygen", "-F", format_known_hosts_name(name, port), "-f", "/dev/stdin"]
            # pylint: disable-next=ansible-bad-function  # the SFTP client is independent of AnsibleModule
            done = subprocess.run(
                argv, input="\n".join(self._lines), capture_output=True, text=True, errors="replace", check=False
            )
            yield from map(int, re.findall(r"^# Host .* found: line (\d+)", done.stdout, re.MULTILINE))

    def _parse(self, numbers: t.Iterable[int]) -> list[t.Any]:
        keys: list[t.Any] = []
        for number in numbers:
            line = self._lines[number - 1].strip()
            if not line or line.startswith(("#", "@cert-authority")):
                continue
            try:
                kind, content = re.findall(r"(\S+)\s+(AAAA\S+)", line)[0]
                key = self._library.PKey.from_type_string(kind, base64.b64decode(content))
            except Exception:
                key = None
            # paramiko pads a truncated key instead of rejecting it.
            if key is None or key.get_base64() != content:
                self.unread.append(f"line {number} is truncated or is not a key of the form 'ssh-ed25519 AAAA...'")
            else:
                (self.revoked if line.startswith("@revoked") else keys).append(key)
        return keys

    def check(self, place: str, shown: t.Any) -> None:
        """Raise :class:`Refused` unless the key presented by the host is pinned."""
        has = "; ".join([*map(describe_ssh_key, self.keys), *self.unread[:3]])
        if shown in self.revoked:
            code = "HOST_KEY_REVOKED"
            what = f"{self.where} marks the host key of {place} as revoked"
            remedy: Fix = f"This may be a man-in-the-middle attack. {_COMPARE}"
        elif shown in self.accepted:
            return
        elif self.keys:
            code = "HOST_KEY_CHANGED"
            what = f"The host key of {place} has changed: {self.where} has {has}"
            compare = (
                f"Either the host was reinstalled or this is a man-in-the-middle attack. {_COMPARE} Replace the "
                "pinned key only if they match."
            )
            remedy = [compare, _offer_to_pin(shown)] if self._is_file else compare
        else:
            has = (
                "it lists only a different key, under the host name without the port"
                if self.portless
                else has or "no matching line"
            )
            code = "UNKNOWN_HOST"
            what = f"{place} is unknown: {self.where} has no key for it ({has})"
            remedy = f"{_COMPARE} If they match, add the host's key to {self.where}."
        expected = [key.fingerprint for key in self.keys]
        raise Refused(
            f"{what}. The host presented {describe_ssh_key(shown)}.",
            code,
            remedy,
            shown=shown.fingerprint,
            expected=expected,
        )


def _offer_to_pin(key: t.Any) -> Way:
    pin = build_command("ship_backups", dsm_accept=f"{CHANGED}:{key.fingerprint}")
    text = "To replace a production delivery host's key (on a second store, use replicate_backups instead)"
    return Way(text, pin, is_override=True)


def describe_ssh_key(key: t.Any) -> str:
    """Return the type and fingerprint of a key."""
    return f"{key.get_name()} {key.fingerprint}"

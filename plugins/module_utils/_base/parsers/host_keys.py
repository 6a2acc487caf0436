# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Updates ``known_hosts`` lines. A known key is replaced only if an operator accepts the change. No side effects."""

from __future__ import annotations

import base64
import binascii
import hashlib
import hmac
import re
import typing as t

#: The code that accepts a changed key. It is followed by the key's fingerprint or the host's name.
CHANGED = "HOST_KEY_CHANGED"
#: A public key's type and content. No other text from a host is written to a file.
_KEY = re.compile(r"^[ \t]*((?:ssh|ecdsa|sk)-[\w@.-]+)[ \t]+([\w+/=-]+)(?!\S)", re.MULTILINE | re.ASCII)
_ENTRY = re.compile(r"\s*(?P<hosts>[^\s#@]\S*)\s+(?P<type>\S+)\s+(?P<content>\S+).*")
_AUTHORITY = re.compile(r"\s*@cert-authority\s+(?P<hosts>\S+)\s.*")


class ReportedHostKeys(t.NamedTuple):
    """The keys that a host reports."""

    name: str  # in the inventory
    pattern: str  # in known_hosts: its address, with the port unless that is 22
    keys: t.Sequence[str]


class HostKeyChange(t.NamedTuple):
    """A host that no longer has any of its known keys, with the old and new fingerprints."""

    name: str
    known: list[str]
    shown: list[str]

    @property
    def message(self) -> str:
        return f"the SSH host key of {self.name} has changed from {' and '.join(self.known)} to {self.shown[0]}"

    @property
    def remedy(self) -> str:
        return (
            "either the host was reinstalled or a different machine is responding. On the host's console, run "
            "ssh-keygen -lf on the files /etc/ssh/ssh_host_*_key.pub, and compare the output with the new fingerprint"
        )


def parse_public_keys(text: str) -> list[str]:
    """Return the type and content of each distinct key in ``.pub`` file format."""
    return list(dict.fromkeys(f"{kind} {content}" for kind, content in _KEY.findall(text)))


def format_key_fingerprint(key: str) -> str:
    """Format a key's fingerprint in the style of ``ssh-keygen -l``."""
    content = key.split()[1]
    blob = _decode_base64(content) or content.encode()
    return "SHA256:" + base64.b64encode(hashlib.sha256(blob).digest()).decode().rstrip("=")


def is_known_host(lines: t.Iterable[str], pattern: str) -> bool:
    """Return whether the lines contain a key for a host, or a certificate authority that signs its keys."""
    entries = (_ENTRY.fullmatch(line) or _AUTHORITY.fullmatch(line) for line in lines)
    return any(entry and _covers_host(entry["hosts"], pattern) for entry in entries)


def merge_host_keys(
    lines: t.Iterable[str], hosts: t.Iterable[ReportedHostKeys], accepted: t.Container[str]
) -> tuple[list[str], list[HostKeyChange]]:
    """Add the keys of new hosts and accepted keys. Return the updated lines and the changes that were not accepted.

    Any host can list any public key, so a new key is not trusted just because it is reported alongside a known key.

    :param accepted: ``dsm_accept``
    """
    lines = list(lines)
    changes = []
    for host in hosts:
        if not host.keys:
            continue
        known = _list_known_keys(lines, host.pattern)
        is_new = not is_known_host(lines, host.pattern)
        trusted = [key for key in host.keys if is_new or key in known or _is_accepted(host, key, accepted)]
        if trusted:
            lines = _replace_host_keys(lines, host.pattern, trusted)
        elif known:
            changes.append(
                HostKeyChange(
                    host.name, list(map(format_key_fingerprint, known)), list(map(format_key_fingerprint, host.keys))
                )
            )
    return lines, changes


def _is_accepted(host: ReportedHostKeys, key: str, accepted: t.Container[str]) -> bool:
    return f"{CHANGED}:{format_key_fingerprint(key)}" in accepted or f"{CHANGED}:{host.name}" in accepted


def _find_key_in_line(line: str, pattern: str) -> str:
    """Return the key in a line if the line applies to this host. Otherwise, return an empty string."""
    entry = _ENTRY.fullmatch(line)
    return f"{entry['type']} {entry['content']}" if entry and _covers_host(entry["hosts"], pattern) else ""


def _list_known_keys(lines: t.Iterable[str], pattern: str) -> list[str]:
    return list(dict.fromkeys(filter(None, (_find_key_in_line(line, pattern) for line in lines))))


def _replace_host_keys(lines: t.Sequence[str], pattern: str, keys: t.Sequence[str]) -> list[str]:
    """Return the lines, updated so that the host has exactly these keys."""
    known = _list_known_keys(lines, pattern)
    kept = []
    for line in lines:
        key = _find_key_in_line(line, pattern)
        is_outdated = bool(key) and key not in keys
        kept += _remove_host_from_line(line, pattern) if is_outdated else [line]
    return kept + [f"{pattern} {key}" for key in keys if key not in known]


def _remove_host_from_line(line: str, pattern: str) -> list[str]:
    """Remove this host from a line. The line is dropped unless it also applies to other hosts."""
    hosts, rest = line.split(maxsplit=1)
    others = [name for name in hosts.split(",") if _has_wildcard(name) or not _matches_host(name, pattern)]
    if _covers_host(",".join(others), pattern):
        others.append(f"!{pattern}")
    return [f"{','.join(others)} {rest}"] if others else []


def _covers_host(hosts: str, pattern: str) -> bool:
    """Return whether a line's host field applies to a host."""
    listed = hosts.split(",")
    is_excluded = any(_matches_host(name[1:], pattern) for name in listed if name.startswith("!"))
    return not is_excluded and any(_matches_host(name, pattern) for name in listed)


def _has_wildcard(name: str) -> bool:
    return "*" in name or "?" in name


def _matches_host(name: str, pattern: str) -> bool:
    """Return whether a name, which may be hashed or contain wildcards, matches a host."""
    pattern = pattern.lower()
    if name.startswith("|1|"):
        salt, _bar, hashed = name[3:].partition("|")
        return hmac.digest(_decode_base64(salt), pattern.encode(), "sha1") == _decode_base64(hashed)
    expression = re.escape(name.lower()).replace(r"\*", ".*").replace(r"\?", ".")
    return re.fullmatch(expression, pattern) is not None


def _decode_base64(text: str) -> bytes:
    """Decode Base64, returning empty bytes if the text is invalid."""
    try:
        return base64.b64decode(text, validate=True)
    except (binascii.Error, ValueError):
        return b""

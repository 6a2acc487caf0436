# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses the output of ``kubeadm token list`` and ``kubeadm token create``. No side effects.

An empty list produces no output in any format. ``-o json`` prints a stream of objects rather than an array, and omits
the TTL. Text columns have no fixed width, because ``<never>`` shifts them and descriptions contain spaces. An expired
token is listed as ``<invalid>`` until Kubernetes deletes it.
"""

from __future__ import annotations

import datetime
import json
import re
import typing as t
from dataclasses import dataclass

from ..._base.errors import Unreadable
from ..._base.parsers.entered_times import parse_zoned_time

#: A bootstrap token. The example in "Introduction to Fortanix DSM Backup and Restore" is not valid.
TOKEN = re.compile(r"^[a-z0-9]{6}\.[a-z0-9]{16}\Z")
#: A bootstrap token anywhere in a text, to redact it.
TOKEN_ANYWHERE = r"\b[a-z0-9]{6}\.[a-z0-9]{16}\b"

_HEADER = re.compile(r"^TOKEN\s+TTL\s+EXPIRES\s+USAGES\s+DESCRIPTION")
_TTL = re.compile(r"^(?:\d+(?:\.\d+)?(?:ns|us|ms|s|m|h|d|y))+\Z")


@dataclass(frozen=True)
class BootstrapToken:
    """A bootstrap token. ``expires`` is in UTC, or None for no expiry. ``invalid`` reflects ``<invalid>``."""

    token: str
    expires: datetime.datetime | None
    usages: tuple[str, ...]
    description: str
    invalid: bool = False

    @property
    def token_id(self) -> str:
        """The public part of the token, for use with ``kubeadm token delete``."""
        return self.token[:6]

    def seconds_left(self, now: datetime.datetime) -> float:
        """Return the remaining lifetime in seconds: 0 if the token has expired, infinity if it never expires."""
        if self.invalid:
            return 0.0
        if self.expires is None:
            return float("inf")
        return max(0.0, (self.expires - now).total_seconds())


def parse_token_list(text: str) -> list[BootstrapToken]:
    """Parse a list of tokens in JSON or text format.

    :raises Unreadable: part of the output cannot be parsed
    """
    if not text.strip():
        return []
    if text.lstrip().startswith(("{", "[")):
        return _parse_json(text)
    return _parse_text(text)


def parse_created_token(text: str) -> str:
    """Return the token printed by ``kubeadm token create``, skipping any warnings from older versions.

    :raises Unreadable: no token was found (the error omits the output, in case it does contain a token)
    """
    for line in reversed(text.splitlines()):
        if TOKEN.match(line.strip()):
            return line.strip()
    raise Unreadable("kubeadm token create printed no token.", remedy="Run kubeadm token list on that member.")


def _parse_json(text: str) -> list[BootstrapToken]:
    decoder = json.JSONDecoder()
    position = 0
    tokens: list[BootstrapToken] = []
    while True:
        while position < len(text) and text[position].isspace():
            position += 1
        if position == len(text):
            return tokens
        try:
            value, position = decoder.raw_decode(text, position)
        except ValueError:
            raise _build_parse_error("it is cut off or is not JSON") from None
        tokens.append(_read_token_object(value))


def _read_token_object(value: t.Any) -> BootstrapToken:
    if not isinstance(value, dict) or value.get("kind", "BootstrapToken") != "BootstrapToken":
        raise _build_parse_error("an object is not a BootstrapToken")
    token = value.get("token")
    usages = value.get("usages", [])
    if not isinstance(token, str) or not TOKEN.match(token) or not isinstance(usages, list):
        raise _build_parse_error("an object has no valid token")
    expires = value.get("expires")
    return BootstrapToken(
        token,
        None if expires is None else _parse_expiry(expires),
        tuple(str(usage) for usage in usages),
        str(value.get("description") or ""),
    )


def _parse_text(text: str) -> list[BootstrapToken]:
    lines = [line for line in text.splitlines() if line.strip()]
    if not _HEADER.match(lines[0]):
        raise _build_parse_error("its first line is not the expected header")
    return [_parse_token_line(line) for line in lines[1:]]


def _parse_token_line(line: str) -> BootstrapToken:
    words = line.split()
    if len(words) < 6 or not TOKEN.match(words[0]):
        raise _build_parse_error("a line is cut off or does not start with a token")
    ttl = words[1]
    expires = words[2]
    if ttl not in ("<forever>", "<invalid>") and not _TTL.match(ttl):
        raise _build_parse_error("a line has an unrecognised TTL")
    if (expires == "<never>") != (ttl == "<forever>"):
        raise _build_parse_error("a line's TTL and expiry time contradict each other")
    description = " ".join(words[4:-1])
    return BootstrapToken(
        words[0],
        None if expires == "<never>" else _parse_expiry(expires),
        tuple(words[3].split(",")),
        "" if description == "<none>" else description,
        invalid=ttl == "<invalid>",
    )


def _parse_expiry(value: t.Any) -> datetime.datetime:
    moment = parse_zoned_time(str(value))
    if moment is None:
        raise _build_parse_error("an expiry time is invalid or has no time zone")
    return moment


def _build_parse_error(problem: str) -> Unreadable:
    return Unreadable(
        f"Cannot parse the output of kubeadm token list: {problem}.",
        remedy=(
            "Run the command manually on that member. Report the kubeadm version and the output, with any tokens "
            "removed."
        ),
        tool="kubeadm",
    )

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads from the help of ``sdkms-cluster`` which arguments its commands need. Pure.

How that help looks is not public. The usual form is understood: a paragraph that begins with ``usage:``, in which
optional arguments stand in brackets. Anything else needs nothing, as far as this file can tell.
"""

from __future__ import annotations

import re
import typing as t

#: command -> the options that the collection always gives it
ALWAYS = {
    "create": ("--self", "--config"),
    "join": ("--peer", "--token"),
    "remove": ("--node",),
    "reset": ("--delete-data",),
}
#: Options that turn off prompts, because the command runs without a terminal.
_WITHOUT_PROMPTS = ("--yes", "--assume-yes", "--non-interactive", "--no-prompt", "--no-confirm")
#: option -> its value, if it means the same as in ``create``
_VALUES = {"--self": "{address}/{prefix}"}
_USAGE = re.compile(r"^usage:\s*(\S.*(?:\n[ \t]+\S.*)*)", re.IGNORECASE | re.MULTILINE)
#: Optional arguments, and alternatives
_IN_BRACKETS = re.compile(r"\[[^\[\]]*\]|\([^()]*\)")
_OPTION = re.compile(r"(?<!\S)(--[a-z][a-z0-9-]*)(?:[ =]+([A-Z<{]\S*))?")


class RequiredOption(t.NamedTuple):
    """An option that a command needs. ``value`` is what the help calls its value, if it has one."""

    name: str
    value: str = ""

    @property
    def word(self) -> str:
        """The argument to add, or an empty text if only a person knows its value."""
        if not self.value:
            return self.name
        return f"{self.name}={_VALUES[self.name]}" if self.name in _VALUES else ""

    def __str__(self) -> str:
        return f"{self.name} {self.value}".rstrip()


def parse_usage(command: str, text: str) -> str:
    """Return the usage of a command as one line, or an empty text if the help is not about it."""
    found = _USAGE.search(text)
    words = found.group(1).split() if found else []
    return " ".join(words) if command in words else ""


def mentions_option(text: str, option: str) -> bool:
    """Whether a help mentions an option."""
    return re.search(rf"(?<![\w-]){re.escape(option)}(?![\w-])", text) is not None


def list_missing_options(command: str, text: str, given: t.Iterable[str]) -> list[RequiredOption]:
    """Return the options that a command needs by its help, and that neither it always gets nor ``given`` has."""
    required = parse_usage(command, text)
    if not required:
        return []
    while _IN_BRACKETS.search(required):
        required = _IN_BRACKETS.sub("", required)
    present = {*ALWAYS[command], *(word.partition("=")[0] for word in given)}
    needed = {name: RequiredOption(name, value) for name, value in _OPTION.findall(required)}
    if present.isdisjoint((*_WITHOUT_PROMPTS, "-y")):
        for name in [option for option in _WITHOUT_PROMPTS if mentions_option(text, option)][:1]:
            needed[name] = RequiredOption(name)
    return [option for name, option in needed.items() if name not in present]

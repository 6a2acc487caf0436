# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses ``sdkms-cluster`` help text to find each command's required arguments. No side effects.

The help format is not publicly documented. This parser assumes the conventional form: a paragraph that begins with
``usage:`` and shows optional arguments in brackets. Help in any other format yields no required arguments.
"""

from __future__ import annotations

import re
import typing as t

#: command -> the options that the collection always passes to it
ALWAYS = {
    "create": ("--self", "--config"),
    "join": ("--peer", "--token"),
    "remove": ("--node",),
    "reset": ("--delete-data",),
}
#: Options that disable prompts. One is needed because the command runs without a terminal.
_WITHOUT_PROMPTS = ("--yes", "--assume-yes", "--non-interactive", "--no-prompt", "--no-confirm")
#: option -> the value to use, assuming that the option means the same as in ``create``
_VALUES = {"--self": "{address}/{prefix}"}
_USAGE = re.compile(r"^usage:\s*(\S.*(?:\n[ \t]+\S.*)*)", re.IGNORECASE | re.MULTILINE)
#: Matches optional arguments and groups of alternatives
_IN_BRACKETS = re.compile(r"\[[^\[\]]*\]|\([^()]*\)")
_OPTION = re.compile(r"(?<!\S)(--[a-z][a-z0-9-]*)(?:[ =]+([A-Z<{]\S*))?")


class RequiredOption(t.NamedTuple):
    """A required command option. ``value`` is the placeholder shown in the help text, if the option takes a value."""

    name: str
    value: str = ""

    @property
    def word(self) -> str:
        """The argument to add, or an empty string if an operator must supply its value."""
        if not self.value:
            return self.name
        return f"{self.name}={_VALUES[self.name]}" if self.name in _VALUES else ""

    def __str__(self) -> str:
        return f"{self.name} {self.value}".rstrip()


def parse_usage(command: str, text: str) -> str:
    """Return a command's usage as a single line, or an empty string if the help text does not cover the command."""
    found = _USAGE.search(text)
    words = found.group(1).split() if found else []
    return " ".join(words) if command in words else ""


def mentions_option(text: str, option: str) -> bool:
    """Return whether the help text mentions an option."""
    return re.search(rf"(?<![\w-]){re.escape(option)}(?![\w-])", text) is not None


def list_missing_options(command: str, text: str, given: t.Iterable[str]) -> list[RequiredOption]:
    """Return the options that the help text requires, excluding those in ``ALWAYS`` or ``given``."""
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

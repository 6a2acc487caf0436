# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Keeps the arguments of the site's commands out of results and logs, because any of them may be a secret.

A command is shown with its program, its option names and the values that the collection inserted. Everything else is
hidden, both there and in the command's output. No side effects.
"""

from __future__ import annotations

import re
import typing as t

from ..problems import Problem

HIDDEN = "********"
#: Replaces a program's output in a message
HIDDEN_OUTPUT = "[hidden by no_log; if ansible.cfg sets no_log, rerun with ANSIBLE_NO_LOG=false]"
#: ``${name}`` belongs to a shell, and ``%{name}`` to a program such as curl.
PLACEHOLDER = re.compile(r"(?<![$%])\{([a-z][a-z0-9_]*)\}")

_OPTION = re.compile(r"-[A-Za-z]|--[a-z][a-z-]*")
_PATH_WITH_BLANKS = re.compile(r"(/\w[\w.-]*( \w+)*)+/[\w.-]+")
#: The ways in which a program may split an argument before it prints a part, from the coarsest to the finest
_SEPARATORS = (
    re.compile(r"""['"]"""),  # quoted strings
    re.compile(r"\s"),  # words
    re.compile(r"[;,{}\[\]&|()<>`$\\]"),  # the syntax of scripts and JSON
    re.compile(r"^[^=:]*[=:]|^-[A-Za-z]"),  # the name or option before a value
    re.compile(r"[=:@?]"),  # the fields of a login or a URL
)
_URL = re.compile(r"""\w+://[^\s'"]+""")
#: Shorter parts of an argument, such as "no" in a script, would hide too much of an error and protect nothing.
_SHORTEST_PART = 4
#: A shorter secret is hidden only where it stands alone, so that the argument "1" does not hide a part of "error 1017".
_SHORTEST_WITHIN_WORDS = 6


class SiteCommand(t.List[str]):
    """The arguments of a command from the inventory, with its placeholders filled in.

    :param typed: the arguments as the operator wrote them
    :param values: the placeholder values, which are not secret
    :param own: arguments that the collection added
    """

    def __init__(
        self, typed: t.Sequence[str], values: t.Mapping[str, str] | None = None, own: t.Collection[str] = ()
    ) -> None:
        self.typed = [str(word) for word in typed]
        self._values = values or {}
        self._own = own
        super().__init__(map(self._filled, self.typed))

    @property
    def shown(self) -> list[str]:
        """The command as it appears in results and logs."""
        return [redact_program(self[0]), *map(self._shown, self.typed[1:])]

    @property
    def possible_secrets(self) -> list[str]:
        """The arguments that :attr:`shown` hides, and their parts. They must be redacted from the command's output."""
        found = []
        for word in self._list_hidden_words():
            found += [self._filled(word), *_split_argument(PLACEHOLDER.sub(" ", word))]
        return [text for text in dict.fromkeys(found) if text.strip()]

    def _list_hidden_words(self) -> list[str]:
        """Return the hidden arguments as they were typed, without the name of an option that is shown."""
        program, *arguments = self.typed
        is_command_line = redact_program(program) != program
        hidden = program.split(maxsplit=1)[1:] if is_command_line else []
        for word in arguments:
            shown = self._shown(word)
            if shown != self._filled(word):
                hidden.append(word if shown == HIDDEN else word.partition("=")[2])
        return hidden

    def _filled(self, word: str) -> str:
        return PLACEHOLDER.sub(lambda found: self._values.get(found[1], found[0]), word)

    def _shown(self, word: str) -> str:
        if word in self._own or _OPTION.fullmatch(word) or self._is_placeholder(word):
            return self._filled(word)
        option, equals, value = word.partition("=")
        if equals and _OPTION.fullmatch(option):
            return f"{option}={self._filled(value) if self._is_placeholder(value) else HIDDEN}"
        return HIDDEN

    def _is_placeholder(self, word: str) -> bool:
        found = PLACEHOLDER.fullmatch(word)
        return found is not None and found[1] in self._values


def check_argv_characters(words: t.Sequence[str]) -> list[Problem]:
    """Return a reason for every argument that is not a single line of plain ASCII.

    Text copied from documentation may have other characters: "Introduction to Fortanix DSM Backup and Restore" prints a
    typographic dash in ``--delete-data``. The argument is not quoted, because it may be a secret.
    """
    reasons = []
    for number, word in enumerate(words):
        if word.endswith("\n"):
            remedy = "Remove the line break. For a secret from a vault, add | trim to its template."
            reasons.append(Problem("ARGV_NOT_ASCII", f"argument {number} ends with a line break.", remedy))
        elif odd := re.search(r"[^\x01-\x09\x0b-\x7f]", word):
            what = "a non-ASCII letter" if odd[0].isalpha() else ascii(odd[0])
            message = f"argument {number} must be a single line of plain ASCII, but it contains {what}."
            remedy = "Retype the argument: copied text often contains typographic dashes or quotes."
            reasons.append(Problem("ARGV_NOT_ASCII", message, remedy))
    return reasons


def redact_secrets(text: str, secrets: t.Iterable[str]) -> str:
    """Redact all secrets, longest first, so that no fragment of a longer secret remains."""
    for pattern in list_secret_patterns(secrets):
        text = re.sub(pattern, HIDDEN, text)
    return text


def list_secret_patterns(secrets: t.Iterable[str]) -> list[str]:
    """Return a regular expression for each secret, in the order in which they must be redacted."""
    # A secret that consists of asterisks would match the replacement.
    distinct = {secret for secret in secrets if secret and secret not in HIDDEN}
    patterns = []
    for secret in sorted(distinct, key=len, reverse=True):
        literal = re.escape(secret)
        is_short = len(secret) < _SHORTEST_WITHIN_WORDS
        patterns.append(f"(?<![A-Za-z0-9]){literal}(?![A-Za-z0-9])" if is_short else literal)
    return patterns


def redact_texts(value: t.Any, secrets: t.Collection[str]) -> t.Any:
    """Redact secrets from all string values in a result. Keys are not changed."""
    if isinstance(value, dict):
        return {key: redact_texts(entry, secrets) for key, entry in value.items()}
    if isinstance(value, (list, tuple)):
        return [redact_texts(entry, secrets) for entry in value]
    return redact_secrets(value, secrets) if isinstance(value, str) else value


def redact_program(word: str) -> str:
    """Return a command's program name, hiding the arguments if a whole command line was given as the first word."""
    program, *rest = word.split() or [""]
    return f"{program} {HIDDEN}" if rest and not _PATH_WITH_BLANKS.fullmatch(word) else word


def redact_command(argv: t.Sequence[str], secrets: t.Iterable[str] = ()) -> list[str]:
    """Return a command as it should appear in results and logs."""
    words = argv.shown if isinstance(argv, SiteCommand) else argv
    return [redact_secrets(word, secrets) for word in words]


def list_secrets_to_hide(argv: t.Sequence[str], secrets: t.Iterable[str] = ()) -> list[str]:
    """Return the strings to redact from a command's output."""
    return [*secrets, *(argv.possible_secrets if isinstance(argv, SiteCommand) else ())]


def _split_argument(argument: str) -> list[str]:
    """Return the parts of an argument that a program may print separately, such as a password in a script or a URL."""
    parts = {argument}
    for separator in _SEPARATORS:
        parts |= {piece for part in parts for piece in separator.split(part)}
    # The path of a URL may contain a token. A file's path is not split, because errors use the same words.
    parts |= {piece for url in _URL.findall(argument) for piece in re.split("[/:@?&=]", url)}
    return sorted(part for part in map(str.strip, parts) if len(part) >= _SHORTEST_PART and not _OPTION.fullmatch(part))

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Keeps the arguments of the site's commands out of results and logs, because any of them may be a secret.

A command is shown with its program, its option names and the values that the collection inserted. Its output is needed
for troubleshooting, so ordinary words and paths in the output are not redacted. No side effects.
"""

from __future__ import annotations

import re
import typing as t

from ..reasons import Reason

HIDDEN = "********"
#: Replaces a program's output in a message
HIDDEN_OUTPUT = "[hidden by no_log; if ansible.cfg sets no_log, rerun with ANSIBLE_NO_LOG=false]"
#: ``${name}`` belongs to a shell, and ``%{name}`` to a program such as curl.
PLACEHOLDER = re.compile(r"(?<![$%])\{([a-z][a-z0-9_]*)\}")

_OPTION = re.compile(r"-[A-Za-z]|--[a-z][a-z-]*")
_SECRET_NAME = r"[\w.-]*(?:token|secret|pass|passwd|password|passphrase|pwd|pw|key|auth)"
#: An option, or an authorisation header's scheme, that is followed by a secret
_BEFORE_A_SECRET = re.compile(rf"-p|-u|--user|-{_SECRET_NAME}|bearer|basic", re.IGNORECASE)
#: A secret that is passed or assigned within a single argument, such as an ``sh -c`` script or JSON
_NAMED_SECRET = re.compile(
    rf"""(?<![\w.-]) (?: (?:{_BEFORE_A_SECRET.pattern})\s+ | {_SECRET_NAME}["']?\s*[=:]\s* )
         (?= "([^"]+)" | '([^']+)' | ([^\s"';&|()<>,}}]+) )""",
    re.IGNORECASE | re.VERBOSE,
)
_URL = re.compile(r"\w+://(?:(?P<login>.*)@)?[^/?]*[/?]?(?P<path>.*)")
_ASSIGNMENT = re.compile(r"[^=:]+[=:](?P<value>.*)", re.DOTALL)
#: A word in a script or JSON, first without and then with the punctuation that a URL or password may contain
_WORDS = (re.compile(r"""[^\s'";,{}&|()<>`$]+"""), re.compile(r"""[^\s'"]+"""))
#: A path, an address or a version
_PLACE = re.compile(r"/[a-z0-9_./-]*|\d+(\.\d+)+([-:/]\d+)?")
_ORDINARY = re.compile(r"-*([A-Z]?[a-z]+|[A-Z]+)([-_.]([a-z]+|[A-Z]+))*|.{0,5}")
_PATH_WITH_BLANKS = re.compile(r"(/\w[\w.-]*( \w+)*)+/[\w.-]+")
#: Shorter strings would match too many ordinary words.
_SHORTEST = 4
#: A longer word that ends in "=" is treated as Base64, not as an assignment with a quoted value.
_LONGEST_NAME = 20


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
        """The parts of the arguments that must be redacted if they appear in the command's output."""
        arguments = [word for word in self.typed[1:] if word not in self._own]
        found = [word for before, word in zip(arguments, arguments[1:]) if _BEFORE_A_SECRET.fullmatch(before)]
        for argument in arguments:
            found += _find_secrets(PLACEHOLDER.sub(" ", argument))
        # A password may be preceded by a user name and a colon.
        found += [text.partition(":")[2] for text in found]
        return [text for text in found if len(text) >= _SHORTEST and not _PLACE.fullmatch(text)]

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


def check_argv_characters(words: t.Sequence[str]) -> list[Reason]:
    """Return a reason for every argument that is not a single line of plain ASCII.

    Text copied from documentation may have other characters: "Introduction to Fortanix DSM Backup and Restore" prints a
    typographic dash in ``--delete-data``. The argument is not quoted, because it may be a secret.
    """
    reasons = []
    for number, word in enumerate(words):
        if word.endswith("\n"):
            remedy = "Remove the line break. For a secret from a vault, add | trim to its template."
            reasons.append(Reason("ARGV_NOT_ASCII", f"argument {number} ends with a line break.", remedy))
        elif odd := re.search(r"[^\x01-\x09\x0b-\x7f]", word):
            what = "a non-ASCII letter" if odd[0].isalpha() else ascii(odd[0])
            message = f"argument {number} must be a single line of plain ASCII, but it contains {what}."
            remedy = "Retype the argument: copied text often contains typographic dashes or quotes."
            reasons.append(Reason("ARGV_NOT_ASCII", message, remedy))
    return reasons


def redact_secrets(text: str, secrets: t.Iterable[str]) -> str:
    """Redact all secrets, longest first, so that no fragment of a longer secret remains."""
    for secret in sorted({s for s in secrets if s}, key=len, reverse=True):
        text = text.replace(secret, HIDDEN)
    return text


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


def _find_secrets(argument: str) -> list[str]:
    """Return the parts of an argument that are labelled as secrets or do not look like ordinary words."""
    named = ["".join(spellings) for spellings in _NAMED_SECRET.findall(argument)]
    words = [word for pattern in _WORDS for word in pattern.findall(argument)]
    return [*named, *(part for word in words for part in _find_unusual_parts(word))]


def _find_unusual_parts(word: str) -> list[str]:
    """Return a URL's credentials and path, or a word or assigned value that does not look ordinary."""
    if url := _URL.match(word):
        parts = [url["login"] or "", url["path"]]
        pieces = [piece for part in parts for piece in re.split("[:/?&=]", part)]
        return [*parts, parts[0].partition(":")[2], *(piece for piece in pieces if not _ORDINARY.fullmatch(piece))]
    if re.fullmatch("-p.+", word):
        return [word[2:]]
    assignment = _ASSIGNMENT.fullmatch(word)
    is_base64 = len(word) > _LONGEST_NAME and word.endswith("=")
    if assignment and (assignment["value"].strip("=") or not is_base64):
        return _find_unusual_parts(assignment["value"])
    return [] if _ORDINARY.fullmatch(word) else [word]

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Hides the values in ``dsm_appliance`` that may be secrets, before it is printed or sent. Pure."""

from __future__ import annotations

import re
import typing as t

from . import appliance, appliance_guesses

HIDDEN = "(hidden)"

#: Shorter values are not searched in the output of a command, where they would hide ordinary words.
_SHORTEST_SEARCHED = 6
_PATH = r"/[\w./+-]*"
_PROXY = r"(?:(?:https?|socks5h?)://)?[\w.-]+(?::[0-9]{1,5})?/?"
#: Names of variables, and the values that they have without a secret
_KNOWN_VARIABLES = (
    (r"KUBECONFIG|HOME|TMPDIR|\w*PATH|\w+_(?:HOME|DIR|FILE|CONF|CONFIG)", rf"{_PATH}(?::{_PATH})*"),
    (r"LANG|LANGUAGE|LC_[A-Z]+|TZ|TERM|USER|LOGNAME|DEBIAN_FRONTEND", r"[\w./+-]*"),
    (r"(?i:(?:https?|all)_proxy)", _PROXY),
    (r"(?i:no_proxy)", r"[\w.*/-]*(?:, ?[\w.*/-]+)*"),
)
_OPTION = re.compile(r"--[a-z][a-z0-9-]*|-[A-Za-z]|-pwf?")
#: Paths, addresses, placeholders, variables of a shell, and programs
_KNOWN_VALUE = re.compile(
    rf"{_PATH}|[0-9]{{1,3}}(?:\.[0-9]{{1,3}}){{3}}(?:/[0-9]+)?|(?:\{{[a-z]+\}}/?)+|\$[A-Z_]+|nodetool|sh|bash|true|false"
)
#: Options whose value is the name of a user
_BEFORE_A_USER = ("-u", "--username")
_USER = re.compile(r"[\w.-]+")


def redact_appliance_variable(given: t.Any) -> dict[str, t.Any]:
    """Return what may be shown of the variable as people have written it. Wrong keys are left out."""
    return redact_settings(appliance.parse_appliance(given).changes())


def redact_settings(settings: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return valid keys of the variable, with :data:`HIDDEN` in place of each value that may be a secret."""
    return {key: redact_value(key, value) for key, value in settings.items()}


def redact_value(key: str, value: t.Any) -> t.Any:
    """Return the value of one key without its secrets."""
    kind = appliance_guesses.KEYS[key].kind
    if kind == appliance_guesses.MAPPING:
        return {name: text if _is_known_variable(name, text) else HIDDEN for name, text in value.items()}
    if kind == appliance_guesses.WORDS:
        return [_redact_argument(word, before) for before, word in zip(("", *value), value)]
    return value


def is_redacted(value: t.Any) -> bool:
    """Whether a part of a value that :func:`redact_value` has returned is missing."""
    return HIDDEN in str(value)


def list_environment_secrets(environment: t.Mapping[str, str]) -> list[str]:
    """Return the values of variables that must not show in the output of a command that gets them."""
    doubtful = (text for name, text in environment.items() if not _is_known_variable(name, text))
    return [text for text in doubtful if len(text) >= _SHORTEST_SEARCHED]


def _is_known_variable(name: str, text: str) -> bool:
    return any(re.fullmatch(names, name) and re.fullmatch(values, text) for names, values in _KNOWN_VARIABLES)


def _redact_argument(word: str, before: str) -> str:
    is_user = before in _BEFORE_A_USER and _USER.fullmatch(word)
    if is_user or _OPTION.fullmatch(word) or _KNOWN_VALUE.fullmatch(word):
        return word
    option, equals, value = word.partition("=")
    if equals and _OPTION.fullmatch(option):
        return word if _KNOWN_VALUE.fullmatch(value) else f"{option}={HIDDEN}"
    return HIDDEN

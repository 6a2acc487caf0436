# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Redacts possible secrets from ``dsm_appliance`` before it is printed or sent. No side effects."""

from __future__ import annotations

import re
import typing as t

from . import appliance, appliance_guesses

HIDDEN = "(hidden)"

#: Shorter values are not redacted from command output, because they would match ordinary words.
_SHORTEST_SEARCHED = 6
_PATH = r"/[\w./+-]*"
_PROXY = r"(?:(?:https?|socks5h?)://)?[\w.-]+(?::[0-9]{1,5})?/?"
#: Environment variable names, each with the pattern of values that are known not to be secret
_KNOWN_VARIABLES = (
    (r"KUBECONFIG|HOME|TMPDIR|\w*PATH|\w+_(?:HOME|DIR|FILE|CONF|CONFIG)", rf"{_PATH}(?::{_PATH})*"),
    (r"LANG|LANGUAGE|LC_[A-Z]+|TZ|TERM|USER|LOGNAME|DEBIAN_FRONTEND", r"[\w./+-]*"),
    (r"(?i:(?:https?|all)_proxy)", _PROXY),
    (r"(?i:no_proxy)", r"[\w.*/-]*(?:, ?[\w.*/-]+)*"),
)
_OPTION = re.compile(r"--[a-z][a-z0-9-]*|-[A-Za-z]|-pwf?")
#: Paths, addresses, placeholders, shell variables and program names
_KNOWN_VALUE = re.compile(
    rf"{_PATH}|[0-9]{{1,3}}(?:\.[0-9]{{1,3}}){{3}}(?:/[0-9]+)?|(?:\{{[a-z]+\}}/?)+|\$[A-Z_]+|nodetool|sh|bash|true|false"
)
#: Options whose value is a user name
_BEFORE_A_USER = ("-u", "--username")
_USER = re.compile(r"[\w.-]+")


def redact_appliance_variable(given: t.Any) -> dict[str, t.Any]:
    """Return the parts of the operator's ``dsm_appliance`` that are safe to show. Invalid keys are omitted."""
    return redact_settings(appliance.parse_appliance(given).changes())


def redact_settings(settings: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return the given valid settings, replacing potentially secret values with :data:`HIDDEN`."""
    return {key: redact_value(key, value) for key, value in settings.items()}


def redact_value(key: str, value: t.Any) -> t.Any:
    """Return one key's value with possible secrets redacted."""
    kind = appliance_guesses.KEYS[key].kind
    if kind == appliance_guesses.MAPPING:
        return {name: text if _is_known_variable(name, text) else HIDDEN for name, text in value.items()}
    if kind == appliance_guesses.WORDS:
        return [_redact_argument(word, before) for before, word in zip(("", *value), value)]
    return value


def is_redacted(value: t.Any) -> bool:
    """Return whether :func:`redact_value` hid any part of this value."""
    return HIDDEN in str(value)


def list_environment_secrets(environment: t.Mapping[str, str]) -> list[str]:
    """Return the environment values that must be redacted from the output of a command that receives them."""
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

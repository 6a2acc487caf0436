# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Refuses fixed values, such as ``present``, that are unknown or written in another letter case. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base import names
from ...module_utils._base.problems import Problem
from ...module_utils._base.settings.declaration import Check, OneOf, Variable


class FixedValues(t.NamedTuple):
    """The fixed values of a variable, or of a key inside it."""

    #: the keys that lead to the value, in a dictionary or in each dictionary of a list
    keys: tuple[str, ...]
    words: tuple[str, ...]
    #: whether other words are passed on, because DSM, AWX or a later check decides whether they are valid
    allows_others: bool = False


#: The fixed values that :class:`OneOf` cannot declare, listed by the variable's name or by one of its checks
_INSIDE: dict[str | Check, list[FixedValues]] = {
    Check.BACKUP_SECTION: [
        FixedValues(("state",), ("present", "absent")),
        FixedValues(("backup_mode",), ("snapshot",), allows_others=True),
        FixedValues(("scp", "authmode"), ("password",), allows_others=True),
    ],
    Check.SOURCE_KEYS: [
        FixedValues(("layout",), ("single", "per_node")),
        FixedValues(("bucket", "type"), ("s3", "azure"), allows_others=True),
    ],
    Check.TIMER_KEYS: [FixedValues(("job",), ("ship", "replicate", "verify", "prune"))],
    "dsm_awx_notification": [FixedValues(("type",), ("email",), allows_others=True)],
    "dsm_required_parts": [FixedValues((), ("config", "secrets"))],
}


def check_fixed_values(variable: Variable, value: t.Any) -> list[Problem]:
    """Return the problems with a variable's fixed values. A value is quoted only if it resembles a valid one."""
    if variable.type == "list" and isinstance(value, str):
        value = names.parse_item_list(value, " ,\n")
    found = []
    for fixed in _list_fixed_values(variable, value):
        place = ".".join((variable.name, *fixed.keys))
        for given in _list_words(value, fixed.keys):
            found += _check_word(place, given, fixed)
    return list(dict.fromkeys(found))


def is_checked_when_read(variable: Variable) -> bool:
    """Return whether tasks act on a variable's fixed values directly, so that no module would refuse a wrong one."""
    return any(isinstance(check, OneOf) or check is Check.TIMER_KEYS for check in variable.checks)


def _list_fixed_values(variable: Variable, value: t.Any) -> t.Iterator[FixedValues]:
    for check in (variable.name, *variable.checks):
        if isinstance(check, OneOf):
            yield FixedValues((), check.choices)
        elif check is Check.ATTESTATION_KEYS:
            # Every code is in upper case.
            yield FixedValues(("code",), tuple(code.upper() for code in _list_words(value, ("code",))))
        else:
            yield from _INSIDE.get(check, ())


def _list_words(value: t.Any, keys: t.Sequence[str]) -> list[str]:
    """Return the values that the keys lead to."""
    if isinstance(value, (list, tuple)):
        return [word for entry in value for word in _list_words(entry, keys)]
    if not keys:
        return [str(value)] if value else []
    return _list_words(value.get(keys[0]), keys[1:]) if isinstance(value, t.Mapping) else []


def _check_word(place: str, given: str, fixed: FixedValues) -> list[Problem]:
    if given in fixed.words:
        return []
    for word in fixed.words:
        if word.lower() == given.lower():
            message = f"{place} is {given}, but this value is case-sensitive"
            return [Problem("VARIABLE_TYPE", message, f"change it to {word}")]
    if fixed.allows_others:
        return []
    return [Problem("VARIABLE_TYPE", f"{place} has an unsupported value", f"set it to {' or '.join(fixed.words)}")]

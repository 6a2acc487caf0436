# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Reads host variables one by one, so that a secret that cannot be decrypted does not affect the others."""

from __future__ import annotations

import contextlib
import re
import typing as t

from ansible.errors import AnsibleError
from ansible.release import __version__
from jinja2.exceptions import TemplateError

#: Exceptions of templates that fail
FAILURES = (AnsibleError, TemplateError)

#: Variables from which others are derived
SOURCES = ("ansible_host", "dsm_address", "dsm_backup", "dsm_audit_backup", "dsm_backup_source")
_OURS = re.compile("(?i)dsm[_-]")
#: ansible-core 2.16 to 2.18 return a template as it is if it refers to an undefined variable.
_LENIENT = tuple(int(part) for part in __version__.split(".")[:2]) < (2, 19)


def read(known: t.Mapping[str, t.Any], names: t.Iterable[str] = SOURCES) -> dict[str, t.Any]:
    """Return the variables that are set and can be read."""
    found: dict[str, t.Any] = {}
    for name in names:
        try:
            if name in known:
                found[name] = known[name]
        except FAILURES:
            continue
    return found


def evaluated(known: t.Mapping[str, t.Any], names: t.Iterable[str]) -> dict[str, t.Any]:
    """Return variables as plain values, without those whose templates cannot be evaluated."""
    found: dict[str, t.Any] = {}
    for name, value in read(known, names).items():
        with contextlib.suppress(*FAILURES):
            found[name] = _plain(value)
    return found


def ours(known: t.Mapping[str, t.Any]) -> tuple[dict[str, t.Any], dict[str, str]]:
    """Return all variables whose names begin like those of this collection, and why others cannot be read."""
    found: dict[str, t.Any] = {}
    broken: dict[str, str] = {}
    for name in [name for name in known if _OURS.match(str(name))]:
        try:
            found[name] = _plain(known[name])
        except FAILURES as error:
            broken[name] = str(error).strip().split("\n", 1)[0]
    return found, broken


def _plain(value: t.Any) -> t.Any:
    """Convert a value to plain types, which also evaluates templates and decrypts vaults in it."""
    if isinstance(value, t.Mapping):
        return {key if isinstance(key, bool) else str(key): _plain(one) for key, one in value.items()}
    if isinstance(value, (list, tuple)):
        return [_plain(one) for one in value]
    if value is None or isinstance(value, (bool, int, float)):
        return value
    text = str(value)
    if _LENIENT and "{{" in text and not hasattr(value, "__UNSAFE__"):
        raise AnsibleError(f"{text!r} refers to an undefined variable")
    return text

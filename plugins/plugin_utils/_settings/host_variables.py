# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads host variables one by one, so that a secret that cannot be decrypted does not affect the others."""

from __future__ import annotations

import contextlib
import importlib
import re
import typing as t

from ansible.errors import AnsibleError
from ansible.release import __version__
from jinja2.exceptions import TemplateError

#: The exceptions that a failing template raises
FAILURES = (AnsibleError, TemplateError)

#: Variables from which others are derived
SOURCES = ("ansible_host", "dsm_address", "dsm_backup", "dsm_audit_backup", "dsm_backup_source")
_OURS = re.compile("(?i)dsm[_-]")
BEFORE_2_19 = tuple(int(part) for part in __version__.split(".")[:2]) < (2, 19)


class GatheredVariables(dict[str, t.Any]):
    """The requested variables that are set.

    Looking up a name that was not requested raises an error, so that it cannot be mistaken for an unset variable.
    """

    def __init__(self, names: t.Iterable[str], values: t.Mapping[str, t.Any]) -> None:
        super().__init__(values)
        self._names = frozenset(names)

    def __contains__(self, name: object) -> bool:
        if name not in self._names:
            raise LookupError(f"{name} was not gathered")
        return super().__contains__(name)

    def get(self, name: str, default: t.Any = None) -> t.Any:
        return super().get(name) if name in self else default


def read_variables(known: t.Mapping[str, t.Any], names: t.Collection[str] = SOURCES) -> dict[str, t.Any]:
    """Return the variables that are set and can be read."""
    found = GatheredVariables(names, {})
    for name in names:
        with contextlib.suppress(*FAILURES):
            if name in known:
                found[name] = known[name]
    return found


def evaluate_variables(known: t.Mapping[str, t.Any], names: t.Collection[str]) -> dict[str, t.Any]:
    """Return variables as plain values, omitting any whose templates cannot be evaluated."""
    found = GatheredVariables(names, {})
    for name, value in read_variables(known, names).items():
        with contextlib.suppress(*FAILURES):
            found[name] = evaluate_value(value)
    return found


def read_dsm_variables(
    known: t.Mapping[str, t.Any], ignored: t.Container[str] = ()
) -> tuple[dict[str, t.Any], dict[str, str]]:
    """Return the readable variables with this collection's prefix, and the error for each unreadable one."""
    found: dict[str, t.Any] = {}
    broken: dict[str, str] = {}
    for name in [name for name in known if _OURS.match(str(name)) and name not in ignored]:
        try:
            found[name] = evaluate_value(known[name])
        except FAILURES as error:
            broken[name] = _describe_error(error)
    return found, broken


def find_unreadable_variables(names: t.Iterable[str], value_of: t.Callable[[str], t.Any]) -> dict[str, str]:
    """Return Ansible's error message for each unreadable variable. The messages may quote secrets."""
    found = {}
    for name in names:
        try:
            evaluate_value(value_of(name))
        except FAILURES as error:
            found[name] = _describe_error(error)
    return found


def _describe_error(error: Exception) -> str:
    """Return an error's message and its cause, which is where ansible-core 2.19 reports a locked vault."""
    return f"{error} {error.__cause__ or ''}".strip()


def protect_from_templating(value: t.Any) -> t.Any:
    """Return a copy of a value that Ansible will not evaluate as a template."""
    if isinstance(value, t.Mapping):
        return {str(key): protect_from_templating(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [protect_from_templating(item) for item in value]
    if not isinstance(value, str):
        return value
    if BEFORE_2_19:
        # Later releases deprecate this module.
        return importlib.import_module("ansible.utils.unsafe_proxy").wrap_var(value)
    # Only strings that are tagged as trusted are templates, and a plain copy has no tags.
    return "".join(iter(value))


def evaluate_value(value: t.Any) -> t.Any:
    """Convert a value to plain types, evaluating any templates and decrypting any vault values."""
    if isinstance(value, t.Mapping):
        return {key if isinstance(key, bool) else str(key): evaluate_value(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [evaluate_value(item) for item in value]
    if value is None or isinstance(value, (bool, int, float)):
        return value
    text = str(value)
    # These releases return a template as it is if it refers to an undefined variable.
    if BEFORE_2_19 and "{{" in text and not hasattr(value, "__UNSAFE__"):
        only_name = re.fullmatch(r"\{\{ *(\w+) *\}\}", text)
        raise AnsibleError(f"'{only_name[1]}' is undefined" if only_name else "a variable in it is undefined")
    return text

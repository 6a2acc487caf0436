# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks documents of the store against their formats (safety rule "unknown is failed"). Pure.

A format looks like the value that it describes: a type, a :class:`Rule`, ``[format]`` for a list, ``{key: format}`` for
an object, or ``(format, None)`` for a value that may be null.
"""

from __future__ import annotations

import typing as t

from .._base.parsers.json_documents import SHA256, Invalid, Problem, digest, load, utc_seconds, with_checksum
from .._base.reasons import Reason

SCHEMA = 1


class Rule(t.NamedTuple):
    """Values of a type that pass a test, and their description for error messages."""

    kind: type
    test: t.Callable[[t.Any], object]
    description: str
    code: str = "WRONG_VALUE"


def is_time(text: str) -> bool:
    try:
        utc_seconds(text)
    except ValueError:
        return False
    return True


def one_of(*choices: str) -> Rule:
    return Rule(str, choices.__contains__, " or ".join(choices))


TIME = Rule(str, is_time, "a UTC time like 2026-11-22T00:53:00Z")
HASH = Rule(str, SHA256.match, "64 lower-case hex digits")
COUNT = Rule(int, lambda number: number >= 0, "a whole number, 0 or more")
_TYPES = {str: "a string", int: "a whole number", bool: "true or false", list: "a list", dict: "an object"}


def fits(value: t.Any, form: t.Any, exact: bool) -> bool:
    """Return whether a value has a format. Unless ``exact``, keys of objects may be missing, null or unknown.

    This runs for every value in a store, so it builds no messages and checks plain values without a call.
    """
    # Types are compared exactly, because true and false are instances of int.
    kind = type(value)
    shape = type(form)
    if shape is Rule:
        return kind is form.kind and bool(form.test(value))
    if shape is dict:
        return kind is dict and _object_fits(value, form, exact)
    if shape is list:
        return kind is list and _items_fit(value, form[0], exact)
    if shape is tuple:
        return value is None or fits(value, form[0], exact)
    return kind is form


def _object_fits(value: dict[str, t.Any], form: dict[str, t.Any], exact: bool) -> bool:
    if exact and value.keys() != form.keys():
        return False
    for key, inner in form.items():
        item = value.get(key)
        has_plain_type = item.__class__ is inner
        if has_plain_type:
            continue
        may_be_missing = item is None and not exact
        if not may_be_missing and not fits(item, inner, exact):
            return False
    return True


def _items_fit(items: list[t.Any], form: t.Any, exact: bool) -> bool:
    for item in items:
        has_plain_type = item.__class__ is form
        if not has_plain_type and not fits(item, form, exact):
            return False
    return True


def problems(value: t.Any, form: t.Any, where: str, exact: bool = True) -> list[Problem]:
    """Return all deviations from a format. Unless ``exact``, keys of objects may be missing, null or unknown."""
    if fits(value, form, exact):
        return []
    shape = type(form)
    if shape is tuple:
        return problems(value, form[0], where, exact)
    if shape is Rule:
        code = form.code if value.__class__ is form.kind else "WRONG_TYPE"
        return [Problem(code, f"{where} must be {form.description}")]
    expected_type = form if shape is type else shape
    if value.__class__ is not expected_type:
        return [Problem("WRONG_TYPE", f"{where} must be {_TYPES[expected_type]}")]
    if shape is dict:
        return _problems_of_object(value, form, where, exact)
    found: list[Problem] = []
    if shape is list:
        for index, item in enumerate(value):
            found += problems(item, form[0], f"{where}[{index}]", exact)
    return found


def _problems_of_object(value: dict[str, t.Any], form: dict[str, t.Any], where: str, exact: bool) -> list[Problem]:
    """Return the unknown and missing keys of an object, and the deviations of its values."""
    found: list[Problem] = []
    if exact:
        found += [Problem("UNKNOWN_KEY", f"{where}.{key} is unknown") for key in value if key not in form]
        found += [Problem("MISSING_KEY", f"{where}.{key} is missing") for key in form if key not in value]
    for key, item in value.items():
        if key in form and (exact or item is not None):
            found += problems(item, form[key], f"{where}.{key}", exact)
    return found


def require(what: str, *conditions: tuple[object, str, str]) -> None:
    """Raise :class:`Invalid` with the code and the message of each condition that is false."""
    failed = [Problem(code, f"{what}: {message}") for holds, code, message in conditions if not holds]
    if failed:
        raise Invalid(failed)


def as_reasons(found: t.Iterable[Problem], remedy: str = "") -> list[Reason]:
    return [Reason(problem.code, problem.message, remedy) for problem in found]


class Document(t.NamedTuple):
    """A kind of JSON file that carries its kind, the number of its schema and a checksum of itself."""

    kind: str
    form: t.Mapping[str, t.Any]
    #: keys that only some documents have
    optional: t.Mapping[str, t.Any] = {}

    def dump(self, fields: t.Mapping[str, t.Any]) -> bytes:
        return with_checksum({"schema": SCHEMA, "kind": self.kind, **fields})

    def parse(self, data: bytes, what: str, **place: str) -> tuple[dict[str, t.Any], str]:
        """Return the fields and the checksum. Raises :class:`Invalid`.

        :param place: values that follow from where the file was found
        """
        value = load(data, what)
        stated = value.pop("checksum", None)
        checksum = digest(value)
        schema = value.pop("schema", None)
        if value.pop("kind", None) != self.kind:
            found = [Problem("FOREIGN", "it is not a document of this kind and this collection")]
        elif not fits(schema, int, exact=True) or schema < 1:
            found = [Problem("UNKNOWN_SCHEMA", f"schema {schema!r} is unknown")]
        elif schema > SCHEMA:
            found = [Problem("NEWER_SCHEMA", f"schema {schema} is newer than {SCHEMA}: update the collection")]
        else:
            present = {key: form for key, form in self.optional.items() if key in value}
            found = problems(value, {**self.form, **present}, "")
            if checksum != stated:
                found.append(Problem("CHECKSUM", "its own checksum does not match: it was changed or damaged"))
            for key, wanted in place.items():
                if value.get(key, wanted) != wanted:
                    found.append(Problem("FOREIGN", f"its {key} is {value[key]!r} and not {wanted!r}"))
        if found:
            raise Invalid(Problem(code, f"{what}: {message.lstrip('.')}") for code, message in found)
        return value, checksum

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Validates the store's documents against their formats (safety rule "unknown is failed"). No side effects.

A format mirrors the value that it describes: a type, a :class:`ValueRule`, ``[format]`` for a list, ``{key: format}``
for an object, or ``(format, None)`` for a nullable value.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from .._base.parsers.json_documents import (
    SHA256,
    InvalidDocumentError,
    encode_with_checksum,
    hash_json,
    parse_json_object,
    parse_utc_time,
)
from .._base.problems import Fix, Problem, list_ways

SCHEMA = 1
_SHORT_LIST = 4


class ValueRule(t.NamedTuple):
    """A type and a test for valid values, with a description for error messages."""

    kind: type
    test: t.Callable[[t.Any], object]
    description: str
    code: str = "WRONG_VALUE"


def is_time(text: str) -> bool:
    try:
        parse_utc_time(text)
    except ValueError:
        return False
    return True


def build_choice_rule(*choices: str) -> ValueRule:
    return ValueRule(str, choices.__contains__, " or ".join(choices))


TIME = ValueRule(str, is_time, "a UTC time like 2026-11-22T00:53:00Z")
HASH = ValueRule(str, SHA256.match, "64 lower-case hex digits")
COUNT = ValueRule(int, lambda number: number >= 0, "a whole number, 0 or more")
_TYPES = {str: "a string", int: "a whole number", bool: "true or false", list: "a list", dict: "an object"}


def fits_format(value: t.Any, form: t.Any, exact: bool) -> bool:
    """Return whether a value matches a format. Unless ``exact`` is set, object keys may be missing, null or unknown.

    This runs for every value in a store, so it builds no messages and checks plain values inline.
    """
    # Types are compared exactly, because true and false are instances of int.
    kind = type(value)
    shape = type(form)
    if shape is ValueRule:
        return kind is form.kind and bool(form.test(value))
    if shape is dict:
        return kind is dict and _object_fits(value, form, exact)
    if shape is list:
        return kind is list and _items_fit(value, form[0], exact)
    if shape is tuple:
        return value is None or fits_format(value, form[0], exact)
    return kind is form


def _object_fits(value: dict[str, t.Any], form: dict[str, t.Any], exact: bool) -> bool:
    if exact and value.keys() != form.keys():
        return False
    for key, inner in form.items():
        item = value.get(key)
        has_plain_type = item.__class__ is inner
        if has_plain_type:
            continue
        if item is None and not exact:
            continue
        if inner.__class__ is ValueRule:
            if item.__class__ is not inner.kind or not inner.test(item):
                return False
        elif not fits_format(item, inner, exact):
            return False
    return True


def _items_fit(items: list[t.Any], form: t.Any, exact: bool) -> bool:
    """Check a list. Objects are checked one key at a time, which is several times faster for a long list."""
    shape = type(form)
    kinds = set(map(type, items))
    if shape is type:
        return kinds <= {form}
    if shape is ValueRule:
        return kinds <= {form.kind} and all(map(form.test, items))
    if shape is dict and exact and len(items) > _SHORT_LIST:
        keys = form.keys()
        if kinds != {dict} or not all(item.keys() == keys for item in items):
            return False
        return all(_items_fit([item[key] for item in items], inner, exact) for key, inner in form.items())
    return all(fits_format(item, form, exact) for item in items)


def check_format(value: t.Any, form: t.Any, where: str, exact: bool = True) -> list[Problem]:
    """Return all deviations from a format. Unless ``exact`` is set, object keys may be missing, null or unknown."""
    if fits_format(value, form, exact):
        return []
    shape = type(form)
    if shape is tuple:
        return check_format(value, form[0], where, exact)
    if shape is ValueRule:
        code = form.code if value.__class__ is form.kind else "WRONG_TYPE"
        return [Problem(code, f"{where} must be {form.description}")]
    expected_type = form if shape is type else shape
    if value.__class__ is not expected_type:
        return [Problem("WRONG_TYPE", f"{where} must be {_TYPES[expected_type]}")]
    if shape is dict:
        return _check_object(value, form, where, exact)
    found: list[Problem] = []
    if shape is list:
        for index, item in enumerate(value):
            found += check_format(item, form[0], f"{where}[{index}]", exact)
    return found


def _check_object(value: dict[str, t.Any], form: dict[str, t.Any], where: str, exact: bool) -> list[Problem]:
    """Return an object's unknown keys, missing keys and invalid values."""
    found: list[Problem] = []
    if exact:
        found += [Problem("UNKNOWN_KEY", f"{where}.{key} is unknown") for key in value if key not in form]
        found += [Problem("MISSING_KEY", f"{where}.{key} is missing") for key in form if key not in value]
    for key, item in value.items():
        if key in form and (exact or item is not None):
            found += check_format(item, form[key], f"{where}.{key}", exact)
    return found


def require_conditions(what: str, *conditions: tuple[object, str, str]) -> None:
    """Raise :class:`InvalidDocumentError` with the code and message of each failed condition."""
    failed = [Problem(code, f"{what}: {message}") for holds, code, message in conditions if not holds]
    if failed:
        raise InvalidDocumentError(failed)


def attach_fix(found: t.Iterable[Problem], fix: Fix) -> list[Problem]:
    return [replace(problem, ways=list_ways(fix)) for problem in found]


class DocumentFormat(t.NamedTuple):
    """A type of JSON file that records its kind, its schema version and its own checksum."""

    kind: str
    form: t.Mapping[str, t.Any]
    #: keys that only some documents have
    optional: t.Mapping[str, t.Any] = {}

    def dump(self, fields: t.Mapping[str, t.Any]) -> bytes:
        return encode_with_checksum({"schema": SCHEMA, "kind": self.kind, **fields})

    def parse(self, data: bytes, what: str, **place: str) -> tuple[dict[str, t.Any], str]:
        """Return the fields and the checksum. Raises :class:`InvalidDocumentError`.

        :param place: the values implied by the file's location
        """
        value = parse_json_object(data, what)
        stated = value.pop("checksum", None)
        checksum = hash_json(value)
        schema = value.pop("schema", None)
        if value.pop("kind", None) != self.kind:
            found = [Problem("FOREIGN", "it is not a document of the expected kind from this collection")]
        elif not fits_format(schema, int, exact=True) or schema < 1:
            found = [Problem("UNKNOWN_SCHEMA", f"schema {schema!r} is unknown")]
        elif schema > SCHEMA:
            found = [Problem("NEWER_SCHEMA", f"schema {schema} is newer than {SCHEMA}: update the collection")]
        else:
            present = {key: form for key, form in self.optional.items() if key in value}
            found = check_format(value, {**self.form, **present} if present else self.form, "")
            if checksum != stated:
                found.append(Problem("CHECKSUM", "its checksum does not match, so it was modified or damaged"))
            for key, wanted in place.items():
                if value.get(key, wanted) != wanted:
                    found.append(Problem("FOREIGN", f"its {key} is {value[key]!r} instead of {wanted!r}"))
        if found:
            raise InvalidDocumentError(
                Problem(problem.code, f"{what}: {problem.message.lstrip('.')}") for problem in found
            )
        return value, checksum

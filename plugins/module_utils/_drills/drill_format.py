# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that a rehearsal or recovery record has the fields that its readers rely on. No side effects.

Records have no checksum, so this is the only protection against a damaged one. Other fields are ignored.
"""

from __future__ import annotations

import typing as t

from .._base.parsers.json_documents import parse_utc_time
from .drill_record import ABORTED, FAILED, PASSED, SPENT

#: Returns whether a value is valid. A missing field is passed as ``_MISSING``.
Check = t.Callable[[t.Any], bool]
_MISSING = object()


def _is_text(value: t.Any) -> bool:
    return isinstance(value, str)


def _is_number(value: t.Any) -> bool:
    return isinstance(value, (int, float))


def _is_object(value: t.Any) -> bool:
    return isinstance(value, dict)


def _is_time(value: t.Any) -> bool:
    try:
        parse_utc_time(str(value))
    except ValueError:
        return False
    return True


def _one_of(*choices: str) -> Check:
    return lambda value: value in choices


def _null_or(check: Check) -> Check:
    return lambda value: value is None or check(value)


def _missing_or(check: Check) -> Check:
    return lambda value: value is _MISSING or check(value)


def _list_of(check: Check) -> Check:
    return lambda value: isinstance(value, list) and all(map(check, value))


def _object_with(**fields: Check) -> Check:
    return lambda value: isinstance(value, dict) and all(fields[name](value.get(name, _MISSING)) for name in fields)


_TEXTS = _list_of(_is_text)
_MEASURED = _object_with(seconds=_null_or(_is_number), target=_null_or(_is_number))
_STEP = _object_with(
    name=_is_text, began=_is_time, seconds=_is_number, spent_on=_one_of(*SPENT), result=_is_text, message=_is_text
)
_REDIRECTION = _object_with(tried_at=_is_time, problem=_is_text, ttl=_missing_or(_is_number))
_RECORD = _object_with(
    result=_one_of(PASSED, FAILED, ABORTED),
    node=_is_text,
    began=_is_time,
    ended=_null_or(_is_time),
    backup=_object_with(taken_at=_null_or(_is_time), bytes=_null_or(_is_number)),
    data_loss=_MEASURED,
    recovery_time=_MEASURED,
    steps=_list_of(_STEP),
    proved=_TEXTS,
    not_proved=_TEXTS,
    redirection=_missing_or(_REDIRECTION),
    tries=_missing_or(_list_of(_object_with(way=_is_text, result=_is_text))),
    settings=_missing_or(_object_with(host=_is_text, digests=_is_object)),
    checks=_missing_or(_object_with(names=_TEXTS)),
    expansion=_missing_or(_object_with(nodes=_TEXTS)),
)


def is_usable_record(value: t.Mapping[str, t.Any], drill_id: str) -> bool:
    """Return whether a document is the record with this ID, in a format that this release can read."""
    has_identity = (value.get("format"), value.get("kind"), value.get("id")) == (1, "drill", drill_id)
    return has_identity and _RECORD(value)

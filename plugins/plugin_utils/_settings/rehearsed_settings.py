# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Computes digests of the settings that a rehearsal tests, so that readiness notices a later change. No side effects.

The digests cover the settings as they are written. Templates are not evaluated, so vault values, the controller's
directories and values that differ between runs have no effect, and a shell and AWX get the same result.
"""

from __future__ import annotations

import hashlib
import json
import re
import typing as t

REHEARSED = (
    "dsm_appliance",
    "dsm_isolate_argv",
    "dsm_isolate_host",
    "dsm_isolation",
    "dsm_isolation_allow",
    "dsm_restore_steps",
    "dsm_unisolate_argv",
)
#: Records are shared. A short digest cannot confirm a guess at a secret that the patterns below do not recognise.
_DIGITS = 4
_SECRET_NAME = r"[\w-]*(?:secret|token|pass|pwd|auth|key)[\w-]*"
_SECRET_OPTION = re.compile(rf"-p|--?{_SECRET_NAME}", re.IGNORECASE)
_SECRET_VALUE = re.compile(rf"({_SECRET_NAME}[=:])[^\n;&|]+|(://[^\s/:@]+:)[^\s@]+(?=@)", re.IGNORECASE)
_REFERENCE = re.compile(r"\{\{\s*(\w+)\s*\}\}")
#: Limits how many references are followed, because variables can refer to each other.
_MOST_REFERENCES = 5


def digest_rehearsed_settings(written: t.Mapping[str, object]) -> dict[str, str]:
    """Return a digest for each setting, given a host's variables with their templates unevaluated."""
    digests = {}
    for name in REHEARSED:
        outline = json.dumps(_outline(written.get(name) or None, written, _MOST_REFERENCES), sort_keys=True)
        digests[name] = hashlib.sha256(outline.encode()).hexdigest()[:_DIGITS]
    return digests


def _outline(value: object, written: t.Mapping[str, object], references: int) -> object:
    """Return a value as plain data, without its secrets and without the names of its steps."""
    if isinstance(value, str):
        reference = _REFERENCE.fullmatch(value)
        referred = written.get(reference[1]) if reference and references else None
        if isinstance(referred, (list, t.Mapping)):
            return _outline(referred, written, references - 1)
        return _SECRET_VALUE.sub(r"\1\2", value)
    if isinstance(value, t.Mapping):
        return {str(key): _outline(item, written, references) for key, item in value.items() if key != "name"}
    if isinstance(value, list):
        return [_outline(item, written, references) for item in _drop_secret_arguments(value)]
    # Any other object is an encrypted value.
    return value if isinstance(value, (int, float)) else None


def _drop_secret_arguments(words: t.Sequence[object]) -> list[object]:
    """Return a command without the value of each option that takes a secret."""
    kept: list[object] = []
    follows_secret_option = False
    for word in words:
        if not follows_secret_option:
            kept.append(word)
        follows_secret_option = isinstance(word, str) and bool(_SECRET_OPTION.fullmatch(word))
    return kept

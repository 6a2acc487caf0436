# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Removes the line break that ``echo`` or the Enter key leaves at the end of a secret. No side effects."""

from __future__ import annotations

import typing as t


def trim_line_break(value: t.Any) -> t.Any:
    """Remove trailing line breaks from a value's strings, except from multi-line strings such as PEM keys."""
    if isinstance(value, t.Mapping):
        return {key: trim_line_break(entry) for key, entry in value.items()}
    if not isinstance(value, str):
        return value
    line = value.rstrip("\r\n")
    return value if "\n" in line or line == value else line


def trim_secrets(params: dict[str, t.Any], spec: t.Mapping[str, t.Any]) -> list[str]:
    """Trim a module's ``no_log`` options in place, and return their strings so that they can be masked."""
    secrets: list[str] = []
    for name, option in spec.items():
        value = params.get(name)
        if option.get("no_log") and value:
            params[name] = trim_line_break(value)
            secrets += _list_texts(params[name])
        elif option.get("options") and value:
            for entry in value if isinstance(value, list) else [value]:
                secrets += trim_secrets(entry, option["options"])
    return secrets


def _list_texts(value: t.Any) -> list[str]:
    if isinstance(value, t.Mapping):
        return [text for entry in value.values() for text in _list_texts(entry)]
    return [value] if isinstance(value, str) and value else []

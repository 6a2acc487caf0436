# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads unevaluated variables for a recovery kit, and finds the controller files that they refer to."""

from __future__ import annotations

import os
import re
import typing as t

#: System directories, whose files every host has
_SYSTEM = re.compile(r"/(usr/(?!local/)|bin/|sbin/|lib|dev/|proc/|sys/)")
_PATH = re.compile(r"(?<![\w./~-])~?/[\w.@+/-]+")
_QUOTED = re.compile(r"""(?<=["'])~?/[^"']+(?=["'])""")
OPTION = re.compile(r"^--?[\w-]+=")


def normalize_path(path: str) -> str:
    """Return an absolute path without ``..``, resolving any symbolic links that precede it."""
    before, up, after = os.path.expanduser(path).rpartition("/../")
    direct = os.path.abspath(f"{os.path.realpath(before + up)}/{after}" if up else after)
    return "/" + direct.lstrip("/")


def list_leaf_values(value: t.Any) -> list[t.Any]:
    """Return the scalar values in nested dictionaries and lists."""
    inner = list(value.values()) if isinstance(value, t.Mapping) else value
    return [leaf for item in inner for leaf in list_leaf_values(item)] if isinstance(inner, (list, tuple)) else [value]


def list_strings(value: t.Any) -> list[str]:
    return [leaf for leaf in list_leaf_values(value) if isinstance(leaf, str)]


def find_named_files(value: t.Any) -> dict[str, str]:
    """Return the site files that a value refers to, keyed by path as written.

    A path may contain any character if it is a whole argument, an option's value or a quoted string.
    """
    candidates = []
    for text in list_strings(value):
        whole = OPTION.sub("", text)
        candidates += [whole] if is_site_file(whole) else [*_QUOTED.findall(text), *_PATH.findall(text)]
    return {text: normalize_path(text) for text in candidates if is_site_file(text)}


def is_site_file(text: str) -> bool:
    """Return whether a string is the full path of a controller file that may not exist on other hosts."""
    path = os.path.expanduser(text) if text.startswith("~/") else text
    return os.path.isabs(path) and os.path.isfile(path) and not _SYSTEM.match(normalize_path(path))


def read_raw_variable(hostvars: t.Any, host: str, variable: str) -> t.Any:
    """Return a variable without evaluating templates or decrypting vault values, or None if it is not set."""
    return getattr(hostvars, "raw_get", hostvars.__getitem__)(host).get(variable)


def read_variable_as_written(hostvars: t.Any, host: str, variable: str) -> t.Any:
    """Return a variable without evaluating its templates, which may contain secrets.

    Return None if the variable contains a vault value.
    """
    value = read_raw_variable(hostvars, host, variable)
    kinds = {type(leaf).__name__ for leaf in list_leaf_values(value)}
    return None if kinds & {"AnsibleVaultEncryptedUnicode", "EncryptedString"} else _to_plain_values(value)


def _to_plain_values(value: t.Any) -> t.Any:
    if isinstance(value, t.Mapping):
        return {str(key): _to_plain_values(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_to_plain_values(item) for item in value]
    return str(value) if isinstance(value, str) else value

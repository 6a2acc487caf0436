# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Reads variables for a recovery kit: as people wrote them, and for the files on the controller that they name."""

from __future__ import annotations

import os
import re
import typing as t

#: System directories, whose files every host has
_SYSTEM = re.compile(r"/(usr/(?!local/)|bin/|sbin/|lib|dev/|proc/|sys/)")
_PATH = re.compile(r"(?<![\w./~-])~?/[\w.@+/-]+")
_QUOTED = re.compile(r"""(?<=["'])~?/[^"']+(?=["'])""")
OPTION = re.compile(r"^--?[\w-]+=")


def direct(path: str) -> str:
    """Return the absolute path of the same file without ``..``, which leads out of the target of a link."""
    before, up, after = os.path.expanduser(path).rpartition("/../")
    direct = os.path.abspath(f"{os.path.realpath(before + up)}/{after}" if up else after)
    return "/" + direct.lstrip("/")


def leaves(value: t.Any) -> list[t.Any]:
    """Return the single values in nested dictionaries and lists."""
    inner = list(value.values()) if isinstance(value, t.Mapping) else value
    return [leaf for item in inner for leaf in leaves(item)] if isinstance(inner, (list, tuple)) else [value]


def texts(value: t.Any) -> list[str]:
    return [leaf for leaf in leaves(value) if isinstance(leaf, str)]


def named(value: t.Any) -> dict[str, str]:
    """Return the files of the site that a value names, by their paths as written there.

    A path may have any character if it is a whole argument, the value of an option, or in quotes.
    """
    candidates = []
    for text in texts(value):
        whole = OPTION.sub("", text)
        candidates += [whole] if is_file(whole) else [*_QUOTED.findall(text), *_PATH.findall(text)]
    return {text: direct(text) for text in candidates if is_file(text)}


def is_file(text: str) -> bool:
    """Return whether a text is the full path of a file on the controller that other hosts may lack."""
    path = os.path.expanduser(text) if text.startswith("~/") else text
    return os.path.isabs(path) and os.path.isfile(path) and not _SYSTEM.match(direct(path))


def raw(hostvars: t.Any, host: str, variable: str) -> t.Any:
    """Return a variable with its templates and its vaults, None if it is not set."""
    return getattr(hostvars, "raw_get", hostvars.__getitem__)(host).get(variable)


def as_written(hostvars: t.Any, host: str, variable: str) -> t.Any:
    """Return a variable without evaluating its templates, which may contain secrets. None if it has a vault itself."""
    value = raw(hostvars, host, variable)
    kinds = {type(leaf).__name__ for leaf in leaves(value)}
    return None if kinds & {"AnsibleVaultEncryptedUnicode", "EncryptedString"} else _plain(value)


def _plain(value: t.Any) -> t.Any:
    if isinstance(value, t.Mapping):
        return {str(key): _plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_plain(item) for item in value]
    return str(value) if isinstance(value, str) else value

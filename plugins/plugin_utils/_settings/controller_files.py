# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Locates the controller files that variables refer to.

Relative paths are resolved next to the inventory first, and then in the working directory.
"""

from __future__ import annotations

import os
import typing as t

_SEARCHED = " (searched in "


def find_controller_file(given: t.Any, inventories: t.Iterable[str] = ()) -> str:
    """Return the path of a file or directory on the controller.

    If a relative path does not exist, the returned text also names the searched directories, so that they appear in any
    "does not exist" message.
    """
    name = os.path.expanduser(str(given or ""))
    if not name or os.path.isabs(name) or _SEARCHED in name:
        return name
    # Inventories can also be lists of hosts, such as "dsm1,dsm2".
    beside = [
        source if os.path.isdir(source) else os.path.dirname(source) for source in map(os.path.abspath, inventories)
    ]
    places = list(dict.fromkeys([*filter(os.path.isdir, beside), os.getcwd()]))
    for place in places:
        if os.path.exists(os.path.join(place, name)):
            return os.path.join(place, name)
    return f"{name}{_SEARCHED}{' and '.join(places)})"


def resolve_output_path(given: t.Any, host: str) -> str:
    """Return the path of a file that is written on the controller or on another host.

    Relative paths are resolved against the working directory on the controller, and the home directory on other hosts.
    """
    name = str(given or "")
    if host != "localhost":
        return name[2:] if name.startswith("~/") else name
    return os.path.realpath(os.path.expanduser(name)) if name else ""


def find_controller_files(given: t.Any, inventories: t.Iterable[str] = ()) -> t.Any:
    """Apply :func:`find_controller_file` to one path, or to each path in a list."""
    if isinstance(given, (list, tuple)):
        return [find_controller_file(item, inventories) for item in given]
    return find_controller_file(given, inventories)

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides whether a ``config.yaml`` that a search has found may be taken for DSM's own.

What it says is used as root, and gets into the inventory. So only administrators must be able to write it.
"""

from __future__ import annotations

import contextlib
import os
import pwd
import re
import stat

#: The account with which the vendor's articles log in
_VENDOR_ACCOUNT = "administrator"
_HOME = re.compile(r"/home/([^/]+)/")


def is_trusted_place(path: str) -> bool:
    """Whether a path is outside the homes of ordinary users, and it and its directories belong to administrators."""
    home = _HOME.match(path)
    if home and home[1] not in _list_administrators():
        return False
    try:
        entry = os.lstat(path)
        directories = [os.stat(directory) for directory in _list_parent_directories(path)]
    except OSError:
        return False
    return entry.st_uid in _list_administrator_uids() and all(map(is_owned_by_administrator, directories))


def is_owned_by_administrator(status: os.stat_result) -> bool:
    """Whether an administrator owns a file or a directory, and not everybody may write it."""
    return status.st_uid in _list_administrator_uids() and not status.st_mode & stat.S_IWOTH


def _list_parent_directories(path: str) -> list[str]:
    """Return the directories of a path, without the root."""
    parts = path.split("/")
    return ["/".join(parts[:depth]) for depth in range(2, len(parts))]


def _list_administrators() -> set[str]:
    """Return the vendor's account, and the one with which this run has logged in."""
    return {_VENDOR_ACCOUNT, os.environ.get("SUDO_USER") or os.environ.get("USER") or "root"}


def _list_administrator_uids() -> set[int]:
    found = {0, os.geteuid()}
    for name in _list_administrators():
        with contextlib.suppress(KeyError):
            found.add(pwd.getpwnam(name).pw_uid)
    return found

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Gives a backup's files names that are safe to pass to a site's commands. No side effects.

Anyone who can deliver a file chooses its name, and a command may pass that name to a shell. Shell metacharacters are
therefore replaced with underscores. Other characters are kept, because the vendor's restore may depend on them.
"""

from __future__ import annotations

import re
import typing as t

from .._base.filesystem import text_encoding
from .._store.backups.manifest import Manifest

#: Characters that a shell would execute, expand or treat as a quote, or that a program would treat as an option
_MAY_BE_CODE = re.compile(r"""[$`;&|<>()'"\\*?\[\]{}!#]|^[-~]|(?<= )[-~]""")


def build_safe_file_names(manifest: Manifest) -> dict[str, str]:
    """Return each file's new path, keyed by its path in the backup."""
    if manifest.archive:
        # This name is inserted into a command, where a space would start a new argument.
        return {manifest.archive.path: _make_name_safe(manifest.archive.path).replace(" ", "_")}
    return build_safe_tree_names(file.path for file in manifest.files)


def build_safe_tree_names(paths: t.Iterable[str]) -> dict[str, str]:
    """Return each file's new path, ensuring that no two files or directories collide."""
    files = list(paths)
    entries = {path.rsplit("/", depth)[0] for path in files for depth in range(path.count("/") + 1)}
    renamed = {"": ""}
    taken: set[str] = set()
    # Process directories before their contents, and unchanged names before renamed ones that could collide with them.
    for entry in sorted(entries, key=lambda entry: (entry.count("/"), _make_last_name_safe(entry) != entry, entry)):
        directory, _slash, name = entry.rpartition("/")
        new = f"{renamed[directory]}/{_make_name_safe(name)}".lstrip("/")
        while new in taken:
            new += "_"
        taken.add(new)
        renamed[entry] = new
    return {path: renamed[path] for path in files}


def _make_name_safe(name: str) -> str:
    visible = "".join("_" if text_encoding.is_invisible(character) else character for character in name)
    return _MAY_BE_CODE.sub("_", visible)


def _make_last_name_safe(path: str) -> str:
    directory, slash, name = path.rpartition("/")
    return f"{directory}{slash}{_make_name_safe(name)}"

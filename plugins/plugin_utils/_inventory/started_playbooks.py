# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects whether a run contains only this collection's playbooks or also other plays, as a ``site.yml`` may."""

from __future__ import annotations

import os.path
import typing as t

import yaml
from ansible import context

from .._output.stdout_owner import is_collection_file


def has_other_plays(collection: str) -> bool:
    """Return whether the playbooks on the command line contain a play from outside the named collection."""
    return any(_has_other_plays(str(playbook), "", collection) for playbook in context.CLIARGS.get("args") or ())


def _has_other_plays(playbook: str, directory: str, collection: str) -> bool:
    path = os.path.join(directory, playbook)
    if playbook.startswith(f"{collection}.") or is_collection_file(path):
        return False
    try:
        with open(path, "rb") as file:
            # This loader makes text of all values, whatever their tags.
            entries = yaml.load(file, yaml.BaseLoader)
    except (OSError, yaml.YAMLError):
        # Such as a playbook of another collection
        return True
    if not isinstance(entries, list):
        return True
    imports = [_find_import(entry) for entry in entries]
    return not all(imports) or any(_has_other_plays(one, os.path.dirname(path), collection) for one in imports)


def _find_import(entry: t.Mapping[str, t.Any]) -> str:
    """Return the playbook that an entry imports, or "" for a play."""
    return next((str(value) for key, value in entry.items() if key.endswith("import_playbook")), "")

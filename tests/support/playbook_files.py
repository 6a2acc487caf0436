# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a playbook together with the task files that it imports."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import yaml

IMPORT = "ansible.builtin.import_tasks"
CHILDREN = ("tasks", "block", "rescue", "always")


def read_with_imports(path: Path) -> list[dict[str, Any]]:
    """Return the plays or tasks of a file. Each ``import_tasks`` becomes a block, which hands on the same keywords."""
    return _expand(yaml.load(path.read_text("utf-8"), yaml.CSafeLoader), path.parent)


def _expand(entries: list[dict[str, Any]], folder: Path) -> list[dict[str, Any]]:
    expanded = []
    for entry in entries:
        copy = entry | {key: _expand(entry[key], folder) for key in CHILDREN if key in entry}
        if IMPORT in copy:
            copy["block"] = read_with_imports(folder / copy.pop(IMPORT))
        expanded.append(copy)
    return expanded

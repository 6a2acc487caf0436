# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the task files that each step of the ``carry_out`` role runs."""

from __future__ import annotations

import re
from pathlib import Path

TASKS = Path(__file__).resolve().parents[2] / "roles" / "carry_out" / "tasks"
#: The files that a step includes by a name from its values
_CHOSEN = {
    "check_keys": "rehearsal/*.yml",
    "isolate": "isolate/by_*.yml isolate/mark.yml",
    "lift_isolation": "isolate/by_command.yml isolate/by_tasks.yml isolate/remove_firewall.yml isolate/unmark.yml",
    "redirect": "redirect/redirect_by_*.yml",
}


def list_included_files(path: Path) -> list[Path]:
    """Return a task file and all that it includes, directly or through others."""
    patterns = _CHOSEN.get(path.stem, "").split() if path.parent.name == "steps" else []
    files = [path, *(file for pattern in patterns for file in sorted(TASKS.glob(pattern)))]
    for file in files:
        for how, name in re.findall(r"(import|include)_tasks:\s+(?:file: )?([\w./]+\.yml)", file.read_text("utf-8")):
            found = ((file.parent if how == "import" else TASKS) / name).resolve()
            files += [found] if found not in files else []
    return files

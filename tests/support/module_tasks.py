# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the tasks in the collection's roles and playbooks that call one of its modules."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from module_docs import COLLECTION, ROOT
from playbook_files import read_with_imports

FILES = [*ROOT.glob("roles/*/tasks/**/*.yml"), *ROOT.glob("playbooks/*.yml"), *ROOT.glob("playbooks/private/**/*.yml")]
INNER = ("tasks", "pre_tasks", "post_tasks", "block", "rescue", "always")


def flattened(entries: list[dict[str, Any]], ignores_unreachable: bool = False) -> Iterator[dict[str, Any]]:
    """Yield all tasks, each with the ``ignore_unreachable`` that it inherits from its blocks."""
    for entry in entries:
        task = {"ignore_unreachable": ignores_unreachable, **entry}
        yield task
        for key in INNER:
            yield from flattened(task.get(key) or [], task["ignore_unreachable"])


TASKS = [task for path in FILES for task in flattened(read_with_imports(path))]


def tasks_of(module: str) -> list[dict[str, Any]]:
    return [task for task in TASKS if f"{COLLECTION}.{module}" in task]

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: source_clean
short_description: (Private) Delete shipped files
version_added: 0.1.0
description:
  - Runs on the delivery host, because the store's SSH key has only read access there.
  - Deletes a delivered backup only if O(backups) lists it as verified in the store, it is old enough, it is not among
    the newest deliveries, and every file is still byte-for-byte identical to the shipped copy. A matching name alone is
    never sufficient.
  - Files that were changed or replaced after they were read are kept. A directory is deleted only if it is empty and is
    a delivered backup or part of one.
  - If a backup cannot be deleted, the module continues with the others and fails at the end with C(REMOVE_FAILED).
options:
  backups:
    description: The origin of every backup, from M(kmsops.fortanix_dsm.backup_info) with an empty C(deliveries).
    type: json
    required: true
  files:
    description:
      - The file lists of the backups to delete, from M(kmsops.fortanix_dsm.backup_info) with their IDs in
        C(deliveries). Other backups are not reported, but still count towards O(keep).
      - Without this option, nothing is deleted, and the module returns C(batches).
    type: json
  host:
    description: Address of this host, as in O(kmsops.fortanix_dsm.backup_ship#module:sources[].host).
    type: str
    required: true
  root:
    description: Directory to delete backups from. Files outside this directory are never deleted.
    type: path
    required: true
  older_than:
    description: Minimum age of backups to delete, which needs a unit, as in V(7d). At least one hour.
    type: float
    required: true
  keep:
    description: Number of newest deliveries that are always kept. At least 1.
    type: int
    default: 2
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
seealso:
  - module: kmsops.fortanix_dsm.backup_info
  - module: kmsops.fortanix_dsm.backup_ship
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

import json
import os
import time
import typing as t

from ..module_utils._base.errors import Refused
from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._base.parsers.json_documents import serialise_problems
from ..module_utils._base.problems import Problem, Problems
from ..module_utils._ship.source_cleanup import (
    SourceFile,
    divide_into_batches,
    locate_source_files,
    plan_source_cleanup,
)
from ..module_utils._ship.source_files import FileState, check_source_file, delete_delivery_files, read_file_state
from ..module_utils._store.backups.backup_listing import ShippedDelivery


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    return {
        "backups": {"type": "json", "required": True},
        "files": {"type": "json"},
        "host": {"type": "str", "required": True},
        "root": {"type": "path", "required": True},
        "older_than": {"type": "float", "required": True},
        "keep": {"type": "int", "default": 2},
    }


def require_valid_root(params: dict[str, t.Any]) -> str:
    """Return the directory below which files may be removed. Raises :class:`Refused` with all invalid options."""
    reasons = Problems()
    root: str = os.path.realpath(params["root"])
    if root.count("/") < 2 or not os.path.isdir(root):
        message = f"root is {params['root']!r}, which is not a directory or is too close to the file system root."
        reasons.add("BAD_ROOT", message, "Use the directory that DSM delivers to.")
    if not params["older_than"] >= 3600 or params["older_than"] == float("inf"):
        message = f"older_than is {params['older_than']:g} s."
        reasons.add(
            "TOO_EAGER", message, "Set it to 3600 or more, so that the store has time to verify the backups again."
        )
    if params["keep"] < 1:
        reasons.add("KEEP_NOTHING", f"keep is {params['keep']}.", "Set it to 1 or more, preferably 2.")
    if reasons:
        raise Refused("The clean-up was refused. No files were deleted.", reasons[0].code, reasons=reasons)
    return root


def compare_delivered_files(files: t.Iterable[SourceFile]) -> tuple[dict[SourceFile, FileState | None], list[Problem]]:
    """Compare delivered files with their backup. Returns the state of each that still exists, and the differences.

    All states are noted before the first file is read, so that a change in the meantime is noticed at the removal.
    """
    states = {file: read_file_state(file.path) for file in files}
    differences = []
    for file in list(states):
        problem = check_source_file(file)
        if problem and problem.code == "GONE":
            del states[file]
        elif problem:
            differences.append(problem)
    return states, differences


def describe_kept_delivery(backup: ShippedDelivery, reasons: t.Iterable[Problem]) -> dict[str, t.Any]:
    return {"id": backup.id, "name": backup.path, "reasons": serialise_problems(reasons)}


def select_or_delete_deliveries(context: ModuleContext) -> ModuleOutcome:
    """Return the deliveries whose file lists are needed or, given those lists, delete the deliveries."""
    params = context.params
    root = require_valid_root(params)
    backups = [ShippedDelivery(*row) for row in json.loads(params["backups"])]
    judged = list(plan_source_cleanup(backups, params, root, time.time()))
    if params["files"] is not None:
        return delete_shipped_deliveries(context, root, judged, json.loads(params["files"]))
    due = [backup for backup, reasons in judged if not reasons and may_exist(backup.path)]
    stays = [describe_kept_delivery(backup, reasons) for backup, reasons in judged if reasons]
    return ModuleOutcome(False, removed=[], freed=0, stays=stays, batches=divide_into_batches(due))


def may_exist(path: str) -> bool:
    """Return whether a path exists or cannot be examined. The comparison then reports why it is unreadable."""
    try:
        os.lstat(path)
    except OSError as error:
        return not isinstance(error, FileNotFoundError)
    return True


def delete_shipped_deliveries(
    context: ModuleContext,
    root: str,
    judged: t.Sequence[tuple[ShippedDelivery, list[Problem]]],
    listed: t.Mapping[str, t.Any],
) -> ModuleOutcome:
    """Remove the ``listed`` deliveries whose files are identical to verified backups in the store."""
    remedy = (
        "Check whether directory permissions, an immutable flag or a mount prevent the deletion. The next run "
        "will try again."
    )
    removed: list[str] = []
    stays: list[dict[str, t.Any]] = []
    going: list[SourceFile] = []
    failures = Problems()
    for backup, reasons_to_keep in judged:
        if backup.id not in listed:
            continue
        files, unlocated = locate_source_files(backup.path, listed[backup.id], root)
        objections = reasons_to_keep or unlocated
        if not objections:
            states, objections = compare_delivered_files(files)
        if not objections:
            going += states
            objections = [] if context.check_mode else delete_delivery_files(backup.path, states, root)
        if objections:
            stays.append(describe_kept_delivery(backup, objections))
            failures += [
                Problem(why.code, f"{why.message}.", remedy) for why in objections if why.code == "REMOVE_FAILED"
            ]
        elif states:
            removed.append(backup.id)

    left = [] if context.check_mode else [file for file in going if os.path.lexists(file.path)]
    freed = sum(file.size for file in set(going) - set(left))
    if failures:
        message = f"The clean-up is incomplete ({len(removed)} deleted, {len(failures)} failed)."
        raise Refused(message, "REMOVE_FAILED", remedy, failures, removed=removed, freed=freed, stays=stays)
    before = {"files": [file.path for file in going]}
    after = {"files": [file.path for file in left]}
    return ModuleOutcome(before != after, before=before, after=after, removed=removed, freed=freed, stays=stays)


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), select_or_delete_deliveries)


if __name__ == "__main__":
    main()

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: source_hash
short_description: (Private) Hash delivered files
version_added: 0.1.0
description:
  - Runs on the delivery host, if Ansible manages that host. Returns the SHA-256 of delivered files, for use in
    O(kmsops.fortanix_dsm.backup_ship#module:sources[].hashes).
  - These checksums allow the store to refuse data that was corrupted after it was read here, either in transit or in
    the store's memory.
  - No hash is returned for a file that does not match O(files) before or after it is read. The module does not follow
    symbolic links or write anything.
options:
  files:
    description: Files to hash, as returned by M(kmsops.fortanix_dsm.backup_ship) in check mode.
    type: list
    elements: dict
    required: true
    suboptions:
      path:
        description: Absolute path.
        type: str
        required: true
      size:
        description: Expected size in bytes.
        type: int
        required: true
      mtime:
        description: Expected modification time, in seconds since the epoch.
        type: int
        required: true
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
attributes:
  check_mode:
    details: This module is read-only.
  diff_mode:
    support: none
    details: This module makes no changes.
seealso:
  - module: kmsops.fortanix_dsm.backup_ship
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

import os
import typing as t

from ..module_utils._base.errors import Refused
from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._base.problems import Problem
from ..module_utils._ship.source_files import hash_source_file


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    file = {
        "path": {"type": "str", "required": True},
        "size": {"type": "int", "required": True},
        "mtime": {"type": "int", "required": True},
    }
    return {"files": {"type": "list", "elements": "dict", "required": True, "options": file}}


def hash_delivered_files(context: ModuleContext) -> ModuleOutcome:
    """Hash each file that still has the given size and modification time."""
    files = context.params["files"]
    reasons = [
        Problem("BAD_PATH", f"{file['path']!r} is not an absolute path.", "Use the path that backup_ship returned.")
        for file in files
        if not os.path.isabs(file["path"])
    ]
    if reasons:
        raise Refused("No files were read.", reasons[0].code, reasons=reasons)
    hashes = {}
    unhashed = []
    done = 0
    for file in files:
        found = hash_source_file(file["path"], file["size"], file["mtime"])
        if isinstance(found, str):
            hashes[file["path"]] = found
            done += file["size"]
        else:
            unhashed.append({"path": file["path"], "code": found.code, "message": found.message})
    return ModuleOutcome(False, hashes=hashes, unhashed=unhashed, bytes=done)


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), hash_delivered_files)


if __name__ == "__main__":
    main()

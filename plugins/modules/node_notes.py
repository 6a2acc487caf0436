#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: node_notes
short_description: (Private) Write notes on a node
version_added: 0.4.0
description:
  - Writes and removes small files in C(/var/lib/kmsops), which allow a later run to resume.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.node.read_back
attributes:
  diff_mode:
    support: none
    details: Only the playbooks of this collection use these files.
options:
  notes:
    description: The content of each note, keyed by name. A mapping is written as JSON, and null removes the note.
    type: dict
    required: true
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

from ..module_utils._base.module import ModuleContext, ModuleOutcome
from ..module_utils._lifecycle.node_notes import update_notes
from ..module_utils._lifecycle.read_back import run_and_read_back


def write_node_notes(context: ModuleContext) -> ModuleOutcome:
    return ModuleOutcome(update_notes(context.params["notes"], context.check_mode))


def main() -> None:
    run_and_read_back({"notes": {"type": "dict", "required": True}}, write_node_notes)


if __name__ == "__main__":
    main()

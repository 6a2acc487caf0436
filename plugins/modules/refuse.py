#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: refuse
short_description: (Private) Fail with all reasons
version_added: 0.3.0
description:
  - Fails like M(ansible.builtin.fail), with one line per reason. If there are no reasons, the task succeeds.
  - The result also has the reasons and their commands as data, which the summary of the run prints.
  - Always runs on the controller.
options:
  reasons:
    description: >-
      The reasons for the refusal. Each has a C(code), a C(message) and either a C(remedy) or C(ways), and may have a
      C(subject), a C(risk) and a C(scope). A way is a sentence, or has a C(text) and a C(command) or C(shell) commands.
    type: list
    elements: dict
    default: []
  after:
    description: The results of earlier failures that a rescue passes on. Their reasons come first.
    type: list
    elements: dict
    default: []
  is_refusal:
    description: Whether the run stops before it has tried something. Otherwise, the summary says that it has failed.
    type: bool
    default: true
  accepted:
    description: The codes that this run already overrides, as a list or a string.
    type: raw
  notes:
    description: Lines to print before the reasons.
    type: list
    elements: str
    default: []
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

from ..module_utils._base.module import refuse_without_action, run_module

ARGUMENT_SPEC = {
    "reasons": {"type": "list", "elements": "dict", "default": []},
    "after": {"type": "list", "elements": "dict", "default": []},
    "is_refusal": {"type": "bool", "default": True},
    "accepted": {"type": "raw"},
    "notes": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    run_module(ARGUMENT_SPEC, refuse_without_action)


if __name__ == "__main__":
    main()

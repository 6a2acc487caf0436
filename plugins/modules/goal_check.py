#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: goal_check
short_description: (Private) Fail if a role ended early
version_added: 0.9.0
description:
  - Fails if the latest plan of a role still has steps, although the role has reported no failure.
  - Always runs on the controller.
options:
  hosts:
    description: The hosts to check. By default, the task's host is checked.
    type: list
    elements: str
  remaining:
    description: Makes no check, but records this work as the next step on the task's host. If empty, no work remains.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

from ..module_utils._base.module import refuse_without_action, run_module

ARGUMENT_SPEC = {"hosts": {"type": "list", "elements": "str"}, "remaining": {"type": "str"}}


def main() -> None:
    run_module(ARGUMENT_SPEC, refuse_without_action)


if __name__ == "__main__":
    main()

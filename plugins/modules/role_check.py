#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: role_check
short_description: (Private) Check how a role is called
version_added: 0.8.0
description:
  - Fails if the role's arguments are invalid, or if a keyword of the caller would make the role unsafe.
  - Otherwise, permits this call of the role to make changes until something refuses it.
  - Always runs on the controller.
options:
  role:
    description: The name of the role, without the name of the collection.
    type: str
    required: true
  entry_point:
    description: The task file that the caller has started, without C(.yml).
    type: str
    default: main
  only_warn:
    description: Whether untested internals of Ansible cause only a warning, because this entry point changes nothing.
    type: bool
    default: false
  validate:
    description: Whether to validate the role's options, because Ansible does not do so for this entry point.
    type: bool
    default: false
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
    "role": {"type": "str", "required": True},
    "entry_point": {"type": "str", "default": "main"},
    "only_warn": {"type": "bool", "default": False},
    "validate": {"type": "bool", "default": False},
}


def main() -> None:
    run_module(ARGUMENT_SPEC, refuse_without_action)


if __name__ == "__main__":
    main()

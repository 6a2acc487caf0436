#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: inventory_check
short_description: (Private) Check the inventory
version_added: 0.9.0
description:
  - Fails if the inventory lacks a group or variable that the playbook or role needs, or has production nodes among
    the DR nodes.
  - Always runs on the controller.
options:
  role:
    description: The role whose needs are checked.
    type: str
  playbook:
    description: The collection's playbook whose needs are checked. Any other playbook declares its needs in variables
      such as C(dsm_needed_groups).
    type: str
  readable:
    description: Instead, check only that these settings can be read for the task's host.
    type: list
    elements: str
  is_status:
    description: Whether a malformed disaster time is only a warning.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: awx_import_check
short_description: (Private) Check the hosts that AWX has imported
version_added: 0.9.0
description:
  - Fails if AWX has imported no hosts, and warns about the hosts that are missing.
  - Always runs on the controller.
options:
  organization:
    description: The organisation's name.
    type: str
  inventory:
    description: The inventory's name.
    type: str
  hosts:
    description: The hosts that AWX should have.
    type: list
    elements: str
  failed_source:
    description: In a rescue, the inventory source whose failure is explained instead.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

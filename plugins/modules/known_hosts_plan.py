#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: known_hosts_plan
short_description: (Private) Compare the hosts' keys with the known keys
version_added: 0.9.0
description:
  - Returns the new contents of the inventory's C(known_hosts), and warns about keys that have changed.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  directory:
    description: The inventory's directory.
    type: str
  hosts:
    description: The play's hosts.
    type: list
    elements: str
  others:
    description: The other hosts whose keys were read.
    type: list
    elements: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

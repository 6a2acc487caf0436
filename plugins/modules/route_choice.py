#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: route_choice
short_description: (Private) Choose the route from the store to a node
version_added: 0.9.0
description:
  - Returns the first route on which the node's host key is presented.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  routes:
    description: The possible addresses and ports.
    type: list
    elements: dict
  host_keys:
    description: The node's public SSH host keys.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

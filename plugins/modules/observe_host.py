#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: observe_host
short_description: (Private) Observe a node or the store
version_added: 0.9.0
description:
  - Does the work of M(kmsops.fortanix_dsm.observe_node) or M(kmsops.fortanix_dsm.observe_store), depending on the
    inventory.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  nodes_only:
    description: Whether the store is left to the C(carry_out) role.
    type: bool
  is_status:
    description: Whether to read ahead what the status will need.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

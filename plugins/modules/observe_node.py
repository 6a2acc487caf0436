#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: observe_node
short_description: (Private) Observe a node
version_added: 0.9.0
description:
  - Reads the node's state for the plans.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  reuse_seconds:
    description: The age up to which an earlier result is reused, unless a cluster has changed since.
    type: float
  spoken_for_by:
    description: A host that has just been queried. The node is skipped if both are still healthy members of one
      cluster.
    type: str
  takes_read_back:
    description: Whether to use the state that a step has just read back.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

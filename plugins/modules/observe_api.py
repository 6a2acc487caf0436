#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: observe_api
short_description: (Private) Observe the API
version_added: 0.9.0
description:
  - Queries the API of each node and the service name for the plans. The task's loop must end with localhost.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  nodes:
    description: The nodes. By default, all nodes of the inventory.
    type: list
    elements: str
  production:
    description: More endpoints of production.
    type: list
    elements: dict
  reuse_seconds:
    description: The age up to which an earlier result is reused, unless a cluster has changed since.
    type: float
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: status_probe
short_description: (Private) Query production's nodes
version_added: 0.9.0
description:
  - Queries each node at its own address, and selects the hosts that repeat the query.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  nodes:
    description: The nodes.
    type: list
    elements: str
  timeout:
    description: The seconds to wait for each node.
    type: float
  has_observed:
    description: Whether the run has just observed the site, so that results can be reused.
    type: bool
  store:
    description: The backup store, which repeats the query for uncertain nodes.
    type: str
  uncertain:
    description: Repeats the query for these nodes. A member also reads the labels and the database ring.
    type: list
    elements: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

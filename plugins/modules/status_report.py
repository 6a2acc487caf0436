#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: status_report
short_description: (Private) Show a cluster's state
version_added: 0.9.0
description:
  - Combines the queries of M(kmsops.fortanix_dsm.status_probe) with the outstanding work, and shows the result.
  - Always runs on the controller.
options:
  nodes:
    description: The nodes.
    type: list
    elements: str
  first:
    description: The result of the first query.
    type: dict
  urgent:
    description: A step to list before the cluster's own next steps.
    type: str
  is_interim:
    description: Whether the status stays out of the summary.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

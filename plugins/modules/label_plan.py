#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: label_plan
short_description: (Private) Plan a change of data centre labels
version_added: 0.9.0
description:
  - Returns the labels to set and the databases to move. The task needs C(no_log), because the plan contains the site's
    commands.
  - Always runs on the controller.
options:
  compared:
    description: The result of M(kmsops.fortanix_dsm.datacenter_label) in check mode.
    type: dict
  nodes:
    description: The cluster's nodes.
    type: list
    elements: dict
  accept:
    description: The overrides of that comparison.
    type: list
    elements: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

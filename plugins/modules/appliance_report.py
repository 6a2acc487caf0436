#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: appliance_report
short_description: (Private) Compare the appliances with the assumptions
version_added: 0.9.0
description:
  - Returns the findings in the results of M(kmsops.fortanix_dsm.appliance_info) that the hosts have registered.
  - Always runs on the controller.
options:
  hosts:
    description: The hosts that were inspected.
    type: list
    elements: str
  tested:
    description: Instead, the results of the task's host before and after the reset of a test cluster.
    type: list
    elements: dict
  created_in:
    description: The seconds that it took to create the test cluster.
    type: float
  file_name:
    description: The name of the file for the answers.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

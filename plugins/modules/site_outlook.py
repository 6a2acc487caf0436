#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: site_outlook
short_description: (Private) Find the site's next step
version_added: 0.9.0
description:
  - Adds the state of the observed site and its next step to the summary.
  - Always runs on the controller.
options:
  store:
    description: The backup store.
    type: str
  failed_goal:
    description: The run's goal, if the run has failed.
    type: str
  has_changed:
    description: Whether the run has changed the site since it read the event log.
    type: bool
  wrote_inventory:
    description: Whether the run has updated the inventory.
    type: bool
  needs_step:
    description: Whether the summary ends with a step even if there is no outstanding work.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

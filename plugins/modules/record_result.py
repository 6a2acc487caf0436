#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: record_result
short_description: (Private) Summarise a rehearsal or recovery for its record
version_added: 0.9.0
description:
  - Returns the options of the C(drill) module that depend on the results of the steps.
  - Runs on the controller.
options:
  settings:
    description: The result of the C(role_settings) module.
    type: dict
  problem:
    description: Why the run has failed.
    type: str
  has_reached_goal:
    description: Whether the latest plan is empty.
    type: bool
  proof:
    description: The result of the key check.
    type: dict
  created:
    description: The result of M(kmsops.fortanix_dsm.cluster_create).
    type: dict
  restored:
    description: The result of M(kmsops.fortanix_dsm.restore).
    type: dict
  wiped:
    description: The result of M(kmsops.fortanix_dsm.cluster_reset).
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

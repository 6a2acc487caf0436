#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: round_plan
short_description: (Private) Plan the next round of the carry_out role
version_added: 0.9.0
description:
  - Returns the results of M(kmsops.fortanix_dsm.plan), and the values that the next task files read.
  - Runs on the controller.
options:
  goal:
    description: Options for M(kmsops.fortanix_dsm.plan), and the names of the rehearsal checks.
    type: dict
  settings:
    description: The result of the C(role_settings) module.
    type: dict
  preflight:
    description: The preflight checks that the caller requests.
    type: dict
  after:
    description: The progress of the run, from the previous round.
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

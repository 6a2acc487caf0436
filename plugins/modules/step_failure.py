#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: step_failure
short_description: (Private) Explain the failure of one of the site's commands or task files
version_added: 0.9.0
description:
  - Fails with the cause of the failure that a rescue section has caught. If the step is optional, it only warns.
  - Runs on the controller.
options:
  purpose:
    description: What the command or task file was meant to do.
    type: str
  step:
    description: The values of the plan's step.
    type: dict
  site_step:
    description: The entry of the site's steps that has failed.
    type: dict
  steps_variable:
    description: The name of the variable with the steps that redirect clients.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: redirect_request
short_description: (Private) Describe a manual redirection
version_added: 0.9.0
description:
  - Returns the change that an operator has to make in DNS or the load balancer.
  - Runs on the controller.
options:
  step:
    description: The values of the plan's step.
    type: dict
  steps_variable:
    description: The name of the variable with the steps that redirect clients.
    type: str
  site_step:
    description: The manual step. By default, it is the last one.
    type: dict
  endpoints:
    description: The latest endpoints of the service name.
    type: list
    elements: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: client_check
short_description: (Private) Check that clients can reach the service
version_added: 0.9.0
description:
  - Connects to the service from the task's host.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  service:
    description: The service's endpoint.
    type: dict
  began:
    description: The time at which the run began.
    type: float
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

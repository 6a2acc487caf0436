#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: role_settings
short_description: (Private) Read the settings for a call of the carry_out role
version_added: 0.9.0
description:
  - Reads the settings once, because a delegated task sees the connection variables of its delegate.
  - Runs on the controller.
options:
  caller:
    description: The public role whose options apply.
    type: str
  goal:
    description: The goal of the call.
    type: dict
  hosts:
    description: Hosts to query in addition to the nodes in the inventory.
    type: list
    elements: str
  sources:
    description: The directories to which production delivers its backups.
    type: list
    elements: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

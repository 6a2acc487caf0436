#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: login_query
short_description: (Private) Find out how the store can log in to a node
version_added: 0.9.0
description:
  - Reads the user, address and port of Ansible's connection.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  settings:
    description: The result of the C(role_settings) module.
    type: dict
  address:
    description: The node's address in the cluster network.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

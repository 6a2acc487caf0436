#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: host_selection
short_description: (Private) Select the cluster
version_added: 0.9.0
description:
  - Reads the variables that specify groups and hosts, wherever the inventory sets them, and checks the names of the
    C(-e) options.
  - Always runs on the controller.
options:
  playbook:
    description: The collection's playbook whose needs are checked.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: member_query
short_description: (Private) Query a possible member of a cluster
version_added: 0.9.0
description:
  - Records the host's view of its cluster, or that it does not respond.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  one_of:
    description: The host is skipped if one of these hosts has just reported a healthy cluster.
    type: list
    elements: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

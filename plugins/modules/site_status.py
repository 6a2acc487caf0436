#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: site_status
short_description: (Private) Assess the observed site
version_added: 0.9.0
description:
  - Records production's members and the outstanding work.
  - Always runs on the controller.
options:
  is_shown:
    description: Whether to show which cluster serves clients, and how the standby nodes are used.
    type: bool
  silent_store:
    description: A backup store that has not responded.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

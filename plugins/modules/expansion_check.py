#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: expansion_check
short_description: (Private) Check the size of the restored cluster
version_added: 0.9.0
description:
  - Fails if no node was available for a cluster that is too small, or if the cluster serves clients with too few
    copies of the data.
  - Always runs on the controller.
options:
  is_playbook:
    description: Whether to fail first for the hosts that could not join, and to report only the first cause.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

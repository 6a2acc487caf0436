#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: rejoin_result
short_description: (Private) Show the rejoined nodes
version_added: 0.9.0
description:
  - Shows which nodes have rejoined their cluster after a wait.
  - Always runs on the controller.
options:
  status:
    description: The result of M(kmsops.fortanix_dsm.status_report).
    type: dict
  waits:
    description: The results of M(kmsops.fortanix_dsm.cluster_wait_for) in a loop over the nodes.
    type: list
    elements: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: dr_node_choice
short_description: (Private) Choose the DR node
version_added: 0.9.0
description:
  - Chooses the DR node of a rehearsal or a failover, unless the command has named one.
  - Always runs on the controller.
options:
  is_rehearsal:
    description: Whether the node is for a rehearsal, rather than for a failover.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

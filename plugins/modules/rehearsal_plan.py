#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: rehearsal_plan
short_description: (Private) Plan a rehearsal
version_added: 0.9.0
description:
  - Selects the spare nodes, and lists the reasons to refuse the rehearsal.
  - Runs on the controller.
options:
  chosen:
    description: The hosts that the playbook has chosen, the DR node first.
    type: list
    elements: str
  hosts:
    description: The DR nodes.
    type: list
    elements: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: config_comparison
short_description: (Private) Compare config.yaml on the nodes
version_added: 0.9.0
description:
  - Selects the node whose file is applied, or fails if the files must not be changed.
  - Always runs on the controller.
options:
  hosts:
    description: The nodes.
    type: list
    elements: str
  results:
    description: Their results of M(kmsops.fortanix_dsm.backup_config), unless each node has registered its own.
    type: list
    elements: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

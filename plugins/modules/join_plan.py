#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: join_plan
short_description: (Private) Determine the arguments of a join
version_added: 0.9.0
description:
  - Combines the options of the C(join_node) role with the settings of the joining host.
  - Runs on the controller.
options:
  host:
    description: The joining host.
    type: str
  node:
    description: Its Kubernetes name, if the caller knows it.
    type: str
  member:
    description: The member that the caller has chosen.
    type: str
  peer:
    description: The address that the caller has chosen.
    type: str
  found_member:
    description: The member that the role has found.
    type: str
  found_peer:
    description: Its address.
    type: str
  found_cluster:
    description: Its description of the cluster.
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

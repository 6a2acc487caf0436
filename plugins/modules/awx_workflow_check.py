#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: awx_workflow_check
short_description: (Private) Compare a workflow in AWX with the kit
version_added: 0.9.0
description:
  - Returns whether a workflow must be replaced, or fails if its replacement is incomplete.
  - Always runs on the controller.
options:
  organization:
    description: The organisation's name.
    type: str
  workflow:
    description: A workflow that M(kmsops.fortanix_dsm.awx_plan) has returned.
    type: dict
  is_replacement:
    description: Whether to check the workflow that was created under the temporary name.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

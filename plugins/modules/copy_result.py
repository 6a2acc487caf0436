#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: copy_result
short_description: (Private) Describe the copy of a backup on a node
version_added: 0.9.0
description:
  - Returns empty results if the backup was not copied.
  - Runs on the controller.
options:
  planned:
    description: The copy as it was planned.
    type: dict
  access:
    description: The result of the C(store_access) module.
    type: dict
  pushed:
    description: The result of M(kmsops.fortanix_dsm.backup_ship).
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

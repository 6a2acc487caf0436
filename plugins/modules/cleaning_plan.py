#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cleaning_plan
short_description: (Private) Begin to clean the delivery hosts
version_added: 0.9.0
description:
  - Returns the directories from which shipped backups may be deleted, and the reasons why they must not be.
  - Always runs on the controller.
options:
  sources:
    description: The directories and buckets to which DSM delivers.
    type: list
    elements: dict
  store:
    description: The backup store.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: retention_check
short_description: (Private) Check the settings of a deletion
version_added: 0.9.0
description:
  - Fails if a setting that decides which backups are deleted is mistyped, ambiguous or unreadable.
  - Always runs on the controller.
options:
  operation:
    description: V(pruning) or V(source_cleaning).
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: awx_role_check
short_description: (Private) Show who can bypass the approvals in AWX
version_added: 0.9.0
description:
  - Warns about the users and teams that may launch all of the organisation's templates.
  - Always runs on the controller.
options:
  roles:
    description: The IDs of the organisation's roles, keyed by name.
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

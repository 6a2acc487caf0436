#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: role_summary
short_description: (Private) Show a role's result and the next step
version_added: 0.9.0
description:
  - Prints the summary of a role that a user's playbook has called, from the plans and messages of that call.
  - Belongs in the role's C(always) section, so that it also reports a failure.
  - Always runs on the controller.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

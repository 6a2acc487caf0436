#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: command_check
short_description: (Private) Check a site's commands
version_added: 0.9.0
description:
  - Looks for the programs that run on the host, and checks the placeholders of all commands.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  production:
    description: The production nodes.
    type: list
    elements: str
  articles:
    description: The address of the vendor's articles.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

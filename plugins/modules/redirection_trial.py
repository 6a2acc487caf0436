#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: redirection_trial
short_description: (Private) Plan a rehearsal's test of the redirection
version_added: 0.9.0
description:
  - Fails if a task file cannot run on this controller.
  - Runs on the controller.
options:
  nodes:
    description: The nodes that clients would move to and from.
    type: dict
  service_name:
    description: The name that clients use.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: next_checks
short_description: (Private) Select the next checks
version_added: 0.9.0
description:
  - Selects the checks of the first day's other playbooks that each host runs. There are none if the surveys have
    found a blocking problem.
  - Always runs on the controller.
options:
  finished:
    description: Selects nothing, but records that the task's host has finished this check.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

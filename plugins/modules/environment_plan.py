#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: environment_plan
short_description: (Private) Plan a backup store's Python environment
version_added: 0.9.0
description:
  - Returns the paths and the requirements of a new virtual environment.
  - Always runs on the controller.
options:
  is_partial:
    description: Whether the run leaves the drop box and the timers as they are.
    type: bool
  store:
    description: The backup store, if it is not the play's host.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

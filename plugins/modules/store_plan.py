#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: store_plan
short_description: (Private) Plan the setup of a backup store
version_added: 0.9.0
description:
  - Inspects the drop box and the timers, and returns the remaining steps of the store's setup with their arguments.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  is_partial:
    description: Whether the run leaves the drop box and the timers as they are.
    type: bool
  only_checks:
    description: Whether the caller runs the preflight checks in any case, and does not carry out the plan.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

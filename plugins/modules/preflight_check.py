#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight_check
short_description: (Private) Check a run's requirements
version_added: 0.9.0
description:
  - Judges the options of the C(preflight) role, and shows any warnings.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  python:
    description: The result of the command that prints the Python version.
    type: dict
  confirm:
    description: The host that the operator has confirmed.
    type: str
  host_name:
    description: The host's own name.
    type: str
  collect_for:
    description: A playbook. The reasons are then recorded for M(kmsops.fortanix_dsm.setup_report) instead of being
      returned.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: output_plan
short_description: (Private) Decide whether to write ansible.cfg
version_added: 0.9.0
description:
  - Returns where a new C(ansible.cfg) would select the C(steps) callback without hiding another file.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  directory:
    description: The inventory's directory.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

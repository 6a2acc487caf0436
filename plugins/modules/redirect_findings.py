#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: redirect_findings
short_description: (Private) Collect the findings of the steps that redirect clients
version_added: 0.9.0
description:
  - Shows the warnings and the untested claims of all steps so far.
  - Runs on the controller.
options:
  earlier:
    description: The findings so far, by step.
    type: dict
  step:
    description: The step that reports.
    type: str
  found:
    description: Its findings.
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

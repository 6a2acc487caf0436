#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: readiness_input
short_description: (Private) Collect readiness options
version_added: 0.9.0
description:
  - Tests the API key, plans for the standby nodes, and returns the options of M(kmsops.fortanix_dsm.report_readiness)
    that are not settings.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  queried:
    description: The results of M(kmsops.fortanix_dsm.readiness_query).
    type: list
    elements: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: isolation_probe
short_description: (Private) Test whether a host is isolated
version_added: 0.9.0
description:
  - Connects to production's endpoints, and keeps the responses for the next plan.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  endpoints:
    description: The endpoints that the host must not reach.
    type: list
    elements: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

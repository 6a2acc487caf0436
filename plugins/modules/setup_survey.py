#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: setup_survey
short_description: (Private) Survey a host for setup
version_added: 0.9.0
description:
  - Records the programs, files, user and cluster state of the task's host, for M(kmsops.fortanix_dsm.setup_report).
  - Runs on the controller, and may run modules that only read on the task's host.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
- name: Survey a host for setup
  kmsops.fortanix_dsm.setup_survey:
"""

RETURN = r"""
  tests:
    description: The other tests that the host needs, out of V(route), V(pipelining) and V(store).
    returned: success
    type: list
    elements: str
  isolate_host:
    description: The host that runs the commands that isolate nodes.
    returned: success
    type: str
  api_host:
    description: The host that queries the API.
    returned: success
    type: str
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: connection_trial
short_description: (Private) Test a faster connection setting
version_added: 0.9.0
description:
  - Records the Python that runs modules on the host, or whether pipelining works.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  is_pipelined:
    description: Whether the task enables pipelining.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

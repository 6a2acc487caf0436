#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: awx_steps
short_description: (Private) Read the outcome of a workflow's steps
version_added: 0.9.0
description:
  - Queries AWX with the job's credential. The task needs C(no_log), which keeps the token out of the system log.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  workflow_job:
    description: The ID of the running workflow. Without it, nothing is read.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

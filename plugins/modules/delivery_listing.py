#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: delivery_listing
short_description: (Private) List the deliveries of a shipment
version_added: 0.9.0
description:
  - Lets the store list the deliveries, and wait for those that are still growing.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  before_backup:
    description: Whether a backup is about to be started. The store then does not wait, and a healthy member is
      required.
    type: bool
  started:
    description: The result of M(kmsops.fortanix_dsm.backup_run), if a backup was started.
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

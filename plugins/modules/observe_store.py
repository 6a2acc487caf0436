#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: observe_store
short_description: (Private) Observe a backup store
version_added: 0.9.0
description:
  - Reads the store's event log, its backups and the deliveries that it has not shipped, for the plans.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  sources:
    description: The backup sources. By default, those of the inventory.
    type: list
    elements: dict
  reuse_seconds:
    description: The age up to which an earlier result is reused, unless a cluster has changed since.
    type: float
  follows_restore:
    description: Whether the end of a restore has just been recorded.
    type: bool
  lists_deliveries:
    description: Whether to look for backups that have not been shipped. That is the default.
    type: bool
  admits_clients:
    description: Whether the run opens the cluster on the play's host to clients.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

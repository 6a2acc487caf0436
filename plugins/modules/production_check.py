#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: production_check
short_description: (Private) Find the production hosts
version_added: 0.9.0
description:
  - Reads the store's event log, compares it with the inventory, and records which hosts are production. If the hosts
    of other clusters must be queried first, it returns them instead. The result also has the keys of
    M(kmsops.fortanix_dsm.ledger).
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  role:
    description: The role whose needs apply.
    type: str
  if_outdated:
    description: Without a role, the value of C(dsm_if_outdated).
    type: str
  is_told_later:
    description: Whether the playbook itself reports which hosts are production.
    type: bool
  store:
    description: The backup store, to which the task is delegated.
    type: str
  lists_backups:
    description: Whether to fetch the backup list too, which saves a later module call.
    type: bool
  log:
    description: The result of an earlier call, whose event log is used.
    type: dict
  health:
    description: The result of M(kmsops.fortanix_dsm.health_info) for C(probes).
    type: dict
  identities:
    description: The results of M(kmsops.fortanix_dsm.cluster_info) for C(outsiders).
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

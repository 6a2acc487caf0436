#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: shipment_plan
short_description: (Private) Plan a shipment
version_added: 0.9.0
description:
  - Determines the cluster and the sources of a shipment from the members' responses and the store's event log, or
    refuses it.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  members:
    description: The hosts that M(kmsops.fortanix_dsm.member_query) has just queried.
    type: list
    elements: str
  sources:
    description: The directories and buckets to which DSM delivers.
    type: list
    elements: dict
  cluster_id:
    description: The cluster in the store. Defaults to C(dsm_cluster_id).
    type: str
  backup_now:
    description: Whether to start a backup. Defaults to C(dsm_backup_now).
    type: bool
  plan:
    description: The result of M(kmsops.fortanix_dsm.plan) with the goal V(ship), unless the shipment is a step of
      another plan.
    type: dict
  around:
    description: What that other plan knows about the site.
    type: dict
  listed:
    description: The deliveries that the playbook has already listed.
    type: dict
  silent_cluster:
    description: The cluster that made the backups, if its members cannot be queried.
    type: dict
  before_failover:
    description: Whether clients are waiting for a failover.
    type: bool
  is_alone:
    description: Whether only the event log describes the members, as in a timer's job.
    type: bool
  is_repeated:
    description: Whether the role repeats the shipment because it doubts the origin of a backup.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

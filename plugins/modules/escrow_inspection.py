#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: escrow_inspection
short_description: (Private) Plan the storage of the encrypted parts
version_added: 0.9.0
description:
  - Returns which encrypted files to store, and whether C(config.yaml) has to be encrypted again. The task needs
    C(no_log), because the result has a checksum of that file.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  members:
    description: The hosts that may be members.
    type: list
    elements: str
  member:
    description: The healthy member, on which the task runs.
    type: str
  fingerprint:
    description: The fingerprint of the member's cluster.
    type: str
  store:
    description: The backup store.
    type: str
  directory:
    description: The directory for encrypted files.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: source_checksums
short_description: (Private) Compute the checksums of new deliveries
version_added: 0.9.0
description:
  - Records the checksums of the host's new backups for the transfer, or why it has not returned them.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  source:
    description: The delivery host's C(name) and C(address).
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: report_signature
short_description: (Private) Sign a run's reports
version_added: 0.9.0
description:
  - Signs the checksums on the controller, and stores the signature on the task's host, which is the backup store.
  - A failure is only a warning.
options:
  store:
    description: The directory of the backup store.
    type: str
  cluster_id:
    description: The cluster whose event log the signature covers.
    type: str
  checksums:
    description: The checksum of each report, by its name.
    type: dict
attributes:
  diff_mode:
    support: none
  idempotent:
    support: none
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

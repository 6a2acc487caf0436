#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cleaning_proof
short_description: (Private) Require verified copies before a deletion
version_added: 0.9.0
description:
  - Fails unless the store's copy of every backup to delete has just been verified in full.
  - Always runs on the controller.
options:
  verdicts:
    description: The verdicts of M(kmsops.fortanix_dsm.backup_verify).
    type: list
    elements: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cleaning_outcome
short_description: (Private) Record a step in the cleaning of the delivery hosts
version_added: 0.9.0
description:
  - Adds results of M(kmsops.fortanix_dsm.source_clean) to the earlier ones, and summarises them all.
  - Always runs on the controller.
options:
  results:
    description: The results for each directory.
    type: list
    elements: dict
  has_deleted:
    description: Whether the results are those of a deletion, rather than of a search or a comparison.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

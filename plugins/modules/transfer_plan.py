#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: transfer_plan
short_description: (Private) Plan the transfer of a shipment
version_added: 0.9.0
description:
  - Returns the options of M(kmsops.fortanix_dsm.backup_ship), including the checksums and the clock skews.
  - Always runs on the controller.
options:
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

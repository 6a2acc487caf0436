#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: transfer_failure
short_description: (Private) Pass on the failure of a transfer
version_added: 0.9.0
description:
  - Fails with the transfer's reasons. If the run has observed why there are no deliveries, that cause replaces the
    module's advice.
  - Always runs on the controller.
options:
  transfer:
    description: The result of M(kmsops.fortanix_dsm.backup_ship).
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

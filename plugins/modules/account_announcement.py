#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: account_announcement
short_description: (Private) Show how the recovery account will be set up
version_added: 0.9.0
description:
  - Shows the steps and the risks.
  - Always runs on the controller.
options:
  account:
    description: The result of M(kmsops.fortanix_dsm.recovery_account).
    type: dict
  other_steps:
    description: The steps that the delivery test needs.
    type: list
    elements: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

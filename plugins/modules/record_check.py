#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: record_check
short_description: (Private) Report the state of the record of a rehearsal or recovery
version_added: 0.9.0
description:
  - Shows the result of a record that has ended, or warns that the store has no record.
  - Runs on the controller.
options:
  settings:
    description: The result of the C(role_settings) module.
    type: dict
  reported:
    description: The result of the C(drill) module.
    type: dict
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

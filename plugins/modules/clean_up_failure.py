#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: clean_up_failure
short_description: (Private) Describe a rehearsal's failed clean-up
version_added: 0.9.0
description:
  - Adds the failure that a rescue section has caught to the rehearsal's own.
  - Runs on the controller.
options:
  problem:
    description: Why the rehearsal failed.
    type: dict
  host_state:
    description: The state of the DR node according to the latest plan.
    type: str
  has_other_hosts:
    description: Whether spare nodes may take part.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

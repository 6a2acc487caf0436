#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: store_inspection
short_description: (Private) Inspect a backup store's host
version_added: 0.9.0
description:
  - Records the state of the store's directories, Python packages, SSH key and systemd units, and reads its clock.
    Except in check mode, it also tests the file system.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  is_partial:
    description: Whether the run leaves the drop box and the timers as they are.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: watcher_plan
short_description: (Private) Plan the quorum watcher
version_added: 0.9.0
description:
  - Returns the watcher's files and its configuration, or fails if it could not work with these settings.
  - Always runs on the controller.
options:
  endpoints:
    description: The nodes to watch.
    type: list
    elements: dict
  replaced:
    description: The nodes of a former production cluster.
    type: list
    elements: dict
  directory:
    description: The watcher's directory.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

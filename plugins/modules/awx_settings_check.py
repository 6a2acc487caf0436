#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: awx_settings_check
short_description: (Private) Check the settings for AWX
version_added: 0.9.0
description:
  - Fails if a setting, an environment variable or the C(awx.awx) collection is missing or invalid. Does not contact
    AWX.
  - Always runs on the controller.
options:
  kit:
    description: The path of the file that defines the objects.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

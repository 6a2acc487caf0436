#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: answers_file
short_description: (Private) Locate the file for the appliances' answers
version_added: 0.9.0
description:
  - Returns the file's path on the control host, and what the summary says about it.
  - Always runs on the controller.
options:
  name:
    description: The file's name.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
- name: Locate the file for the appliances' answers
  kmsops.fortanix_dsm.answers_file:
"""

RETURN = r"""
path:
  description: The file's path.
  returned: success
  type: str
"""

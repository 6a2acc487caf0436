#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: login_verdict
short_description: (Private) Judge the test of a new delivery login
version_added: 0.9.0
description:
  - Fails if the login cannot deliver, and otherwise shows whether it was tested.
  - Always runs on the controller.
options:
  trial:
    description: The result of M(kmsops.fortanix_dsm.delivery_trial).
    type: dict
  accepted:
    description: The run's overrides.
    type: list
    elements: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

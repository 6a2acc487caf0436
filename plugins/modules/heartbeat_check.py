#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: heartbeat_check
short_description: (Private) Check the heartbeat
version_added: 0.9.0
description:
  - Fails if the heartbeat's URL is unusable, or if the monitor has not accepted the request.
  - Always runs on the controller.
options:
  was_sent:
    description: Whether to check the response instead of the URL.
    type: bool
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: host_discovery
short_description: (Private) Ask a host about its cluster
version_added: 0.9.0
description:
  - Records the host's cluster, whether it has DSM, its API certificate and its backup settings.
  - Runs on the controller, and may run modules that only read on the task's host.
options:
  appliance:
    description: The appliance settings that the hosts have shown.
    type: dict
  config_path:
    description: The C(config.yaml) that was found. Defaults to C(dsm_config_path).
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

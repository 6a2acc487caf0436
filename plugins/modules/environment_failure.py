#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: environment_failure
short_description: (Private) Report why a Python environment was not built
version_added: 0.9.0
description:
  - Fails with the last words of the program that has failed.
  - Always runs on the controller.
options:
  failure:
    description: The failed task's result.
    type: dict
  download_command:
    description: The command that downloads the wheels.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

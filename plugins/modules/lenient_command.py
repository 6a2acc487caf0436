#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: lenient_command
short_description: (Private) Run a non-UTF-8 program
version_added: 0.5.0
description:
  - Runs M(ansible.builtin.command), with the same options and results.
  - Output bytes that are not valid UTF-8 are decoded as Latin-1.
  - With the additional option C(is_change), a role runs the program only while it may make changes. A failure then
    withdraws that permission.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
attributes:
  check_mode:
    support: none
    details: The task is skipped.
  diff_mode:
    support: none
    details: The module cannot determine what a program changes.
  idempotent:
    support: none
    details: The program runs each time.
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The author and attributes shared by all modules, and the action groups that apply to only some modules."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents attributes. No variation may have the name of another fragment, which Ansible would load instead."""

    # Modules that differ override `support` and `details`.
    DOCUMENTATION = r"""
author:
  - The kmsops.fortanix_dsm contributors (@kmsops)
options: {}
attributes:
  check_mode:
    description: Can run in C(check_mode) without changing anything, and predicts C(changed) exactly.
    support: full
  diff_mode:
    description: Returns in C(diff) what changed (or would change in C(check_mode)), without secrets.
    support: full
  idempotent:
    description:
      - When run twice in a row outside C(check_mode) with the same arguments, the second run does not change anything,
        reports C(changed=false), and returns an empty diff.
      - This assumes that the system controlled by the module has not changed in between.
    support: full
"""

    # List it before the fragment itself, because the first value wins.
    READ_ONLY = r"""
options: {}
attributes:
  diff_mode:
    support: N/A
    details: This module is read-only.
"""

    NODE_GROUP = r"""
options: {}
requirements:
  - Python 3.8 or newer on the DSM node
attributes:
  action_group:
    description: Use C(group/kmsops.fortanix_dsm.dsm_node) in C(module_defaults) to set defaults for this module.
    support: full
    membership:
      - kmsops.fortanix_dsm.dsm_node
"""

    STORE_GROUP = r"""
options: {}
attributes:
  action_group:
    description: Use C(group/kmsops.fortanix_dsm.dsm_store) in C(module_defaults) to set defaults for this module.
    support: full
    membership:
      - kmsops.fortanix_dsm.dsm_store
"""

    API_GROUP = r"""
options: {}
attributes:
  action_group:
    description: Use C(group/kmsops.fortanix_dsm.dsm_api) in C(module_defaults) to set defaults for this module.
    support: full
    membership:
      - kmsops.fortanix_dsm.dsm_api
"""

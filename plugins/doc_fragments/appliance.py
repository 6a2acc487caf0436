# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Option with what differs on an appliance from what the collection assumes."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents ``appliance``."""

    DOCUMENTATION = r"""
options:
  appliance:
    description:
      - What differs on this appliance from what the collection assumes, in the format of the variable
        C(dsm_appliance). The playbook C(check_appliance) prints it, and C(docs/reference/appliance.md) lists its keys.
      - An option of the module that has the same meaning as a key wins, unless it has its default.
    type: dict
    default: {}
    version_added: 0.2.0
"""

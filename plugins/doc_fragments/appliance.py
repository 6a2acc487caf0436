# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The option that describes how an appliance differs from the collection's assumptions."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents ``appliance``."""

    DOCUMENTATION = r"""
options:
  appliance:
    description:
      - Settings in which this appliance differs from the collection's assumptions, in the format of the
        C(dsm_appliance) variable. The C(check_appliance) playbook prints a suitable value, and
        C(docs/reference/appliance.md) lists the keys.
      - If a module option and a key have the same meaning, the option takes precedence unless it is set to its default.
    type: dict
    default: {}
    version_added: 0.2.0
"""

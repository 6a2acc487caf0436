# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The option for overriding a refusal."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents ``accept``."""

    DOCUMENTATION = r"""
options:
  accept:
    description:
      - Codes of the refusals to override, for example V(UNVERIFIED). Overrides are recorded in the result.
      - Hard refusals cannot be overridden. For example, they apply if the target is production, is still running,
        belongs to another cluster, is not isolated, or is not a DR host.
    type: list
    elements: str
    default: []
"""

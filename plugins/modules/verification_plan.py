#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: verification_plan
short_description: (Private) Select the checks of a verification
version_added: 0.9.0
description:
  - Returns the options of M(kmsops.fortanix_dsm.backup_verify) that depend on the purpose of the verification.
  - Always runs on the controller.
options:
  store:
    description: The backup store.
    type: str
  cluster_id:
    description: The cluster in the store. Defaults to C(dsm_cluster_id).
    type: str
  purpose:
    description: V(routine) makes all checks, V(restore) omits those of the store as a whole, and V(deletion) ignores
      the settings.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Options that let a module verify that it is running on the intended host before it modifies the node."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents the expected identity of the host. The variation ``role`` is for modules that can destroy data: it adds
    the role in the inventory, and the states of other hosts, which the action plugin collects. ``extra_args`` is for
    modules that run a command of the vendor."""

    DOCUMENTATION = r"""
options:
  confirm:
    description:
      - Hostname of the machine to act on, exactly as C(hostname) prints it there, or in lower case as Kubernetes
        lists it.
      - The module refuses to run if the name does not match. It does not prompt, because a prompt would block scheduled
        jobs.
    type: str
    required: true
  expected_addresses:
    description:
      - Addresses that must all be configured on the host. They are checked again immediately before the first change.
    type: list
    elements: str
    default: []
  expected_serial:
    description:
      - Serial number that the host must have (C(dmidecode -s system-serial-number)). For hardware without a serial
        number, use its UUID (C(dmidecode -s system-uuid)).
      - The check is skipped if the value is omitted or is a placeholder such as V(Default string).
    type: str
  run_id:
    description:
      - Identifier of the rehearsal or recovery run, as used in journals and operation records. Specify the same value
        to resume an interrupted run.
    type: str
"""

    ROLE = r"""
options:
  host_role:
    description:
      - Role of this host according to the inventory.
    type: str
    choices: [production, dr, spare, rollback, retired]
    required: true
  observations:
    description:
      - State reported by other hosts in this play. The module's action plugin sets it from
        M(kmsops.fortanix_dsm.cluster_info) and M(kmsops.fortanix_dsm.ledger) results that are at most two minutes old.
      - Do not set this option in a task. The module refuses to run without its action plugin.
    type: dict
"""

    EXTRA_ARGS = r"""
options:
  extra_args:
    description:
      - Additional arguments for the vendor's command, for DSM versions that require them.
    type: list
    elements: str
    default: []
"""

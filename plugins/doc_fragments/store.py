# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Options for modules that operate on a backup store."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents ``store``. The variations document options that only some of these modules have."""

    DOCUMENTATION = r"""
options:
  store:
    description: Root directory of the backup store, as created by the P(kmsops.fortanix_dsm.backup_store#role) role.
    type: path
    required: true
"""

    CLUSTER = r"""
options:
  cluster_id:
    description: ID of the cluster. Not required if the store contains only one cluster.
    type: str
  fingerprint:
    description: Selects the cluster by the fingerprint of any of its generations, as an alternative to O(cluster_id).
    type: str
"""

    NEW = r"""
options:
  new_cluster:
    description: >-
      Whether to add a cluster to a store that already holds a different cluster. Required only on the first run.
    type: bool
    default: false
"""

    RUN = r"""
options:
  run_id:
    description:
      - Identifier of the run in the store's records.
      - If you repeat a run with the same value, existing records are not written again.
    type: str
    default: ''
"""

    LOCK = r"""
options:
  if_locked:
    description:
      - Private. The behaviour when another run is adding or deleting backups.
      - V(refuse) fails with V(LOCKED). V(look) also fails, except in check mode, where it continues.
      - V(wait) waits for up to an hour. V(queue) also waits, unless another call of this module is already queued.
    type: str
    choices: [refuse, look, wait, queue]
    default: refuse
"""

    PARTS = r"""
options:
  require:
    description:
      - Parts that a backup must have, in addition to its data, to be complete (see M(kmsops.fortanix_dsm.backup_part)).
      - If a required part is missing, the backup is listed as incomplete, fails verification with V(INCOMPLETE) (which
        can be overridden), and does not count as a verified copy. Verification reads each part's newest bundle in full.
    type: list
    elements: str
    choices: [config, secrets]
    default: []
"""

    METRICS = r"""
options:
  metrics:
    description:
      - OpenMetrics file to write, in the textfile directory of a Prometheus node exporter, for example
        C(/var/lib/node_exporter/dsm.prom).
    type: path
"""

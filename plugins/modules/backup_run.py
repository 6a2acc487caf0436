#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_run
short_description: Start a backup, or wait for one
version_added: 0.1.0
description:
  - Runs on a member. Reports when the backup's snapshot started and which nodes were members at that time. You can rely
    on a DR node to decrypt a backup only if the snapshot started while the node was a member. The vendor does not
    document this requirement.
  - Fortanix does not publish the command that starts a backup, so you must specify it in O(argv). The command runs as a
    detached operation, and must not exit before the snapshot has started.
  - With O(mode=now), the module first waits for any running scheduled backup to finish. That backup has an older
    snapshot, and the two backups would be indistinguishable after delivery.
  - A backup consists of one snapshot per node, and all snapshots must use the same database schema. The module
    therefore checks the schema versions (C(nodetool describecluster)) and waits for all nodes to agree before it starts
    a backup. If the schema has changed by the time the command exits, the module discards the backup and starts
    another; with O(mode=cron), it fails instead. Nodes that are down are ignored.
  - The module cannot detect schema changes after it has finished. Do not upgrade the cluster or change keyspaces until
    the backup has arrived.
  - The output of the command is ignored. Use M(kmsops.fortanix_dsm.backup_ship) to check that the backup has arrived.
options:
  mode:
    description:
      - V(now) runs O(argv).
      - V(cron) waits for the next scheduled backup without making changes. The snapshot starts a few seconds after the
        scheduled time, so do not remove members until the backup has arrived.
    type: str
    choices: [now, cron]
    default: now
  argv:
    description: >-
      Command that starts a backup, as a list of arguments. The placeholders C({kubeconfig}) and C({run_id}) are
      expanded.
    type: list
    elements: str
  article:
    description: The vendor's article to refer to in the error message if O(argv) is missing.
    type: str
    default: Fortanix DSM Backup and Restore Using SCP (Password-Based or Passwordless), section on configuring backups
  schedule:
    description: With O(mode=cron), the schedule in UTC. Read from O(config) by default.
    type: str
  scheduled:
    description:
      - Regular expression that matches the CronJob and Job names of scheduled backups. DSM runs backups as Kubernetes
        cron jobs, but the vendor does not document their names.
    type: str
    default: backup
  config:
    description: Path of the C(config.yaml) to read the schedule from.
    type: path
    default: /etc/dsm/config.yaml
  run_id:
    description:
      - Identifier of the run. If a call is interrupted while starting a backup, a second call with the same value
        attaches to that backup.
      - If this option is omitted, the module waits for that backup to finish and then starts a new backup.
    type: str
notes:
  - You can override V(BACKUP_IN_FLIGHT) (a scheduled backup is not finishing), V(SCHEMA_SPLIT) (the nodes still
    disagree about the schema after O(timeout), or at the scheduled time) and V(SCHEMA_CHANGED) (the schema changed
    during the snapshots, and again during the second attempt). Failure to query the database does not cause a refusal.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
attributes:
  diff_mode:
    support: none
    details: Starting a backup does not change any state that could be compared.
  idempotent:
    support: none
    details: Every call starts or waits for a new backup.
seealso:
  - module: kmsops.fortanix_dsm.backup_config
  - module: kmsops.fortanix_dsm.backup_ship
"""

EXAMPLES = r"""
- name: Take a backup while the DR node is a member
  kmsops.fortanix_dsm.backup_run:
    argv: "{{ dsm_backup_now_argv }}"
  register: backup_started

- name: Wait for the next scheduled backup
  kmsops.fortanix_dsm.backup_run:
    mode: cron
    config: /etc/dsm/config.yaml
    timeout: 4000
"""

RETURN = r"""
snapshot_started:
  description: Earliest possible start time of the snapshot (UTC). V(null) in check mode with O(mode=now).
  returned: success
  type: str
  sample: "2026-11-22T00:10:00Z"
snapshot_started_before:
  description: >-
    Latest possible start time of the snapshot (UTC), provided that O(argv) does not exit before the snapshot starts.
    V(null) if unknown.
  returned: success
  type: str
  sample: "2026-11-22T00:10:04Z"
trigger:
  description: What started the backup, V(now) or V(cron).
  returned: success
  type: str
  sample: now
waited_for:
  description: Scheduled backups that the module waited for. In check mode, the scheduled backups that are running.
  returned: success
  type: list
  elements: str
  sample: []
accepted:
  description: Refusals that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
  sample: []
attached:
  description: Whether the backup was already started by an earlier call with the same O(run_id).
  returned: success
  type: bool
schema:
  description:
    - The database schema version on all nodes, before and after the backup. V(null) if a schema refusal was overridden
      or the version is unknown. An unknown version also causes a warning.
    - In check mode, the current version on all nodes.
  returned: success
  type: str
  sample: 2207c2a9-f598-3971-986b-2926e09e239d
discarded:
  description: Start times of backups that this call discarded because the schema changed.
  returned: success
  type: list
  elements: str
  sample: []
members:
  description: Nodes that joined before the snapshot started, and were running members both before and after the backup.
  returned: success
  type: list
  elements: dict
  sample: [{name: fra-dsm1, addresses: [192.0.2.11], host_id: 5d3c3f0e-55a8-4a7e-9d4e-0d1f3c2b1a00}]
fingerprint:
  description: Fingerprint of the cluster.
  returned: success
  type: str
seconds:
  description: Duration in seconds.
  returned: success
  type: float
"""


from ..module_utils._base import module
from ..module_utils._lifecycle.backup_job import BackupTrigger

ARTICLE = "Fortanix DSM Backup and Restore Using SCP (Password-Based or Passwordless), section on configuring backups"
ARGUMENT_SPEC = {
    **module.build_kubeconfig_spec(),
    **module.build_accept_spec(),
    **module.build_appliance_spec(),
    "mode": {"type": "str", "choices": ["now", "cron"], "default": "now"},
    "argv": {"type": "list", "elements": "str"},
    "article": {"type": "str", "default": ARTICLE},
    "schedule": {"type": "str"},
    "scheduled": {"type": "str", "default": "backup"},
    "config": {"type": "path", "default": "/etc/dsm/config.yaml"},
    "run_id": {"type": "str"},
}


def main() -> None:
    module.run_module(ARGUMENT_SPEC, lambda context: BackupTrigger(context).run())


if __name__ == "__main__":
    main()

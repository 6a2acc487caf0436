# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Verify the integrity of stored backups
    description:
      - Reads the backups in full and compares them with their manifests. A backup fails verification if it is
        unreadable or empty, belongs to another cluster, or has a manifest in an unknown format.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Verify the stored backups
        hosts: my_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_verify
    options:
      backup_verify_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      backup_verify_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_verify_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_verify_ids:
        description: IDs of the backups to verify. If empty, all backups are verified.
        type: list
        elements: str
        default: []
      backup_verify_newest:
        description:
          - Whether to verify only the newest backup. Cannot be combined with C(backup_verify_ids) or
            C(backup_verify_slice).
        type: bool
        default: false
      backup_verify_slice:
        description:
          - Fraction of the backups to read in each run, for example C(auto/7).
          - Defaults to the variable C(dsm_verify_slice).
        type: str
      backup_verify_max_age:
        description:
          - Maximum age of the newest backup, in seconds or with a unit. Not checked when 0.
          - Defaults to the variable C(dsm_backup_max_age).
        type: raw
      backup_verify_cron_schedule:
        description:
          - Backup schedule in cron format and UTC.
          - Defaults to the variable C(dsm_backup_schedule), else C(dsm_backup).
        type: str
      backup_verify_grace:
        description:
          - Time allowed for a scheduled backup to reach the backup store, in seconds or with a unit.
          - Defaults to the variable C(dsm_backup_grace).
        type: raw
      backup_verify_max_lag:
        description:
          - Maximum time that a second store may lag behind the first, in seconds or with a unit. Not checked when 0.
          - Defaults to the variable C(dsm_max_lag).
        type: raw
      backup_verify_min_ratio:
        description:
          - Minimum size of the newest backup, as a fraction of the previous backup's size. Not checked when 0.
          - Defaults to the variable C(dsm_backup_min_ratio).
        type: float
      backup_verify_provenance:
        description:
          - C(by_template) requires proof that the newest backup belongs to the cluster. Either your own command or a
            restore can provide this proof.
          - Defaults to the variable C(dsm_backup_provenance).
        type: str
      backup_verify_require:
        description:
          - Parts that a backup must include in addition to its data, for example C(config).
          - Defaults to the variable C(dsm_required_parts).
        type: list
        elements: str
      backup_verify_metrics:
        description:
          - OpenMetrics file to write.
          - Defaults to the variable C(dsm_store_metrics).
        type: str
      backup_verify_report_only:
        description: Whether to report the results without failing.
        type: bool
        default: false
      backup_verify_accept:
        description:
          - Refusals to override. Specify each one exactly as the refusal prints it.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      backup_verify_run_id:
        description:
          - Run ID that is recorded in the journals and the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str

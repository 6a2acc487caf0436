# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Verify the integrity of stored backups
    description:
      - Reads the backups in full and compares them with their manifests. A backup fails verification if it is
        unreadable or empty, belongs to another cluster, or has a manifest in an unknown format.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_backup_schedule): The cron schedule for backups, in UTC.'
      - 'C(dsm_backup_grace): How long after its scheduled time a backup may take to reach the store.'
      - 'C(dsm_backup_max_age): The maximum age of the newest backup.'
      - 'C(dsm_backup_min_ratio): The minimum size of the newest backup, as a fraction of the previous backup''s size.'
      - 'C(dsm_backup_provenance): Set to C(by_template) to require proof of which cluster made the newest backup.'
      - 'C(dsm_verify_slice): The fraction of stored backups to verify in each run.'
      - 'C(dsm_required_parts): The parts that a backup must include in addition to its data, such as C(config).'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_store_metrics): The OpenMetrics file (C(*.prom)) to which the backup store''s metrics are written.'
      - 'C(dsm_max_lag): How far the second store may lag behind the first.'
      - 'C(dsm_accept): The refusals to override, exactly as the error message prints them. It has no effect in the inventory.'
      - 'C(dsm_run_id): The run''s identifier in the journals and the event log. It has no effect in the inventory.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Verify the stored backups
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_verify
    options:
      backup_verify_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      backup_verify_ids:
        description: IDs of the backups to verify. If empty, all backups are verified.
        type: list
        elements: str
        default: []
      backup_verify_newest:
        description:
          - Whether to verify only the newest backup. Cannot be combined with C(backup_verify_ids) or
            C(dsm_verify_slice).
        type: bool
        default: false
      backup_verify_report_only:
        description: Whether to report the results without failing.
        type: bool
        default: false

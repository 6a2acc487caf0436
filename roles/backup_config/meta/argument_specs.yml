# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Configure DSM backups
    description:
      - Sets the sections C(backup) and C(auditBackup) of config.yaml, leaves every other byte unchanged, and applies
        the file with your command.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Configure the backups of production
        hosts: fra-dsm1
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_config
    options:
      backup_config_path:
        description:
          - Path of the C(config.yaml) that the cluster was created with.
          - Defaults to the variable C(dsm_config_path).
        type: str
      backup_config_backup:
        description:
          - Section C(backup) of C(config.yaml), in the format of module C(backup_config).
          - Defaults to the variable C(dsm_backup).
        type: dict
      backup_config_audit_backup:
        description:
          - Section C(auditBackup) of C(config.yaml), in the same format as C(dsm_backup).
          - Defaults to the variable C(dsm_audit_backup).
        type: dict
      backup_config_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      backup_config_apply_argv:
        description:
          - The vendor's command that applies a changed C(config.yaml).
          - Defaults to the variable C(dsm_apply_config_argv).
        type: list
        elements: str
      backup_config_apply:
        description:
          - Whether to apply a changed file to the cluster. Applying replaces its configuration, so this should be true for
            one node only.
        type: bool
        default: true

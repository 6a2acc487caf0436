# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Configure DSM backups
    description:
      - Sets the C(backup) and C(auditBackup) sections of C(config.yaml), then applies the file with the command that
        you supply. The rest of the file is left unchanged.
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
          - Path to the C(config.yaml) file that was used to create the cluster.
          - Defaults to the variable C(dsm_config_path).
        type: str
      backup_config_backup:
        description:
          - The C(backup) section of C(config.yaml), in the format that the C(backup_config) module accepts.
          - Defaults to the variable C(dsm_backup).
        type: dict
      backup_config_audit_backup:
        description:
          - The C(auditBackup) section of C(config.yaml), in the same format as C(dsm_backup).
          - Defaults to the variable C(dsm_audit_backup).
        type: dict
      backup_config_accept:
        description:
          - Refusals to override. Specify each one exactly as the refusal prints it.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      backup_config_apply_argv:
        description:
          - The vendor's command for applying a modified C(config.yaml).
          - Defaults to the variable C(dsm_apply_config_argv).
        type: list
        elements: str
      backup_config_apply:
        description:
          - Whether to apply the modified file to the cluster. Applying the file replaces the cluster's configuration,
            so enable this option on only one node.
        type: bool
        default: true

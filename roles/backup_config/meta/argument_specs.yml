# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Configure DSM backups
    description:
      - Sets the C(backup) and C(auditBackup) sections of C(config.yaml), then applies the file with the command that
        you supply. The rest of the file is left unchanged.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables, beginning with the required ones. Set them in the inventory, on the play or on the role.
      - 'C(dsm_backup) (required): The C(backup) section of C(config.yaml), in the format of the C(backup_config) module.'
      - 'C(dsm_apply_config_argv) (required): The vendor''s command for applying a changed C(config.yaml).'
      - 'C(dsm_backup_sources_group): The inventory group of delivery hosts.'
      - 'C(dsm_config_path): The path of the C(config.yaml) that was used to create the cluster.'
      - 'C(dsm_audit_backup): The C(auditBackup) section of C(config.yaml), in the same format as C(dsm_backup).'
      - 'C(dsm_backup_exclude): File names to ignore on the delivery hosts.'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_store_python): A Python interpreter on the backup store that has paramiko installed.'
      - 'C(dsm_store_key_file): The SSH private key that the backup store uses to pull backups.'
      - 'C(dsm_store_known_hosts): The known hosts file that contains the delivery hosts'' SSH keys.'
      - 'C(dsm_accept): The refusals to override, exactly as the error message prints them. It has no effect in the inventory.'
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
      backup_config_apply:
        description:
          - Whether to apply the modified file to the cluster. Applying the file replaces the cluster's configuration, so enable this option on
            only one node.
          - By default, only the first host that runs the role in each batch applies its file.
        type: bool

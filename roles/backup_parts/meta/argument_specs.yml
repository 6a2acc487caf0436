# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Store encrypted copies of config.yaml and the Kubernetes secrets with the backups
    description:
      - In addition to the data, a recovery requires C(config.yaml). Sites without SGX also require the Kubernetes
        secrets.
      - The role encrypts C(config.yaml) on a member for the specified recipients and copies it to the backup store. A
        secrets bundle that is already encrypted is copied unchanged. The store cannot decrypt either file.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables, beginning with the required ones. Set them in the inventory, on the play or on the role.
      - 'C(dsm_escrow_recipients) (required unless C(dsm_secrets_bundle) is set): The certificates of the recipients who can decrypt the stored copy
        of C(config.yaml).'
      - 'C(dsm_config_path): The path of the C(config.yaml) that was used to create the cluster.'
      - 'C(dsm_kubeconfig): The path of the kubeconfig file on the nodes.'
      - 'C(dsm_secrets_bundle): A file on the controller that contains the encrypted Kubernetes secrets.'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_run_id): The run''s identifier in the journals and the event log. It has no effect in the inventory.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Store an encrypted copy of config.yaml with the backups
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_parts
            vars:
              dsm_escrow_recipients: [keys/first-officer.pem, keys/second-officer.pem]
    options:
      backup_parts_members:
        description:
          - Inventory names of the cluster members. C(config.yaml) is read from the first healthy member. The list may include members that are
            down.
          - Defaults to the production nodes, according to the inventory.
        type: list
        elements: str
      backup_parts_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      backup_parts_directory:
        description: Working directory for encrypted files, on both the member and the backup store.
        type: str
        default: /var/lib/kmsops/escrow

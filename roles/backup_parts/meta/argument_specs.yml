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
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Store an encrypted copy of config.yaml with the backups
        hosts: my_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_parts
            vars:
              backup_parts_members: [fra-dsm1, ams-dsm1, par-dsm1]
              backup_parts_recipients: [keys/first-officer.pem, keys/second-officer.pem]
    options:
      backup_parts_members:
        description:
          - Inventory names of the cluster members. C(config.yaml) is read from the first healthy member. The list may
            include members that are down.
        type: list
        elements: str
        default: []
      backup_parts_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      backup_parts_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_parts_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_parts_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      backup_parts_config_path:
        description:
          - Path to the C(config.yaml) file that was used to create the cluster.
          - Defaults to the variable C(dsm_config_path).
        type: str
      backup_parts_recipients:
        description:
          - Certificates of the recipients who may decrypt the stored copy of C(config.yaml).
          - Defaults to the variable C(dsm_escrow_recipients).
        type: list
        elements: str
      backup_parts_secrets_bundle:
        description:
          - File on the controller that contains the encrypted Kubernetes secrets. It is stored with the backups.
          - Defaults to the variable C(dsm_secrets_bundle).
        type: str
      backup_parts_directory:
        description: Working directory for encrypted files, on both the member and the backup store.
        type: str
        default: /var/lib/kmsops/escrow
      backup_parts_run_id:
        description:
          - Run ID that is recorded in the journals and the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Store encrypted copies of config.yaml and the Kubernetes secrets with the backups
    description:
      - A recovery needs more than the data, namely config.yaml and, at a site without SGX, the Kubernetes secrets.
      - Encrypts config.yaml on a member for the given recipients and copies it to the store. A bundle of secrets that
        is already encrypted is copied unchanged. The store cannot decrypt either.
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
          - Inventory hosts of the cluster members. The first healthy one supplies config.yaml. Members that are down
            may stay in the list.
        type: list
        elements: str
        default: []
      backup_parts_store:
        description:
          - Inventory host of the store.
          - Defaults to the host that the role runs on.
        type: str
      backup_parts_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_parts_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_parts_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      backup_parts_config_path:
        description:
          - Path of the C(config.yaml) that the cluster was created with.
          - Defaults to the variable C(dsm_config_path).
        type: str
      backup_parts_recipients:
        description:
          - Certificates of the people who can decrypt the stored copy of C(config.yaml).
          - Defaults to the variable C(dsm_escrow_recipients).
        type: list
        elements: str
      backup_parts_secrets_bundle:
        description:
          - File on the controller with the encrypted Kubernetes secrets, to store with the backups.
          - Defaults to the variable C(dsm_secrets_bundle).
        type: str
      backup_parts_directory:
        description: Working directory for encrypted files, on the member and on the store.
        type: str
        default: /var/lib/kmsops/escrow
      backup_parts_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str

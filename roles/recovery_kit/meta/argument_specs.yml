# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Build a kit for recovering DSM from a fresh host
    description:
      - Builds a single archive that contains this collection, Ansible, the inventory and the runbook, and stores it
        with the backups. The kit lets you run the playbooks on any host without AWX, Git, DNS or a package index.
      - Run the C(look) entry point on all hosts first to collect their SSH host keys.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_service_name): The host name that clients use to reach DSM.'
      - 'C(dsm_control_host): The host that isolates nodes, redirects clients, sends DSM API requests and stores the files that playbooks write.'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_recovery_kit_password_file): A file on the controller that contains the Ansible Vault password for encrypting the recovery kit''s secrets.'
      - 'C(dsm_recovery_kit_holders): The people who know the vault passwords, and the places where the passwords are kept.'
      - 'C(dsm_recovery_kit_directory): A directory on C(dsm_control_host) to which the recovery kit is also copied.'
      - 'C(dsm_recovery_kit_pythons): The Python versions that the recovery kit must support.'
      - 'C(dsm_recovery_kit_machines): The processor architectures that the recovery kit must support, such as C(x86_64) and C(aarch64).'
      - 'C(dsm_recovery_kit_wheelhouse): A directory of Python wheels for the recovery kit, for a controller that cannot reach a package index.'
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Build the recovery kit
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.recovery_kit
            vars:
              dsm_recovery_kit_password_file: kit-password
    options:
      recovery_kit_production:
        description:
          - Inventory names of the current production members.
          - Defaults to the production nodes, according to the inventory.
        type: list
        elements: str
      recovery_kit_dr_nodes:
        description:
          - Inventory names of the DR nodes. The commands in the kit use the first node.
          - Defaults to the DR nodes, according to the inventory.
        type: list
        elements: str
      recovery_kit_spare_nodes:
        description:
          - Inventory hosts that can join a restored cluster.
          - Defaults to the spare nodes, according to the inventory.
        type: list
        elements: str
      recovery_kit_sources:
        description:
          - Inventory names of the delivery hosts.
          - Defaults to the delivery hosts, according to the inventory.
        type: list
        elements: str
      recovery_kit_stores:
        description:
          - Inventory names of the backup stores.
          - Defaults to O(recovery_kit_store) and the inventory's stores.
        type: list
        elements: str
      recovery_kit_store:
        description:
          - Inventory name of the backup store that holds the kit.
          - Defaults to the host that the role runs on.
        type: str
      recovery_kit_keep:
        description: Number of most recent kits to keep.
        type: int
        default: 3
  look:
    short_description: Collect a host's connection details
    description:
      - Reads a host's SSH host keys and Ansible connection options. Makes no changes.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    options: {}

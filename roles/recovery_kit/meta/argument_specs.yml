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
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Read how the hosts are reached
        hosts: my_dr_nodes:my_store
        gather_facts: false
        tasks:
          - name: Read the SSH host keys
            ansible.builtin.include_role:
              name: kmsops.fortanix_dsm.recovery_kit
              tasks_from: look.yml

      - name: Build the recovery kit
        hosts: my_store
        gather_facts: false
        tasks:
          - name: Build the recovery kit and keep it in the store
            ansible.builtin.include_role:
              name: kmsops.fortanix_dsm.recovery_kit
            vars:
              recovery_kit_dr_nodes: "{{ groups.my_dr_nodes }}"
              recovery_kit_password_file: kit-password
    options:
      recovery_kit_production:
        description:
          - Inventory names of the current production members.
        type: list
        elements: str
        default: []
      recovery_kit_dr_nodes:
        description:
          - Inventory names of the DR nodes. The commands in the kit use the first node.
        type: list
        elements: str
        default: []
      recovery_kit_spare_nodes:
        description:
          - Inventory hosts that can join a restored cluster.
        type: list
        elements: str
        default: []
      recovery_kit_sources:
        description:
          - Inventory names of the delivery hosts.
        type: list
        elements: str
        default: []
      recovery_kit_stores:
        description:
          - Inventory names of the backup stores.
          - Defaults to O(recovery_kit_store).
        type: list
        elements: str
      recovery_kit_store:
        description:
          - Inventory name of the backup store that holds the kit.
          - Defaults to the host that the role runs on.
        type: str
      recovery_kit_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      recovery_kit_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      recovery_kit_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      recovery_kit_keep:
        description: Number of most recent kits to keep.
        type: int
        default: 3
      recovery_kit_control_host:
        description:
          - Host that isolates nodes, redirects clients, sends requests to the DSM API and holds the files that
            playbooks write.
          - Defaults to the variable C(dsm_control_host).
        type: str
      recovery_kit_directory:
        description:
          - Directory on C(dsm_control_host) to which the recovery kit is also copied.
          - Defaults to the variable C(dsm_recovery_kit_directory).
        type: str
      recovery_kit_password_file:
        description:
          - File on the controller that contains the Ansible Vault password for encrypting secrets in the recovery kit.
          - Defaults to the variable C(dsm_recovery_kit_password_file).
        type: str
      recovery_kit_holders:
        description:
          - A note of who knows the vault passwords and where the passwords are kept.
          - Defaults to the variable C(dsm_recovery_kit_holders).
        type: list
        elements: str
      recovery_kit_pythons:
        description:
          - Python versions that the recovery kit must support.
          - Defaults to the variable C(dsm_recovery_kit_pythons).
        type: list
        elements: str
      recovery_kit_machines:
        description:
          - Processor architectures that the recovery kit must support, for example C(x86_64) and C(aarch64).
          - Defaults to the variable C(dsm_recovery_kit_machines).
        type: list
        elements: str
      recovery_kit_wheelhouse:
        description:
          - Directory that contains the Python wheels for the recovery kit. Use this option if the controller cannot
            reach a package index.
          - Defaults to the variable C(dsm_recovery_kit_wheelhouse).
        type: str
  look:
    short_description: Collect a host's connection details
    description:
      - Reads a host's SSH host keys and Ansible connection options. Makes no changes.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    options: {}

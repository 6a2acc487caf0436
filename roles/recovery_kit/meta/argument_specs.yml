# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Build a kit that recovers DSM from a fresh host
    description:
      - Builds one archive with this collection, Ansible, the inventory and the runbook, and keeps it in the store beside the
        backups. With it, the playbooks run on any host without AWX, Git, DNS or a package index.
      - Entry point C(look) must have run on all hosts before, for their SSH host keys.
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
          - Inventory hosts that are production now.
        type: list
        elements: str
        default: []
      recovery_kit_dr_nodes:
        description:
          - Inventory hosts that are DR nodes. The commands in the kit name the first one.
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
          - Inventory hosts that DSM delivers backups to.
        type: list
        elements: str
        default: []
      recovery_kit_stores:
        description:
          - Inventory hosts with backup stores.
          - By default, O(recovery_kit_store).
        type: list
        elements: str
      recovery_kit_store:
        description:
          - Inventory host of the store that keeps the kit.
          - By default, the host that the role runs on.
        type: str
      recovery_kit_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      recovery_kit_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      recovery_kit_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      recovery_kit_keep:
        description: Number of newest kits to keep.
        type: int
        default: 3
      recovery_kit_control_host:
        description:
          - Host that isolates nodes, redirects clients, sends requests to the DSM API, and keeps the files of playbooks.
          - Defaults to the variable C(dsm_control_host).
        type: str
      recovery_kit_directory:
        description:
          - Directory on C(dsm_control_host) that gets a copy of the recovery kit.
          - Defaults to the variable C(dsm_recovery_kit_directory).
        type: str
      recovery_kit_password_file:
        description:
          - File on the controller with the Ansible vault password that encrypts secrets in the recovery kit.
          - Defaults to the variable C(dsm_recovery_kit_password_file).
        type: str
      recovery_kit_holders:
        description:
          - Who knows the vault passwords and where they are kept.
          - Defaults to the variable C(dsm_recovery_kit_holders).
        type: list
        elements: str
      recovery_kit_pythons:
        description:
          - Python versions that the recovery kit runs on.
          - Defaults to the variable C(dsm_recovery_kit_pythons).
        type: list
        elements: str
      recovery_kit_machines:
        description:
          - Processor architectures that the recovery kit runs on, for example C(x86_64) and C(aarch64).
          - Defaults to the variable C(dsm_recovery_kit_machines).
        type: list
        elements: str
      recovery_kit_wheelhouse:
        description:
          - Directory with the Python wheels of the recovery kit, for a controller without a package index.
          - Defaults to the variable C(dsm_recovery_kit_wheelhouse).
        type: str
  look:
    short_description: Read how a host is reached
    description:
      - Reads the SSH host keys of a host and the options with which Ansible connects to it. Changes nothing.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    options: {}

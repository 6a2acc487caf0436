# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: (Private) Carry out the plan that leads to a goal
    description: Observes, plans and carries out the next step, until nothing is missing.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Prepare oor-dsm1
        hosts: oor-dsm1
        gather_facts: false
        tasks:
          - name: Carry out the plan
            ansible.builtin.include_role:
              name: kmsops.fortanix_dsm.carry_out
            vars:
              carry_out_goal: {goal: prepare}
              carry_out_confirm: oor-dsm1
              carry_out_preflight: {confirm: true}
    options:
      carry_out_goal: {type: dict, required: true, description: Options of module C(kmsops.fortanix_dsm.plan).}
      carry_out_entry:
        description: Role that people use. Its options that stand for a variable, or for an option of this role, win over them.
        type: str
        default: ''
      carry_out_hosts: {type: list, elements: str, default: [], description: Hosts to ask besides the nodes of the inventory.}
      carry_out_store: {type: str, description: Inventory host of the store.}
      carry_out_store_datacenter: {type: str, description: Data centre of the store. Its C(dsm_datacenter) if not set.}
      carry_out_production: {type: list, elements: dict, description: Nodes of production besides those that the hosts and the store name.}
      carry_out_report_host:
        description:
          - Host that isolates nodes, redirects clients, sends requests to the DSM API, and keeps the files of playbooks.
          - Defaults to the variable C(dsm_control_host).
        type: str
      carry_out_sources: {type: list, elements: dict, description: Directories that production delivers its backups to.}
      carry_out_preflight:
        description: >-
          Checks of the request: C(confirm), C(hosts), C(standby), C(datacenters) and C(checks), which role C(preflight) documents.
        type: dict
        default: {}
      carry_out_confirm:
        description:
          - Host that may be wiped in this run.
          - Defaults to the variable C(dsm_confirm).
        type: str
      carry_out_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      carry_out_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
      carry_out_problem: {type: str, description: "Why the run has failed. With it, even if it is empty, the record of the run ends."}
      carry_out_staging: {type: path, default: /var/lib/kmsops-staging, description: Directory for backups on the node.}
      carry_out_host_key_file: {type: path, default: /etc/ssh/ssh_host_ed25519_key.pub, description: Public SSH host key of the node.}
      carry_out_forbidden_paths: {type: list, elements: path, description: Directories that backups are never copied to.}
      carry_out_prove_timeout: {type: raw, default: 300, description: "Time for the sign-in to the restored cluster, in seconds or with a unit."}
      carry_out_isolate_become: {type: bool, default: false, description: Whether the commands that isolate a node run as root.}
      carry_out_join_timeout: {type: raw, default: 3600, description: "Time for a join, in seconds or with a unit."}
      carry_out_remove_timeout: {type: raw, default: 1800, description: "Time for a removal, in seconds or with a unit."}
      carry_out_minimum_size: {type: int, default: 3, description: Number of members that production keeps when a node leaves.}
      carry_out_backup_wait: {type: raw, default: 3600, description: "Time for a backup to be delivered, in seconds or with a unit."}
      carry_out_push_address: {type: str, description: Address at which the store reaches the node. C(ansible_host) if not set.}
      carry_out_push_port: {type: int, description: SSH port at which the store reaches the node. C(ansible_port) if not set.}
      carry_out_push_user: {type: str, default: '', description: SSH user with which the store reaches the node.}
      carry_out_port: {type: int, default: 443, description: Port of the service.}
      carry_out_timeout: {type: raw, default: 120, description: "Time for the service name to point to the recovery, in seconds or with a unit."}

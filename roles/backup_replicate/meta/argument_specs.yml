# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Replicate backups to a second store and repair damaged copies
    description:
      - Pulls the backups that the other store has and this one lacks, verifies every byte, and replaces copies that
        failed verification.
      - The other store only needs to allow reading. Backups that it deletes are kept here.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Replicate backups to a second store
        hosts: my_second_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_replicate
            vars:
              backup_replicate_other: {name: oor-store, address: 203.0.113.50, user: root, path: /srv/dsm-store}
    options:
      backup_replicate_other:
        description:
          - The store to replicate from. C(name) is its display name, C(address), C(port) and C(user) are for the SSH
            connection, and C(path) is the root directory of the store there. Without C(address), C(path) is a directory
            on this host.
        type: dict
        required: true
      backup_replicate_state:
        description:
          - C(replicated) copies missing backups and repairs damaged ones, C(repaired) only repairs.
          - Defaults to the variable C(dsm_replicate_state).
        type: str
      backup_replicate_store:
        description:
          - Inventory host of the store to replicate to.
          - Defaults to the host that the role runs on.
        type: str
      backup_replicate_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_replicate_store_python:
        description:
          - Python interpreter on the store that has paramiko.
          - Defaults to the variable C(dsm_store_python).
        type: str
      backup_replicate_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_replicate_new_cluster:
        description: Whether this store may receive backups of a second cluster.
        type: bool
        default: false
      backup_replicate_key_file:
        description:
          - SSH private key that the store pulls with.
          - Defaults to the variable C(dsm_store_key_file).
        type: str
      backup_replicate_known_hosts:
        description: Known hosts file with the host key of the other store.
        type: str
        default: /etc/kmsops/other_known_hosts
      backup_replicate_workers:
        description: Maximum number of parallel connections.
        type: int
        default: 8
      backup_replicate_rate_limit:
        description:
          - Maximum transfer rate in bytes per second.
          - With C(0), there is no limit unless the variable C(dsm_bandwidth_limit) sets one.
        type: int
        default: 0
      backup_replicate_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      backup_replicate_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str

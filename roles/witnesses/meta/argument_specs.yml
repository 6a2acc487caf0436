# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: (Building block) Gather the state of the cluster and read the event log
    description:
      - Queries every member separately for the state of the cluster, reads the event log of the store, and selects the
        first healthy member. Members that do not respond are reported as such.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Gather the cluster state from the members
        ansible.builtin.include_role:
          name: kmsops.fortanix_dsm.witnesses
        vars:
          witnesses_members: [fra-dsm1, ams-dsm1, par-dsm1]
          witnesses_store: oor-store
    options:
      witnesses_members:
        description:
          - Inventory hosts of the cluster members. Members that are down may stay in the list; they are reported as
            down.
        type: list
        elements: str
        default: []
      witnesses_clusters:
        description: Fingerprints of the clusters whose members are considered. Any cluster when empty.
        type: list
        elements: str
        default: []
      witnesses_one_is_enough:
        description:
          - Query the members only until one describes a healthy cluster. Recent results of the others are still used.
        type: bool
        default: false
      witnesses_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      witnesses_timeout:
        description: Time to wait for the state of one member, in seconds or with a unit.
        type: raw
        default: 60
      witnesses_connect_timeout:
        description:
          - SSH connection timeout for an unreachable member, in seconds or with a unit. Unreachable members are tried one at a time.
        type: raw
        default: 5
      witnesses_node_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the nodes.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      witnesses_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      witnesses_store:
        description: Inventory host of the store. The event log is not read when empty.
        type: str
        default: ''
      witnesses_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      witnesses_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      witnesses_run_id: {type: str, description: Deprecated. Has no effect. The role records nothing.}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Rehearse the recovery while production is running
    description:
      - Restores a backup on the isolated DR node without opening it to clients, checks the canary keys, wipes the node
        again even if the rehearsal fails, and checks that production has not changed.
      - A successful rehearsal proves that this node can decrypt this backup.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Rehearse the recovery
        hosts: oor-dsm1
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.rehearsal
            vars:
              rehearsal_members: [fra-dsm1, ams-dsm1, par-dsm1]
              rehearsal_store: oor-store
              rehearsal_allowed: true
              rehearsal_confirm: oor-dsm1
    options:
      rehearsal_members:
        description:
          - Inventory hosts of the cluster members. Members that are down may stay in the list; they are reported as
            down.
        type: list
        elements: str
        default: []
      rehearsal_hosts:
        description: Inventory hosts that are DR nodes. Other hosts are refused.
        type: list
        elements: str
        default: []
      rehearsal_standby:
        description:
          - Number of standby nodes, DR nodes and spares together. Used to warn when there are fewer than three.
            Negative values disable the warning.
        type: int
        default: -1
      rehearsal_store:
        description: Inventory host of the store.
        type: str
        default: ''
      rehearsal_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      rehearsal_confirm:
        description:
          - Confirms scheduled rehearsals, like C(dsm_confirm).
          - Defaults to the variable C(dsm_rehearsal_host), else C(dsm_confirm).
        type: str
      rehearsal_allowed:
        description:
          - C(true), if rehearsals may start a working copy of the production keys on the DR node.
          - Defaults to the variable C(dsm_rehearsal_allowed).
        type: bool
      rehearsal_name:
        description:
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      rehearsal_address:
        description:
          - Address of the node in the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      rehearsal_serial:
        description:
          - Serial number that the host must have. Not checked when empty.
          - Defaults to the variable C(dsm_serial).
        type: str
      rehearsal_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      rehearsal_node_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the nodes.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      rehearsal_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      rehearsal_production_endpoints:
        description: Nodes of production that the DR node must not reach, besides those that the hosts and the store name.
        type: list
        elements: dict
        options:
          name: {type: str, description: Name of the node.}
          address: {type: str, required: true, description: Address of the node.}
          port: {type: int, default: 443, description: Port of the DSM API.}
        default: []
      rehearsal_forbidden_paths:
        description:
          - Paths that production delivers its backups to. The configuration of the new cluster must not contain any of
            them.
        type: list
        elements: str
        default: []
      rehearsal_staging:
        description: Directory on the node that the backup is copied to. The copy is deleted after the rehearsal.
        type: str
        default: /var/lib/kmsops-staging
      rehearsal_unisolate_argv:
        description:
          - Your command that lifts the isolation.
          - Defaults to the variable C(dsm_unisolate_argv).
        type: list
        elements: str
      rehearsal_isolate_host:
        description:
          - Host on which the isolation commands run.
          - Defaults to the variable C(dsm_isolate_host), else C(dsm_control_host).
        type: str
      rehearsal_isolate_become:
        description: Whether to run the isolation commands with C(become).
        type: bool
        default: false
      rehearsal_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
      rehearsal_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str

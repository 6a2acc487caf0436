# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Rehearse the recovery while production is running
    description:
      - Restores a backup on the isolated DR node without opening it to clients, checks the canary keys, wipes the node
        again even if the rehearsal fails, and checks that production has not changed.
      - A successful rehearsal proves that this node can open this backup.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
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
      rehearsal_store_path: {type: str, description: Taken from C(dsm_store_path).}
      rehearsal_confirm: {type: str, description: Taken from C(dsm_rehearsal_host) or C(dsm_confirm).}
      rehearsal_allowed: {type: bool, description: Taken from C(dsm_rehearsal_allowed).}
      rehearsal_name: {type: str, description: Taken from C(dsm_node_name).}
      rehearsal_address: {type: str, description: Taken from C(dsm_address).}
      rehearsal_serial: {type: str, description: Taken from C(dsm_serial).}
      rehearsal_kubeconfig: {type: str, description: Taken from C(dsm_kubeconfig).}
      rehearsal_node_api_ca: {type: str, description: Taken from C(dsm_node_api_ca).}
      rehearsal_service_name: {type: str, description: Taken from C(dsm_service_name).}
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
      rehearsal_unisolate_argv: {type: list, elements: str, description: Taken from C(dsm_unisolate_argv).}
      rehearsal_isolate_host: {type: str, description: Taken from C(dsm_isolate_host) or C(dsm_control_host).}
      rehearsal_isolate_become:
        description: Whether to run the isolation commands with C(become).
        type: bool
        default: false
      rehearsal_run_id: {type: str, description: Taken from C(dsm_run_id).}
      rehearsal_accept: {type: list, elements: str, description: Taken from C(dsm_accept).}

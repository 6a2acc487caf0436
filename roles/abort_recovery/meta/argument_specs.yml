# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Cancel a recovery after a false alarm
    description:
      - For a false alarm, when production is back and the restored cluster was never opened to clients. Records in the
        event log that the recovery was cancelled, wipes all nodes of the restored cluster, and lifts the isolation. Its
        nodes are available as DR nodes again.
      - Refuses unless production responds with a quorum, the service name points to no node of the restored cluster, and
        a named person confirms that no client wrote to it. Checks every node before it wipes the first one.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Cancel the recovery
        hosts: oor-dsm1
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.abort_recovery
            vars:
              abort_recovery_members: [fra-dsm1, ams-dsm1, par-dsm1]
              abort_recovery_hosts: [oor-dsm1, oor-dsm2]
              abort_recovery_store: oor-store
              abort_recovery_confirm: oor-dsm1
              abort_recovery_attested_by: Ada Example
    options:
      abort_recovery_members:
        description: Inventory hosts of the production members.
        type: list
        elements: str
        default: []
      abort_recovery_hosts:
        description: Inventory hosts that may belong to the restored cluster (DR nodes and spares).
        type: list
        elements: str
        default: []
      abort_recovery_store:
        description: Inventory host of the store.
        type: str
        default: ''
      abort_recovery_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      abort_recovery_confirm:
        description:
          - Host that may be wiped in this run.
          - Defaults to the variable C(dsm_confirm).
        type: str
      abort_recovery_attested_by:
        description:
          - Name of the person who confirms that the data of a recovery or of a former production can be wiped.
          - Defaults to the variable C(dsm_attested_by).
        type: str
      abort_recovery_name:
        description:
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      abort_recovery_address:
        description:
          - Address of the node in the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      abort_recovery_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      abort_recovery_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      abort_recovery_service_address:
        description:
          - Address of C(dsm_service_name).
          - Defaults to the variable C(dsm_service_address).
        type: str
      abort_recovery_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
      abort_recovery_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the controller.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      abort_recovery_api_key:
        description:
          - API key of the DSM app that owns the canary keys. With it, a load balancer that points to the restored cluster
            is found.
          - Defaults to the variable C(dsm_api_key).
        type: str
        no_log: true
      abort_recovery_canary:
        description:
          - Name of the canary keys.
          - Defaults to the variable C(dsm_canary_name).
        type: str
      abort_recovery_unisolate_argv:
        description:
          - Your command that lifts the isolation.
          - Defaults to the variable C(dsm_unisolate_argv).
        type: list
        elements: str
      abort_recovery_isolate_host:
        description:
          - Host on which the isolation commands run.
          - Defaults to the variable C(dsm_isolate_host), else C(dsm_control_host).
        type: str
      abort_recovery_isolate_become:
        description: Whether to run the isolation commands with C(become).
        type: bool
        default: false
      abort_recovery_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
      abort_recovery_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str

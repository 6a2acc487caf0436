# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Cancel a recovery after a false alarm
    description:
      - Use this role after a false alarm, when production is running again and clients have never been redirected to
        the restored cluster. The role records the cancellation in the event log, wipes all nodes of the restored
        cluster and removes their network isolation. The nodes can then be used as DR nodes again.
      - The role refuses to run unless production responds with a quorum, the service name does not point to the
        restored cluster, and a named operator confirms that no client has written to that cluster. Every node is
        checked before any node is wiped.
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
        description: Inventory names of the production members.
        type: list
        elements: str
        default: []
      abort_recovery_hosts:
        description: Inventory hosts that may belong to the restored cluster (DR nodes and spare nodes).
        type: list
        elements: str
        default: []
      abort_recovery_store:
        description: Inventory name of the backup store.
        type: str
        default: ''
      abort_recovery_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      abort_recovery_confirm:
        description:
          - Host that may be wiped in this run.
          - Defaults to the variable C(dsm_confirm).
        type: str
      abort_recovery_attested_by:
        description:
          - Name of the operator who confirms that the data on a restored cluster or former production cluster may be
            wiped.
          - Defaults to the variable C(dsm_attested_by).
        type: str
      abort_recovery_name:
        description:
          - Kubernetes node name.
          - Defaults to the variable C(dsm_node_name).
        type: str
      abort_recovery_address:
        description:
          - The node's address on the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      abort_recovery_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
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
          - CA file on the controller that is used to verify the DSM API certificates.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      abort_recovery_api_key:
        description:
          - API key of the DSM app that owns the canary keys. The key lets the role detect a load balancer that points
            to the restored cluster.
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
          - Command that removes the network isolation.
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
          - Run ID that is recorded in the journals and the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
      abort_recovery_accept:
        description:
          - Refusals to override. Specify each one exactly as the refusal prints it.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str

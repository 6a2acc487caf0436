# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Redirect clients to the restored cluster
    description:
      - Refuses while any node of the old production responds, lifts the isolation of the node, runs your steps (DNS,
        load balancer, address, certificate), and checks through the service name that the restored keys work.
      - Once a person has accepted the restored cluster, enables its backups and ships the first one to the store. The
        event log records the evidence and the name of that person.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    options:
      open_service_steps:
        description:
          - Steps that redirect clients to the restored cluster, in order. Each has C(argv) or C(tasks).
          - Taken from C(dsm_open_service_steps).
        type: list
        elements: dict
        options:
          name:
            description: Name of the step. A command needs one.
            type: str
          tasks:
            description: A file with Ansible tasks, or V(nsupdate), V(haproxy), V(route53) or V(by_hand).
            type: str
            version_added: 0.3.0
          settings:
            description: What that file gets as C(dsm_step.settings).
            type: dict
            no_log: true
            version_added: 0.3.0
          argv:
            description: Command as a list of arguments.
            type: list
            elements: str
          become:
            description: Whether to run the command with C(become).
            type: bool
            default: false
      open_service_host: {type: str, description: Taken from C(dsm_open_service_host) or C(dsm_control_host).}
      open_service_unisolate_argv: {type: list, elements: str, description: Taken from C(dsm_unisolate_argv).}
      open_service_isolate_host: {type: str, description: Taken from C(dsm_isolate_host) or C(dsm_control_host).}
      open_service_isolate_become:
        description: Whether to run the isolation commands with C(become).
        type: bool
        default: false
      open_service_client_host: {type: str, description: Taken from C(dsm_client_host).}
      open_service_name: {type: str, description: Taken from C(dsm_service_name).}
      open_service_address: {type: str, description: Taken from C(dsm_service_address).}
      open_service_port:
        description: Port of the service.
        type: int
        default: 443
      open_service_production:
        description:
          - Nodes of the old production, besides those that the hosts and the store name, each with C(address), C(name) and C(port). The
            role refuses while one of them responds.
        type: list
        elements: dict
        default: []
      open_service_api_host: {type: str, description: Taken from C(dsm_api_host) or C(dsm_control_host).}
      open_service_api_ca: {type: str, description: Taken from C(dsm_api_ca).}
      open_service_api_key:
        description:
          - API key of the DSM app that owns the canary keys.
          - Taken from C(dsm_api_key).
        type: str
        no_log: true
      open_service_canary: {type: str, description: Taken from C(dsm_canary_name).}
      open_service_confirm: {type: str, description: Taken from C(dsm_confirm).}
      open_service_host_name: {type: str, description: Taken from C(dsm_node_name).}
      open_service_timeout:
        description: Time to wait until the service name points to the restored cluster, in seconds.
        type: int
        default: 120
      open_service_kubeconfig: {type: str, description: Taken from C(dsm_kubeconfig).}
      open_service_node_address: {type: str, description: Taken from C(dsm_address).}
      open_service_node_api_ca: {type: str, description: Taken from C(dsm_node_api_ca).}
      open_service_store:
        description: Inventory host of the store.
        type: str
        default: ''
      open_service_store_path: {type: str, description: Taken from C(dsm_store_path).}
      open_service_cluster_id: {type: str, description: Taken from C(dsm_cluster_id).}
      open_service_fence_attested:
        description:
          - Statement by a person that the old production is stopped. Required if no node of it can be probed. It does
            not override a node that responds.
          - Taken from C(dsm_fence_attested).
        type: dict
        options:
          by:
            description: Name of the person.
            type: str
          reason:
            description: How this person knows that production is stopped.
            type: str
      open_service_accepted_by: {type: str, description: Taken from C(dsm_accepted_by).}
      open_service_members:
        description:
          - Inventory hosts that may belong to the restored cluster (DR nodes and spares). The role refuses while one of
            them may serve clients with another cluster.
        type: list
        elements: str
        default: []
      open_service_config_path: {type: str, description: Taken from C(dsm_config_path).}
      open_service_backup: {type: dict, description: Taken from C(dsm_recovery_backup) or C(dsm_backup).}
      open_service_audit_backup: {type: dict, description: Taken from C(dsm_recovery_audit_backup).}
      open_service_backup_sources: {type: list, elements: dict, description: Taken from C(dsm_recovery_sources).}
      open_service_apply_config_argv: {type: list, elements: str, description: Taken from C(dsm_apply_config_argv).}
      open_service_backup_now_argv: {type: list, elements: str, description: Taken from C(dsm_backup_now_argv).}
      open_service_accept: {type: list, elements: str, description: Taken from C(dsm_accept).}
      open_service_run_id: {type: str, description: Taken from C(dsm_run_id).}

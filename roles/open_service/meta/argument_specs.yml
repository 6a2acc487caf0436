# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Redirect clients to the restored cluster
    description:
      - Removes the node's network isolation, runs your redirection steps (DNS, load balancer, address, certificate),
        and tests the restored keys through the service name. The role refuses to run while any former production node
        is responding.
      - After an operator has approved the restored cluster, the role enables its backups and ships the first backup to
        the backup store. The event log records the evidence and the operator's name.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Redirect clients to the restored cluster
        hosts: oor-dsm1
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.open_service
            vars:
              open_service_confirm: oor-dsm1
              open_service_store: oor-store
              open_service_members: [oor-dsm1, oor-dsm2, oor-dsm3]
              open_service_production: [{name: fra-dsm1, address: 192.0.2.11, port: 443}]
              open_service_accepted_by: Ada Example
              open_service_steps:
                - {name: move the service address, argv: [/opt/site/move-vip, oor-dsm1]}
    options:
      open_service_steps:
        description:
          - Steps that redirect clients to the restored cluster, in order. Each step specifies either C(argv) or
            C(tasks).
          - Defaults to the variable C(dsm_open_service_steps).
        type: list
        elements: dict
        options:
          name:
            description: Name of the step. Required for commands.
            type: str
          tasks:
            description: An Ansible task file, or one of V(nsupdate), V(haproxy), V(route53) and V(by_hand).
            type: str
            version_added: 0.3.0
          settings:
            description: Settings that are passed to the task file as C(dsm_step.settings).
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
      open_service_host:
        description:
          - Host on which the commands in C(dsm_open_service_steps) run.
          - Defaults to the variable C(dsm_open_service_host), else C(dsm_control_host).
        type: str
      open_service_unisolate_argv:
        description:
          - Command that removes the network isolation.
          - Defaults to the variable C(dsm_unisolate_argv).
        type: list
        elements: str
      open_service_isolate_host:
        description:
          - Host on which the isolation commands run.
          - Defaults to the variable C(dsm_isolate_host), else C(dsm_control_host).
        type: str
      open_service_isolate_become:
        description: Whether to run the isolation commands with C(become).
        type: bool
        default: false
      open_service_client_host:
        description:
          - Host that connects to DSM in the same way as clients.
          - Defaults to the variable C(dsm_client_host).
        type: str
      open_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      open_service_address:
        description:
          - Address of C(dsm_service_name).
          - Defaults to the variable C(dsm_service_address).
        type: str
      open_service_port:
        description: Service port.
        type: int
        default: 443
      open_service_production:
        description:
          - Former production nodes in addition to those reported by the hosts and the backup store. Each entry has
            C(address), C(name) and C(port). The role refuses to run while any of these nodes is responding.
        type: list
        elements: dict
        default: []
      open_service_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
      open_service_api_ca:
        description:
          - CA file on the controller that is used to verify the DSM API certificates.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      open_service_api_key:
        description:
          - API key of the DSM app that owns the canary keys.
          - Defaults to the variable C(dsm_api_key).
        type: str
        no_log: true
      open_service_canary:
        description:
          - Name of the canary keys.
          - Defaults to the variable C(dsm_canary_name).
        type: str
      open_service_confirm:
        description:
          - Host that may be wiped in this run.
          - Defaults to the variable C(dsm_confirm).
        type: str
      open_service_host_name:
        description:
          - Kubernetes node name.
          - Defaults to the variable C(dsm_node_name).
        type: str
      open_service_timeout:
        description: How long to wait for the service name to point to the restored cluster, in seconds or with a unit.
        type: raw
        default: 120
      open_service_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      open_service_node_address:
        description:
          - The node's address on the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      open_service_node_api_ca:
        description:
          - CA file on the nodes that is used to verify the DSM API certificates.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      open_service_store:
        description: Inventory name of the backup store.
        type: str
        default: ''
      open_service_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      open_service_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      open_service_fence_attested:
        description:
          - An operator's statement that the former production cluster has been stopped. Required if none of its nodes
            can be probed. The role still refuses to run if a node is responding.
          - Defaults to the variable C(dsm_fence_attested).
        type: dict
        options:
          by:
            description: The operator's name.
            type: str
          reason:
            description: How the operator knows that production has been stopped.
            type: str
      open_service_accepted_by:
        description:
          - Name of the operator who approves the restored cluster as production.
          - Defaults to the variable C(dsm_accepted_by).
        type: str
      open_service_members:
        description:
          - Inventory hosts that may belong to the restored cluster (DR nodes and spare nodes). The role refuses to run
            if any of these hosts may be serving clients as part of another cluster.
        type: list
        elements: str
        default: []
      open_service_config_path:
        description:
          - Path to the C(config.yaml) file that was used to create the cluster.
          - Defaults to the variable C(dsm_config_path).
        type: str
      open_service_backup:
        description:
          - The restored cluster's backup destination, in the same format as C(dsm_backup).
          - Defaults to the variable C(dsm_recovery_backup), else C(dsm_backup).
        type: dict
      open_service_audit_backup:
        description:
          - The restored cluster's audit log backup settings, in the same format as C(dsm_audit_backup).
          - Defaults to the variable C(dsm_recovery_audit_backup).
        type: dict
      open_service_backup_sources:
        description:
          - Locations to which a restored cluster delivers its backups.
          - Defaults to the variable C(dsm_recovery_sources).
        type: list
        elements: dict
      open_service_apply_config_argv:
        description:
          - The vendor's command for applying a modified C(config.yaml).
          - Defaults to the variable C(dsm_apply_config_argv).
        type: list
        elements: str
      open_service_backup_now_argv:
        description:
          - The vendor's command for starting a backup on a member.
          - Defaults to the variable C(dsm_backup_now_argv).
        type: list
        elements: str
      open_service_accept:
        description:
          - Refusals to override. Specify each one exactly as the refusal prints it.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      open_service_run_id:
        description:
          - Run ID that is recorded in the journals and the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str

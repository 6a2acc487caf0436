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
          - Steps that redirect clients to the restored cluster, in order. Each has C(argv) or C(tasks).
          - Defaults to the variable C(dsm_open_service_steps).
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
      open_service_host:
        description:
          - Host on which the commands in C(dsm_open_service_steps) run.
          - Defaults to the variable C(dsm_open_service_host), else C(dsm_control_host).
        type: str
      open_service_unisolate_argv:
        description:
          - Your command that lifts the isolation.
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
          - Host that reaches DSM as clients do.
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
      open_service_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
      open_service_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the controller.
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
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      open_service_timeout:
        description: Time to wait until the service name points to the restored cluster, in seconds or with a unit.
        type: raw
        default: 120
      open_service_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      open_service_node_address:
        description:
          - Address of the node in the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      open_service_node_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the nodes.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      open_service_store:
        description: Inventory host of the store.
        type: str
        default: ''
      open_service_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      open_service_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      open_service_fence_attested:
        description:
          - Statement by a person that the old production is stopped. Required if no node of it can be probed. It does
            not override a node that responds.
          - Defaults to the variable C(dsm_fence_attested).
        type: dict
        options:
          by:
            description: Name of the person.
            type: str
          reason:
            description: How this person knows that production is stopped.
            type: str
      open_service_accepted_by:
        description:
          - Name of the person who accepts the restored cluster.
          - Defaults to the variable C(dsm_accepted_by).
        type: str
      open_service_members:
        description:
          - Inventory hosts that may belong to the restored cluster (DR nodes and spares). The role refuses while one of
            them may serve clients with another cluster.
        type: list
        elements: str
        default: []
      open_service_config_path:
        description:
          - Path of the C(config.yaml) that the cluster was created with.
          - Defaults to the variable C(dsm_config_path).
        type: str
      open_service_backup:
        description:
          - Backup destination of the restored cluster, in the same format as C(dsm_backup).
          - Defaults to the variable C(dsm_recovery_backup), else C(dsm_backup).
        type: dict
      open_service_audit_backup:
        description:
          - Audit log backup of the restored cluster, in the same format as C(dsm_audit_backup).
          - Defaults to the variable C(dsm_recovery_audit_backup).
        type: dict
      open_service_backup_sources:
        description:
          - The places where a restored cluster delivers its backups.
          - Defaults to the variable C(dsm_recovery_sources).
        type: list
        elements: dict
      open_service_apply_config_argv:
        description:
          - The vendor's command that applies a changed C(config.yaml).
          - Defaults to the variable C(dsm_apply_config_argv).
        type: list
        elements: str
      open_service_backup_now_argv:
        description:
          - The vendor's command that starts a backup on a member.
          - Defaults to the variable C(dsm_backup_now_argv).
        type: list
        elements: str
      open_service_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      open_service_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str

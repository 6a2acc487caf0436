# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Restore a backup on an isolated DR node
    description:
      - Selects a backup, copies it from the store, isolates the node, creates a new cluster with a derived
        configuration, restores the backup with your commands, and checks the canary keys. A cluster that is already
        restored is not changed.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Restore a backup on the DR node
        hosts: oor-dsm1
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.dr_restore
            vars:
              dr_restore_store: oor-store
              dr_restore_confirm: oor-dsm1
              dr_restore_steps: "{{ my_restore_steps }}"
              dr_restore_isolate_argv: [/opt/site/isolate, oor-dsm1]
    options:
      dr_restore_hosts:
        description: Inventory hosts that are DR nodes. Other hosts are refused. Not checked when empty.
        type: list
        elements: str
        default: []
      dr_restore_confirm:
        description:
          - Host that may be wiped in this run.
          - Defaults to the variable C(dsm_confirm).
        type: str
      dr_restore_name:
        description:
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      dr_restore_address:
        description:
          - Address of the node in the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      dr_restore_prefix:
        description:
          - Prefix length of C(dsm_address).
          - Defaults to the variable C(dsm_prefix).
        type: int
      dr_restore_serial:
        description:
          - Serial number that the host must have. Not checked when empty.
          - Defaults to the variable C(dsm_serial).
        type: str
      dr_restore_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      dr_restore_node_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the nodes.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      dr_restore_config_path:
        description:
          - Path of the C(config.yaml) that the cluster was created with.
          - Defaults to the variable C(dsm_config_path).
        type: str
      dr_restore_secrets_path:
        description:
          - Path of production's decrypted Kubernetes secrets on the DR node, which sites without SGX need.
          - Defaults to the variable C(dsm_secrets_path).
        type: str
      dr_restore_store:
        description: Inventory host of the store.
        type: str
        default: ''
      dr_restore_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      dr_restore_store_python:
        description:
          - Python interpreter on the store that has paramiko.
          - Defaults to the variable C(dsm_store_python).
        type: str
      dr_restore_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      dr_restore_backup:
        description:
          - "Backup to restore: C(latest), exactly one by its ID, or C(before:) and a time."
          - Defaults to the variable C(dsm_backup_id).
        type: str
      dr_restore_tries:
        description:
          - Maximum number of backups that one run tries if the master key does not decrypt on the node. A backup from a time when the node
            was a member is tried last in any case.
          - Defaults to the variable C(dsm_tries). Only counts if one of them is set.
        type: int
        default: 1
      dr_restore_staging:
        description: Directory on the node that the backup is copied to.
        type: str
        default: /var/lib/kmsops-staging
      dr_restore_store_key_file:
        description:
          - SSH private key that the store pulls with.
          - Defaults to the variable C(dsm_store_key_file).
        type: str
      dr_restore_host_key_file:
        description: Public SSH host key file of the node. The other host keys beside it are trusted as well.
        type: str
        default: /etc/ssh/ssh_host_ed25519_key.pub
      dr_restore_push_address:
        description:
          - Address at which the store reaches the node.
          - Defaults to the variable C(ansible_host).
        type: str
      dr_restore_push_port:
        description:
          - SSH port at which the store reaches the node.
          - Defaults to the variable C(ansible_port), else C(22).
        type: int
      dr_restore_push_user:
        description:
          - SSH user on the node that the store uses.
          - The default is the user that Ansible logs in as.
        type: str
      dr_restore_steps:
        description:
          - Commands of the vendor's restore procedure, in order.
          - Defaults to the variable C(dsm_restore_steps).
        type: list
        elements: dict
        options:
          name:
            description: Name of the step.
            type: str
            required: true
          argv:
            description:
              - Command as a list of arguments. C({archive}) is replaced with the path of the copied backup. See module
                restore for the other placeholders.
            type: list
            elements: str
            required: true
          key_error:
            description: >-
              Regular expression for the text that this command prints when it fails because the master key in the
              backup does not decrypt on the node.
            type: str
      dr_restore_isolate_argv:
        description:
          - Your command that isolates the DR node from clients and production.
          - Defaults to the variable C(dsm_isolate_argv).
        type: list
        elements: str
      dr_restore_isolate_host:
        description:
          - Host on which the isolation commands run.
          - Defaults to the variable C(dsm_isolate_host), else C(dsm_control_host).
        type: str
      dr_restore_isolate_become:
        description: Whether to run the isolation commands with C(become).
        type: bool
        default: false
      dr_restore_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      dr_restore_service_address:
        description:
          - Address of C(dsm_service_name).
          - Defaults to the variable C(dsm_service_address).
        type: str
      dr_restore_look: {type: bool, default: true, description: Deprecated. Has no effect. The state of the node is always read first.}
      dr_restore_members:
        description: Inventory hosts of the production members, used to check which of them still respond.
        type: list
        elements: str
        default: []
      dr_restore_production_endpoints:
        description: Nodes of production that the DR node must not reach, besides those that the hosts and the store name.
        type: list
        elements: dict
        options:
          name: {type: str, description: Name of the node.}
          address: {type: str, required: true, description: Address of the node.}
          port: {type: int, default: 443, description: Port of the DSM API.}
        default: []
      dr_restore_forbidden_paths:
        description:
          - Paths that production delivers its backups to. The configuration of the new cluster must not contain any of
            them.
        type: list
        elements: str
        default: []
      dr_restore_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
      dr_restore_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the controller.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      dr_restore_api_key:
        description:
          - API key of the DSM app that owns the canary keys.
          - Defaults to the variable C(dsm_api_key).
        type: str
        no_log: true
      dr_restore_canary:
        description:
          - Name of the canary keys.
          - Defaults to the variable C(dsm_canary_name).
        type: str
      dr_restore_prove_timeout:
        description: Time to wait until every replica of the restored cluster responds, in seconds or with a unit.
        type: raw
        default: 300
      dr_restore_start_timeout:
        description:
          - Time that a run waits for DSM to start, in seconds or with a unit.
          - Defaults to the variable C(dsm_start_timeout).
        type: raw
      dr_restore_reference_time:
        description:
          - Time of the disaster in UTC.
          - Defaults to the variable C(dsm_disaster_at).
        type: str
      dr_restore_start_over:
        description:
          - Whether to first wipe the recovery on the DR node, even one that was accepted.
          - Defaults to the variable C(dsm_start_over).
        type: bool
      dr_restore_second_store:
        description: Inventory group of a second store, which a refusal names if the first one cannot be read.
        type: str
        default: ''
      dr_restore_inventory_outdated:
        description:
          - Whether another cluster has replaced the production in the inventory. A restore is then refused while that cluster responds,
            unless C(PRODUCTION_RESTORED) is accepted.
        type: bool
        default: false
      dr_restore_attested_by:
        description:
          - Name of the person who confirms that the data of a recovery or of a former production can be wiped.
          - Defaults to the variable C(dsm_attested_by).
        type: str
      dr_restore_trial_hosts:
        description:
          - Names of all hosts that may belong to a restored cluster (DR, spare and rollback hosts).
          - Defaults to C(dr_restore_hosts).
        type: list
        elements: str
      dr_restore_rotated_at:
        description:
          - Time of the last rotation of the cluster master key, in UTC.
          - Defaults to the variable C(dsm_master_key_rotated_at).
        type: str
      dr_restore_drill:
        description:
          - Whether this is a rehearsal. Its cluster stays on the isolated node for your own checks, and is never opened to clients. The
            next rehearsal, preparation or recovery wipes it.
        type: bool
        default: false
      dr_restore_report_directory:
        description:
          - Directory on C(dsm_control_host) for the HTML pages of C(rehearse), C(fail_over) and C(report_readiness), and for the files of
            C(check_appliance) and C(test_dr_node).
          - Defaults to the variable C(dsm_report_directory).
        type: str
      dr_restore_report_host:
        description:
          - Host that isolates nodes, redirects clients, sends requests to the DSM API, and keeps the files of playbooks.
          - Defaults to the variable C(dsm_control_host).
        type: str
      dr_restore_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
      dr_restore_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str

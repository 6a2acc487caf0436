# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Report whether production could be recovered now
    description:
      - Compares the stored backups, event log and rehearsal records with the state of production and the DR nodes.
        Unreachable hosts are assessed from the event log. The role makes no changes.
      - Run the P(kmsops.fortanix_dsm.node_state#role) role on the DR nodes and spare nodes first.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_service_name): The host name that clients use to reach DSM.'
      - 'C(dsm_api_key): The API key of the DSM app that owns the canary keys.'
      - 'C(dsm_address): The node''s address in the cluster network.'
      - 'C(dsm_api_host): The host that sends DSM API requests.'
      - 'C(dsm_second_store_group): The inventory group that contains the second backup store.'
      - 'C(dsm_appliance): The ways in which your appliances differ from the collection''s assumptions.'
      - 'C(dsm_config_path): The path of the C(config.yaml) that was used to create the cluster.'
      - 'C(dsm_kubeconfig): The path of the kubeconfig file on the nodes.'
      - 'C(dsm_api_ca): The CA file on the controller that is used to verify the DSM API''s certificates.'
      - 'C(dsm_canary_name): The name of the canary keys.'
      - 'C(dsm_version_argv): A command that prints an empty host''s DSM version.'
      - 'C(dsm_master_key_rotated_at): The time of the last cluster master key rotation, in UTC.'
      - 'C(dsm_backup_schedule): The cron schedule for backups, in UTC.'
      - 'C(dsm_backup_grace): How long after its scheduled time a backup may take to reach the store.'
      - 'C(dsm_required_parts): The parts that a backup must include in addition to its data, such as C(config).'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_store_python): A Python interpreter on the backup store that has paramiko installed.'
      - 'C(dsm_target_data_loss): The recovery point objective (RPO).'
      - 'C(dsm_target_recovery_time): The recovery time objective (RTO).'
      - 'C(dsm_fail_when): The least severe verdict that makes C(report_readiness) fail: C(at_risk), C(not_ready) or C(never).'
      - 'C(dsm_attested): Your answers to the questions that C(report_readiness) asks.'
      - 'C(dsm_readiness_metrics): The OpenMetrics file (C(*.prom)) that C(report_readiness) writes on the backup store.'
      - 'C(dsm_readiness_output): The JSON file that C(report_readiness) writes on the backup store.'
      - 'C(dsm_recovery_kit_days): The maximum age of the recovery kit, in days.'
      - 'C(dsm_watch_group): The inventory group of hosts on which C(quorum_watch) runs.'
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Report whether production could be recovered now
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.readiness
    options:
      readiness_members:
        description:
          - Inventory names of the current production members.
          - Defaults to the production nodes, according to the inventory.
        type: list
        elements: str
      readiness_dr_nodes:
        description:
          - Inventory names of the DR nodes.
          - Defaults to the DR nodes, according to the inventory.
        type: list
        elements: str
      readiness_spare_nodes:
        description:
          - Inventory hosts that can join a restored cluster.
          - Defaults to the spare nodes, according to the inventory.
        type: list
        elements: str
      readiness_former_nodes:
        description:
          - Inventory hosts from a former production cluster. Hosts that are current members are ignored.
          - Defaults to the home nodes and production nodes, according to the inventory.
        type: list
        elements: str
      readiness_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      readiness_second_store:
        description:
          - Inventory name of the second backup store, which is queried if the first store does not answer.
          - Defaults to the second store, according to the inventory.
        type: str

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
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Report whether production could be recovered now
        ansible.builtin.include_role:
          name: kmsops.fortanix_dsm.readiness
        vars:
          readiness_members: [fra-dsm1, ams-dsm1, par-dsm1]
          readiness_dr_nodes: [oor-dsm1]
          readiness_store: oor-store
    options:
      readiness_members:
        description:
          - Inventory names of the current production members.
        type: list
        elements: str
        default: []
      readiness_dr_nodes:
        description:
          - Inventory names of the DR nodes.
        type: list
        elements: str
        default: []
      readiness_spare_nodes:
        description:
          - Inventory hosts that can join a restored cluster.
        type: list
        elements: str
        default: []
      readiness_former_nodes:
        description:
          - Inventory hosts from a former production cluster. Hosts that are current members are ignored.
        type: list
        elements: str
        default: []
      readiness_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      readiness_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      readiness_second_store:
        description:
          - Inventory name of the second backup store, which is queried if the first store does not answer.
        type: str
        default: ''
      readiness_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      readiness_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      readiness_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      readiness_cron_schedule:
        description:
          - Backup schedule in cron format and UTC.
          - Defaults to the variable C(dsm_backup_schedule).
        type: str
      readiness_grace:
        description:
          - Time allowed for a scheduled backup to reach the backup store, in seconds or with a unit.
          - Defaults to the variable C(dsm_backup_grace).
        type: raw
      readiness_require:
        description:
          - Parts that a backup must include in addition to its data, for example C(config).
          - Defaults to the variable C(dsm_required_parts).
        type: list
        elements: str
      readiness_target_data_loss:
        description:
          - Recovery point objective (RPO), in seconds or with a unit.
          - Defaults to the variable C(dsm_target_data_loss).
        type: raw
      readiness_target_recovery_time:
        description:
          - Recovery time objective (RTO), in seconds or with a unit.
          - Defaults to the variable C(dsm_target_recovery_time).
        type: raw
      readiness_attested:
        description:
          - Your answers to the questions that C(report_readiness) asks. Each answer has C(code), C(subject), C(by) and
            C(at) (in UTC).
          - Defaults to the variable C(dsm_attested).
        type: list
        elements: dict
      readiness_rotated_at:
        description:
          - Time when the cluster master key was last rotated, in UTC.
          - Defaults to the variable C(dsm_master_key_rotated_at).
        type: str
      readiness_recovery_kit_days:
        description:
          - Maximum age of the recovery kit, in days. C(0) disables the recovery kit check.
          - Defaults to the variable C(dsm_recovery_kit_days).
        type: str
      readiness_fail_when:
        description:
          - Least severe status at which C(report_readiness) fails (C(not_ready), C(at_risk) or C(never)).
          - Defaults to the variable C(dsm_fail_when).
        type: str
      readiness_metrics:
        description:
          - OpenMetrics file (C(*.prom)) that C(report_readiness) writes on the backup store.
          - Defaults to the variable C(dsm_readiness_metrics).
        type: str
      readiness_output:
        description:
          - JSON file that C(report_readiness) writes on the backup store.
          - Defaults to the variable C(dsm_readiness_output).
        type: str

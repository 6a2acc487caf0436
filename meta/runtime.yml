# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
requires_ansible: ">=2.16.0"

action_groups:
  # Modules that run on a DSM node (a member, or a host that is set aside).
  dsm_node:
    - kmsops.fortanix_dsm.appliance_info
    - kmsops.fortanix_dsm.backup_config
    - kmsops.fortanix_dsm.backup_run
    - kmsops.fortanix_dsm.cluster_copies
    - kmsops.fortanix_dsm.cluster_create
    - kmsops.fortanix_dsm.cluster_info
    - kmsops.fortanix_dsm.cluster_join
    - kmsops.fortanix_dsm.cluster_remove
    - kmsops.fortanix_dsm.cluster_reset
    - kmsops.fortanix_dsm.cluster_wait_for
    - kmsops.fortanix_dsm.datacenter_label
    - kmsops.fortanix_dsm.generation_label
    - kmsops.fortanix_dsm.join_token
    - kmsops.fortanix_dsm.node_firewall
    - kmsops.fortanix_dsm.node_notes
    - kmsops.fortanix_dsm.restore
    - kmsops.fortanix_dsm.store_access
  # Modules that run on the out-of-region backup store, or where it pulls from.
  dsm_store:
    - kmsops.fortanix_dsm.backup_info
    - kmsops.fortanix_dsm.backup_part
    - kmsops.fortanix_dsm.backup_pin
    - kmsops.fortanix_dsm.backup_prune
    - kmsops.fortanix_dsm.backup_replicate
    - kmsops.fortanix_dsm.backup_ship
    - kmsops.fortanix_dsm.backup_table
    - kmsops.fortanix_dsm.backup_verify
    - kmsops.fortanix_dsm.delivery_trial
    - kmsops.fortanix_dsm.drill
    - kmsops.fortanix_dsm.evidence
    - kmsops.fortanix_dsm.goal_check
    - kmsops.fortanix_dsm.host_survey
    - kmsops.fortanix_dsm.ledger
    - kmsops.fortanix_dsm.plan
    - kmsops.fortanix_dsm.recovery_account
    - kmsops.fortanix_dsm.refuse
    - kmsops.fortanix_dsm.report_page
    - kmsops.fortanix_dsm.report_readiness
    - kmsops.fortanix_dsm.role_check
    - kmsops.fortanix_dsm.show
    - kmsops.fortanix_dsm.source_clean
    - kmsops.fortanix_dsm.source_hash
  # Modules that speak to the REST API, from anywhere.
  dsm_api:
    - kmsops.fortanix_dsm.canary
    - kmsops.fortanix_dsm.health_info
    - kmsops.fortanix_dsm.read_only_probe

# The modules in plugins/plugin_utils/_action/module_table.py share one action, module_action.py. It must have the name of a module.
plugin_routing:
  modules:
    backup_config: &plain
      action_plugin: kmsops.fortanix_dsm.cluster_info
    appliance_info: *plain
    backup_info: *plain
    backup_part: *plain
    backup_pin: *plain
    backup_prune: *plain
    backup_replicate: *plain
    backup_run: *plain
    backup_ship: *plain
    backup_verify: *plain
    canary: *plain
    cluster_copies: *plain
    cluster_create: *plain
    cluster_join: *plain
    cluster_remove: *plain
    cluster_reset: *plain
    cluster_wait_for: *plain
    datacenter_label: *plain
    delivery_trial: *plain
    drill: *plain
    evidence: *plain
    generation_label: *plain
    health_info: *plain
    host_survey: *plain
    join_token: *plain
    ledger: *plain
    node_firewall: *plain
    node_notes: *plain
    read_only_probe: *plain
    recovery_account: *plain
    restore: *plain
    source_clean: *plain
    source_hash: *plain
    store_access: *plain

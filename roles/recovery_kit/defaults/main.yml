# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
recovery_kit_production: []
recovery_kit_dr_nodes: []
recovery_kit_spare_nodes: []
recovery_kit_sources: []
recovery_kit_stores: ["{{ recovery_kit_store }}"]
recovery_kit_store: "{{ inventory_hostname }}"
recovery_kit_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
recovery_kit_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting | string }}"
recovery_kit_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
recovery_kit_keep: 3
recovery_kit_control_host: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting }}"
recovery_kit_directory: "{{ 'dsm_recovery_kit_directory' | kmsops.fortanix_dsm._setting }}"
recovery_kit_password_file: >-
  {{ 'dsm_recovery_kit_password_file' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
recovery_kit_holders: "{{ 'dsm_recovery_kit_holders' | kmsops.fortanix_dsm._setting }}"
recovery_kit_pythons: "{{ 'dsm_recovery_kit_pythons' | kmsops.fortanix_dsm._setting }}"
recovery_kit_machines: "{{ 'dsm_recovery_kit_machines' | kmsops.fortanix_dsm._setting }}"
recovery_kit_wheelhouse: >-
  {{ 'dsm_recovery_kit_wheelhouse' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}

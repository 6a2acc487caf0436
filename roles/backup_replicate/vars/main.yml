# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__backup_replicate_cluster_id: >-
  {{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(backup_replicate_store)
     | string }}

__backup_replicate_limit: "{{ 'dsm_bandwidth_limit' | kmsops.fortanix_dsm._setting(backup_replicate_store) }}"
__backup_replicate_limit_problems: "{{ {'dsm_bandwidth_limit': __backup_replicate_limit} | kmsops.fortanix_dsm._check_variable_values }}"

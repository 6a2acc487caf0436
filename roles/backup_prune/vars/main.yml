# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__backup_prune_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(backup_prune_store) | string }}"
__backup_prune_require: "{{ 'dsm_required_parts' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"
__backup_prune_rotated_at: "{{ 'dsm_master_key_rotated_at' | kmsops.fortanix_dsm._setting | string }}"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
source_clean_store: "{{ inventory_hostname }}"
source_clean_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(source_clean_store) }}"
source_clean_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(source_clean_store) | string }}"
source_clean_sources: []
source_clean_older_than: "{{ 'dsm_source_clean_older_than' | kmsops.fortanix_dsm._setting }}"
source_clean_keep: "{{ 'dsm_source_clean_keep' | kmsops.fortanix_dsm._setting }}"
source_clean_run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"

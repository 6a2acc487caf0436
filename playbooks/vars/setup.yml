# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The groups that every inventory has, by their default names
__dsm_groups:
  dsm_nodes: "{{ __dsm_nodes_group }}"
  dsm_dr_nodes: "{{ __dsm_dr_nodes_group }}"
  dsm_spare_nodes: "{{ __dsm_spare_nodes_group }}"
  dsm_backup_sources: "{{ __dsm_backup_sources_group }}"
  dsm_store: "{{ __dsm_store_group }}"

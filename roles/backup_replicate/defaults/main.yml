# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_replicate_store: "{{ inventory_hostname }}"
backup_replicate_new_cluster: false
backup_replicate_known_hosts: /etc/kmsops/other_known_hosts
backup_replicate_workers: 8
backup_replicate_other: "{{ 'other_store' | kmsops.fortanix_dsm._site }}"

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_ship_members: "{{ 'production' | kmsops.fortanix_dsm._site }}"
backup_ship_store: "{{ inventory_hostname }}"
backup_ship_sources: "{{ 'known_sources' | kmsops.fortanix_dsm._site }}"
backup_ship_wait: 3600
backup_ship_workers: 8
backup_ship_golden_for: ''

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
discover_groups: "{{ 'group_names' | kmsops.fortanix_dsm._site }}"
discover_articles: https://support.fortanix.com/docs/
discover_production_hosts: "{{ 'production' | kmsops.fortanix_dsm._site }}"
discover_inventory_outdated: "{{ 'is_outdated' | kmsops.fortanix_dsm._site }}"
discover_new_groups: "{{ 'corrected_groups' | kmsops.fortanix_dsm._site }}"

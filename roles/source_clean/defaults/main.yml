# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
source_clean_store: "{{ inventory_hostname }}"
# Shipping may have read a directory on the store as a local source, without an address.
source_clean_sources: >-
  {{ ('deliveries' | kmsops.fortanix_dsm._site + 'production_sources' | kmsops.fortanix_dsm._site) | unique }}

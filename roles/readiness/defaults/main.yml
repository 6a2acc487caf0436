# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
readiness_members: "{{ 'production' | kmsops.fortanix_dsm._site }}"
readiness_dr_nodes: "{{ 'current_dr_nodes' | kmsops.fortanix_dsm._site }}"
readiness_spare_nodes: "{{ 'spare_nodes' | kmsops.fortanix_dsm._site }}"
readiness_former_nodes: "{{ 'home_nodes' | kmsops.fortanix_dsm._site + 'nodes' | kmsops.fortanix_dsm._site }}"
readiness_store: "{{ inventory_hostname }}"
readiness_second_store: "{{ 'second_stores' | kmsops.fortanix_dsm._site | first | default('') }}"

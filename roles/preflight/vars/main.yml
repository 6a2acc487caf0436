# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__preflight_confirm: "{{ 'dsm_confirm' | kmsops.fortanix_dsm._setting | string | trim }}"
__preflight_host_name: "{{ 'dsm_node_name' | kmsops.fortanix_dsm._setting | default(inventory_hostname, true) | string }}"

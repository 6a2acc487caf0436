# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__dr_node_also_dead: "{{ 'dsm_also_dead' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"

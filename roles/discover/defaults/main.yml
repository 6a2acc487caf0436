# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
discover_groups: {}
discover_articles: https://support.fortanix.com/docs/
discover_production_hosts: []
discover_inventory_outdated: false
discover_new_groups: {}

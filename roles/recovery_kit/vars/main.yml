# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# It holds the site's secrets, so it is not a task's result.
__recovery_kit_site: >-
  {{ hostvars | kmsops.fortanix_dsm._encode_site_data(
       __recovery_kit_planned.used_as, ansible_inventory_sources | default([], true), 'dsm_service_name' | kmsops.fortanix_dsm._setting) }}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Show changes to the plan
  kmsops.fortanix_dsm.show:
    details: "{{ carry_out_plan.news }}"
  no_log: false

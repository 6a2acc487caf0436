# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Stop because the next step is refused
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ carry_out_plan.refusals }}"
    accepted: "{{ carry_out_accept }}"
  no_log: false

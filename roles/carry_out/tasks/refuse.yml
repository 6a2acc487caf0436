# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Stop because the next step is refused
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ carry_out_plan.refusals }}"
    accepted: "{{ carry_out_accept | kmsops.fortanix_dsm._parse_accepted_codes | reject('in', carry_out_plan.around.ignored_overrides) | list }}"
  no_log: false

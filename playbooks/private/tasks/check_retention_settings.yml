# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Stop if a slip in the settings would delete too much
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __dsm_slips }}"
  vars:
    __dsm_slips: "{{ hostvars[inventory_hostname] | kmsops.fortanix_dsm._retention_slips }}"
  when: __dsm_slips | length > 0

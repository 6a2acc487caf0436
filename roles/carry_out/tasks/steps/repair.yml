# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Repair all copies of the data
  kmsops.fortanix_dsm.cluster_copies:
    repair: true
  delegate_to: "{{ __carry_out_step.member }}"

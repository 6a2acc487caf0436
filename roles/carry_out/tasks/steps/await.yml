# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Wait until DSM has started
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: started
    timeout: "{{ __carry_out_start_timeout }}"
  delegate_to: "{{ __carry_out_step.host }}"
  # The next plan says what to do.
  failed_when: false

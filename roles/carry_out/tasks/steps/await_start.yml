# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Wait until DSM has started (at most {{ __carry_out_start_timeout | kmsops.fortanix_dsm._format_duration_setting }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: started
    timeout: "{{ __carry_out_start_timeout }}"
  delegate_to: "{{ __carry_out_step.host }}"
  # The next plan reports the fix.
  failed_when: false
  vars: {__dsm_node_options: true}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is an AwaitStartTasks.
- name: Wait until DSM has started (at most {{ __carry_out_step.timeout | kmsops.fortanix_dsm._format_duration_setting }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: started
    timeout: "{{ __carry_out_step.timeout }}"
  delegate_to: "{{ __carry_out_step.host }}"
  # The next plan reports the fix.
  failed_when: false

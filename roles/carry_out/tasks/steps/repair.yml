# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a RepairTasks.
- name: Run a full database repair (at most 4 h)
  kmsops.fortanix_dsm.cluster_copies:
    repair: true
    timeout: 14400
  delegate_to: "{{ __carry_out_step.member }}"
  register: __carry_out_replicated
  failed_when:
    - __carry_out_replicated is failed
    - not __carry_out_step.may_fail

- name: Report a failure that must not delay client redirection
  kmsops.fortanix_dsm.show:
    warning: "{{ __carry_out_replicated.msg }}"
  no_log: false
  when: __carry_out_replicated.copies is not defined

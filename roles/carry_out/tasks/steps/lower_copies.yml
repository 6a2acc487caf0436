# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a ReplicationTasks.
- name: Run the commands that change the replica count
  kmsops.fortanix_dsm.cluster_copies:
    steps: "{{ dsm_replication_steps }}"
    node: "{{ __carry_out_step.node }}"
    datacenter: "{{ __carry_out_step.datacenter }}"
    copies: "{{ __carry_out_step.copies }}"
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_replicated
  failed_when:
    - __carry_out_replicated is failed
    - not __carry_out_step.may_fail

- name: Report a failure that must not delay client redirection
  kmsops.fortanix_dsm.show:
    warning: "{{ __carry_out_replicated.msg }}"
  no_log: false
  when: __carry_out_replicated.copies is not defined

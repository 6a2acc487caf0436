# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Lift the isolation with the command of the site
  ansible.builtin.include_tasks: isolate/isolate_by_command.yml
  vars:
    __carry_out_isolating: {variable: dsm_unisolate_argv, task: Lift the isolation of the host}
  # If no way is set, a person has done that.
  when: "'dsm_unisolate_argv' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | length > 0"

- name: Lift the isolation with the tasks of the site
  ansible.builtin.include_tasks: isolate/isolate_by_tasks.yml
  vars:
    __carry_out_isolation_state: absent
  when: __carry_out_isolation_file | length > 0

- name: Remove the rules from the firewall of the host
  kmsops.fortanix_dsm.node_firewall:
    state: absent
    except_for: "{{ __carry_out_step.probed + [__carry_out_service] if __carry_out_step.reports_blocked else [] }}"
    notes: &outdated {requested: null, isolated: null}
  delegate_to: "{{ __carry_out_step.host }}"
  when: __carry_out_step.has_firewall
  register: __carry_out_lifted
  vars: {__dsm_reads_back: true}

- name: Show which saved rules stay
  kmsops.fortanix_dsm.show:
    warning: "On {{ __carry_out_step.host }}, {{ __carry_out_lifted.note }}"
  no_log: false
  when: __carry_out_lifted.note | default('') | length > 0

# A test and a rehearsal say that after their result.
- name: Save what the firewall has blocked
  ansible.builtin.set_fact:
    carry_out_blocked:
      - >-
        The isolation of {{ __carry_out_step.host }} has blocked its connections to {{ __carry_out_lifted.blocked | join(', ') }}.
        If DSM needs one of them to start, as for online attestation, add it to dsm_isolation_allow.
  when: __carry_out_step.reports_blocked and __carry_out_lifted.blocked | default([]) | length > 0

- name: Remove the notes of a requested backup and of the isolation
  kmsops.fortanix_dsm.node_notes:
    notes: *outdated
  delegate_to: "{{ __carry_out_step.host }}"
  when: not __carry_out_step.has_firewall
  vars: {__dsm_reads_back: true}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Remove the isolation rules from the host's firewall
  kmsops.fortanix_dsm.node_firewall:
    state: absent
    except_for: "{{ __carry_out_step.expected_blocked }}"
    notes: "{{ __carry_out_step.notes }}"
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_lifted
  vars: {__dsm_reads_back: true}

- name: Warn about saved rules that remain
  kmsops.fortanix_dsm.show:
    warning: "On {{ __carry_out_step.host }}, {{ __carry_out_lifted.note }}"
  no_log: false
  when: __carry_out_lifted.note | default('') | length > 0

# Tests and rehearsals report this after their result.
- name: Save the connections that the firewall blocked
  ansible.builtin.set_fact:
    carry_out_blocked:
      - >-
        Network isolation blocked connections from {{ __carry_out_step.host }} to {{ __carry_out_lifted.blocked | join(', ') }}.
        If DSM needs one of these to start (for online attestation, for example), add it to dsm_isolation_allow.
  when: __carry_out_step.reports_blocked and __carry_out_lifted.blocked | default([]) | length > 0

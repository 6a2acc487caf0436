# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The copy takes long, and another run may have added the host to production meanwhile.
- name: Check that the host still has no cluster
  kmsops.fortanix_dsm.cluster_info:
    timeout: 10
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_before_isolation
  vars: {__dsm_node_options: true, __dsm_takes_read_back: true}

- name: Fail if the host has got a cluster meanwhile
  ansible.builtin.fail:
    msg: >-
      NODE_IN_USE: {{ __carry_out_step.host }} has got a cluster since this run began, so it was not isolated. What to do: see which one:
      ansible-playbook -i inventory kmsops.fortanix_dsm.cluster_status
  no_log: false
  when: __carry_out_before_isolation.membership != 'none'

# Each way that the inventory sets
- name: Isolate the host with the command of the site
  ansible.builtin.include_tasks: isolate/isolate_by_command.yml
  vars:
    __carry_out_isolating: {variable: dsm_isolate_argv, task: Isolate the host from clients and from production}
  when: "'dsm_isolate_argv' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | length > 0"

- name: Isolate the host with the tasks of the site
  ansible.builtin.include_tasks: isolate/isolate_by_tasks.yml
  vars:
    __carry_out_isolation_state: present
  when: __carry_out_isolation_file | length > 0

- name: Isolate the host with its own firewall
  ansible.builtin.include_tasks: isolate/isolate_by_firewall.yml
  vars:
    __carry_out_firewall: "{{ __carry_out_step.firewall }}"
    __carry_out_notes_of_firewall: &isolated {isolated: ''}
    # A recovery does not wait until these names are resolved.
    __carry_out_kept_from: >-
      {{ hostvars | kmsops.fortanix_dsm._list_endpoints_to_block(
           __carry_out_step.production + [__carry_out_service], groups[__carry_out_sources_group] | default([]), __carry_out_store)
         if __carry_out_step.is_trial else [] }}
  when: __carry_out_step.firewall | length > 0

# No run can see the rules of the site's firewall. The node's own only counts with this note, so that no way is left out.
- name: Note on the host that it is isolated
  kmsops.fortanix_dsm.node_notes:
    notes: *isolated
  delegate_to: "{{ __carry_out_step.host }}"
  # The call that keeps provisional rules has written it.
  when: not __carry_out_step.firewall.is_empty | default(false)
  vars: {__dsm_reads_back: true}

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Copying the backup takes a long time, during which another run may have added the host to production.
- name: Check that the host still has no cluster
  kmsops.fortanix_dsm.cluster_info:
    timeout: 10
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_before_isolation
  vars: {__dsm_node_options: true, __dsm_takes_read_back: true}

- name: Fail if the host now belongs to a cluster
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: NODE_IN_USE
        message: a cluster has appeared on {{ __carry_out_step.host }} since this run began, so the host was not isolated
        ways: [{text: identify the cluster, command: {playbook: cluster_status}}]
  no_log: false
  when: __carry_out_before_isolation.membership != 'none'

# Use every isolation method that the inventory configures.
- name: Isolate the host with the site's command
  ansible.builtin.include_tasks: isolate/isolate_by_command.yml
  vars:
    __carry_out_isolating: {variable: dsm_isolate_argv, task: Isolate the host from clients and from production}
  when: "'dsm_isolate_argv' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | length > 0"

- name: Isolate the host with the site's task file
  ansible.builtin.include_tasks: isolate/isolate_by_tasks.yml
  vars:
    __carry_out_isolation_state: present
  when: __carry_out_isolation_file | length > 0

- name: Isolate the host with its own firewall
  ansible.builtin.include_tasks: isolate/isolate_by_firewall.yml
  vars:
    __carry_out_firewall: "{{ __carry_out_step.firewall }}"
    __carry_out_notes_of_firewall: &isolated {isolated: ''}
    # A recovery does not wait for these names to be resolved.
    __carry_out_kept_from: >-
      {{ hostvars | kmsops.fortanix_dsm._list_endpoints_to_block(
           __carry_out_step.production + [__carry_out_service],
           groups['dsm_backup_sources_group' | kmsops.fortanix_dsm._setting] | default([]), __carry_out_store)
         if __carry_out_step.is_trial else [] }}
  when: __carry_out_step.firewall | length > 0

# A run cannot inspect the site's firewall. Even the node's own firewall counts only with this marker, so that no method is skipped.
- name: Mark the host as isolated
  kmsops.fortanix_dsm.node_notes:
    notes: *isolated
  delegate_to: "{{ __carry_out_step.host }}"
  # The task that confirms provisional rules has already written the marker.
  when: not __carry_out_step.firewall.is_empty | default(false)
  vars: {__dsm_reads_back: true}

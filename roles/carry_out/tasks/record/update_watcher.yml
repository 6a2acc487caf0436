# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A missing or unreachable watcher does not stop the run.
- name: Read the quorum watcher's configuration, which may contain a token
  ansible.builtin.slurp:
    src: /opt/kmsops/quorum-watch/config.json
  delegate_to: "{{ __carry_out_watcher }}"
  loop: "{{ carry_out_plan.around.watchers }}"
  loop_control:
    loop_var: __carry_out_watcher
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  no_log: true
  vars:
    ansible_ssh_timeout: 5
  register: __carry_out_watchers

- name: Update the production members in the quorum watcher's configuration
  ansible.builtin.copy:
    content: "{{ __carry_out_config.content | kmsops.fortanix_dsm._replace_watched_nodes(carry_out_plan.around.watched) | to_nice_json }}\n"
    dest: /opt/kmsops/quorum-watch/config.json
    owner: root
    group: root
    mode: '0600'
  delegate_to: "{{ __carry_out_config.__carry_out_watcher }}"
  loop: "{{ __carry_out_watchers.results | kmsops.fortanix_dsm._select_installed_watchers }}"
  loop_control:
    loop_var: __carry_out_config
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  no_log: true

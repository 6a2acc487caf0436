# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the configuration of the quorum watcher, which may have a token
  ansible.builtin.slurp:
    src: /opt/kmsops/quorum-watch/config.json
  delegate_to: "{{ __readiness_watcher }}"
  loop: "{{ __readiness_around.watchers | default([]) }}"
  loop_control:
    loop_var: __readiness_watcher
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  no_log: true
  vars:
    ansible_ssh_timeout: 5
  register: __readiness_watchers

# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check whether the timer is installed
  ansible.builtin.stat:
    path: /etc/systemd/system/kmsops-quorum-watch.timer
  register: __quorum_watch_timer

- name: Stop and disable the timer
  ansible.builtin.systemd_service:
    name: kmsops-quorum-watch.timer
    enabled: false
    state: stopped
  when: __quorum_watch_timer.stat.exists

- name: Delete the quorum watcher's files
  ansible.builtin.file:
    path: "{{ __quorum_watch_path }}"
    state: absent
  loop:
    - /etc/systemd/system/kmsops-quorum-watch.timer
    - /etc/systemd/system/kmsops-quorum-watch.service
    - /var/lib/kmsops-quorum-watch
    - "{{ quorum_watch_directory }}"
  loop_control:
    loop_var: __quorum_watch_path

- name: Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true
  changed_when: false
